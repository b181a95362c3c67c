package io.neurocache.bench.jmh;

import io.neurocache.base.Check;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Payload;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.StorageConfig;
import io.neurocache.raft.store.StorageListener;
import io.neurocache.raft.store.StorageStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * How long does it take to append entries of 100 bytes to the Raft log and sync them, and to open a
 * log? {@code -jvmArgsAppend -Djava.io.tmpdir=DIRECTORY} chooses the disk.
 */
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class RaftLogBenchmark extends Measured {
    /** An empty log for each iteration, which keeps the files small. */
    @State(Scope.Thread)
    public static class EmptyLog {
        @Param({"1", "100", "1000"})
        public int entriesPerSync;

        private Scratch scratch;
        private Log log;

        @Setup(Level.Iteration)
        public void open() throws IOException {
            scratch = Scratch.create();
            log = new Log(scratch.directory());
        }

        @TearDown(Level.Iteration)
        public void close() throws IOException {
            log.close();
            scratch.close();
        }
    }

    /** The files of a log that was closed. */
    @State(Scope.Thread)
    public static class StoredLog {
        private static final int BATCH = 1000;

        @Param("1000000")
        public int entries;

        private Scratch scratch;

        @Setup
        public void write() throws IOException, InterruptedException {
            scratch = Scratch.create();
            try (Log log = new Log(scratch.directory())) {
                for (int left = entries; left > 0; left -= BATCH) {
                    log.append(Math.min(left, BATCH));
                }
            }
        }

        @TearDown
        public void delete() throws IOException {
            scratch.close();
        }
    }

    /** The time is per sync. */
    @Benchmark
    public void append(EmptyLog state) throws InterruptedException {
        state.log.append(state.entriesPerSync);
    }

    /** Reads and verifies all entries, from the page cache. */
    @Benchmark
    public void recover(StoredLog state) throws IOException {
        try (Log log = new Log(state.scratch.directory())) {
            Check.state(log.lastIndex == state.entries, "entries were lost");
        }
    }

    /** A log whose appends wait for the disk. */
    private static final class Log implements StorageListener, AutoCloseable {
        private static final Payload COMMAND = new Payload.Command(ByteString.wrap(new byte[100]));

        private final Semaphore syncs = new Semaphore(0);
        private final RaftStorage storage;
        private volatile StorageStatus status = new StorageStatus.Ready();
        private long ticket;
        private long lastIndex;

        Log(Path directory) throws IOException {
            storage = RaftStorage.open(directory, StorageConfig.of(1), this, System::nanoTime);
            lastIndex = storage.log().lastIndex();
        }

        void append(int count) throws InterruptedException {
            List<Entry> batch = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                batch.add(new Entry(1, ++lastIndex, COMMAND));
            }
            storage.persist(new Effect.Persist(++ticket, storage.hardState(), batch));
            if (!syncs.tryAcquire(1, TimeUnit.MINUTES)) {
                throw new IllegalStateException("no sync within a minute; status: " + status);
            }
            storage.settle(ticket);
        }

        @Override
        public void persisted(long persistedTicket) {
            syncs.release();
        }

        @Override
        public void restored(SnapshotMeta snapshot) {
            throw new IllegalStateException("no snapshot was installed");
        }

        @Override
        public void statusChanged(StorageStatus changed) {
            status = changed;
        }

        @Override
        public void close() throws IOException {
            storage.close();
        }
    }
}
