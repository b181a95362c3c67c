package io.neurocache.neurod.events;

import io.neurocache.base.LruTable;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.edge.insight.EvictionListener;
import io.neurocache.neurod.events.journal.EventBody;
import io.neurocache.neurod.prediction.PredictionListener;
import io.neurocache.predict.prefetch.PrefetchCache;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Publishes events about single objects, limited to a number of each kind per second. */
public final class ObjectEvents implements CacheObserver, EvictionListener, PredictionListener {
    private static final int PER_SECOND = 50;
    private static final int MAX_NAMES = 4;
    private static final int MAX_KEY_CHARS = 256;
    private static final int MAX_PREFETCHES_BYTES = 1 << 20;
    private static final double MICROS_PER_MILLI = 1_000;
    private static final double NANOS_PER_MILLI = 1e6;

    final CacheEvents.Keys keys = new CacheEvents.Keys(new TopKeys(), new TopKeys());

    private final Consumer<EventBody> publisher;
    private final String policy;
    private final EventSampler fills = new EventSampler(PER_SECOND);
    private final EventSampler evictions = new EventSampler(PER_SECOND);
    private final EventSampler prefetches = new EventSampler(PER_SECOND);
    private final EventSampler prefetchEnds = new EventSampler(PER_SECOND);
    private final EventSampler purges = new EventSampler(PER_SECOND);
    private final ThreadLocal<Integer> evictionSample = ThreadLocal.withInitial(() -> 1);

    /** Start times of recent prefetches, by key; guarded by itself. */
    private final LruTable<Long> startNanos = new LruTable<>(MAX_PREFETCHES_BYTES);

    ObjectEvents(String policy, Consumer<EventBody> publisher) {
        this.policy = policy;
        this.publisher = publisher;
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
        double millis = how.tookMicros() / MICROS_PER_MILLI;
        int peer = Math.max(0, how.peer());
        publisher.accept(
                new EventBody.Fill(shown(key), from, how.bytes(), millis, peer, represented));
    }

    @Override
    public boolean isWanted() {
        int represented = evictions.sample(System.nanoTime());
        evictionSample.set(represented);
        return represented > 0;
    }

    @Override
    public void evicted(String key, long bytes) {
        int represented = Math.max(1, evictionSample.get());
        publisher.accept(new EventBody.Evict(shown(key), bytes, policy, represented));
    }

    @Override
    public void answered(String key, boolean isHit) {
        (isHit ? keys.hits() : keys.misses()).add(key);
    }

    /** The odds are NaN for the refresh of an object that is about to become stale. */
    @Override
    public void prefetchStarted(String key, float odds) {
        long now = System.nanoTime();
        synchronized (startNanos) {
            startNanos.put(key, now, 2 * Long.BYTES);
        }
        int represented = prefetches.sample(now);
        if (represented > 0) {
            String reason = Float.isNaN(odds) ? "refresh" : "session";
            publisher.accept(new EventBody.PrefetchStarted(shown(key), odds, reason, represented));
        }
    }

    @Override
    public void ended(String key, PrefetchCache.End end) {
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
            boolean isUsed = end != PrefetchCache.End.UNUSED;
            boolean isLate = end == PrefetchCache.End.LATE;
            publisher.accept(
                    new EventBody.PrefetchEnded(shown(key), isUsed, isLate, lead, represented));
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
        String scope = purge.target().name().toLowerCase(Locale.ROOT);
        List<String> names =
                purge.names().stream().limit(MAX_NAMES).map(ObjectEvents::shown).toList();
        publisher.accept(new EventBody.Purged(scope, names, purge.isSoft(), found, index, 0));
    }

    /** Returns a cache key without secrets. A long one is cut and ends in an ellipsis. */
    static String shown(String key) {
        String text = UrlText.of(key);
        return text.length() <= MAX_KEY_CHARS ? text : text.substring(0, MAX_KEY_CHARS - 1) + "…";
    }
}
