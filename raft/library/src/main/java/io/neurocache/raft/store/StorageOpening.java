package io.neurocache.raft.store;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.store.SpareSegments.DiskFullRetry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Opens a directory, or creates the files of a new node.
 *
 * <p>Data that may exist only in the page cache is synced before it is used. Confined to the thread
 * that opens storage.
 */
final class StorageOpening {
    /** The parts of an open storage. The receiver closes them. */
    record Opened(
            HardStateFiles state,
            SpareSegments spares,
            SegmentAppender appender,
            SnapshotStore snapshots,
            LogView view,
            String damage) {}

    private final Segments segments;
    private final Predicate<Configuration> isRepairable;
    private final Deque<Closeable> open = new ArrayDeque<>();

    /** Why the log had to restart; empty if it is intact. */
    private String damage = "";

    StorageOpening(Segments segments, Predicate<Configuration> isRepairable) {
        this.segments = segments;
        this.isRepairable = isRepairable;
    }

    /** Creates the directory if it does not exist. */
    static Path prepare(Disk disk, Path directory) throws IOException {
        Path absolute = directory.toAbsolutePath();
        if (!disk.exists(absolute)) {
            Files.createDirectories(absolute);
            Path parent = absolute.getParent();
            if (parent != null) {
                disk.syncDirectory(parent);
            }
        }
        return absolute;
    }

    /** See {@link RaftStorage#checkFormats}. */
    static void checkFormats(Disk disk, Path directory) throws IOException {
        for (String name : disk.names(directory)) {
            Path path = directory.resolve(name);
            try {
                if (name.startsWith("state-")) {
                    HardStateFiles.nodeId(disk, directory);
                } else if (name.equals(BootstrapRecord.NAME)) {
                    BootstrapRecord.checkFormat(disk, path);
                } else if (name.matches("log-.*\\.seg|.*\\.snap")) {
                    checkHeader(disk, path);
                }
            } catch (StorageException e) {
                if (e.kind() == StorageException.Kind.OTHER_VERSION) {
                    throw e;
                }
                // Damage is repaired or reported when the directory is opened.
            }
        }
    }

    private static void checkHeader(Disk disk, Path path) throws IOException {
        try (Disk.DiskFile file = disk.open(path, Disk.Access.READ)) {
            if (path.toString().endsWith(".seg")) {
                SegmentHeader.read(path, file);
            } else {
                SnapshotHeader.read(path, file);
            }
        }
    }

    Opened open() throws IOException {
        try {
            return openParts();
        } catch (IOException | RuntimeException e) {
            closeAll(e);
            throw e;
        }
    }

    private void closeAll(Exception cause) {
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (IOException e) {
                cause.addSuppressed(e);
            }
        }
    }

    private <T extends Closeable> T opened(T part) {
        open.push(part);
        return part;
    }

    private Opened openParts() throws IOException {
        SnapshotStore snapshots =
                opened(
                        SnapshotStore.open(
                                segments.disk(), segments.directory(), segments.config()));
        SnapshotMeta snapshot = snapshots.current();
        HardStateFiles state = opened(openState(snapshot));
        SpareSegments spares = opened(SpareSegments.open(segments));
        segments.syncDirectory();
        if (state.content().generation() == 0 && segments.generations().isEmpty()) {
            makeFirstSegment(state, spares);
        }
        LogRecovery.Recovered found = recover(state, snapshots);
        if (found.newest().generation() > state.content().generation()) {
            state.keepGeneration(found.newest().generation(), found.lastIndex(), found.lastTerm());
        }
        SegmentAppender appender = opened(new SegmentAppender(segments, state, spares, found));
        appender.clearTornTail(found.scanned().tornEnd());
        if (found.isSuperseded()) {
            appender.reset(snapshot);
        } else if (found.scanned().isEnded()) {
            appender.beginSegment(false);
        }
        int first = found.map().firstGeneration(appender.generation());
        List<Integer> generations = segments.generations();
        if (!state.content().hardState().isRepairing()) {
            // Otherwise they may have the only copy of an entry, until compaction releases them.
            for (int old : generations.stream().filter(old -> old < first).toList()) {
                spares.recycle(segments.path(old));
            }
        }
        segments.syncDirectory();
        LogView view = new LogView(segments, found, snapshot);
        adoptTerm(state, view.term(view.lastIndex()));
        return new Opened(state, spares, appender, snapshots, view, damage);
    }

    /**
     * Recovers the log. If it or the snapshot is damaged, records in the hard state what the log
     * had, and restarts it after the snapshot. A leader sends the rest.
     */
    private LogRecovery.Recovered recover(HardStateFiles state, SnapshotStore snapshots)
            throws IOException {
        SnapshotMeta snapshot = snapshots.current();
        LogRecovery recovery = new LogRecovery(segments, state.content(), snapshot);
        recovery.checkNewest();
        StorageException found = snapshots.damage();
        if (found == null) {
            try {
                return recovery.recover();
            } catch (StorageException e) {
                found = e;
            }
        }
        boolean isDamage =
                found.kind() == StorageException.Kind.CORRUPT
                        || found.kind() == StorageException.Kind.MISSING_FILE;
        if (!isDamage) {
            throw found;
        }
        DamagedLog log = new DamagedLog(segments, state.content(), snapshot);
        log.read();
        boolean isRepairing = log.hardState().isRepairing();
        boolean hasLostNothing = snapshots.damage() == null && !isRepairing;
        if (!hasLostNothing && !(isRepairing && isRepairable.test(log.configuration()))) {
            throw found;
        }
        state.keep(log.hardState());
        if (snapshots.damage() != null) {
            snapshots.setAside();
        }
        damage = String.valueOf(found.getMessage());
        return log.restarted();
    }

    /**
     * Raises the term to that of the log's last entry. A restored cluster starts with a snapshot of
     * a later term than its new hard state. This loses no vote, because a vote is persisted before
     * it is sent.
     */
    private static void adoptTerm(HardStateFiles state, long lastTerm) throws IOException {
        if (lastTerm > state.content().hardState().currentTerm()) {
            state.keep(state.content().hardState().with(lastTerm, HardState.NONE));
        }
    }

    private HardStateFiles openState(SnapshotMeta snapshot) throws IOException {
        Disk disk = segments.disk();
        Path directory = segments.directory();
        if (!HardStateFiles.isAbsent(disk, directory)) {
            return HardStateFiles.open(disk, directory, segments.config().nodeId());
        }
        if (snapshot.lastIncludedIndex() > 0 || !segments.generations().isEmpty()) {
            throw StorageException.missing(
                    HardStateFiles.path(directory, 0)
                            + " and its second copy are missing, although there is a log or a"
                            + " snapshot");
        }
        return HardStateFiles.create(disk, directory, segments.config().nodeId(), disk.newId());
    }

    private void makeFirstSegment(HardStateFiles state, SpareSegments spares) throws IOException {
        SegmentHeader header =
                new SegmentHeader(
                        state.content().logId(), 1, 1, 0, segments.config().segmentBytes(), true);
        spares.makeSegment(header, DiskFullRetry.NONE).close();
        state.keepGeneration(1, 0, 0);
    }
}
