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
 * A node's durable Raft storage, which keeps the log, the hard state and the snapshot in one
 * directory.
 *
 * <p>The caller must submit effects in the order in which the Raft core returned them. A dedicated
 * thread writes them and notifies a {@link StorageListener} when they are on disk. The log that the
 * core reads changes only in {@link #settle}, {@link #compact} and {@link #restore}, all of which
 * run on the core's thread.
 *
 * <p>Every write that was reported as persisted survives a crash or power loss. Entries that were
 * not yet reported may be lost, but any that survive are complete and form a prefix of the pending
 * entries.
 *
 * <p>{@link #snapshots}, {@link #status} and {@link #corruption} are thread-safe. Unless documented
 * otherwise, all other methods are confined to the core's thread, which is taken to be the first
 * thread that submits an effect.
 */
public final class RaftStorage implements AutoCloseable {
    /** How long {@link #close} waits for pending writes to finish. */
    private static final long CLOSE_WAIT_MILLIS = 10_000;

    /**
     * The hard limit on the write queue, as a multiple of the configured limit. Reaching it means
     * that the caller has ignored backpressure, and {@link #persist} throws an exception.
     */
    private static final int QUEUE_OVERSHOOT = 4;

    /**
     * The divisor applied to the segment size to get the space held in reserve when the disk is
     * full.
     */
    private static final int RESERVE_DIVISOR = 8;

    /** The maximum factor by which alignment padding increases the size of an entry on disk. */
    private static final double PADDING_FACTOR = 1.25;

    /**
     * The number of segments above which the log is compacted even if followers still need the
     * entries.
     */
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
    private final String corruption;
    private final int maxPayloadBytes;

    /** The write requests that have not yet been passed to {@link #settle}, in ticket order. */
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
        this.corruption = opened.corruption();
        this.maxPayloadBytes = SegmentAppender.maxPayloadBytes(config.segmentBytes());
        this.lastQueuedIndex = view.lastIndex();
    }

    /**
     * Creates the storage directory for a node that has joined a cluster, using the directory ID
     * that the cluster has recorded for that node. A directory ID must never be reused, because the
     * loss of a voter's disk would then go undetected.
     *
     * @param directory the directory to initialize, which must be empty or not exist
     * @param directoryId the directory's ID, at least 1
     * @throws IOException if the directory or its files cannot be created
     */
    public static void create(Disk disk, Path directory, int nodeId, long directoryId)
            throws IOException {
        Check.argument(directoryId >= 1, "a directory ID must be at least 1", directoryId);
        Path absolute = StorageOpening.prepare(disk, directory);
        Check.state(
                HardStateFiles.isAbsent(disk, absolute),
                "the directory already contains Raft data");
        HardStateFiles.create(disk, absolute, nodeId, directoryId).close();
    }

    /**
     * Opens a node's storage directory, creating it if necessary. This method blocks while it scans
     * the entire log or, for a new log, preallocates the first segment.
     *
     * @param nanoClock a thread-safe monotonic clock in nanoseconds
     * @throws StorageException if the files are corrupt, are in use or belong to another node
     * @throws IOException if a file cannot be read or written
     */
    public static RaftStorage open(
            Path directory, StorageConfig config, StorageListener listener, LongSupplier nanoClock)
            throws IOException {
        return open(RealDisk.INSTANCE, directory, config, _ -> false, listener, nanoClock);
    }

    /**
     * Opens storage like {@link #open(Path, StorageConfig, StorageListener, LongSupplier)}, but
     * with a custom disk and a policy for corrupt data.
     *
     * @param disk the disk that holds all files except the lock file
     * @param isRepairable decides whether to continue if the log or snapshot is corrupt. The
     *     predicate receives the latest readable configuration, which may be empty. If it returns
     *     true, {@link #hardState} is marked as {@linkplain HardState#isRepairing repairing}, and a
     *     leader must replace the lost data. If it returns false, this method fails and leaves the
     *     data unchanged.
     * @throws IOException if the files are unusable or cannot be read or written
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
     * Returns the ID of the server that a directory belongs to.
     *
     * @throws StorageException if the directory contains no Raft state, or the state is corrupt
     * @throws IOException if a state file cannot be read
     */
    public static int nodeId(Path directory) throws IOException {
        return HardStateFiles.nodeId(RealDisk.INSTANCE, directory.toAbsolutePath());
    }

    /**
     * Checks that this build supports the formats of the files in a directory. This method writes
     * nothing and ignores corruption.
     *
     * @throws StorageException if a file has an unsupported format version
     * @throws IOException if a file cannot be read
     */
    public static void checkFormats(Path directory) throws IOException {
        StorageOpening.checkFormats(RealDisk.INSTANCE, directory.toAbsolutePath());
    }

    /** Returns the hard state as it was when storage was opened. */
    public HardState hardState() {
        return hardState;
    }

    /**
     * Returns the log that the core reads from. Entries that the snapshot includes remain readable
     * until they are compacted. If the disk reports an error, reads throw {@link
     * java.io.UncheckedIOException} and the node must stop.
     */
    public StableLog log() {
        return view;
    }

    public SnapshotStore snapshots() {
        return snapshots;
    }

    /**
     * Returns the directory's ID, a positive random number that was chosen when the directory was
     * created.
     */
    public long directoryId() {
        return directoryId;
    }

    /**
     * Describes the corruption that caused entries to be discarded when storage was opened, or
     * returns an empty string if the data was intact. A leader must replace the discarded entries.
     */
    public String corruption() {
        return corruption;
    }

    public StorageStatus status() {
        return writer.status();
    }

    /** Returns the maximum length of an entry's payload in bytes. */
    public int maxPayloadBytes() {
        return maxPayloadBytes;
    }

    /**
     * Returns whether the write queue has room for more entries. If it does not, the caller should
     * reject client writes and stop accepting entries from peers. Writes that result from the
     * core's ticks may still be submitted.
     */
    public boolean hasRoom() {
        return writer.queue.bytes() < config.maxQueuedBytes();
    }

    /**
     * Returns whether the disk is too full for a new segment and entries of the given size would
     * not fit in the current segment. The caller should reject such entries, because a blocked
     * write would also block votes. Part of the current segment is reserved for a new leader's
     * entries and for entries that are already in flight.
     */
    public boolean isFull(long bytes) {
        long reserved = config.segmentBytes() / RESERVE_DIVISOR;
        return status() instanceof StorageStatus.DiskFull
                && PADDING_FACTOR * (writer.queue.bytes() + bytes) + reserved > writer.roomBytes();
    }

    /**
     * Returns the index up to which the log should be compacted to save space, or 0 if no
     * compaction is needed. If the disk is full, the result is the log's last index. While the disk
     * has space, the log may keep eight segments or twice the size of the snapshot, whichever is
     * more, so that a follower has time to receive a large snapshot.
     */
    public long surplusIndex() {
        if (status() instanceof StorageStatus.DiskFull) {
            return view.lastIndex();
        }
        return isOversized() ? view.lastIndexBeforeNewest(keptSegments()) : 0;
    }

    /** Returns whether the log exceeds the target size described in {@link #surplusIndex}. */
    public boolean isOversized() {
        return view.segmentCount() > keptSegments();
    }

    /**
     * Returns whether the log, including queued writes, has reached twice its target size. If so,
     * the caller should reject further entries until a snapshot allows compaction.
     */
    public boolean isAtLimit() {
        long queuedSegments = writer.queue.bytes() / config.segmentBytes();
        return view.segmentCount() + queuedSegments >= 2L * keptSegments();
    }

    /**
     * Returns whether {@link #markLeftBehind} had been called on this directory before it was
     * opened.
     */
    public boolean wasLeftBehind() {
        return wasLeftBehind;
    }

    /**
     * Permanently records that the cluster was recovered without this server. This method is
     * thread-safe and blocks until the marker file is on disk.
     *
     * @throws IOException if the marker file cannot be written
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
     * Returns how long the oldest pending write has been waiting, in nanoseconds, or 0 if no write
     * is pending. A hung disk reports no errors, so the wait time is the only way to detect the
     * hang.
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
     * Queues a write. If storage has failed or been closed, the write is dropped and never
     * acknowledged.
     *
     * @throws IllegalStateException if the caller has ignored {@link #hasRoom} and the queue has
     *     reached four times its limit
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
                    "entry indexes must be consecutive, but got",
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
     * Makes all writes up to the given ticket visible in {@link #log}. Call this method just before
     * telling the core that the ticket is persisted.
     */
    public void settle(long ticket) {
        confine();
        Check.argument(
                ticket <= writer.persistedTicket(),
                "cannot settle a write that is not persisted yet: ticket",
                ticket);
        while (!unsettled.isEmpty() && unsettled.getFirst().ticket() <= ticket) {
            PersistRequest persistRequest = unsettled.removeFirst();
            if (!persistRequest.isObsolete) {
                view.add(persistRequest.persist.entries(), persistRequest.pieces);
            }
        }
    }

    /**
     * Removes the entries up to and including {@code upTo}, which the snapshot must include. The
     * writer thread then recycles any segments that are no longer needed.
     *
     * @throws IOException if an obsolete segment cannot be closed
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
     * Installs the received snapshot and discards the entire log. The change is visible in {@link
     * #log} immediately, and {@link StorageListener#restored} is called once it is durable.
     *
     * @throws IOException if a segment cannot be closed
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
        Check.thread(owner, "storage must only be used on the Raft thread");
    }

    /**
     * Finishes pending writes, records the end of the log and closes all files. If the disk is
     * full, pending writes are dropped, which is safe because they were never acknowledged.
     *
     * @throws StorageException of kind STALLED if the writes do not finish within 10 seconds. In
     *     that case, the storage directory stays locked until the process exits.
     */
    @Override
    public void close() throws IOException {
        try {
            if (!writer.stop(CLOSE_WAIT_MILLIS)) {
                throw new StorageException(
                        StorageException.Kind.STALLED,
                        "pending log writes did not finish within " + CLOSE_WAIT_MILLIS + " ms");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(
                    StorageException.Kind.STALLED,
                    "interrupted while waiting for pending log writes");
        }
        try (lock;
                snapshots) {
            view.closeBefore(Integer.MAX_VALUE);
        }
    }
}
