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
 * Performs the disk I/O for a slab file. This class writes to the file, loads its pages into memory
 * before they are accessed, and tracks whether the disk has failed.
 *
 * <p>Accessing a mapped page that is not in memory blocks the thread, triggers the device's full
 * readahead, and raises SIGBUS if the read fails. The system calls in this class avoid those
 * problems, because they can run on another thread, read only what is needed, and report errors
 * normally. After the first I/O error, the file is considered failed and is not used again until it
 * is reopened. This class is thread-safe.
 */
final class DiskAccess {
    private static final int CHUNK_BYTES = 128 << 10;

    /**
     * Data that was found in memory is assumed to stay there for up to 2^12 ms (about 4 seconds),
     * so that frequently read objects do not need a system call on every access.
     */
    private static final int TRUST_MILLIS_SHIFT = 12;

    private static final int TRUSTED_SLOTS = 1 << 14;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(CHUNK_BYTES);

    /**
     * The destination for reads that only serve to load pages. Its contents are never used, so all
     * threads can share it.
     */
    private static final ByteBuffer SINK = ByteBuffer.allocateDirect(CHUNK_BYTES);

    private final SlabFile file;
    private final MappedMemory memory;
    private final SlabConfig config;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private volatile Runnable failureListener = () -> {};

    /**
     * A cache of the ranges that were recently found in memory. Each entry combines a hash of the
     * range's identifier with the time. The array is not synchronized, because a lost update costs
     * only one extra system call.
     */
    private final int[] trusted = new int[TRUSTED_SLOTS];

    DiskAccess(SlabFile file, MappedMemory memory, SlabConfig config) {
        this.file = file;
        this.memory = memory;
        this.config = config;
    }

    /** Returns whether {@link #trust} was called with this identifier in the last few seconds. */
    boolean isTrusted(long name) {
        long hash = Hashes.mix(name);
        return trusted[(int) hash & (TRUSTED_SLOTS - 1)] == stamp(hash);
    }

    /**
     * Records that a range is in memory.
     *
     * @param name a number that the caller has chosen to identify the range
     */
    void trust(long name) {
        long hash = Hashes.mix(name);
        trusted[(int) hash & (TRUSTED_SLOTS - 1)] = stamp(hash);
    }

    private int stamp(long hash) {
        return (int) ((hash >>> Integer.SIZE) + (config.clock().millis() >> TRUST_MILLIS_SHIFT));
    }

    /**
     * Returns whether a range is in memory, without blocking. A range outside the file can only
     * come from corrupt data and is reported as loaded.
     */
    boolean isLoaded(long offset, long length) {
        return length == 0
                || file.isPrivate()
                || !memory.contains(offset, length)
                || config.isLoaded().test(memory.segment().asSlice(offset, length));
    }

    /**
     * Loads a range into memory if it is not already there. Returns false if the disk has failed.
     */
    boolean load(long offset, long length) {
        if (!isFailed()
                && !isLoaded(offset, length)
                && !VirtualMemory.populate(memory.segment().address() + offset, length)) {
            // Fall back to an ordinary read, which reports the cause of any error.
            transfer(offset, length, SINK, FileChannel::read);
        }
        return !isFailed();
    }

    /**
     * Overwrites a range with zeros, which brings it into memory without reading its old contents.
     * Without this step, each later write that covers only part of a page would have to read that
     * page first. Returns false if the disk has failed or is full.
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

    /**
     * Writes bytes to the file. If the disk has failed, this method throws {@link InternalError}
     * just as a SIGBUS would, so that {@link #guard} can handle both cases.
     */
    void write(ByteBuffer bytes, long offset) {
        checkLength();
        transfer(offset, bytes.limit(), bytes, FileChannel::write);
        if (isFailed()) {
            throw new InternalError(failure());
        }
    }

    /** A positional read or write on a file channel. */
    private interface Transfer {
        int run(FileChannel channel, ByteBuffer bytes, long position) throws IOException;
    }

    /**
     * Reads or writes a range in chunks, and marks the file as failed on an error. If the buffer is
     * shorter than the range, the buffer is reused for each chunk.
     */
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

    /** Syncs the first {@code length} bytes of the file to disk. */
    void force(long length) {
        try {
            if (!isFailed()) {
                config.sync().accept(memory.segment().asSlice(0, length));
            }
        } catch (UncheckedIOException e) {
            fail(Objects.requireNonNull(e.getCause()));
        }
    }

    /** Probes the file to detect failures that normal reads have not revealed. */
    void check() {
        checkLength();
        if (!Files.isWritable(file.path())) {
            fail("the file is missing or read-only");
        } else if (!file.isPrivate()) {
            // Only a write can detect a disk that is frozen or has been shut down. Rewriting the
            // first byte is safe because its value never changes.
            transfer(
                    0,
                    1,
                    ByteBuffer.wrap(new byte[] {(byte) Superblock.MAGIC}),
                    FileChannel::write);
        }
    }

    /**
     * Marks the file as failed if it has been truncated. A write would otherwise extend the file
     * again, and the lost data would silently read as zeros.
     */
    private void checkLength() {
        try {
            if (file.channel().size() < memory.segment().byteSize()) {
                fail("the file was truncated");
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /**
     * Runs an operation and returns its result. If the operation hits a disk error, marks the file
     * as failed and returns false.
     */
    boolean guard(BooleanSupplier work) {
        try {
            return raisingFaults(work);
        } catch (InternalError e) {
            fail(e);
            return false;
        }
    }

    /** Runs an operation under {@link #guard}, unless the file has already failed. */
    void runUnlessFailed(Runnable work) {
        var _ =
                !isFailed()
                        && guard(() -> {
                            work.run();
                            return true;
                        });
    }

    /**
     * Runs an operation that returns a handle or a slot under {@link #guard}. Returns 0 if the
     * operation hits a disk error.
     */
    long guardedOrNone(LongSupplier work) {
        long[] result = {0};
        return guard(() -> (result[0] = work.getAsLong()) != 0) ? result[0] : 0;
    }

    /**
     * Runs an operation and ensures that any resulting SIGBUS is thrown as an error before this
     * method returns. JIT-compiled code keeps running after a SIGBUS and throws only on its next
     * call into the JVM, so this method makes such a call.
     */
    static boolean raisingFaults(BooleanSupplier work) {
        try {
            return work.getAsBoolean();
        } finally {
            var _ = Thread.holdsLock(work);
        }
    }

    void fail(Throwable cause) {
        // The JVM turns a SIGBUS in Java code into an InternalError.
        fail(
                cause instanceof InternalError
                        ? "a page of the mapped file could not be read (SIGBUS)"
                        : reason(cause));
    }

    static String reason(Throwable cause) {
        return Objects.requireNonNullElse(cause.getMessage(), "I/O error");
    }

    void fail(String reason) {
        if (failure.compareAndSet(null, reason)) {
            failureListener.run();
        }
    }

    void onFailure(Runnable listener) {
        failureListener = listener;
    }

    boolean isFailed() {
        return failure.get() != null;
    }

    @Nullable String failure() {
        return failure.get();
    }
}
