package io.neurocache.cluster.recovery;

import io.neurocache.base.AtomicFiles;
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
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Restores the data of a lost cluster into the Raft directory of a new, single-member cluster.
 *
 * <p>Keys keep their values and versions, and client sessions are preserved. All information about
 * the old nodes' caches is discarded, as if everything had been purged. The log continues in a term
 * that the old cluster cannot have reached, so that old entries are never mistaken for new ones.
 *
 * <p>The directory is created atomically. A restore runs on the calling thread and blocks on disk
 * I/O.
 */
public final class ClusterRecovery {
    private static final long MAX_READ_BYTES = 4 << 20;

    /**
     * The number of terms that a restore skips. The old cluster is expected to have held far fewer
     * elections than this since the backup.
     */
    private static final long SKIPPED_TERMS = 1 << 16;

    private static final StorageListener IGNORED = new StorageListener() {};

    private final KvStateMachine machine;

    /** The term of the last log entry in the data being restored. */
    private long lastTerm;

    /** The highest term recorded in the data being restored. */
    private long term;

    /**
     * Returns whether a cluster whose term is {@code term} was restored more recently than a
     * cluster whose term is {@code other}.
     */
    public static boolean supersedes(long term, long other) {
        return term - other > SKIPPED_TERMS / 2;
    }

    /**
     * A summary of the restored data. When several snapshots or Raft directories are available, the
     * most complete source is the one with the highest term, with ties broken by the highest index.
     *
     * @param index the index of the last entry
     * @param term the term of the last entry
     */
    public record Restored(long keys, long index, long term) {}

    private ClusterRecovery(KvStateMachine machine) {
        this.machine = machine;
    }

    /**
     * Creates a new Raft directory from a backup of the old cluster's data.
     *
     * @param source a saved snapshot, or the Raft directory of a stopped server. A server's last
     *     entries may include writes that were never acknowledged.
     * @param target the directory to create; it must not exist, but its parent must
     * @param id the positive ID of the new cluster's only member
     * @throws ZipException if the source is a file but not a complete snapshot
     * @throws IOException if the source is corrupt, empty or in use, or if the disk is full
     */
    public static Restored restore(Path source, Path target, int id) throws IOException {
        Path unfinished = target.resolveSibling(target.getFileName() + ".tmp");
        deleteAll(unfinished);
        Files.createDirectory(unfinished);
        Restored restored;
        try (TreeTable table = TreeTable.create(unfinished.resolve("restore.tree"))) {
            ClusterRecovery recovery =
                    new ClusterRecovery(
                            new KvStateMachine(
                                    table, PurgeHistory.MAX_BYTES, new SecureRandom().nextLong()));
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
        AtomicFiles.rename(unfinished, target);
        return restored;
    }

    private void loadSnapshot(Path source) throws IOException {
        try (InputStream file = Files.newInputStream(source)) {
            lastTerm = machine.restore(new GZIPInputStream(file)).lastIncludedTerm();
            term = lastTerm;
        } catch (EOFException | SnapshotException e) {
            boolean isShort = e instanceof EOFException;
            ZipException corrupt =
                    new ZipException(isShort ? "the file is truncated" : e.getMessage());
            corrupt.initCause(e);
            throw corrupt;
        }
    }

    private void loadServer(Path directory) throws IOException {
        StorageConfig config = StorageConfig.of(RaftStorage.nodeId(directory));
        try (RaftStorage storage = RaftStorage.open(directory, config, IGNORED, System::nanoTime)) {
            // Reject the directory only if it has lost entries. A copy of an intact directory looks
            // rolled back, but is a valid backup.
            HardState state = storage.hardState();
            if (state.isRolledBack()
                    ? state.repairIndex() > Math.max(1, storage.log().lastIndex())
                    : state.isRepairing()) {
                throw new IOException(
                        directory
                                + " is missing log entries because of disk corruption; restore"
                                + " another node's directory or a snapshot, such as "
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
                    throw new IOException("the log in " + directory + " is corrupt");
                }
                entries.forEach(machine::apply);
            }
            if (log.lastIndex() == 0) {
                throw new IOException(directory + " does not contain any cluster data");
            }
            lastTerm = log.term(log.lastIndex());
            term = storage.hardState().currentTerm();
        }
    }

    private void write(Path directory, int id) throws IOException {
        Configuration members = Configuration.of(List.of(id));
        // Remove all members first, so that the new member does not inherit the cache address and
        // keys of an old member with the same ID.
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
