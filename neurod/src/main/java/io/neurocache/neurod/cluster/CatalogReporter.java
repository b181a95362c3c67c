package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.PlacedObject;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.CacheInspector;
import io.neurocache.edge.CacheInspector.StoredObject;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.LongUrls;
import io.neurocache.edge.model.coherence.ObjectCatalog.Held;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's entries in the catalog up to date. The catalog is the replicated table that
 * records which nodes hold the uploaded objects and the most popular cached objects.
 *
 * <p>The node does not report every response that it caches. Instead, keys are queued in the three
 * cases below, and each report describes what the slab (the node's object store) holds under those
 * keys when the report is sent.
 *
 * <ul>
 *   <li>An uploaded object is stored or removed. The change is reported promptly, because other
 *       nodes use the catalog to find uploaded objects.
 *   <li>An object is among those with the most hits. The nodes of a zone share a budget of {@value
 *       #MAX_LISTED} such keys per minute, so the delay between a node's reports grows with the
 *       size of its last report and with the number of nodes. {@linkplain LongUrls Long keys} are
 *       never listed, because any client can create them. A node without peers postpones these
 *       reports until another node joins, because only other nodes need them.
 *   <li>The node performs its once-a-minute review of the catalog. A review removes the entries for
 *       objects that the node has evicted. If the node has more than {@value #MAX_LISTED} entries,
 *       the review removes the oldest ones too. The review also makes up for reports that were lost
 *       to a crash or a full queue.
 * </ul>
 *
 * <p>{@link #addHits} and {@link #wake} are thread-safe. Reports and reviews run on the edge's
 * worker thread, with at most one request to the cluster in flight.
 */
public final class CatalogReporter {
    /**
     * The maximum number of objects that a node lists in the catalog, not counting uploaded
     * objects. This is also the maximum number of keys in a report and the page size for reading
     * the catalog.
     */
    static final int MAX_LISTED = 1_000;

    static final Duration TICK = Duration.ofMillis(250);

    private static final int TICKS_PER_MINUTE = (int) Duration.ofMinutes(1).dividedBy(TICK);
    private static final int MIN_DELAY_TICKS = (int) Duration.ofSeconds(5).dividedBy(TICK);

    /** The queue length at which changes to uploaded objects are no longer queued. */
    private static final int MAX_KEYS = 8 * MAX_LISTED;

    /**
     * The total key length, in characters, at which a report is full. Only uploaded objects have
     * keys that are long enough to reach this limit.
     */
    private static final int MAX_REPORT_CHARS = 256 << 10;

    /**
     * The key length that counts as one key in the reporting budget. A longer key uses
     * proportionally more of the budget.
     */
    private static final int CHARS_PER_PLACE = 128;

    /**
     * A special hit count that requests the removal of a key from the catalog. It is ignored if the
     * key holds an uploaded object by the time the report is built.
     */
    private static final int UNLIST = -1;

    /**
     * The number of reviews for which the leader keeps the entry of an orphan, which is an uploaded
     * object whose holders have all left the cluster. That many reviews take at least a week.
     */
    private static final long ORPHAN_REVIEWS = Duration.ofDays(7).toMinutes();

    private static final Logger LOG = LoggerFactory.getLogger(CatalogReporter.class);

    private final ClusterAccess raft;
    private final Cluster cluster;
    private final int member;
    private final Peers peers;
    private final UnreportedHits hits;
    private final CacheInspector cache;
    private final EdgeCore edge;
    private final Worker worker;
    private final LongSupplier nanoClock;
    private final long startNanos;

    /**
     * The timer that ends the idle pause, or null if the reporter is active. Guarded by {@code
     * this}.
     */
    private @Nullable Future<?> pause;

    /** The queue of keys to report, with their hit counts. Guarded by {@code this}. */
    private final SequencedMap<String, Integer> due = new LinkedHashMap<>();

    /**
     * The keys in {@link #due} whose uploaded object was lost through a failure. Guarded by {@code
     * this}.
     */
    private final Set<String> lostCopies = new HashSet<>();

    /**
     * The keys in {@link #due} whose uploaded object has expired, each with a log index at which
     * that object was current. Guarded by {@code this}.
     */
    private final Map<String, Long> expiries = new HashMap<>();

    /**
     * The keys of the uploaded objects that the last report declared lost on this node. Once the
     * log has been applied up to {@link #reportedIndex}, the catalog shows whether other copies
     * remain.
     */
    private List<String> reportedLosses = List.of();

    private long reportedIndex;
    private long nextWarningTick;

    /**
     * Whether the current review is the first since a disk failed or since the node started with an
     * empty slab.
     */
    private boolean hasLostDisk;

    // The number of orphans found by the current review and by the previous review.
    private int orphans;
    private int previousOrphans;

    private long reviewsSinceNewOrphans;
    private long tick;
    private long roundTick;

    /**
     * The maximum delay between two reports of popular keys. It starts small and doubles with each
     * report, so that the catalog of a new cluster is populated quickly.
     */
    private long maxDelayTicks = 1;

    private long reviewTick;
    private int reviewedFailures;
    private ByteString reviewedKey = ByteString.EMPTY;

    /**
     * The entries that the current review has kept so far. The head of the queue is the entry to
     * drop first if there are too many.
     */
    private final PriorityQueue<CacheEntry> kept =
            new PriorityQueue<>(
                    Comparator.comparingLong(CacheEntry::index)
                            .thenComparingLong(CacheEntry::accessCount));

    /**
     * Describes the other nodes. Both functions may be called on any thread and must not block.
     *
     * @param exist tests whether the cluster has another member in any zone. Call {@link #wake}
     *     when that changes.
     * @param zoneSize supplies the number of nodes in this zone, including this node
     */
    public record Peers(BooleanSupplier exist, IntSupplier zoneSize) {}

    /**
     * Creates a reporter that runs from the call to {@link #start} until the edge is closed.
     *
     * @param member this node's ID
     * @param hits the table in which the reporter counts hits until it reports them
     * @param nanoClock a monotonic clock in nanoseconds
     */
    public CatalogReporter(
            ClusterAccess raft,
            Cluster cluster,
            int member,
            Peers peers,
            UnreportedHits hits,
            EdgeCore edge,
            LongSupplier nanoClock) {
        this.raft = raft;
        this.cluster = cluster;
        this.member = member;
        this.peers = peers;
        this.hits = hits;
        this.cache = edge.inspector();
        this.edge = edge;
        this.worker = edge.inspections();
        this.nanoClock = nanoClock;
        this.startNanos = nanoClock.getAsLong();
    }

    public void start() {
        hasLostDisk = edge.recovery().objects() == 0 || edge.objectCount() == 0;
        cache.watchUploads(this::uploadChanged, this::copyLost, this::uploadExpired);
        edge.onDiskFailure(this::wake);
        scheduleTick();
    }

    private synchronized void copyLost(String key) {
        if (due.size() < MAX_KEYS) {
            uploadChanged(key);
            lostCopies.add(key);
        }
    }

    private synchronized boolean takeLostCopy(String key) {
        return lostCopies.remove(key);
    }

    private synchronized void uploadExpired(String key, long index) {
        if (due.size() < MAX_KEYS) {
            uploadChanged(key);
            expiries.merge(key, index, Math::max);
        }
    }

    private synchronized @Nullable Long takeExpiry(String key) {
        return expiries.remove(key);
    }

    private synchronized void uploadChanged(String key) {
        if (due.size() < MAX_KEYS) {
            due.putIfAbsent(key, 0);
            wake();
        }
    }

    /** Adds {@code count} hits to a key, unless the key is {@linkplain LongUrls long}. */
    public void addHits(String key, int count) {
        if (!LongUrls.isLong(key)) {
            hits.add(key, count);
        }
        if (hasHitsToReport()) {
            wake();
        }
    }

    private boolean hasHitsToReport() {
        return peers.exist.getAsBoolean() && !hits.isEmpty();
    }

    private static int sum(int one, int other) {
        return Math.clamp((long) Math.max(0, one) + Math.max(0, other), 0, Integer.MAX_VALUE);
    }

    private void scheduleTick() {
        var _ = worker.schedule(this::tick, TICK.toNanos());
    }

    /**
     * Schedules the next tick. If no work is waiting, the reporter pauses until the next review,
     * unless a hit, an upload, a new member or a disk failure wakes it earlier.
     */
    private synchronized void pauseIfIdle() {
        if (due.isEmpty() && !hasHitsToReport() && tick < reviewTick && !hasNewDiskFailure()) {
            pause =
                    worker.schedule(
                            () -> {
                                if (endPause()) {
                                    tick();
                                }
                            },
                            (reviewTick - tick) * TICK.toNanos());
        } else {
            scheduleTick();
        }
    }

    private boolean hasNewDiskFailure() {
        return reviewedFailures < edge.diskFailures().size();
    }

    /** Makes an idle reporter look for work. This method does not block. */
    public void wake() {
        if (endPause()) {
            scheduleTick();
        }
    }

    /** Returns true if this call ended a pause, in which case the caller must resume the ticks. */
    private synchronized boolean endPause() {
        if (pause == null) {
            return false;
        }
        pause.cancel(false);
        pause = null;
        return true;
    }

    private void tick() {
        tick = (nanoClock.getAsLong() - startNanos) / TICK.toNanos();
        if (reviewedKey.equals(ByteString.EMPTY) && hasNewDiskFailure()) {
            // Start a review now, because requests keep waiting for the failed disk's uploaded
            // objects until they are removed from the catalog.
            reviewedFailures = edge.diskFailures().size();
            reviewTick = tick;
            hasLostDisk = true;
        }
        if (!cluster.isLeased(cluster.appliedIndex())) {
            scheduleTick();
        } else if (!reportedLosses.isEmpty()) {
            countLosses();
        } else if (tick >= reviewTick && hasRoom()) {
            raft.listCacheEntries(
                    reviewedKey,
                    MAX_LISTED,
                    page ->
                            worker.execute(() -> {
                                review(page);
                                report();
                            }));
        } else {
            report();
        }
    }

    /**
     * Counts and logs the uploaded objects that no longer exist anywhere because this node lost the
     * last copy.
     */
    private void countLosses() {
        if (cluster.appliedIndex() < reportedIndex) {
            scheduleTick();
            return;
        }
        List<ByteString> keys = reportedLosses.stream().map(ByteString::utf8).toList();
        SequencedSet<String> lost = new LinkedHashSet<>(reportedLosses);
        reportedLosses = List.of();
        raft.findCacheEntries(
                keys,
                listed ->
                        worker.execute(() -> {
                            listed.forEach(entry -> lost.remove(entry.key().text()));
                            edge.counters().uploadsLost.add(lost.size());
                            if (!lost.isEmpty() && tick >= nextWarningTick) {
                                nextWarningTick = tick + TICKS_PER_MINUTE;
                                LOG.warn(
                                        "lost the last copy of {} uploaded objects, including {};"
                                                + " upload them again",
                                        lost.size(),
                                        UrlText.of(lost.getFirst()));
                            }
                            tick();
                        }));
    }

    private synchronized boolean hasRoom() {
        return due.size() < MAX_KEYS / 2;
    }

    private void review(List<CacheEntry> page) {

        for (CacheEntry entry : page) {
            String key = entry.key().text();
            if (entry.edges().isEmpty()) {
                reviewUnheld(entry);
            } else if (!entry.isHeldBy(member)) {
                // Report an unlisted local copy again, because the catalog may have dropped it
                // while this node was not a member.
                if (entry.putIndex() > 0
                        && entry.edges().size() < CacheEntry.MAX_EDGES
                        && isStored(entry)) {
                    markDue(key, 0);
                }
            } else if (isStored(entry)) {
                keep(entry);
            } else if (isLost(entry)) {
                copyLost(key);
            } else {
                cache.expiredUploadIndex(key).ifPresent(index -> uploadExpired(key, index));
                markDue(key, 0);
            }
        }
        reviewedKey = page.size() < MAX_LISTED ? ByteString.EMPTY : page.getLast().key();
        if (page.size() < MAX_LISTED) {
            kept.clear();
            dropHitsOfMissingObjects();
            hasLostDisk = false;
            reviewsSinceNewOrphans =
                    orphans == 0 || orphans > previousOrphans ? 0 : reviewsSinceNewOrphans + 1;
            previousOrphans = orphans;
            orphans = 0;
            reviewTick = tick + TICKS_PER_MINUTE;
        }
    }

    /**
     * Keeps purged and evicted objects from displacing the others among a lone node's most popular
     * keys. In a cluster, each report empties the table anyway.
     */
    private void dropHitsOfMissingObjects() {
        if (!peers.exist.getAsBoolean()) {
            hits.mostHit(MAX_LISTED, _ -> true).keySet().stream()
                    .filter(key -> find(key) == null)
                    .forEach(hits::remove);
        }
    }

    /**
     * Handles the entry for an object that no node holds. The leader removes such entries, because
     * nodes do not report the copies that disappear when a node leaves or the whole cache is
     * purged. An uploaded object stays listed for at least a week, in case a node that held it
     * rejoins, unless the object is expendable.
     */
    private void reviewUnheld(CacheEntry entry) {
        String key = entry.key().text();
        boolean isOrphan = entry.putIndex() > 0 && !entry.isExpendable();
        if (isOrphan && ++orphans == previousOrphans + 1) {
            LOG.warn(
                    "some uploaded objects, including {}, are unavailable because all nodes that"
                            + " held them have left the cluster",
                    UrlText.of(key));
        }
        if ((!isOrphan || reviewsSinceNewOrphans >= ORPHAN_REVIEWS)
                && raft.status().leader() == member) {
            markDue(key, UNLIST);
        }
    }

    /**
     * Returns whether an object that is missing from the slab counts as lost, meaning that it was
     * uploaded and is not known to have expired or been purged or evicted.
     */
    private boolean isLost(CacheEntry entry) {
        // The first review finds the copies that were lost while the node was down, for example in
        // a power failure.
        boolean isUnexplained =
                reviewTick == 0
                        && cluster.activePurges().last() <= entry.putIndex()
                        && !isDue(entry.key().text());
        return (hasLostDisk || isUnexplained)
                && entry.putIndex() > 0
                && !isExpiredUpload(cache.find(entry.key().text()));
    }

    /**
     * Returns the object that this node can offer to its peers under the key, or null if the object
     * is missing or is an expired upload.
     */
    private @Nullable StoredObject find(String key) {
        StoredObject stored = cache.find(key);
        return isExpiredUpload(stored) ? null : stored;
    }

    private static boolean isExpiredUpload(@Nullable StoredObject stored) {
        return stored != null && stored.isUpload() && !stored.isFresh();
    }

    private boolean isStored(CacheEntry entry) {
        StoredObject stored = find(entry.key().text());
        return stored != null
                && (entry.putIndex() == 0
                        || (stored.isUpload()
                                && stored.checksum() == entry.object().hash().buffer().getInt()));
    }

    private void keep(CacheEntry entry) {
        if (entry.putIndex() == 0) {
            kept.add(entry);
        }
        if (kept.size() > MAX_LISTED) {
            markDue(kept.remove().key().text(), UNLIST);
        }
    }

    private synchronized boolean isDue(String key) {
        return due.containsKey(key);
    }

    private synchronized void markDue(String key, int count) {
        due.merge(key, count, CatalogReporter::sum);
    }

    private void report() {
        // Read the applied log index before reading the slab, so that the report reflects at least
        // the log entries up to this index.
        long applied = cluster.appliedIndex();
        Map<String, Integer> batch = takeBatch();
        List<PlacedObject> placed = new ArrayList<>();
        List<ByteString> removed = new ArrayList<>();
        List<String> lost = new ArrayList<>();
        List<EdgeRequest.Place.Expired> expired = new ArrayList<>();
        batch.forEach((key, count) -> {
            // Postpone reporting an uploaded object that is staged (stored but not yet visible).
            // Check this before the lookup, because the object is published before its staged mark
            // is cleared.
            if (cache.isStaged(key)) {
                markDue(key, count);
                return;
            }
            Long expiredIndex = takeExpiry(key);
            if (expiredIndex != null) {
                expired.add(new EdgeRequest.Place.Expired(ByteString.utf8(key), expiredIndex));
            }
            boolean wasLost = takeLostCopy(key);
            StoredObject stored = find(key);
            if (wasLost && stored == null) {
                lost.add(key);
            } else if (stored != null && (count != UNLIST || stored.isUpload())) {
                long expires = stored.expiresMillis() / 1000;
                Held held = new Held(key, stored.bytes(), stored.checksum(), expires);
                placed.add(RaftCatalog.placed(held, Math.max(0, count)));
            } else {
                removed.add(ByteString.utf8(key));
            }
        });
        if (placed.isEmpty() && removed.isEmpty() && lost.isEmpty()) {
            pauseIfIdle();
            return;
        }
        List<ByteString> lostKeys = lost.stream().map(ByteString::utf8).toList();
        raft.sendToLeader(
                id ->
                        new EdgeRequest.Place(
                                id, member, applied, placed, removed, expired, lostKeys),
                reply -> {
                    if (reply instanceof Reply.Written(long index)) {
                        reportedIndex = index;
                        reportedLosses = lost;
                    } else {
                        lost.forEach(this::copyLost);
                        expired.forEach(each -> uploadExpired(each.key().text(), each.index()));
                        // Queue the keys again. Keep their hit counts only if the report did not
                        // reach a leader, because the hits could otherwise be counted twice.
                        boolean isUndelivered =
                                reply instanceof Reply.NotLeader
                                        || reply.hasCode(ErrorCode.NO_LEADER);
                        batch.forEach((key, count) ->
                                markDue(key, isUndelivered ? Math.max(0, count) : 0));
                    }
                    scheduleTick();
                });
    }

    private synchronized Map<String, Integer> takeBatch() {
        if (tick >= roundTick && hasHitsToReport() && hasRoom()) {
            Map<String, Integer> most = hits.takeMostHit(MAX_LISTED);
            most.forEach(this::markDue);
            long places =
                    most.keySet().stream()
                            .mapToLong(key -> Math.ceilDiv(key.length(), CHARS_PER_PLACE))
                            .sum();
            long delayTicks = places * TICKS_PER_MINUTE * peers.zoneSize.getAsInt() / MAX_LISTED;
            maxDelayTicks = Math.min(2 * maxDelayTicks, Integer.MAX_VALUE);
            roundTick = tick + Math.min(maxDelayTicks, Math.max(MIN_DELAY_TICKS, delayTicks));
        }
        Map<String, Integer> batch = new LinkedHashMap<>();
        int chars = 0;
        while (!due.isEmpty() && batch.size() < MAX_LISTED && chars < MAX_REPORT_CHARS) {
            Map.Entry<String, Integer> first = due.pollFirstEntry();
            // Skip any key that Raft would reject, so that it cannot make the whole report fail.
            if (Limits.isPurgeName(ByteString.utf8(first.getKey()))) {
                batch.put(first.getKey(), first.getValue());
                // The key of an expired upload appears twice in the report.
                chars += first.getKey().length() * (expiries.containsKey(first.getKey()) ? 2 : 1);
            }
        }
        return batch;
    }
}
