package io.neurocache.edge.cache;

import io.netty.channel.EventLoop;
import io.neurocache.edge.catalog.ObjectCatalog;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Invalidation;
import io.neurocache.edge.store.Variants;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Removes the objects that requests with unsafe methods made invalid (RFC 9111 §4.4): here at once,
 * on the other edges soon. The client does not wait for them.
 *
 * <p>Anyone may send such requests, and a purge is an entry in the cluster's log. So there is at
 * most one purge per second, and only for objects that are known to be cached.
 *
 * <p>Safe from any event loop.
 */
public final class Invalidator {
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /** Limits the keys of one purge if they are long. */
    private static final int MAX_CHARS = 512 << 10;

    /** Keys that such requests changed and that peers may hold. Excess keys are dropped. */
    private final Set<String> changedKeys = ConcurrentHashMap.newKeySet();

    private final AtomicInteger changedChars = new AtomicInteger();
    private final AtomicBoolean isPlanned = new AtomicBoolean();
    private volatile long lastNanos;
    private final EdgeClock clock;
    private final Variants variants;
    private final Cluster cluster;
    private final ObjectCatalog objectCatalog;
    private final Supplier<Routes> routes;

    /**
     * Creates an invalidator for the objects of this edge and its cluster.
     *
     * @param routes returns the active routes, which know the keys of a URL
     */
    public Invalidator(
            Variants variants,
            Cluster cluster,
            ObjectCatalog objectCatalog,
            Supplier<Routes> routes,
            EdgeClock clock) {
        this.clock = clock;
        this.lastNanos = clock.nanoTime() - PAUSE_NANOS;
        this.routes = routes;
        this.variants = variants;
        this.cluster = cluster;
        this.objectCatalog = objectCatalog;
    }

    /** Removes what a request made invalid, given the response of the origin. */
    void responded(EventLoop loop, RequestHead request, ResponseHead response) {
        for (String target : Invalidation.targets(request, response)) {
            for (String name : routes.get().keysOf("//" + request.authority() + target)) {
                CacheKey.keysCoveredBy(name).forEach(key -> remove(loop, key));
            }
        }
    }

    private void remove(EventLoop loop, String key) {
        if (variants.remove(key)) {
            purgeSoon(loop, key);
            return;
        }
        objectCatalog.locate(
                List.of(key),
                known -> {
                    if (!known.isEmpty()) {
                        purgeSoon(loop, key);
                    }
                });
    }

    private void purgeSoon(EventLoop loop, String key) {
        if (changedKeys.size() < Purge.MAX_NAMES
                && changedChars.get() < MAX_CHARS
                && changedKeys.add(key)) {
            changedChars.addAndGet(key.length());
        }
        if (isPlanned.compareAndSet(false, true)) {
            long wait = Math.max(0, lastNanos + PAUSE_NANOS - clock.nanoTime());
            try {
                var _ = loop.schedule(this::purgeChanged, wait, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException stopped) {
                // The edge has been closed. Peers keep their copies until these expire.
                isPlanned.set(false);
            }
        }
    }

    private void purgeChanged() {
        lastNanos = clock.nanoTime();
        isPlanned.set(false);
        List<String> keys = changedKeys.stream().limit(Purge.MAX_NAMES).toList();
        for (String key : keys) {
            if (changedKeys.remove(key)) {
                changedChars.addAndGet(-key.length());
            }
        }
        if (!keys.isEmpty()) {
            cluster.purgeAsync(new Purge(Purge.Target.KEYS, keys, false));
        }
    }
}
