package io.neurocache.slab;

import io.neurocache.base.Hashes;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes a mapped file, brings its pages into memory before they are touched, and knows whether its
 * disk has failed.
 *
 * <p>Touching a page that is not in memory waits for the disk, reads the device's whole readahead,
 * and raises SIGBUS if that fails. The system calls here can run on another thread, read only what
 * is needed, and return errors. After the first error the file counts as failed until it is opened
 * again, and nothing here uses it any more. Safe from any thread.
 */
final class DiskAccess {
    private static final int CHUNK_BYTES = 128 << 10;

    /** What was in memory is assumed to stay for up to 4 s, so hot objects need no system call. */
    private static final int TRUST_MILLIS_SHIFT = 12;

    private static final int TRUSTED_SLOTS = 1 << 14;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(CHUNK_BYTES);

    /** Receives the bytes that are read. They are never used, so all threads share it. */
    private static final ByteBuffer SINK = ByteBuffer.allocateDirect(CHUNK_BYTES);

    private final SlabFile file;
    private final MappedMemory memory;
    private final SlabConfig config;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    /** Hashes of a name and the time. Not synchronized: a lost entry costs one system call. */
    private final int[] trusted = new int[TRUSTED_SLOTS];

    DiskAccess(SlabFile file, MappedMemory memory, SlabConfig config) {
        this.file = file;
        this.memory = memory;
        this.config = config;
    }

    /** Returns whether {@link #trust} was called for this number a moment ago. */
    boolean isTrusted(long name) {
        long hash = Hashes.mix(name);
        return trusted[(int) hash & (TRUSTED_SLOTS - 1)] == stamp(hash);
    }

    /** Records that what the caller names by this number is in memory. */
    void trust(long name) {
        long hash = Hashes.mix(name);
        trusted[(int) hash & (TRUSTED_SLOTS - 1)] = stamp(hash);
    }

    private int stamp(long hash) {
        return (int) ((hash >>> Integer.SIZE) + (config.clock().millis() >> TRUST_MILLIS_SHIFT));
    }

    /** Never waits. A range outside the file, which only damage can name, counts as loaded. */
    boolean isLoaded(long offset, long length) {
        return length == 0
                || file.isPrivate()
                || !memory.contains(offset, length)
                || config.isLoaded().test(memory.segment().asSlice(offset, length));
    }

    /** Reads a range unless it is in memory. Returns false if the disk has failed. */
    boolean load(long offset, long length) {
        if (!isFailed()
                && !isLoaded(offset, length)
                && !VirtualMemory.populate(memory.segment().address() + offset, length)) {
            // Only this names the error.
            transfer(offset, length, SINK, FileChannel::read);
        }
        return !isFailed();
    }

    /**
     * Brings a range whose content is not needed into memory. Writing it in pieces would first read
     * each page in which a piece ends. Returns false if the disk has failed or is full.
     */
    boolean erase(long offset, long length) {
        if (file.isPrivate()) {
            memory.zero(offset, length);
        } else {

            checkLength();
            transfer(offset, length, ZEROS, FileChannel::write);
        }
        return !isFailed();
    }

    /** Writes bytes. If the disk has failed, throws like a lost page, for {@link #guard}. */
    void write(ByteBuffer bytes, long offset) {
        checkLength();
        transfer(offset, bytes.limit(), bytes, FileChannel::write);
        if (isFailed()) {
            throw new InternalError(failure());
        }
    }

    private interface Transfer {
        int run(FileChannel channel, ByteBuffer bytes, long position) throws IOException;
    }

    /** A buffer that is shorter than the range is used repeatedly. */
    private void transfer(long offset, long length, ByteBuffer buffer, Transfer transfer) {
        try {
            for (long done = 0; done < length && !isFailed(); ) {
                int from = buffer.limit() < length ? 0 : (int) done;
                ByteBuffer part = buffer.slice(from, (int) Math.min(CHUNK_BYTES, length - done));
                int count = transfer.run(file.channel(), part, offset + done);
                if (count < 0) {
                    throw new EOFException("the file was truncated");
                }
                done += count;
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Writes the first bytes of the file to disk. */
    void force(long length) {
        try {
            if (!isFailed()) {
                config.sync().accept(memory.segment().asSlice(0, length));
            }
        } catch (UncheckedIOException e) {
            fail(Objects.requireNonNull(e.getCause()));
        }
    }

    /** Finds failures that no read has met. */
    void check() {
        checkLength();
        if (!Files.isWritable(file.path())) {
            fail("the file is gone or read-only");
        } else if (!file.isPrivate()) {
            // Only a write notices a disk that is frozen or shut down. This byte never changes.
            transfer(
                    0,
                    1,
                    ByteBuffer.wrap(new byte[] {(byte) Superblock.MAGIC}),
                    FileChannel::write);
        }
    }

    /** A write would extend a truncated file, whose holes would then read as zeros. */
    private void checkLength() {
        try {
            if (file.channel().size() < memory.segment().byteSize()) {
                fail("the file was truncated");
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** See {@link Volume#guard}. */
    boolean guard(BooleanSupplier work) {
        try {
            return raisingFaults(work);
        } catch (InternalError e) {
            fail(e);
            return false;
        }
    }

    /** See {@link Volume#runUnlessFailed}. */
    void runUnlessFailed(Runnable work) {
        var _ =
                !isFailed()
                        && guard(() -> {
                            work.run();
                            return true;
                        });
    }

    /** Like {@link #guard}, for work that returns a handle or a slot; 0 if it met a lost page. */
    long guardedOrNone(LongSupplier work) {
        long[] result = {0};
        return guard(() -> (result[0] = work.getAsLong()) != 0) ? result[0] : 0;
    }

    /** Compiled code continues after a SIGBUS, and throws at its next call into the JVM. */
    static boolean raisingFaults(BooleanSupplier work) {
        try {
            return work.getAsBoolean();
        } finally {
            var _ = Thread.holdsLock(work);
        }
    }

    void fail(Throwable cause) {
        // The JVM turns a SIGBUS in Java code into an InternalError.
        fail(cause instanceof InternalError ? "a mapped page is lost (SIGBUS)" : reason(cause));
    }

    static String reason(Throwable cause) {
        return Objects.requireNonNullElse(cause.getMessage(), "I/O error");
    }

    void fail(String reason) {
        failure.compareAndSet(null, reason);
    }

    boolean isFailed() {
        return failure.get() != null;
    }

    @Nullable String failure() {
        return failure.get();
    }
}
