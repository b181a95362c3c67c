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
 * This server's copy of the cluster's state, and its files. There are two state machines while a
 * received snapshot is being loaded.
 *
 * <p>A clean stop keeps the current state machine: its table in {@code kept.tree}, everything else
 * in {@code kept.gz}. The next start resumes it if both files are intact and match the log. It
 * first removes the table's mark, so that the files of a crashed process are never mistaken for
 * kept ones. Both files are derived data: if anything is wrong with them, the state is rebuilt from
 * snapshot and log. The rebuild overwrites the old table's file, so that it works on a full disk.
 *
 * <p>Threads as for {@link StateMachine}.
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

    /** Sets the receiver of results. Call it before the first entry is applied. */
    void setListener(RequestHandler receiver) {
        listener = receiver;
    }

    /** Returns the current state. A snapshot replaces the object. */
    KvStateMachine kv() {
        return Objects.requireNonNull(kv, "the state is not loaded yet");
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
                log.warn("{} is damaged, rebuilding the keys from snapshot and log", file);
                return null;
            }
            tables.addLast(table);
            KvStateMachine resumed = new KvStateMachine(table, purgeBytes);
            resumed.restore(new GZIPInputStream(second));
            return resumed;
        } catch (IOException e) {
            log.warn("{} is damaged, rebuilding the keys from snapshot and log", rest);
            log.debug("{} cannot be read", rest, e);
            closeTables(0);
            return null;
        }
    }

    /** Returns whether the log contains the last applied entry. */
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
            // This server proposes nothing but requests.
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
     * @throws SnapshotException if the snapshot is damaged
     * @throws IOException if the disk for keys is full or fails; the new file is deleted
     */
    private KvStateMachine create(SnapshotStore snapshots) throws IOException {
        TreeTable table = TreeTable.create(tableFile(made++));
        KvStateMachine machine = new KvStateMachine(table, purgeBytes);
        boolean loaded = false;
        try {
            if (snapshots.current().lastIncludedIndex() > 0) {
                machine.restore(snapshots.open());
            }
            loaded = true;
        } catch (UncheckedIOException e) {
            throw new IOException("cannot store the keys in " + directory, e.getCause());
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
     * Closes the current state machine so that the next start can resume it. Nothing may read it
     * afterwards. Syncs the files to disk. If that fails, for example because the disk is full,
     * nothing is kept.
     *
     * @param meta the position of the state machine
     */
    private void keep(SnapshotMeta meta) throws IOException {
        releaseReplaced();
        Path written = directory.resolve(KEPT_REST + ".tmp");
        try {
            // The table's mark is written last: without it, the other file is ignored.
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
            log.warn("the next start will rebuild the keys from the log: {}", e.getMessage());
            Files.deleteIfExists(written);
        }
    }

    /** Closes and deletes the oldest tables, until this many are left. */
    private void closeTables(int kept) throws IOException {
        while (tables.size() > kept) {
            tables.removeFirst().close();
        }
    }
}
