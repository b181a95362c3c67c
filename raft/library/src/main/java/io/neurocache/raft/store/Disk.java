package io.neurocache.raft.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;

/**
 * The file operations that storage needs, and the thread that writes the log. Tests implement them
 * to interrupt storage between any two operations, or to simulate a full disk.
 *
 * <p>Implementations are safe from any thread. A file is used by one thread at a time, except where
 * noted.
 */
public interface Disk {
    static Disk real() {
        return RealDisk.INSTANCE;
    }

    /**
     * Returns a number that stays with a file when it is written or renamed, but not when it is
     * copied; 0 if the file system has none.
     */
    default long fileId(Path file) throws IOException {
        return 0;
    }

    enum Access {
        READ,
        /**
         * Read and write, and create the file if it does not exist. {@link DiskFile#sync} syncs.
         */
        WRITE,
        /** As {@link #WRITE}, but every write is on disk when it returns. */
        WRITE_SYNCED
    }

    interface DiskFile extends Closeable {
        /**
         * Fills the buffer from this position, or up to the end of the file. Another thread may
         * write to another open file of the same path at the same time.
         */
        void read(ByteBuffer target, long position) throws IOException;

        /**
         * Writes the remaining bytes of the buffer.
         *
         * @throws StorageException of kind {@link StorageException.Kind#DISK_FULL} if the disk is
         *     full. An unknown part has been written, and the same write can be repeated
         */
        void write(ByteBuffer source, long position) throws IOException;

        /** Syncs everything written to disk. */
        void sync() throws IOException;

        /** Returns the length of the file in bytes. */
        long size() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** The writer of a log, whose work comes in pieces. */
    interface Writer {
        /** Returns how long there is nothing to do unless a request arrives. */
        long idleNanos();

        /**
         * Does the next piece of work.
         *
         * @param maxWaitNanos how long to wait if the queue is empty
         * @return false if the writer has ended; it must not be called again
         */
        boolean runOnce(long maxWaitNanos);
    }

    /** A thread that runs a {@link Writer}. */
    @FunctionalInterface
    interface WriterThread {
        /** Waits for the writer to end; returns false if it has not within that time. */
        boolean join(Duration timeout) throws InterruptedException;
    }

    /** Runs a writer on a thread of its own. A simulation runs it step by step instead. */
    default WriterThread start(String name, Writer writer) {
        Thread thread =
                Thread.ofPlatform()
                        .daemon()
                        .name(name)
                        .start(() -> {
                            boolean goesOn = true;
                            while (goesOn) {
                                goesOn = writer.runOnce(Long.MAX_VALUE);
                            }
                        });
        return thread::join;
    }

    /**
     * Waits on the writer's thread for a signal, which comes when there is work or space.
     *
     * @return how much of the time is left
     */
    // WriteQueue calls it in a loop.
    @SuppressWarnings("WaitNotInLoop")
    default long await(Condition signal, long nanos) throws InterruptedException {
        return signal.awaitNanos(nanos);
    }

    /** Returns a random number that identifies a new file. */
    default long newId() {
        return new SecureRandom().nextLong();
    }

    /** Opens a file, which the caller closes. */
    DiskFile open(Path file, Access access) throws IOException;

    boolean exists(Path file);

    /** Renames atomically and replaces an existing file. Durable after {@link #syncDirectory}. */
    void rename(Path from, Path to) throws IOException;

    /** Deletes the file if it exists. Durable after {@link #syncDirectory}. */
    void delete(Path file) throws IOException;

    /** Makes the names in a directory durable. */
    void syncDirectory(Path directory) throws IOException;

    /** Returns the names in a directory, sorted. */
    List<String> names(Path directory) throws IOException;

    /** Returns how many bytes this process can still write there. */
    long usableBytes(Path directory) throws IOException;

    /**
     * Returns the executor for work that the log does not wait for. It runs one task at a time. A
     * disk in memory runs them immediately.
     */
    default Executor background() {
        return Runnable::run;
    }
}
