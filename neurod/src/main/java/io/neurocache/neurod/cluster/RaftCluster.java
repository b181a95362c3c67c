package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.cluster.server.Lease;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.LocalCache;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.coherence.SiteTags;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the edge's view of the cluster on top of Raft. It submits purges, tracks the active
 * purges, and holds the node's lease, which is its time-limited permission to serve from the cache.
 * The {@link #listener} keeps this view up to date as the local Raft server applies log entries.
 *
 * <p>This class is thread-safe. The listener is called on Raft's event loop.
 */
public final class RaftCluster implements Cluster {

    /**
     * The maximum number of tags, prefixes and soft-purged keys in the table of active purges. A
     * full table uses about 12 MB.
     */
    public static final int MAX_TRACKED_NAMES = 131_072;

    /**
     * The exclusive upper bound for nonces. A nonce must fit into a double exactly, because many
     * JSON parsers read all numbers as doubles.
     */
    private static final long MAX_NONCE = 1L << 53;

    private static final Logger LOG = LoggerFactory.getLogger(RaftCluster.class);

    private final ClusterAccess access;
    private final LongSupplier nanoClock;
    private final RandomGenerator random;

    private final ActivePurges activePurges;
    private final CountDownLatch firstLease = new CountDownLatch(1);

    private final ConfigGate configGate;

    private volatile boolean isRemoved;
    private volatile Lease lease;
    private volatile long staleNanos;

    /**
     * The log index at which this node was last fenced (declared dead), as reported by another
     * node. Leases granted before this index are void.
     */
    private final AtomicLong fenceIndex = new AtomicLong();

    /** The index up to which all log entries, including purges, have been applied. */
    private volatile long appliedIndex;

    /**
     * The log index up to which a peer must have applied purges before this node may fetch from it.
     * The index is raised before a purge is applied locally, so that the resulting miss cannot
     * fetch the purged object back from a lagging peer.
     */
    private volatile long lastPurgeIndex;

    /**
     * Creates a view of the cluster that has no lease yet.
     *
     * @param nanoClock a monotonic clock in nanoseconds, used to check whether the lease has
     *     expired
     */
    public RaftCluster(ClusterAccess access, LongSupplier nanoClock) {
        this(access, nanoClock, new SecureRandom(), MAX_TRACKED_NAMES);
    }

    /**
     * Creates a view of the cluster with a custom random generator and purge table size.
     *
     * @param nanoClock a monotonic clock in nanoseconds, used to check whether the lease has
     *     expired
     * @param random generates the nonces by which the cluster recognizes a retried purge
     * @param maxTrackedNames the limit to use instead of {@link #MAX_TRACKED_NAMES}
     */
    public RaftCluster(
            ClusterAccess access,
            LongSupplier nanoClock,
            RandomGenerator random,
            int maxTrackedNames) {
        this.random = random;
        this.activePurges = new ActivePurges(maxTrackedNames);
        this.access = access;
        this.nanoClock = nanoClock;
        this.configGate = new ConfigGate(nanoClock);
        this.lease = Lease.none(nanoClock.getAsLong());
    }

    /**
     * Records the longest time that any route may keep serving after the lease has expired. The new
     * value takes effect once it has been committed to the Raft log.
     */
    public void setRoutes(Routes routes) {
        staleNanos = routes.longestStaleNanos();
    }

    public ConfigGate configGate() {
        return configGate;
    }

    /**
     * Returns whether the leader has reported that this node is no longer a member of the cluster.
     */
    public boolean isRemoved() {
        return isRemoved;
    }

    /**
     * Stops serving from the cache because this node has been fenced (declared dead). Serving
     * resumes when the node receives a lease that was granted after the fence. This method works
     * even if the Raft server has stalled.
     *
     * @param index the log index of the fence, or 0 if there is no fence
     */
    public void fence(long index) {
        fenceIndex.accumulateAndGet(index, Math::max);
    }

    /**
     * Lowers the log index of the fence to at most {@code index}. Leases that were granted before
     * the resulting index stay void.
     */
    public void limitFence(long index) {
        fenceIndex.accumulateAndGet(index, Math::min);
    }

    /** Returns whether this node's latest lease has been voided by a fence. */
    public boolean isFenced() {
        Lease held = lease;
        return held.index() > 0 && isVoid(held);
    }

    private boolean isVoid(Lease held) {
        return held.index() < fenceIndex.get();
    }

    /** Returns whether this process has ever been granted a lease. */
    public boolean hasHadLease() {
        return firstLease.getCount() == 0;
    }

    /**
     * Waits for the first lease. Returns true if it has been granted, or false if the wait timed
     * out or was interrupted.
     */
    public boolean awaitLease(Duration atMost) {
        try {
            return firstLease.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public boolean mayServe(long seenIndex, long allowedNanos) {
        Lease held = lease;
        return held.covers(nanoClock.getAsLong(), seenIndex, allowedNanos) && !isVoid(held);
    }

    @Override
    public long lostForNanos() {
        Lease held = lease;
        return held.index() == 0 || isVoid(held)
                ? Long.MAX_VALUE
                : Math.max(0, nanoClock.getAsLong() - held.endNanos());
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public long lastPurgeIndex() {
        return lastPurgeIndex;
    }

    @Override
    public ActivePurges activePurges() {
        return activePurges;
    }

    @Override
    public void purge(Purge purge, Consumer<Outcome> callback) {
        if (purge.target() == Purge.Target.TAGS
                && purge.names().stream().anyMatch(SiteTags::isDerived)
                && access.status().clusterVersion() < TokenList.SITE_SINCE) {
            callback.accept(
                    new Outcome.Unknown(
                            Reason.REJECTED,
                            "until the upgrade is finalized, a site can be purged only by URL or"
                                    + " prefix; upgrade all nodes, and then run neuroctl cluster"
                                    + " finalize"));
            return;
        }
        List<ByteString> names = purge.names().stream().map(ByteString::utf8).toList();
        // Omit the nonce when purging only URL keys. Applying such a purge twice merely causes an
        // extra fetch, which does not justify making the cluster remember the nonce.
        boolean hasOnlyUrlKeys =
                (purge.target() == Purge.Target.KEYS || purge.target() == Purge.Target.PREFIX)
                        && purge.names().stream().allMatch(CacheKey::isPage);
        long nonce = hasOnlyUrlKeys ? 0 : random.nextLong(1, MAX_NONCE);
        var target = EdgeRequest.Purge.Target.valueOf(purge.target().name());
        var mode = EdgeRequest.Purge.Mode.valueOf(purge.mode().name());
        LongFunction<Request> request = id -> new EdgeRequest.Purge(id, target, names, mode, nonce);
        send(access, request, callback);
    }

    @Override
    public void findPending(long index, Consumer<Outcome> callback) {
        send(access, id -> new LeaseRequest.Pending(id, index), callback);
    }

    /**
     * Sends a purge-related request to the leader and passes the outcome to the callback. An
     * invalid request is rejected locally without being sent.
     */
    static void send(
            ClusterAccess access, LongFunction<Request> request, Consumer<Outcome> callback) {
        try {
            var _ = request.apply(0);
        } catch (IllegalArgumentException e) {
            callback.accept(new Outcome.Unknown(Reason.REJECTED, String.valueOf(e.getMessage())));
            return;
        }
        access.sendToLeader(request, reply -> callback.accept(outcome(reply)));
    }

    private static Outcome outcome(Reply reply) {
        return switch (reply) {
            case Reply.Purged(long index, boolean found, var pending) ->
                    new Outcome.Committed(index, found, nodes(pending));
            case Reply.Failed(ErrorCode code, String message) ->
                    new Outcome.Unknown(reason(code), message);
            default -> new Outcome.Unknown(Reason.TIMEOUT, "unexpected reply from the leader");
        };
    }

    private static List<PendingNode> nodes(List<Reply.PendingNode> pending) {
        return pending.stream()
                .map(each -> new PendingNode(each.node(), each.leaseMillis(), each.staleMillis()))
                .toList();
    }

    private static Reason reason(ErrorCode code) {
        return switch (code) {
            case NO_LEADER, NOT_LEADER -> Reason.NO_LEADER;
            case OVERLOADED -> Reason.OVERLOADED;
            case TIMEOUT, INTERNAL -> Reason.TIMEOUT;
            default -> Reason.REJECTED;
        };
    }

    void leaseChanged(Lease next) {
        lease = next;
        if (isLeased(appliedIndex)) {
            firstLease.countDown();
        }
    }

    /** A listener that is notified of each applied purge on Raft's event loop. */
    @FunctionalInterface
    public interface PurgeListener {
        /**
         * Called after a purge has been applied to this node's cache.
         *
         * @param index the log index of the purge
         * @param found the number of objects that the purge removed immediately
         */
        void purged(long index, Purge purge, int found);
    }

    /**
     * Returns a listener for the Raft server that forwards purges and prefetches to {@code cache},
     * membership changes to {@code membership}, and leases to this object.
     */
    public CacheListener listener(
            EdgeMembership membership, LocalCache cache, PurgeListener purgeListener) {
        return new Updates(membership, cache, purgeListener);
    }

    /**
     * Applies changes in the replicated state to this node's edge. It runs on Raft's event loop.
     */
    private final class Updates implements CacheListener {

        private final EdgeMembership edgeMembership;
        private final LocalCache cache;

        private final PurgeListener purgeListener;

        private boolean isStarted;

        // The ID of the Raft directory and its last log index when the node started.
        private long directoryId;
        private long lastIndex = Long.MAX_VALUE;

        Updates(EdgeMembership edgeMembership, LocalCache cache, PurgeListener purgeListener) {
            this.edgeMembership = edgeMembership;
            this.cache = cache;
            this.purgeListener = purgeListener;
        }

        @Override
        public void opened(long directoryId, long lastIndex) {
            this.directoryId = directoryId;
            this.lastIndex = lastIndex;
        }

        @Override
        public void restored(long index, PurgeHistory purges) {
            long settledIndex =
                    isStarted
                            ? appliedIndex
                            : cache.attach(directoryId, index, lastIndex, purges.lastDropped());

            isStarted = true;

            long objects = cache.objectCount();
            // Skip the rest of the purge history if the cache is empty, because the history may be
            // long and there is nothing to purge.
            long skippedIndex = objects == 0 ? index : purges.lastDropped();
            if (skippedIndex > settledIndex) {
                cache.discardBefore(skippedIndex);
                if (objects > 0) {
                    LOG.warn(
                            "removed {} of {} cached objects: this node missed the purges between"
                                    + " log indexes {} and {}, and the cluster's purge history no"
                                    + " longer contains them",
                            objects - cache.objectCount(),
                            objects,
                            settledIndex,
                            skippedIndex);
                }
            }
            lastPurgeIndex = Math.max(lastPurgeIndex, index);
            purges.forEachAfter(
                    Math.max(settledIndex, skippedIndex),
                    entry -> cache.apply(entry.index(), purge(entry.purge())));
            applied(index);
        }

        @Override
        public boolean hasRoomFor(EdgeRequest.Purge request) {
            return !activePurges.isNearlyFull() || !purge(request).needsSweep();
        }

        @Override
        public boolean purged(KvPurge entry) {
            Purge purge = purge(entry.purge());
            lastPurgeIndex = Math.max(lastPurgeIndex, entry.index());
            int found = cache.apply(entry.index(), purge);
            purgeListener.purged(entry.index(), purge, found);
            return found > 0;
        }

        private static Purge purge(EdgeRequest.Purge purge) {
            Purge.Target target = Purge.Target.valueOf(purge.target().name());
            return new Purge(target, texts(purge.names()), Purge.Mode.valueOf(purge.mode().name()));
        }

        private static List<String> texts(List<ByteString> names) {
            return names.stream().map(ByteString::text).toList();
        }

        @Override
        public void edgesChanged(List<KnownEdge> edges) {
            edgeMembership.updateEdges(edges);
        }

        @Override
        public void prefetch(List<ByteString> keys) {
            cache.prefetch(texts(keys));
        }

        @Override
        public void applied(long index) {
            cache.applied(index);
            appliedIndex = Math.max(appliedIndex, index);
        }

        @Override
        public boolean isConfigured(long index) {
            return configGate.admits(index);
        }

        @Override
        public void configChanged(long index) {
            configGate.changed(index);
        }

        @Override
        public void rolledBack() {
            configGate.rolledBack();
        }

        @Override
        public void removed(boolean removed) {
            isRemoved = removed;
        }

        @Override
        public long staleNanos() {
            return staleNanos;
        }

        @Override
        public void leaseChanged(Lease next) {
            RaftCluster.this.leaseChanged(next);
            if (isLeased(appliedIndex)) {
                edgeMembership.leaseGranted();
            }
        }
    }
}
