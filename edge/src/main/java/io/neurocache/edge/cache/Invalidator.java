package io.neurocache.edge.cache;

import io.netty.channel.EventLoop;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Invalidation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the objects that requests with unsafe methods made invalid (RFC 9111 §4.4): here at once,
 * on the other edges soon. The client does not wait for them.
 *
 * <p>Anyone may send such requests, and a purge is an entry in the cluster's log. So there is at
 * most one purge per second, and only for objects that are known to be cached. Keys wait until a
 * purge of them is committed, and are not fetched from peers until then.
 */
final class Invalidator {
    private static final Logger LOG = LoggerFactory.getLogger(Invalidator.class);
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Limits the keys of one purge if they are long. */
    private static final int MAX_CHARS = 512 << 10;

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
                CacheKey.keysCoveredBy(name).forEach(key -> remove(loop, key));
            }
        }
    }

    /** Returns whether peers may still have a response for a key that is invalid here. */
    boolean isUnsettled(String key) {
        return unsettled.containsKey(CacheKey.unconditional(key));
    }

    private void settle(String key) {
        unsettled.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
    }

    private void remove(EventLoop loop, String key) {
        unsettled.merge(key, 1, Integer::sum);
        if (cache.variants.remove(key)) {
            purgeSoon(loop, key);
            return;
        }
        cache.catalog.locate(
                List.of(key),
                known -> {
                    if (known.isEmpty()) {
                        settle(key);
                    } else {
                        purgeSoon(loop, key);
                    }
                });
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
        long wait = Math.max(0, lastNanos + PAUSE_NANOS - cache.clock.nanoTime());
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
            case Cluster.Outcome.Done _, Cluster.Outcome.Pending _ -> keys.forEach(this::settle);
        }
        isBusy = false;
        plan(loop);
    }
}
