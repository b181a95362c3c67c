package io.neurocache.cluster.server;

import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.TreeTable;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.StableLog;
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
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, keeps and deletes the files of state machines. There are two while a received snapshot
 * is being loaded.
 *
 * <p>A clean stop keeps the current state machine: its table in {@code kept.tree}, everything else
 * in {@code kept.gz}. The next start resumes it if both files are intact and match the log. It
 * first removes the table's mark, so that the files of a crashed process are never mistaken for
 * kept ones. Both files are derived data: if anything is wrong with them, the state is rebuilt from
 * snapshot and log.
 *
 * <p>State machines are created on one thread at a time and dropped on the event loop that used
 * them.
 */
final class StateMachineFiles implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StateMachineFiles.class);

    private static final String KEPT_TABLE = "kept.tree";
    private static final String KEPT_REST = "kept.gz";

    private final Path directory;
    private final long purgeBytes;
    private final Deque<TreeTable> tables = new ConcurrentLinkedDeque<>();
    private int made;

    StateMachineFiles(Path directory, long purgeBytes) {
        this.purgeBytes = purgeBytes;
        this.directory = directory;
    }

    /** Returns the initial state machine: the kept one, or one loaded from the snapshot. */
    KvStateMachine open(StableLog stored, SnapshotStore snapshots) throws IOException {
        Files.createDirectories(directory);
        Path rest = directory.resolve(KEPT_REST);
        KvStateMachine kept = Files.exists(rest) ? resume(rest, stored) : null;
        Files.deleteIfExists(rest);
        try (DirectoryStream<Path> old = Files.newDirectoryStream(directory, "*.tree")) {
            for (Path file : old) {
                if (tables.isEmpty() || !tables.getFirst().file().equals(file)) {
                    Files.delete(file);
                }
            }
        }
        return kept == null ? load(snapshots) : kept;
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
            return KvStateMachine.resume(table, purgeBytes, new GZIPInputStream(second));
        } catch (IOException e) {
            log.warn("{} is damaged, rebuilding the keys from snapshot and log", rest);
            log.debug("{} cannot be read", rest, e);
            close();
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

    /**
     * Creates a state machine from the current snapshot.
     *
     * @throws SnapshotException if the snapshot is damaged
     * @throws IOException if the disk for keys is full or fails; the new file is deleted
     */
    KvStateMachine load(SnapshotStore snapshots) throws IOException {
        TreeTable table = TreeTable.create(directory.resolve("kv-" + made++ + ".tree"));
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

    /** Closes all state machines except the latest. */
    void dropOld() {
        while (tables.size() > 1) {
            drop(tables.removeFirst());
        }
    }

    private static void drop(TreeTable table) {
        try {
            table.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Closes the current state machine so that the next start can resume it. Nothing may read it
     * afterwards. Syncs the files to disk. If that fails, for example because the disk is full,
     * nothing is kept.
     *
     * @param meta the position of the state machine
     */
    void keep(KvStateMachine machine, SnapshotMeta meta) throws IOException {
        dropOld();
        Path written = directory.resolve(KEPT_REST + ".tmp");
        try {
            // The table's mark is written last: without it, the other file is ignored.
            try (FileOutputStream file = new FileOutputStream(written.toFile());
                    GZIPOutputStream out = new GZIPOutputStream(file)) {
                machine.saveSessions(meta, out);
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

    @Override
    public void close() throws IOException {
        while (!tables.isEmpty()) {
            tables.removeFirst().close();
        }
    }
}
