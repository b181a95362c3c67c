package io.neurocache.edge.cache;

import io.netty.channel.EventLoop;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.edge.rules.Slices;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the objects that an operator has named, a few at a time. Objects that stay fresh for a
 * while are skipped; those that expire soon are validated.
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
    static final String PURPOSE = "prefetch";

    /** Without User-Agent and Accept, firewalls reject a request and sites send other pages. */
    static final Fields FIELDS =
            Fields.of(
                    "Sec-Purpose",
                    PURPOSE,
                    "User-Agent",
                    "Mozilla/5.0 (compatible; NeuroCache)",
                    "Accept",
                    "*/*");

    private final Cache cache;
    private final Refresher refresher;
    private final Queue<String> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final AtomicInteger waitingChars = new AtomicInteger();
    private final AtomicInteger running = new AtomicInteger();

    public Prefetcher(Cache cache, Refresher refresher) {
        this.cache = cache;
        this.refresher = refresher;
    }

    /** Queues objects to be fetched. Does not block. */
    public void fetch(List<String> names) {
        for (String name : names) {
            if (waitingChars.addAndGet(name.length()) > MAX_WAITING_CHARS || !waiting.offer(name)) {
                waitingChars.addAndGet(-name.length());
                cache.counters.prefetchesDropped.increment();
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
            if (!refresher.execute(loop -> fetch(name, loop))) {
                running.decrementAndGet();
                return;
            }
        }
        running.decrementAndGet();
    }

    private void onEnd() {
        running.decrementAndGet();
        startNext();
    }

    private void fetch(String name, EventLoop loop) {
        CacheRequest request = request(name, cache.routes.get(), FIELDS);
        if (request != null
                && (request.route() == null
                        ? cache.upstreams.hasPeers()
                        : refresher.mayAskOrigin(request))) {
            refresher.refresh(request, loop, _ -> fetchSlices(request, cache.slices(request), 0));
        } else {
            cache.counters.prefetchesDropped.increment();
            onEnd();
        }
    }

    /**
     * Fetches the slices from an offset on, one after the other, up to a quarter of the cache.
     * Stops after one that was not stored.
     */
    private void fetchSlices(CacheRequest request, @Nullable Slices slices, long position) {
        if (slices == null || position >= Math.min(slices.length(), cache.store.maxBodyBytes())) {
            onEnd();
            return;
        }
        CacheRequest slice = request.ofSlice(slices.at(position));
        byte[] key = CacheKey.bytes(slice.key());
        Consumer<Outcome> next =
                _ ->
                        fetchSlices(
                                request,
                                cache.variants.exists(key) ? slices : null,
                                position + slices.sliceBytes());
        refresher.execute(loop -> {
            if (cache.variants.exists(key)) {
                next.accept(Outcome.HIT);
            } else {
                refresher.refresh(slice, loop, next);
            }
        });
    }

    /**
     * Returns the request that a client would send; null if the name is invalid, or if it does not
     * reveal how to meet the conditions of a route.
     */
    static @Nullable CacheRequest request(String name, Routes routes, Fields fields) {
        if (!CacheKey.isPage(name)) {
            var head =
                    new RequestHead("GET", "http", NO_SITE, CacheRequest.CACHE_PATH + name, fields);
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
                        fields);
        return CacheRequest.ofPage(routes, head, head.scheme(), UrlPath.of(head.target()), 0, null);
    }

    private static boolean isTarget(String text) {
        return text.chars().allMatch(c -> Tokens.isVisible(c) && c != '#');
    }
}
