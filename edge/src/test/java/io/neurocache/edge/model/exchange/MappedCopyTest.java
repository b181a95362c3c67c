package io.neurocache.edge.model.exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Test;

final class MappedCopyTest {
    private static final int BODY_BYTES = 512 << 10;

    /** The HTTP/3 codec joins a frame's header and payload in the same way. */
    @Test
    void copiesACompositeBufferOffHeap() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        ByteBuf header = Unpooled.directBuffer().writeByte(1);
        ByteBuf body = Unpooled.directBuffer().writeZero(BODY_BYTES - 1).writeByte(2);
        ByteBuf frame = Unpooled.wrappedUnmodifiableBuffer(header, body);
        ByteBuf target = ByteBufAllocator.DEFAULT.directBuffer(1 + BODY_BYTES);

        long before = threads.getCurrentThreadAllocatedBytes();
        boolean isCopied = MappedCopy.move(frame, target);
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertTrue(isCopied);
        assertTrue(allocated < BODY_BYTES, allocated + " bytes");
        assertEquals(1, target.getByte(0));
        assertEquals(2, target.getByte(BODY_BYTES));
        assertEquals(0, body.refCnt());
        target.release();
    }
}
