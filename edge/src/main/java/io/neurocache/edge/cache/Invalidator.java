package io.neurocache.edge.cache;

import io.netty.channel.EventLoop;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Invalidation;
import io.neurocache.edge.rules.VariantName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the objects that requests with unsafe methods made invalid (RFC 9111 §4.4): here at once,
 * on the other edges soon. The client does not wait for them.
 *
 * <p>Anyone may send such requests, and a purge is an entry in the cluster's log. So each edge
 * sends at most one purge per second, and a large cluster ten in all. No edge knows what the others
 * hold, so it also purges what it does not have. Keys wait until a purge of them is committed, and
 * are not fetched from peers until then.
 */
final class Invalidator {
    private static final Logger LOG = LoggerFactory.getLogger(Invalidator.class);
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private static final int EDGES_PER_PAUSE = 10;

    /** Limits the keys of one purge if they are long. */
    private static final int MAX_CHARS = 512 << 10;

    /** The cluster may reject any other name, and with it those of other visitors. */
    private static final Pattern NAME = Pattern.compile("[!-~]{1,16384}");

    private static final int MAX_WAITING_BYTES = 8 << 20;
    private static final int KEY_OVERHEAD_BYTES = 100;

    /** Keys that such requests changed and that peers may hold. Guarded by this, like the next. */
    private final SequencedSet<String> waiting = new LinkedHashSet<>();

    /** For each key, how many invalidations of it may not have reached the peers. */
    private final Map<String, Integer> unsettled = new ConcurrentHashMap<>();

    private int waitingBytes;
    private boolean isOverflowing;

    /** Whether a purge is scheduled or in flight. */
    private boolean isBusy;

    private long lastNanos;

    private final Cache cache;

    Invalidator(Cache cache) {
        this.cache = cache;
        this.lastNanos = cache.clock.nanoTime() - PAUSE_NANOS;
    }

    /** Removes what a request made invalid, given the response of the origin. */
    void responded(EventLoop loop, RequestHead request, ResponseHead response) {
        for (String target : Invalidation.targets(request, response)) {
            for (String name : cache.routes.get().keysOf("//" + request.authority() + target)) {
                remove(loop, name);
            }
        }
    }

    /** Returns whether peers may still have a response for a key that is invalid here. */
    boolean isUnsettled(String key) {
        return unsettled.containsKey(CacheKey.withoutScheme(CacheKey.unconditional(key)));
    }

    private void settle(String key) {
        unsettled.computeIfPresent(
                VariantName.object(key), (_, count) -> count == 1 ? null : count - 1);
    }

    /** Removes an object here at once, and purges it on all nodes soon. */
    void remove(EventLoop loop, String name) {
        unsettled.merge(VariantName.object(name), 1, Integer::sum);
        boolean isFound = false;
        for (String key : CacheKey.keysCoveredBy(name)) {
            isFound |= cache.variants.remove(key);
        }
        // Drained edges have copies, too.
        if ((isFound || !cache.upstreams.peerPorts().isEmpty()) && NAME.matcher(name).matches()) {
            purgeSoon(loop, name);
        } else {
            settle(name);
        }
    }

    private synchronized void purgeSoon(EventLoop loop, String key) {
        boolean isFull = waitingBytes >= MAX_WAITING_BYTES;
        if (!isFull && waiting.add(key)) {
            waitingBytes += KEY_OVERHEAD_BYTES + key.length();
        } else {
            settle(key);
        }
        if (isFull && !isOverflowing) {
            isOverflowing = true;
            LOG.warn(
                    "too many invalidations wait for the cluster: other nodes keep some pages that"
                            + " unsafe requests have changed, until they expire");
        }
        plan(loop);
    }

    private void plan(EventLoop loop) {
        if (isBusy || waiting.isEmpty()) {
            return;
        }
        isBusy = true;
        long pause = PAUSE_NANOS * (1 + cache.upstreams.peerCount() / EDGES_PER_PAUSE);
        long wait = Math.max(0, lastNanos + pause - cache.clock.nanoTime());
        try {
            var _ = loop.schedule(() -> purgeWaiting(loop), wait, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            // The edge has been closed. Peers keep their copies until these expire.
            isBusy = false;
        }
    }

    private void purgeWaiting(EventLoop loop) {
        List<String> keys = takeWaiting();
        cache.cluster.purge(
                new Purge(Purge.Target.KEYS, keys, false), outcome -> purged(loop, keys, outcome));
    }

    private synchronized List<String> takeWaiting() {
        lastNanos = cache.clock.nanoTime();
        List<String> keys = new ArrayList<>();
        int before = waitingBytes;
        while (!waiting.isEmpty()
                && keys.size() < Purge.MAX_NAMES
                && before - waitingBytes < MAX_CHARS) {
            keys.add(waiting.removeFirst());
            waitingBytes -= KEY_OVERHEAD_BYTES + keys.getLast().length();
        }
        isOverflowing &= !waiting.isEmpty();
        return keys;
    }

    private synchronized void purged(EventLoop loop, List<String> keys, Cluster.Outcome outcome) {
        switch (outcome) {
            case Cluster.Outcome.Unknown unknown when unknown.reason() != Cluster.Reason.REJECTED ->
                    keys.forEach(key -> purgeSoon(loop, key));
            case Cluster.Outcome.Unknown rejected -> {
                LOG.warn(
                        "cannot invalidate {} keys on other nodes: {}",
                        keys.size(),
                        rejected.message());
                keys.forEach(this::settle);
            }
            case Cluster.Outcome.Committed _ -> keys.forEach(this::settle);
        }
        isBusy = false;
        plan(loop);
    }
}
