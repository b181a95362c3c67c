package io.neurocache.neurod.prediction;

import io.neurocache.base.LruTable;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.CacheObject;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.neurod.cluster.TopEntries;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Copies the objects that are popular on other nodes before this node's visitors request them. It
 * learns about them from the catalog, the replicated table in which nodes report their hits, and
 * never causes an origin request.
 *
 * <p>An object from another zone is copied only by the node that owns its key in this zone, because
 * all of the zone's misses pass through that node. A node that starts with an empty cache also
 * copies from its own zone. A copy is not a hit on either node, so it makes nothing more popular.
 *
 * <p>Each <i>round</i> reads the catalog and copies the missing or expired objects, starting with
 * the most popular. These rules limit the waste:
 *
 * <ul>
 *   <li>All copies share a budget of bytes.
 *   <li>A response is transferred only once, even if the cache does not keep it.
 *   <li>After {@value #MAX_UNUSED} copies that no visitor has requested, an object is left alone
 *       for a day.
 * </ul>
 *
 * <p>{@link #runOnce} is thread-safe. The rounds run on the edge's worker thread.
 */
public final class PopularObjects {
    private static final int MAX_OBJECTS = 4_000;
    private static final int MAX_RUNNING = 4;
    private static final int MAX_UNUSED = 3;
    private static final int MAX_ATTEMPTS = 3;
    private static final long MAX_HOURLY_BYTES = 1L << 30;

    /** The cost of an attempt apart from the body, which stands for the headers. */
    private static final int ATTEMPT_BYTES = 1_024;

    /** This is several times what the objects of one round need, even with the longest keys. */
    private static final int MAX_HISTORY_BYTES = 8 << 20;

    private static final int HISTORY_BYTES = 40;

    /** An object that expires sooner than this is unlikely to be requested in time. */
    private static final int MIN_FRESH_SECONDS = 30;

    /** Rounding makes the reported expiration times of one response differ by up to this much. */
    private static final int TOLERANCE_SECONDS = 2;

    /**
     * The delay between two attempts for an object. It exceeds a peer's longest default backoff.
     */
    private static final Duration RETRY_DELAY = Duration.ofSeconds(20);

    private static final int MAX_COLD_ROUNDS = 6;

    private final ClusterAccess raft;
    private final Cluster cluster;
    private final EdgeCore edge;
    private final Worker worker;
    private final EdgeClock clock;
    private final BooleanSupplier isEnabled;
    private final long hourlyBytes;
    private final LruTable<History> histories = new LruTable<>(MAX_HISTORY_BYTES);

    /** The number of tasks that still work on the current round, which is 0 between rounds. */
    private final AtomicInteger running = new AtomicInteger();

    /** The rounds that are left for filling a cache that started empty. */
    private volatile int coldRounds;

    private volatile long seenIndex;
    private volatile boolean hasRetries;
    private double creditBytes;
    private long creditNanos;

    /** The attempts to copy one object. */
    private static final class History {
        /** The expiration time in the catalog, which tells one response from the next. */
        long expires;

        int attemptsLeft;
        long attemptNanos;
        int unusedCopies;
    }

    /**
     * Creates an instance that does nothing until {@link #runOnce} is called.
     *
     * @param slabBytes the size of this node's cache. The budget is a tenth of it per hour, and a
     *     quarter of it for filling an empty cache.
     * @param isEnabled tells whether prefetching is turned on, and may be called on any thread
     */
    public PopularObjects(
            ClusterAccess raft,
            Cluster cluster,
            EdgeCore edge,
            EdgeClock clock,
            long slabBytes,
            BooleanSupplier isEnabled) {
        this.raft = raft;
        this.cluster = cluster;
        this.edge = edge;
        this.worker = edge.inspections();
        this.clock = clock;
        this.isEnabled = isEnabled;
        this.hourlyBytes = Math.min(slabBytes / 10, MAX_HOURLY_BYTES);
        this.coldRounds = edge.recovery().objects() == 0 ? MAX_COLD_ROUNDS : 0;
        this.creditBytes = coldRounds > 0 ? slabBytes / 4.0 : (double) hourlyBytes;
        this.creditNanos = clock.nanoTime();
    }

    /**
     * Starts a round unless one is running or nothing has changed, and returns immediately. Call
     * this about every ten seconds.
     */
    public void runOnce() {
        long index = cluster.appliedIndex();
        PeerSet peers = edge.peers();
        if (isDue(index, peers)
                && !edge.routes().equals(Routes.PENDING)
                && cluster.isLeased(index)
                && running.compareAndSet(0, MAX_RUNNING)) {
            seenIndex = index;
            // A node that has just restarted owns no keys until it is back in service.
            hasRetries = !isInService(peers);
            long minExpires = clock.millis() / 1_000 + MIN_FRESH_SECONDS;
            new TopEntries(raft, MAX_OBJECTS, CacheEntry::accessCount)
                    .matching(entry ->
                            isEligible(entry, minExpires) && !sources(entry, peers).isEmpty())
                    .find((best, _) -> worker.execute(() -> startRound(best.iterator())));
        }
    }

    private boolean isDue(long index, PeerSet peers) {
        boolean hasOtherZones = !peers.others().stream().allMatch(peers::isNear);
        boolean hasWork = hasOtherZones && (index != seenIndex || hasRetries);
        return coldRounds > 0 || (hasWork && isInService(peers) && isEnabled.getAsBoolean());
    }

    private static boolean isInService(PeerSet peers) {
        return peers.place().weight() > 0;
    }

    private static boolean isEligible(CacheEntry entry, long minExpires) {
        CacheObject object = entry.object();
        // The catalog has no checksum for an object that is stored in slices.
        boolean isSliced = object.size() > 0 && object.hash().buffer().getInt() == 0;
        return entry.accessCount() > 0
                && entry.putIndex() == 0
                && !isSliced
                && object.size() <= Limits.MAX_SPECULATIVE_BODY_BYTES
                && object.expires() >= minExpires;
    }

    /** Returns the IDs of the holders from which this node may copy an object. */
    private List<Integer> sources(CacheEntry entry, PeerSet peers) {
        Map<Boolean, List<Integer>> byNearness =
                peers.others().stream()
                        .filter(peer -> entry.isHeldBy(peer.member()))
                        .collect(
                                Collectors.partitioningBy(
                                        peers::isNear,
                                        Collectors.mapping(
                                                PeerSet.Peer::member, Collectors.toList())));
        List<Integer> near = byNearness.getOrDefault(true, List.of());
        if (coldRounds > 0 && !near.isEmpty()) {
            return near;
        }
        List<Integer> far =
                byNearness.getOrDefault(false, List.of()).stream()
                        .filter(peers.canServe()::test)
                        .toList();
        return far.isEmpty() || isOwner(entry, peers) ? far : List.of();
    }

    private static boolean isOwner(CacheEntry entry, PeerSet peers) {
        return peers.ahead(entry.key().text(), peer -> peers.canServe().test(peer.member()))
                .isEmpty();
    }

    private void startRound(Iterator<CacheEntry> entries) {
        long now = clock.nanoTime();
        if (coldRounds == 0) {
            double hours = (double) (now - creditNanos) / TimeUnit.HOURS.toNanos(1);
            creditBytes = Math.min((double) hourlyBytes, creditBytes + hours * hourlyBytes);
        }
        creditNanos = now;
        for (int i = 0; i < MAX_RUNNING; i++) {
            worker.execute(() -> copyNext(entries));
        }
    }

    /** Handles one entry per task, so that the worker's other duties are not delayed. */
    private void copyNext(Iterator<CacheEntry> entries) {
        if (!entries.hasNext() || !isEnabled.getAsBoolean()) {
            if (running.get() == 1) {
                int left = coldRounds - 1;
                coldRounds = hasRetries ? Math.max(0, left) : 0;
            }
            running.decrementAndGet();
            return;
        }
        Runnable next = () -> copyNext(entries);
        boolean isStarted = false;
        try {
            isStarted = tryCopy(entries.next(), next);
        } finally {
            if (!isStarted) {
                worker.execute(next);
            }
        }
    }

    /**
     * Returns true if it has started a copy, in which case the callback runs when the copy ends.
     */
    private boolean tryCopy(CacheEntry entry, Runnable whenDone) {
        String key = entry.key().text();
        long size = entry.object().size();
        History history = historyOf(key, entry.object().expires());
        List<Integer> holders = sources(entry, edge.peers());
        if (history.attemptsLeft == 0
                || history.unusedCopies >= MAX_UNUSED
                || size + ATTEMPT_BYTES > creditBytes
                || holders.isEmpty()
                || !edge.refresher().wantsCopy(key)) {
            return false;
        }
        if (clock.nanoTime() - history.attemptNanos < RETRY_DELAY.toNanos()) {
            hasRetries = true;
            return false;
        }
        history.attemptNanos = clock.nanoTime();
        history.attemptsLeft--;
        histories.put(key, history, HISTORY_BYTES);
        creditBytes -= (double) (size + ATTEMPT_BYTES);
        edge.refresher()
                .copy(
                        key,
                        holders,
                        (source, bytes) ->
                                worker.execute(() -> {
                                    creditBytes += (double) (size - bytes);
                                    if (source == Outcome.PEER) {
                                        history.attemptsLeft = 0;
                                        history.unusedCopies++;
                                    } else if (history.attemptsLeft > 0) {
                                        hasRetries = true;
                                    }
                                    whenDone.run();
                                }));
        return true;
    }

    /** Returns an object's history, updated for the response that the catalog now lists. */
    private History historyOf(String key, long expires) {
        History history = histories.get(key);
        if (history == null) {
            history = new History();
            history.attemptNanos = clock.nanoTime() - RETRY_DELAY.toNanos();
        }
        if (Math.abs(expires - history.expires) > TOLERANCE_SECONDS) {
            history.expires = expires;
            history.attemptsLeft = MAX_ATTEMPTS;
        }
        if (edge.counters().mechanisms.takeRequested(key)
                || clock.nanoTime() - history.attemptNanos > TimeUnit.DAYS.toNanos(1)) {
            history.unusedCopies = 0;
        }
        return history;
    }
}
