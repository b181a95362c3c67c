package io.neurocache.cluster.recovery;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.cluster.state.TreeTable;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.StableLog;
import io.neurocache.raft.server.StateMachine;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.SnapshotException;
import io.neurocache.raft.store.SnapshotStore.SnapshotOutput;
import io.neurocache.raft.store.StorageConfig;
import io.neurocache.raft.store.StorageListener;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Creates the Raft directory of a new cluster with a single member from the data of a lost one.
 *
 * <p>Keys keep their values and versions, and clients their sessions. What the old cluster knew of
 * edges and cached objects is dropped, as after a purge of everything. The log continues in a term
 * that the old cluster cannot have reached, so none of its entries is taken for one of the new.
 *
 * <p>The directory appears complete or not at all. Confined to one thread; blocks on the disk.
 */
public final class ClusterRecovery {
    private static final long MAX_READ_BYTES = 4 << 20;

    /** More elections than a cluster has after a backup. */
    private static final long SKIPPED_TERMS = 1 << 16;

    private static final StorageListener IGNORED = new StorageListener() {};

    private final KvStateMachine machine;

    /** The term of the source's last entry. */
    private long lastTerm;

    /** The highest term that the source knows. */
    private long term;

    /** Returns whether a cluster in this term was restored more recently than one in another. */
    public static boolean supersedes(long term, long other) {
        return term - other > SKIPPED_TERMS / 2;
    }

    /**
     * What was restored. Of several sources, the one with the highest term lacks the least, then
     * the one with the highest index.
     *
     * @param index the index of the last entry
     * @param term the term of the last entry
     */
    public record Restored(long keys, long index, long term) {}

    private ClusterRecovery(KvStateMachine machine) {
        this.machine = machine;
    }

    /**
     * Creates the directory.
     *
     * @param source a saved snapshot, or the Raft directory of a stopped server. A server's last
     *     entries may include writes that were never acknowledged
     * @param target the directory to create; it must not exist, but its parent must
     * @param id the id of the new cluster's member, at least 1
     * @throws ZipException if the source is a file, but not a complete snapshot
     * @throws IOException if the source is damaged, empty or in use, or the disk is full
     */
    public static Restored restore(Path source, Path target, int id) throws IOException {
        Path unfinished = target.resolveSibling(target.getFileName() + ".tmp");
        deleteAll(unfinished);
        Files.createDirectory(unfinished);
        Restored restored;
        try (TreeTable table = TreeTable.create(unfinished.resolve("restore.tree"))) {
            ClusterRecovery recovery =
                    new ClusterRecovery(new KvStateMachine(table, PurgeHistory.MAX_BYTES));
            if (Files.isDirectory(source)) {
                recovery.loadServer(source);
            } else {
                recovery.loadSnapshot(source);
            }
            KvStateMachine machine = recovery.machine;
            restored = new Restored(machine.keys(), machine.appliedIndex(), recovery.lastTerm);
            recovery.write(unfinished, id);
        } catch (UncheckedIOException e) {
            deleteAll(unfinished);
            throw e.getCause();
        } catch (IOException e) {
            deleteAll(unfinished);
            throw e;
        }
        Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
        return restored;
    }

    private void loadSnapshot(Path source) throws IOException {
        try (InputStream file = Files.newInputStream(source)) {
            lastTerm = machine.restore(new GZIPInputStream(file)).lastIncludedTerm();
            term = lastTerm;
        } catch (EOFException | SnapshotException e) {
            boolean isShort = e instanceof EOFException;
            ZipException damaged = new ZipException(isShort ? "it ends too early" : e.getMessage());
            damaged.initCause(e);
            throw damaged;
        }
    }

    private void loadServer(Path directory) throws IOException {
        StorageConfig config = StorageConfig.of(RaftStorage.nodeId(directory));
        try (RaftStorage storage = RaftStorage.open(directory, config, IGNORED, System::nanoTime)) {
            // A copy of an intact directory is as good as any backup.
            HardState state = storage.hardState();
            if (state.isRolledBack()
                    ? state.repairIndex() > Math.max(1, storage.log().lastIndex())
                    : state.isRepairing()) {
                throw new IOException(
                        directory
                                + " lacks entries that a damaged disk has lost; restore another"
                                + " server's directory or a snapshot, such as "
                                + storage.snapshots().path());
            }
            if (storage.snapshots().current().lastIncludedIndex() > 0) {
                machine.restore(storage.snapshots().open());
            }
            StableLog log = storage.log();
            while (machine.appliedIndex() < log.lastIndex()) {
                List<Entry> entries =
                        log.read(machine.appliedIndex() + 1, log.lastIndex(), MAX_READ_BYTES);
                if (entries.isEmpty()) {
                    throw new IOException("the log in " + directory + " is damaged");
                }
                entries.forEach(machine::apply);
            }
            if (log.lastIndex() == 0) {
                throw new IOException(directory + " has no data of a cluster");
            }
            lastTerm = log.term(log.lastIndex());
            term = storage.hardState().currentTerm();
        }
    }

    private void write(Path directory, int id) throws IOException {
        Configuration members = Configuration.of(List.of(id));
        // Without members first, so that the new one does not inherit the edge of an old one.
        machine.reconfigure(machine.appliedIndex() + 1, Configuration.EMPTY);
        machine.reconfigure(machine.appliedIndex() + 1, members);
        var purge = new EdgeRequest.Purge(0, EdgeRequest.Purge.Target.ALL, List.of(), false);
        machine.apply(machine.appliedIndex() + 1, purge.encoded());
        try (RaftStorage storage =
                        RaftStorage.open(
                                directory, StorageConfig.of(id), IGNORED, System::nanoTime);
                StateMachine.Frozen frozen = machine.freeze()) {
            SnapshotMeta meta =
                    new SnapshotMeta(
                            machine.appliedIndex(),
                            term + SKIPPED_TERMS,
                            members.foundedBy(id, storage.directoryId()));
            try (SnapshotOutput out = storage.snapshots().create(meta)) {
                frozen.write(meta, out);
                out.commit();
            }
        }
    }

    private static void deleteAll(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
