package io.neurocache.neurod.events;

import io.neurocache.base.LruTable;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.edge.insight.EvictionListener;
import io.neurocache.neurod.json.JsonFields;
import io.neurocache.predict.prefetch.PrefetchCache;
import java.net.InetAddress;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Publishes events about single objects, limited to a number of each kind per second. Safe from any
 * thread.
 */
final class ObjectEvents implements CacheObserver, EvictionListener {
    private static final int PER_SECOND = 50;
    private static final int MAX_NAMES = 4;
    private static final int MAX_PREFETCHES_BYTES = 1 << 20;
    private static final double MICROS_PER_MILLI = 1_000;
    private static final double NANOS_PER_MILLI = 1e6;

    private final BiConsumer<String, String> publisher;
    private final String policy;
    private final EventSampler fills = new EventSampler(PER_SECOND);
    private final EventSampler evictions = new EventSampler(PER_SECOND);
    private final EventSampler prefetches = new EventSampler(PER_SECOND);
    private final EventSampler prefetchEnds = new EventSampler(PER_SECOND);
    private final EventSampler purges = new EventSampler(PER_SECOND);
    private final ThreadLocal<Integer> evictionSample = ThreadLocal.withInitial(() -> 1);

    /** Start times of recent prefetches, by key; guarded by itself. */
    private final LruTable<Long> startNanos = new LruTable<>(MAX_PREFETCHES_BYTES);

    /**
     * Creates the publisher.
     *
     * @param policy the name of the eviction policy
     */
    ObjectEvents(String policy, BiConsumer<String, String> publisher) {
        this.policy = policy;
        this.publisher = publisher;
    }

    @Override
    public void responseSent(
            InetAddress client,
            String key,
            ResponseKind how,
            long bytes,
            long ttlSeconds,
            long waitedMicros) {
        // CacheEvents publishes summaries of responses.
    }

    @Override
    public void originFailed(String key) {
        // CacheEvents publishes summaries of responses.
    }

    @Override
    public void stored(String key, int id, FillInfo how) {
        int represented = fills.sample(System.nanoTime());
        if (represented == 0) {
            return;
        }
        String from =
                switch (how.peer()) {
                    case FillInfo.ORIGIN -> "origin";
                    case FillInfo.CLIENT -> "put";
                    default -> "peer";
                };
        JsonFields fields =
                new JsonFields()
                        .key("key", key)
                        .text("from", from)
                        .number("bytes", how.bytes())
                        .rounded("ms", how.tookMicros() / MICROS_PER_MILLI);
        if (how.peer() > 0) {
            fields.number("peer", how.peer());
        }
        publisher.accept("fill", fields.number("sample", represented).toString());
    }

    @Override
    public void prefetched(String name, boolean isStored) {
        // Published by ended(), once it is known whether the prefetch was useful.
    }

    @Override
    public boolean isWanted() {
        int represented = evictions.sample(System.nanoTime());
        evictionSample.set(represented);
        return represented > 0;
    }

    @Override
    public void evicted(String key, long bytes) {
        publisher.accept(
                "evict",
                new JsonFields()
                        .key("key", key)
                        .number("bytes", bytes)
                        .text("policy", policy)
                        .number("sample", Math.max(1, evictionSample.get()))
                        .toString());
    }

    /**
     * Called when a prefetch starts. The odds are NaN for the refresh of an object that is about to
     * become stale.
     */
    void prefetchStarted(String key, float odds) {
        long now = System.nanoTime();
        synchronized (startNanos) {
            startNanos.put(key, now, 2 * Long.BYTES);
        }
        int represented = prefetches.sample(now);
        if (represented > 0) {
            publisher.accept(
                    "prefetch",
                    new JsonFields()
                            .key("key", key)
                            .rounded("score", odds)
                            .text("reason", Float.isNaN(odds) ? "refresh" : "session")
                            .number("sample", represented)
                            .toString());
        }
    }

    /** Called when the outcome of a prefetch is known. */
    void ended(String key, PrefetchCache.End end) {
        long now = System.nanoTime();
        Long started;
        synchronized (startNanos) {
            started = startNanos.remove(key);
        }
        int represented = prefetchEnds.sample(now);
        if (represented > 0) {
            double lead =
                    started == null || end == PrefetchCache.End.UNUSED
                            ? Double.NaN
                            : (now - started) / NANOS_PER_MILLI;
            publisher.accept(
                    "prefetch",
                    new JsonFields()
                            .key("key", key)
                            .truth("used", end != PrefetchCache.End.UNUSED)
                            .truth("late", end == PrefetchCache.End.LATE)
                            .rounded("lead_ms", lead)
                            .number("sample", represented)
                            .toString());
        }
    }

    /**
     * Called after a purge was applied here. A purge of keys that removed nothing is not published,
     * because every PUT causes one on every node.
     */
    void purged(long index, Purge purge, int found) {
        boolean isPublished = purge.target() != Purge.Target.KEYS || found > 0;
        if (!isPublished || purges.sample(System.nanoTime()) == 0) {
            return;
        }
        String scope =
                switch (purge.target()) {
                    case KEYS -> "keys";
                    case PREFIX -> "prefix";
                    case TAGS -> "tags";
                    case ALL -> "all";
                };
        List<String> names = purge.names().stream().limit(MAX_NAMES).map(JsonFields::cut).toList();
        publisher.accept(
                "purge",
                new JsonFields()
                        .text("scope", scope)
                        .texts("names", names)
                        .truth("soft", purge.isSoft())
                        .number("count", found)
                        .number("index", index)
                        .number("by", 0)
                        .toString());
    }
}
