package io.neurocache.raft.store;

import io.neurocache.base.Check;
import io.neurocache.base.LockFile;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Entry;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.StableLog;
import io.neurocache.raft.store.WriteQueue.PersistRequest;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The durable storage of a node: one directory with its log, hard state and snapshot.
 *
 * <p>Pass effects to it in the order in which the core returned them. One thread writes them and
 * notifies a {@link StorageListener} when they are on disk. The log that the core reads changes
 * only in {@link #settle}, {@link #compact} and {@link #restore}, that is, on the core's own
 * thread.
 *
 * <p>Everything that was reported as persisted survives a crash or power loss. Of the rest, a
 * prefix of complete entries may survive.
 *
 * <p>{@link #snapshots}, {@link #status} and {@link #damage} are safe from any thread. Everything
 * else is confined to the thread that drives the core, which is the first one to pass an effect.
 */
public final class RaftStorage implements AutoCloseable {
    /** How long closing waits for the disk to complete the pending writes. */
    private static final long CLOSE_WAIT_MILLIS = 10_000;

    /** How far the queue may exceed its limit before callers that ignore it get an exception. */
    private static final int QUEUE_OVERSHOOT = 4;

    /** The share of a segment that is reserved when the disk is full. */
    private static final int RESERVED_SHARE = 8;

    /** How much larger entries are on disk, at most, because they are aligned. */
    private static final double PADDED = 1.25;

    /** The number of segments above which the log gives up entries that followers may need. */
    private static final int KEPT_SEGMENTS = 8;

    /** The name of the empty file that {@link #markLeftBehind} creates. */
    private static final String LEFT_BEHIND = "left-behind";

    private final Segments segments;
    private final boolean wasLeftBehind;
    private final StorageConfig config;
    private final LongSupplier nanoClock;
    private final FileChannel lock;
    private final LogWriter writer;
    private final LogView view;
    private final SnapshotStore snapshots;
    private final HardState hardState;
    private final long directoryId;
    private final String damage;
    private final int maxPayloadBytes;

    /** The requests that are not settled yet, in the order of their tickets. */
    private final Deque<PersistRequest> unsettled = new ArrayDeque<>();

    private @Nullable Thread owner;
    private long lastTicket;
    private long lastQueuedIndex;

    private RaftStorage(
            Segments segments,
            LongSupplier nanoClock,
            FileChannel lock,
            StorageOpening.Opened opened,
            LogWriter writer) {
        this.segments = segments;
        this.config = segments.config();
        this.wasLeftBehind = segments.disk().exists(segments.directory().resolve(LEFT_BEHIND));
        this.nanoClock = nanoClock;
        this.lock = lock;
        this.writer = writer;
        this.view = opened.view();
        this.snapshots = opened.snapshots();
        this.hardState = opened.state().content().hardState();
        this.directoryId = Math.max(1, opened.state().content().logId() & Long.MAX_VALUE);
        this.damage = opened.damage();
        this.maxPayloadBytes = SegmentAppender.maxPayloadBytes(config.segmentBytes());
        this.lastQueuedIndex = view.lastIndex();
    }

    /**
     * Creates the directory of a node that has joined a cluster, with the ID by which that cluster
     * knows it. Never use an ID twice, or the loss of a voter's disk goes unnoticed.
     *
     * @param directory is absent or empty
     */
    public static void create(Disk disk, Path directory, int nodeId, long directoryId)
            throws IOException {
        Check.argument(directoryId >= 1, "a directory ID must be at least 1", directoryId);
        Path absolute = StorageOpening.prepare(disk, directory);
        Check.state(HardStateFiles.isAbsent(disk, absolute), "the directory has Raft data");
        HardStateFiles.create(disk, absolute, nodeId, directoryId).close();
    }

    /**
     * Opens the directory of a node, or creates it. Takes time proportional to the size of the log,
     * and to create a first segment if the log is new.
     *
     * @param nanoClock a monotonic clock in nanoseconds, safe from any thread
     * @throws StorageException if the files are damaged or belong to another node
     */
    public static RaftStorage open(
            Path directory, StorageConfig config, StorageListener listener, LongSupplier nanoClock)
            throws IOException {
        return open(RealDisk.INSTANCE, directory, config, _ -> false, listener, nanoClock);
    }

    /**
     * Like {@link #open(Path, StorageConfig, StorageListener, LongSupplier)}, on another disk.
     *
     * @param disk has all files except the lock
     * @param isRepairable decides what to do about a damaged log or snapshot, given the latest
     *     configuration that is readable, which may be empty. If true, {@link #hardState} is
     *     {@linkplain HardState#isRepairing repairing}, and a leader must replace what was lost. If
     *     false, opening fails and changes nothing
     */
    public static RaftStorage open(
            Disk disk,
            Path directory,
            StorageConfig config,
            Predicate<Configuration> isRepairable,
            StorageListener listener,
            LongSupplier nanoClock)
            throws IOException {
        Path absolute = StorageOpening.prepare(disk, directory);
        FileChannel lock =
                LockFile.take(
                        absolute.resolve("lock"),
                        user ->
                                new StorageException(
                                        StorageException.Kind.IN_USE,
                                        absolute + " is in use by " + user));
        try {
            Segments segments = new Segments(disk, absolute, config);
            StorageOpening.Opened opened = new StorageOpening(segments, isRepairable).open();
            LogWriter writer = new LogWriter(segments, listener, nanoClock, opened);
            RaftStorage storage = new RaftStorage(segments, nanoClock, lock, opened, writer);
            writer.start();
            return storage;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /**
     * Returns the id of the server that a directory belongs to.
     *
     * @throws StorageException if it is not a server's directory, or its state is damaged
     */
    public static int nodeId(Path directory) throws IOException {
        return HardStateFiles.nodeId(RealDisk.INSTANCE, directory.toAbsolutePath());
    }

    /**
     * Checks the formats of the files in a directory. It writes nothing, and ignores damage.
     *
     * @throws StorageException if another build has written one that this one cannot read
     */
    public static void checkFormats(Path directory) throws IOException {
        StorageOpening.checkFormats(RealDisk.INSTANCE, directory.toAbsolutePath());
    }

    /** Returns the hard state found at open. */
    public HardState hardState() {
        return hardState;
    }

    /**
     * Returns the log for the core. Entries before the snapshot can be read, too, unless they were
     * compacted. Reading throws {@link java.io.UncheckedIOException} if the disk reports an error;
     * the node must then stop.
     */
    public StableLog log() {
        return view;
    }

    public SnapshotStore snapshots() {
        return snapshots;
    }

    /** Returns the id of the directory, a positive random number drawn when it was created. */
    public long directoryId() {
        return directoryId;
    }

    /**
     * Returns why the log restarted after the snapshot at open, although it had more entries; empty
     * if it was intact. A leader must replace them.
     */
    public String damage() {
        return damage;
    }

    public StorageStatus status() {
        return writer.status();
    }

    /** Returns the maximum length of an entry's payload in bytes. */
    public int maxPayloadBytes() {
        return maxPayloadBytes;
    }

    /**
     * Returns whether the queue accepts more entries. If not, reject clients and stop reading from
     * peers. Ticks continue, and the effects that they cause are still accepted.
     */
    public boolean hasRoom() {
        return writer.queue.bytes() < config.maxQueuedBytes();
    }

    /**
     * Returns whether entries of this size no longer fit, because the disk has no space for the
     * next segment. Reject them then, as a blocked write also blocks votes. Part of the current
     * segment is reserved for the entries of a new leader and for what is on its way.
     */
    public boolean isFull(long bytes) {
        long reserved = config.segmentBytes() / RESERVED_SHARE;
        return status() instanceof StorageStatus.DiskFull
                && PADDED * (writer.queue.bytes() + bytes) + reserved > writer.roomBytes();
    }

    /**
     * Returns the index up to which the log should be compacted now to save space; 0 if it need not
     * be. On a full disk, that is its last index. Otherwise the log may keep eight segments, or
     * twice the size of the snapshot, so that a follower has time to receive a large one.
     */
    public long surplusIndex() {
        if (status() instanceof StorageStatus.DiskFull) {
            return view.lastIndex();
        }
        return isOversized() ? view.lastIndexBeforeNewest(keptSegments()) : 0;
    }

    /** Returns whether the log has more segments than {@link #surplusIndex} lets it keep. */
    public boolean isOversized() {
        return view.segmentCount() > keptSegments();
    }

    /**
     * Returns whether the log, with the queued writes, has grown to twice the size that it may
     * keep. Reject further entries then, until a snapshot allows compaction.
     */
    public boolean isAtLimit() {
        long queuedSegments = writer.queue.bytes() / config.segmentBytes();
        return view.segmentCount() + queuedSegments >= 2L * keptSegments();
    }

    /** Returns whether an earlier process has called {@link #markLeftBehind}. */
    public boolean wasLeftBehind() {
        return wasLeftBehind;
    }

    /**
     * Records for good that the cluster was recovered without this directory. Waits for the disk,
     * and is safe from any thread.
     */
    public void markLeftBehind() throws IOException {
        Path file = segments.directory().resolve(LEFT_BEHIND);
        try (Disk.DiskFile created = segments.disk().open(file, Disk.Access.WRITE)) {
            created.sync();
        }
        segments.syncDirectory();
    }

    private int keptSegments() {
        long forSnapshot = 2 * snapshots.sizeBytes() / config.segmentBytes();
        return Math.clamp(forSnapshot, KEPT_SEGMENTS, Integer.MAX_VALUE);
    }

    /**
     * Returns how long the oldest pending write has been waiting, in nanoseconds; 0 if there is
     * none. This is the only sign of a disk that hangs.
     */
    public long oldestWaitNanos() {
        long persisted = writer.persistedTicket();
        for (PersistRequest persistRequest : unsettled) {
            if (persistRequest.ticket() > persisted) {
                return Math.max(1, nanoClock.getAsLong() - persistRequest.sinceNanos);
            }
        }
        return 0;
    }

    /**
     * Queues a write. After a failure or once closed, it is dropped and will not be acknowledged.
     *
     * @throws IllegalStateException if {@link #hasRoom} was ignored until the queue had four times
     *     its limit
     */
    public void persist(Effect.Persist persist) {
        confine();
        Check.argument(
                persist.ticket() > lastTicket,
                "tickets must increase, but the last one was",
                lastTicket);
        Check.state(
                writer.queue.bytes() < QUEUE_OVERSHOOT * config.maxQueuedBytes(),
                "the queue is full: check hasRoom first");
        long index = persist.entries().isEmpty() ? 0 : persist.entries().getFirst().index();
        Check.argument(
                index <= lastQueuedIndex + 1, "there is a gap in the log before entry", index);
        for (Entry entry : persist.entries()) {
            Check.argument(
                    entry.index() == index,
                    "indexes must be consecutive, but one entry has",
                    entry.index());
            Check.argument(
                    Payloads.bytes(entry.payload()).length() <= maxPayloadBytes,
                    "the payload does not fit into a segment: entry",
                    entry.index());
            lastQueuedIndex = index;
            index++;
        }
        lastTicket = persist.ticket();
        if (status() instanceof StorageStatus.Failed || status() instanceof StorageStatus.Closed) {
            return;
        }
        PersistRequest persistRequest = new PersistRequest(persist, nanoClock.getAsLong());
        unsettled.add(persistRequest);
        writer.queue.put(persistRequest);
    }

    /**
     * Makes {@link #log} show what was persisted up to this ticket. Call it just before notifying
     * the core.
     */
    public void settle(long ticket) {
        confine();
        Check.argument(ticket <= writer.persistedTicket(), "not persisted yet: ticket", ticket);
        while (!unsettled.isEmpty() && unsettled.getFirst().ticket() <= ticket) {
            PersistRequest persistRequest = unsettled.removeFirst();
            if (!persistRequest.isObsolete) {
                view.add(persistRequest.persist.entries(), persistRequest.pieces);
            }
        }
    }

    /**
     * Removes entries up to this one, which the snapshot must cover. The writer recycles whole
     * segments soon afterwards.
     */
    public void compact(long upTo) throws IOException {
        confine();
        SnapshotMeta snapshot = snapshots.current();
        Check.argument(
                upTo <= snapshot.lastIncludedIndex(), "no snapshot covers the entries up to", upTo);
        view.compact(upTo, snapshot);
        view.closeBefore(view.firstGeneration());
        writer.queue.release(view.firstGeneration());
    }

    /**
     * Installs the received snapshot and drops the whole log. {@link #log} shows that immediately;
     * {@link StorageListener#restored} reports when it is on disk.
     */
    public void restore(SnapshotMeta snapshot) throws IOException {
        confine();
        unsettled.forEach(request -> request.isObsolete = true);
        view.reset(snapshot);
        view.closeBefore(Integer.MAX_VALUE);
        lastQueuedIndex = snapshot.lastIncludedIndex();
        writer.queue.put(new WriteQueue.Work.Restore(snapshot));
    }

    private void confine() {
        if (owner == null) {
            owner = Thread.currentThread();
        }
        Check.thread(owner, "storage was called on a thread other than the core's");
    }

    /**
     * Writes the pending requests, seals the log and closes all files. If the disk is full, pending
     * requests are dropped; they were never acknowledged.
     *
     * @throws StorageException of kind STALLED if the disk has not finished within 10 s. The
     *     directory stays locked until the process ends
     */
    @Override
    public void close() throws IOException {
        try {
            if (!writer.stop(CLOSE_WAIT_MILLIS)) {
                throw new StorageException(
                        StorageException.Kind.STALLED,
                        "the disk did not finish within " + CLOSE_WAIT_MILLIS + " ms");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(
                    StorageException.Kind.STALLED, "interrupted while the disk was finishing");
        }
        try (lock;
                snapshots) {
            view.closeBefore(Integer.MAX_VALUE);
        }
    }
}
