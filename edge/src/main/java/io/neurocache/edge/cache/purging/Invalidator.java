package io.neurocache.edge.cache.purging;

import io.netty.channel.EventLoop;
import io.neurocache.base.Budget;
import io.neurocache.base.Pace;
import io.neurocache.base.Plural;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.VariantName;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.LongUrls;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.store.Variants;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits automatic purges, as opposed to those that an operator requests, and retries them until
 * they are committed. They come from changes that an origin announces (see {@link WritePurges}),
 * from the {@link Poller}, from {@link VanishedFiles}, from applications whose purge requests have
 * failed, and from unsafe requests such as POST (RFC 9111 §4.4).
 *
 * <p>After an unsafe request, the responses for its URL are {@linkplain Purge.Mode#INVALIDATE
 * invalidated} on this node immediately and on the other nodes asynchronously, so the client does
 * not have to wait. Because a node does not know what its peers have cached, it submits a purge
 * even if it has no copy of the response. Until that purge is committed, the key is not fetched
 * from peers.
 *
 * <p>Any client can send unsafe requests, and each purge takes up space in the cluster's log and in
 * every node's purge history. Three measures limit this cost:
 *
 * <ul>
 *   <li>Long URLs are replaced by their digests (see {@link LongUrls}).
 *   <li>Each node submits its purges in rounds, at most once per second. In a large cluster, the
 *       interval grows so that all nodes together submit about ten rounds per second. A token
 *       bucket limits the total size of the purged names (keys and tags) to 2 KiB per round, with
 *       bursts of up to 64 KiB.
 *   <li>Clients take turns within a round. If the queue overflows, the client with the largest
 *       backlog loses one of its queued invalidations. This way, a flood from a few addresses
 *       cannot delay or displace other clients' invalidations.
 * </ul>
 *
 * <p>When the origin announces a change, a client is waiting for the purge, so an extra round may
 * start immediately. Extra rounds have their own rate limit and do not add to the byte credit.
 *
 * <p>This class is thread-safe.
 */
public final class Invalidator {
    private static final Logger LOG = LoggerFactory.getLogger(Invalidator.class);

    private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int EDGES_PER_INTERVAL = 10;

    private static final int BYTES_PER_ROUND = 2 << 10;
    private static final int MAX_BURST_BYTES = 64 << 10;

    /** The extra bytes that each name takes up in the log, for two quotation marks and a comma. */
    private static final int NAME_OVERHEAD_BYTES = 3;

    /**
     * Matches the URLs and digests that are safe to submit in a purge. Anything else could make the
     * cluster reject the whole purge, including other clients' invalidations.
     */
    private static final Pattern NAME = Pattern.compile("[!-~]+");

    private static final int MAX_WAITING_BYTES = 8 << 20;
    private static final int KEY_OVERHEAD_BYTES = 350;

    /**
     * The extra bytes charged for a prefix purge, because each prefix needs a separate log entry.
     */
    private static final int PREFIX_OVERHEAD_BYTES = 512;

    private static final int MAX_EXTRA_ROUNDS = 10;

    /**
     * The reason for a purge. Each cause has a separate memory budget, so a flood of purges with
     * one cause cannot push other purges out of the queue.
     */
    enum Cause {
        /** A URL was invalidated on this node, and the other nodes are purged in the background. */
        URL,
        /** The origin announced a change that any visitor can make. */
        ANONYMOUS,
        /** A write or a missing file suggests a change, but a visitor may have forged it. */
        UNVERIFIED,
        /** The origin announced a change by a signed-in visitor, or a poll has found one. */
        EDITOR,
        /** An application's purge request failed, and the application is unlikely to repeat it. */
        RETRY
    }

    /** A key, prefix or tag that is valid in a purge, together with how and why it is purged. */
    record Change(Purge.Target target, String name, Purge.Mode mode, Cause cause)
            implements Comparable<Change> {
        /** Lets a hash map search efficiently even if a client chooses colliding names. */
        @Override
        public int compareTo(Change other) {
            return name.compareTo(other.name);
        }
    }

    /** Identifies the queue for one client's purges with the same cause. */
    record Lane(Object client, Cause cause) {}

    /**
     * An invalidation that has not reached the peers yet.
     *
     * @param key the cache key or {@link VariantName} that was invalidated on this node, or an
     *     empty string if the cause is not {@link Cause#URL}
     * @param name the key, prefix or tag to purge
     */
    record Pending(Lane lane, String key, Purge.Target target, String name, Purge.Mode mode)
            implements Comparable<Pending> {
        /** Lets a hash map search efficiently even if a client chooses colliding names. */
        @Override
        public int compareTo(Pending other) {
            return name.compareTo(other.name);
        }

        /**
         * Creates an invalidation for the key, or returns null if the key cannot be expressed in a
         * purge.
         */
        static @Nullable Pending of(Object client, String key, Purge.Mode mode) {
            Lane lane = new Lane(client, Cause.URL);
            String object = VariantName.object(key);
            String tag = LongUrls.tagOf(object);
            if (tag != null) {
                return new Pending(lane, key, Purge.Target.TAGS, tag, mode);
            }
            return !LongUrls.isLong(object) && NAME.matcher(key).matches()
                    ? new Pending(lane, key, Purge.Target.KEYS, key, mode)
                    : null;
        }
    }

    /** An invalidation together with its ticket and the memory that it uses in the queue. */
    private record Queued(Pending pending, PurgeTicket ticket, Budget.Account account) {}

    /** The number of invalidations of each key that may not have reached the peers yet. */
    private final Map<String, Integer> unsettled = new ConcurrentHashMap<>();

    /**
     * The queued invalidations for each client, in round-robin order. This map and the mutable
     * state below are guarded by {@code this}.
     */
    private final SequencedMap<Lane, SequencedMap<Pending, Queued>> waiting = new LinkedHashMap<>();

    private final Map<Cause, Budget> memory = new EnumMap<>(Cause.class);
    private boolean isOverflowing;

    /**
     * The remaining credit for submitting names, in bytes. The last name in a round can make this
     * value negative.
     */
    private long creditBytes = MAX_BURST_BYTES;

    /** Whether an announced change has been queued since the last round started. */
    private boolean isAwaited;

    private final Pace extraRounds;
    private boolean isExtraScheduled;
    private boolean isScheduled;
    private int purgesInFlight;
    private int retriesInFlight;
    private long lastNanos;

    private final SteadyClock clock;
    private final Cluster cluster;
    private final Variants variants;
    private final UpstreamSelector upstreams;

    /** Creates an invalidator with an empty queue. */
    public Invalidator(EdgeContext context, Variants variants, UpstreamSelector upstreams) {
        this.clock = context.clock();
        this.cluster = context.cluster();
        this.variants = variants;
        this.upstreams = upstreams;
        this.lastNanos = clock.nanoTime() - INTERVAL_NANOS;
        this.extraRounds = new Pace(MAX_EXTRA_ROUNDS, Duration.ofNanos(INTERVAL_NANOS), lastNanos);
    }

    /**
     * Queues the purge for an announced change. The purge takes effect on this node when it is
     * committed, just as on the other nodes.
     */
    synchronized PurgeTicket purge(EventLoop loop, Object client, Change change) {
        isAwaited = true;
        return queue(
                loop,
                new Pending(
                        new Lane(client, change.cause),
                        "",
                        change.target,
                        change.name,
                        change.mode),
                change.cause == Cause.EDITOR);
    }

    /**
     * Queues a purge that could not be committed, and keeps submitting it until it is. A soft purge
     * is retried as a hard purge.
     *
     * @param client identifies the sender, so that one sender's purges cannot starve the others
     * @param purge a purge of keys, prefixes or tags
     */
    public void retry(EventLoop loop, Object client, Purge purge) {
        Lane lane = new Lane(client, Cause.RETRY);
        for (String name : purge.names()) {
            queue(loop, new Pending(lane, "", purge.target(), name, Purge.Mode.HARD), false);
        }
    }

    /**
     * Logs a warning if any {@linkplain #retry retries} will be lost because the edge is closing.
     */
    public synchronized void warnOfLostRetries() {
        if (retriesInFlight > 0
                || waiting.keySet().stream().anyMatch(lane -> lane.cause == Cause.RETRY)) {
            LOG.warn(
                    "this node is stopping before it could commit all of the purges that"
                            + " applications sent to it; purge their sites with neuroctl, or"
                            + " visitors may see outdated pages");
        }
    }

    /**
     * Returns whether the key was invalidated on this node but peers may still have the old
     * response.
     */
    public boolean isUnsettled(String key) {
        return unsettled.containsKey(CacheKey.withoutScheme(CacheKey.unconditional(key)));
    }

    private void settle(String key) {
        unsettled.computeIfPresent(
                VariantName.object(key), (_, count) -> count == 1 ? null : count - 1);
    }

    /**
     * Invalidates an object on this node immediately, and queues a purge in the given mode for the
     * cluster on behalf of the exchange's client.
     */
    public void invalidate(Exchange cause, String name, Purge.Mode mode) {
        unsettled.merge(VariantName.object(name), 1, Integer::sum);
        boolean isFound = false;
        for (String key : CacheKey.keysMatchedBy(name)) {
            isFound |=
                    mode == Purge.Mode.HARD
                            ? variants.remove(key)
                            : variants.invalidate(key, Long.MAX_VALUE);
        }
        // Count drained peers as well, because they may still hold copies.
        boolean isNeeded = isFound || !upstreams.peerPorts().isEmpty();
        Pending pending = isNeeded ? Pending.of(cause.visitor().client(), name, mode) : null;
        if (pending == null) {
            settle(name);
        } else {
            queue(cause.eventLoop(), pending, isFound);
        }
    }

    /**
     * Queues a new invalidation. It goes to the front of the queue if the object was stored on this
     * node and the client has nothing else queued, because peers have probably cached the object
     * too. By contrast, most unsafe requests, such as analytics beacons, are for URLs that no node
     * has cached. A purge for an editor's change gets the same priority.
     */
    private synchronized PurgeTicket queue(EventLoop loop, Pending pending, boolean hasPriority) {
        if (hasPriority && !waiting.containsKey(pending.lane)) {
            waiting.putFirst(pending.lane, new LinkedHashMap<>());
        }
        PurgeTicket ticket = new PurgeTicket();
        enqueue(pending, ticket);
        plan(loop);
        return ticket;
    }

    private void enqueue(Pending pending, PurgeTicket ticket) {
        var queue = waiting.computeIfAbsent(pending.lane, _ -> new LinkedHashMap<>());
        Queued equal = queue.get(pending);
        if (equal != null) {
            ticket.mergeInto(equal.ticket);
            settle(pending.key);
            return;
        }
        Budget budget =
                memory.computeIfAbsent(pending.lane.cause, _ -> new Budget(MAX_WAITING_BYTES));
        Budget.Account account = budget.open(pending.lane.client, () -> drop(pending));
        queue.put(pending, new Queued(pending, ticket, account));
        if (!account.charge(
                (long) KEY_OVERHEAD_BYTES
                        + Math.max(pending.key.length(), pending.name.length()))) {
            drop(pending);
        }
    }

    private void complete(Queued queued, PurgeTicket.State state) {
        settle(queued.pending.key);
        queued.ticket.complete(state);
    }

    private void drop(Pending pending) {
        complete(dequeue(pending), PurgeTicket.State.FAILED);
        if (!isOverflowing) {
            isOverflowing = true;
            LOG.warn(
                    "the invalidation queue is full, so this node is dropping some"
                            + " invalidations from the busiest client; other nodes may serve"
                            + " outdated responses until they expire or are purged");
        }
    }

    private Queued dequeue(Pending pending) {
        var queue = Objects.requireNonNull(waiting.get(pending.lane));
        Queued queued = Objects.requireNonNull(queue.remove(pending));
        queued.account.close();
        if (queue.isEmpty()) {
            waiting.remove(pending.lane);
        }
        return queued;
    }

    private void plan(EventLoop loop) {
        if ((isScheduled && !isAwaited) || purgesInFlight > 0 || waiting.isEmpty()) {
            return;
        }
        long now = clock.nanoTime();
        long wait = Math.max(0, lastNanos + intervalNanos() - now);
        try {
            if (isAwaited && wait > 0 && !isExtraScheduled && extraRounds.tryTake(now)) {
                isExtraScheduled = true;
                loop.execute(() -> submit(loop, takeExtraRound()));
            }
            if (!isScheduled) {
                isScheduled = true;
                var _ =
                        loop.schedule(
                                () -> submit(loop, takeRegularRound()), wait, TimeUnit.NANOSECONDS);
            }
        } catch (RejectedExecutionException stopped) {
            // The edge has been closed, so the peers' copies will remain until they expire.
            isScheduled = false;
        }
    }

    private long intervalNanos() {
        return INTERVAL_NANOS * (1 + upstreams.peerCount() / EDGES_PER_INTERVAL);
    }

    private void submit(EventLoop loop, List<List<Queued>> round) {
        for (List<Queued> batch : round) {
            List<String> names = batch.stream().map(each -> each.pending.name).distinct().toList();
            Purge purge =
                    new Purge(
                            batch.getFirst().pending.target, names, batch.getFirst().pending.mode);
            if (batch.getFirst().pending.lane.cause == Cause.RETRY
                    && purge.needsSweep()
                    && cluster.activePurges().isNearlyFull()) {
                // Wait for the sweep, because a full table would block the Raft thread.
                var full =
                        new Cluster.Outcome.Unknown(
                                Cluster.Reason.OVERLOADED, "the purge table is nearly full");
                purged(loop, purge, batch, full);
            } else {
                cluster.purge(purge, outcome -> purged(loop, purge, batch, outcome));
            }
        }
    }

    private static int costOf(Purge.Target target, String name) {
        return name.length()
                + (target == Purge.Target.PREFIX ? PREFIX_OVERHEAD_BYTES : NAME_OVERHEAD_BYTES);
    }

    private synchronized List<List<Queued>> takeRegularRound() {
        long now = clock.nanoTime();
        addCredit(Math.max(1, (now - lastNanos) / intervalNanos()) * BYTES_PER_ROUND);
        lastNanos = now;
        isScheduled = false;
        return takeRound();
    }

    private synchronized List<List<Queued>> takeExtraRound() {
        isExtraScheduled = false;
        return takeRound();
    }

    /**
     * Dequeues invalidations from the clients in round-robin order until the byte credit is used
     * up. Returns one batch for each log entry.
     */
    private List<List<Queued>> takeRound() {
        Map<String, List<Queued>> batches = new TreeMap<>();
        Set<String> names = new HashSet<>();
        while (!waiting.isEmpty() && names.size() < Purge.MAX_NAMES && creditBytes > 0) {
            var turn = waiting.firstEntry();
            waiting.putLast(turn.getKey(), turn.getValue());
            Pending next = turn.getValue().firstEntry().getKey();
            String batch = next.target == Purge.Target.PREFIX ? next.name : next.target.name();
            // Batch retries separately from other purges. The cluster may reject a retried purge,
            // which would make its whole batch fail.
            batch += next.lane.cause == Cause.RETRY ? " retry" : " " + next.mode;
            batches.computeIfAbsent(batch, _ -> new ArrayList<>()).add(dequeue(next));
            retriesInFlight += next.lane.cause == Cause.RETRY ? 1 : 0;
            creditBytes -= names.add(next.name) ? costOf(next.target, next.name) : 0;
        }
        isOverflowing &= !waiting.isEmpty();
        isAwaited = false;
        purgesInFlight += batches.size();
        return List.copyOf(batches.values());
    }

    private void addCredit(long bytes) {
        creditBytes = Math.min(MAX_BURST_BYTES, creditBytes + bytes);
    }

    private synchronized void purged(
            EventLoop loop, Purge purge, List<Queued> batch, Cluster.Outcome outcome) {
        switch (outcome) {
            case Cluster.Outcome.Unknown unknown
                    when unknown.reason() != Cluster.Reason.REJECTED -> {
                // Refund the credit unless the purge timed out, in which case it probably took up
                // space in the log.
                if (unknown.reason() != Cluster.Reason.TIMEOUT) {
                    purge.names().forEach(name -> addCredit(costOf(purge.target(), name)));
                }
                batch.forEach(each -> enqueue(each.pending, each.ticket));
            }
            case Cluster.Outcome.Unknown rejected -> {
                LOG.warn(
                        "cannot invalidate {} on other nodes: {}",
                        Plural.of(batch.size(), "key"),
                        rejected.message());
                batch.forEach(each -> complete(each, PurgeTicket.State.FAILED));
            }
            case Cluster.Outcome.Committed entry -> {
                var state =
                        entry.isConfirmed()
                                ? PurgeTicket.State.CONFIRMED
                                : PurgeTicket.State.COMMITTED;
                batch.forEach(each -> complete(each, state));
            }
        }
        purgesInFlight--;
        retriesInFlight -= batch.getFirst().pending.lane.cause == Cause.RETRY ? batch.size() : 0;
        plan(loop);
    }
}
