package io.neurocache.cluster.server;

import static java.util.Comparator.comparingLong;

import io.neurocache.cluster.state.KvResult;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.TreeTable;
import io.neurocache.raft.Entry;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.StableLog;
import io.neurocache.raft.server.PendingOperation;
import io.neurocache.raft.server.StateMachine;
import io.neurocache.raft.store.CorruptStateException;
import io.neurocache.raft.store.SnapshotException;
import io.neurocache.raft.store.SnapshotStore;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages this server's copy of the replicated state and the files that hold it. There is normally
 * one state machine, but a second one exists while a snapshot from the leader is being loaded.
 *
 * <p>A clean shutdown saves the state machine's table as {@code kept.tree} and the rest of its
 * state as {@code kept.gz}. The next start reuses these files if they are intact and match the log.
 * Before using the table, the server removes the table's clean-shutdown mark, so that the files are
 * not trusted after a crash. If anything is wrong with either file, the state is rebuilt from the
 * snapshot and the log. The rebuild overwrites the old table file, so that it succeeds even on a
 * full disk.
 *
 * <p>This class follows the threading rules of {@link StateMachine}.
 */
final class ReplicatedState implements StateMachine {
    private static final Logger log = LoggerFactory.getLogger(ReplicatedState.class);

    private static final String KEPT_TABLE = "kept.tree";
    private static final String KEPT_REST = "kept.gz";

    private final Path directory;
    private final long purgeBytes;
    private final Deque<TreeTable> tables = new ConcurrentLinkedDeque<>();
    private int made;
    private @Nullable KvStateMachine kv;
    private @Nullable RequestHandler listener;

    ReplicatedState(Path directory, long purgeBytes) {
        this.purgeBytes = purgeBytes;
        this.directory = directory;
    }

    /**
     * Sets the handler that receives the results of applied commands. This method must be called
     * before the first entry is applied.
     */
    void setListener(RequestHandler receiver) {
        listener = receiver;
    }

    /** Returns the current state machine. Loading a snapshot replaces it with a new instance. */
    KvStateMachine kv() {
        return Objects.requireNonNull(kv, "the state has not been loaded yet");
    }

    @Override
    public void open(StableLog stored, SnapshotStore snapshots) throws IOException {
        Files.createDirectories(directory);
        Path rest = directory.resolve(KEPT_REST);
        KvStateMachine kept = Files.exists(rest) ? resume(rest, stored) : null;
        Files.deleteIfExists(rest);
        List<Path> old = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.tree")) {
            files.forEach(old::add);
        }
        if (kept != null) {
            old.remove(tables.getFirst().file());
        } else if (!old.isEmpty()) {
            Path largest = Collections.max(old, comparingLong(file -> file.toFile().length()));
            old.remove(largest);
            old.remove(tableFile(made));
            Files.move(largest, tableFile(made), StandardCopyOption.ATOMIC_MOVE);
        }
        for (Path file : old) {
            Files.delete(file);
        }
        kv = kept == null ? create(snapshots) : kept;
    }

    private Path tableFile(int number) {
        return directory.resolve("kv-" + number + ".tree");
    }

    private @Nullable KvStateMachine resume(Path rest, StableLog stored) throws IOException {
        try (InputStream first = Files.newInputStream(rest);
                InputStream second = Files.newInputStream(rest)) {
            SnapshotMeta meta = KvStateMachine.readMeta(new GZIPInputStream(first));
            if (!belongsTo(stored, meta)) {
                return null;
            }
            Path file = directory.resolve(KEPT_TABLE);
            TreeTable table = TreeTable.openMarked(file, meta.lastIncludedIndex());
            if (table == null) {
                warnOfRebuild(file);
                return null;
            }
            tables.addLast(table);
            KvStateMachine resumed =
                    new KvStateMachine(table, purgeBytes, new SecureRandom().nextLong());
            resumed.restore(new GZIPInputStream(second));
            return resumed;
        } catch (IOException e) {
            warnOfRebuild(rest);
            log.debug("{} cannot be read", rest, e);
            closeTables(0);
            return null;
        } catch (CorruptStateException e) {
            // The table was already corrupt when its checksum was computed during the shutdown.
            warnOfRebuild(directory.resolve(KEPT_TABLE));
            tables.removeLast().abandon();
            return null;
        }
    }

    private static void warnOfRebuild(Path file) {
        log.warn(
                "{} is corrupt; rebuilding the key-value store from the snapshot and the log",
                file);
    }

    /** Returns whether the log contains the last entry that was applied to the saved state. */
    private static boolean belongsTo(StableLog stored, SnapshotMeta meta) {
        long index = meta.lastIncludedIndex();
        return index >= stored.snapshot().lastIncludedIndex()
                && index <= stored.lastIndex()
                && stored.term(index) == meta.lastIncludedTerm();
    }

    @Override
    public long appliedIndex() {
        return kv().appliedIndex();
    }

    @Override
    public void apply(Entry entry, @Nullable PendingOperation own) {
        KvResult result = kv().apply(entry);
        if (result != null) {
            // The cast is safe because every operation that this server proposes is a
            // PendingRequest.
            Objects.requireNonNull(listener).applied(entry, result, (PendingRequest) own);
        }
    }

    @Override
    public Frozen freeze() {
        return kv().freeze();
    }

    @Override
    public Runnable load(SnapshotStore snapshots) throws IOException {
        KvStateMachine loaded = create(snapshots);
        return () -> kv = loaded;
    }

    /**
     * Creates a state machine from the current snapshot.
     *
     * @throws SnapshotException if the snapshot is corrupt
     * @throws IOException if the table cannot be written because the disk is full or has failed
     */
    private KvStateMachine create(SnapshotStore snapshots) throws IOException {
        TreeTable table = TreeTable.create(tableFile(made++));
        KvStateMachine machine =
                new KvStateMachine(table, purgeBytes, new SecureRandom().nextLong());
        boolean loaded = false;
        try {
            if (snapshots.current().lastIncludedIndex() > 0) {
                machine.restore(snapshots.open());
            }
            loaded = true;
        } catch (UncheckedIOException e) {
            throw new IOException("cannot write the key-value store to " + directory, e.getCause());
        } finally {
            if (!loaded) {
                table.close();
            }
        }
        tables.addLast(table);
        return machine;
    }

    @Override
    public void releaseReplaced() {
        try {
            closeTables(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close(SnapshotMeta kept) throws IOException {
        if (kept.lastIncludedIndex() > 0) {
            keep(kept);
        }
        releaseReplaced();
        if (!tables.isEmpty()) {
            tables.removeFirst().abandon();
        }
    }

    /**
     * Closes the current state machine and syncs its files to disk, so that the next start can
     * reuse them. The state machine must not be read afterward. If saving fails, for example
     * because the disk is full, the next start rebuilds the state instead.
     *
     * @param meta the log position that the state machine has reached
     */
    private void keep(SnapshotMeta meta) throws IOException {
        releaseReplaced();
        Path written = directory.resolve(KEPT_REST + ".tmp");
        try {
            // Write the table's mark last, because both files are ignored until the mark is
            // present.
            try (FileOutputStream file = new FileOutputStream(written.toFile());
                    GZIPOutputStream out = new GZIPOutputStream(file)) {
                kv().saveSessions(meta, out);
                out.finish();
                file.getFD().sync();
            }
            Files.move(written, directory.resolve(KEPT_REST), StandardCopyOption.ATOMIC_MOVE);
            TreeTable table = tables.removeFirst();
            table.closeCleanly(meta.lastIncludedIndex());
            Files.move(table.file(), directory.resolve(KEPT_TABLE), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException | UncheckedIOException e) {
            log.warn(
                    "cannot save the key-value store, so it will be rebuilt from the log at the"
                            + " next start: {}",
                    e.getMessage());
            Files.deleteIfExists(written);
        }
    }

    /** Closes and deletes the oldest tables until only {@code kept} tables remain. */
    private void closeTables(int kept) throws IOException {
        while (tables.size() > kept) {
            tables.removeFirst().close();
        }
    }
}
