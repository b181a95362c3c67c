package io.neurocache.edge.cache;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.exchange.Visitor;
import io.neurocache.edge.fill.StaleResponse;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.rules.CacheKey;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Fetches objects before anyone requests them, a few at a time. Objects that stay fresh for a while
 * are skipped; those that expire soon are validated.
 *
 * <p>An object is named by its key under /cache/, or as {@code https://host/path?query} for a site
 * behind the edge.
 */
public final class Prefetcher {
    /** Names beyond this limit are dropped. Their objects are fetched on request. */
    private static final int MAX_WAITING = 10_000;

    /** The limit that matters if names are long. */
    private static final int MAX_WAITING_CHARS = 1 << 20;

    /** Low, so that origins have capacity for the misses of clients. */
    private static final int MAX_RUNNING = 8;

    /** The authority of a request for a key, which belongs to no site. */
    private static final String NO_SITE = "localhost";

    /** Lets origins and peers distinguish prefetches from clients' requests (Fetch, §2.2). */
    private static final Fields PURPOSE = Fields.of("Sec-Purpose", "prefetch");

    private final Cache cache;
    private final StoredObjectInspector inspector;
    private final EventLoopGroup loops;
    private final Queue<String> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final AtomicInteger waitingChars = new AtomicInteger();
    private final AtomicInteger running = new AtomicInteger();

    /** Creates a prefetcher whose fills run on the event loops of a group. */
    public Prefetcher(Cache cache, StoredObjectInspector inspector, EventLoopGroup loops) {
        this.cache = cache;
        this.inspector = inspector;
        this.loops = loops;
    }

    /** Queues objects to be fetched. Does not block. */
    public void fetch(List<String> names) {
        for (String name : names) {
            if (waitingChars.addAndGet(name.length()) > MAX_WAITING_CHARS || !waiting.offer(name)) {
                waitingChars.addAndGet(-name.length());
                drop(name);
            }
        }
        startNext();
    }

    private void startNext() {
        while (running.incrementAndGet() <= MAX_RUNNING) {
            String name = waiting.poll();
            if (name == null) {
                running.decrementAndGet();
                if (waiting.isEmpty()) {
                    return;
                }
                // A name was added after the poll, when its thread may have found no free slot.
                continue;
            }
            waitingChars.addAndGet(-name.length());
            EventLoop loop = loops.next();
            try {
                loop.execute(() -> fetch(name, loop));
            } catch (RejectedExecutionException closed) {
                // The edge has been closed.
                running.decrementAndGet();
                return;
            }
        }
        running.decrementAndGet();
    }

    private void drop(String name) {
        cache.counters.prefetchesDropped.increment();
        cache.observer.prefetched(name, false);
    }

    private void onEnd() {
        running.decrementAndGet();
        startNext();
    }

    private void fetch(String name, EventLoop loop) {
        CacheRequest cacheRequest = request(name, cache.routes.get());
        if (cacheRequest == null || !hasUpstream(cacheRequest)) {
            drop(name);
            onEnd();
        } else if (inspector.isYoung(cacheRequest)) {
            cache.observer.prefetched(name, true);
            onEnd();
        } else {
            fetch(name, cacheRequest, loop);
        }
    }

    /** Failing origins count as none: only clients' requests find out whether they are back. */
    private boolean hasUpstream(CacheRequest cacheRequest) {
        Route route = cacheRequest.route();
        return route == null
                ? cache.upstreams.hasPeers()
                : route.mayPrefetch() && !cache.upstreams.origins().isFailing(cacheRequest.group());
    }

    private void fetch(String name, CacheRequest cacheRequest, EventLoop loop) {
        String key = cacheRequest.key();
        cache.counters.prefetches.increment();

        StaleResponse stored = inspector.acquireStale(cacheRequest);
        try {
            cache.fills.refresh(
                    cacheRequest.toFetch(
                            Visitor.none(cacheRequest.head().scheme()), cache.invalidator),
                    loop,
                    stored,
                    () -> {
                        cache.observer.prefetched(name, inspector.isFresh(key));
                        onEnd();
                    });
        } finally {
            inspector.release(stored);
        }
    }

    /**
     * Returns the request that a client would send; null if the name is invalid, or if it does not
     * reveal how to meet the conditions of a route.
     */
    static @Nullable CacheRequest request(String name, Routes routes) {
        if (!CacheKey.isPage(name)) {
            var head =
                    new RequestHead(
                            "GET", "http", NO_SITE, CacheRequest.CACHE_PATH + name, PURPOSE);
            return isTarget(name) && !name.equals(CacheKey.ALL_PAGES)
                    ? CacheRequest.ofKey(routes, head, name, 0)
                    : null;
        }
        String key = CacheKey.canonical(name);
        if (CacheKey.schemeLength(key) == 0
                || CacheKey.authority(key).isEmpty()
                || !isTarget(key)) {
            return null;
        }
        var head =
                new RequestHead(
                        "GET",
                        CacheKey.scheme(key),
                        CacheKey.authority(key),
                        CacheKey.target(key),
                        PURPOSE);
        return CacheRequest.ofPage(routes, head, head.scheme(), UrlPath.of(head.target()), 0, null);
    }

    private static boolean isTarget(String text) {
        return text.chars().allMatch(c -> Tokens.isVisible(c) && c != '#');
    }
}
