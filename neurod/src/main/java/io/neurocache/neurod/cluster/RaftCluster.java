package io.neurocache.neurod.cluster;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.cluster.server.Lease;
import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The cluster as the edge sees it: its lease, the active purges, and a way to purge. {@link
 * CacheUpdates} updates it with what this node's Raft server applies.
 *
 * <p>The methods of {@link Cluster} are safe from any thread; the package-private ones are called
 * on Raft's event loop.
 */
public final class RaftCluster implements Cluster {

    /** Entries for tags, prefixes and soft-purged keys. They take about 12 MB. */
    public static final int MAX_TRACKED_NAMES = 131_072;

    /** Many JSON parsers read numbers as doubles. */
    private static final long MAX_NONCE = 1L << 53;

    private final ClusterAccess access;
    private final LongSupplier nanoClock;
    private final RandomGenerator random;

    private final ActivePurges activePurges;
    private final CountDownLatch firstLease = new CountDownLatch(1);

    private final ConfigGate configGate = new ConfigGate();

    private volatile boolean isRemoved;
    private volatile Lease lease;
    private volatile long staleNanos;

    /** The log has been applied up to this index, including purges. */
    private volatile long appliedIndex;

    /** Updated after the purge is active and has been applied to the slab. */
    private volatile long lastPurgeIndex;

    /** Creates a cluster without a lease. */
    public RaftCluster(ClusterAccess access, LongSupplier nanoClock) {
        this(access, nanoClock, new SecureRandom(), MAX_TRACKED_NAMES);
    }

    /** Creates one with another source of nonces and size of the table of purges. */
    public RaftCluster(
            ClusterAccess access,
            LongSupplier nanoClock,
            RandomGenerator random,
            int maxTrackedNames) {
        this.random = random;
        this.activePurges = new ActivePurges(maxTrackedNames);
        this.access = access;
        this.nanoClock = nanoClock;
        this.lease = Lease.none(nanoClock.getAsLong());
    }

    /** Sets for how long after a lease the routes want to serve. It counts once the log has it. */
    public void setRoutes(Routes routes) {
        staleNanos = routes.longestStaleNanos();
    }

    /** Returns what delays leases until the configuration is active. */
    public ConfigGate configGate() {
        return configGate;
    }

    /** Returns whether the leader has said that this node is no member. */
    public boolean isRemoved() {
        return isRemoved;
    }

    void setRemoved(boolean removed) {
        isRemoved = removed;
    }

    /** Waits for the first lease. Returns whether there is one. */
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
        return lease.covers(nanoClock.getAsLong(), seenIndex, allowedNanos);
    }

    @Override
    public long lostForNanos() {
        Lease held = lease;
        return held.index() == 0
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
        List<ByteString> names = purge.names().stream().map(ByteString::utf8).toList();
        // Purging pages twice costs a fetch at most, and the cluster would have to keep the nonce.
        boolean isOfPages =
                (purge.target() == Purge.Target.KEYS || purge.target() == Purge.Target.PREFIX)
                        && purge.names().stream().allMatch(CacheKey::isPage);
        long nonce = isOfPages ? 0 : random.nextLong(1, MAX_NONCE);
        LongFunction<Request> request;
        try {
            EdgeRequest.Purge model =
                    new EdgeRequest.Purge(0, target(purge), names, purge.isSoft());
            request =
                    id ->
                            new EdgeRequest.Purge(
                                    id, model.target(), model.names(), model.isSoft(), nonce);
        } catch (IllegalArgumentException e) {
            callback.accept(new Outcome.Unknown(Reason.REJECTED, String.valueOf(e.getMessage())));
            return;
        }
        access.sendToLeader(request, reply -> callback.accept(outcome(reply)));
    }

    @Override
    public void findPending(long index, Consumer<Outcome> callback) {
        access.sendToLeader(
                id -> new LeaseRequest.Pending(id, index),
                reply -> callback.accept(outcome(reply)));
    }

    /** Converts the leader's reply to a purge. */
    static Outcome outcome(Reply reply) {
        return switch (reply) {
            case Reply.Purged(long index, boolean found, var pending) ->
                    new Outcome.Committed(
                            index,
                            found,
                            pending.stream()
                                    .map(each ->
                                            new PendingNode(
                                                    each.node(),
                                                    each.leaseMillis(),
                                                    each.staleMillis()))
                                    .toList());
            case Reply.Failed(ErrorCode code, String message) ->
                    new Outcome.Unknown(reason(code), message);
            default -> new Outcome.Unknown(Reason.TIMEOUT, "unexpected reply from the leader");
        };
    }

    private static Reason reason(ErrorCode code) {
        return switch (code) {
            case NO_LEADER, NOT_LEADER -> Reason.NO_LEADER;
            case OVERLOADED -> Reason.OVERLOADED;
            case TIMEOUT, INTERNAL -> Reason.TIMEOUT;
            default -> Reason.REJECTED;
        };
    }

    private static EdgeRequest.Purge.Target target(Purge purge) {
        return switch (purge.target()) {
            case KEYS -> EdgeRequest.Purge.Target.KEYS;
            case PREFIX -> EdgeRequest.Purge.Target.PREFIX;
            case TAGS -> EdgeRequest.Purge.Target.TAGS;
            case ALL -> EdgeRequest.Purge.Target.ALL;
        };
    }

    // ---- Called by CacheUpdates.

    /**
     * Called before the purges up to an index are applied. The miss that follows a removal must not
     * take the object from a peer that has yet to apply them.
     */
    void purging(long index) {
        lastPurgeIndex = Math.max(lastPurgeIndex, index);
    }

    /** Called after an entry was applied. */
    void applied(long index) {
        appliedIndex = Math.max(appliedIndex, index);
    }

    long staleNanos() {
        return staleNanos;
    }

    void leaseChanged(Lease next) {
        lease = next;
        if (isLeased(appliedIndex)) {
            firstLease.countDown();
        }
    }
}
