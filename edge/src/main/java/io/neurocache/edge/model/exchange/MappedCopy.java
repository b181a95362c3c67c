package io.neurocache.edge.model.exchange;

import io.netty.buffer.ByteBuf;

/** Copies bytes that may be a view of a file whose disk has failed. */
public final class MappedCopy {
    private MappedCopy() {}

    /**
     * Copies the bytes, which must fit, and releases them. If a page is lost, also releases the
     * target, which still has some of its earlier content, and returns false.
     */
    public static boolean move(ByteBuf bytes, ByteBuf target) {
        try {
            // Not writeBytes, which first joins the parts of a composite buffer on the heap.
            bytes.readBytes(target, bytes.readableBytes());
            throwIfLost();
            return true;
        } catch (InternalError _) {
            target.release();
            return false;
        } finally {
            bytes.release();
        }
    }

    /** Throws {@link InternalError} if this thread has just read a lost page. */
    public static void throwIfLost() {
        // Compiled code continues after a SIGBUS, and throws at its next call into the JVM.
        var _ = Thread.holdsLock(MappedCopy.class);
    }
}
