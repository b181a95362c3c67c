package io.neurocache.neurod.monitoring.events;

import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.eviction.EvictionListener;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.prediction.PredictionListener;
import io.neurocache.predict.warm.WarmedCache.Reason;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;

/**
 * Publishes an event when an object is stored, evicted, prefetched or purged. Each event type is
 * limited to {@value #PER_SECOND} events per second, so that heavy traffic cannot flood the event
 * bus. This class is thread-safe.
 */
public final class ObjectEvents implements CacheObserver, EvictionListener, PredictionListener {
    private static final int PER_SECOND = 50;
    private static final int MAX_NAMES = 4;
    private static final int MAX_KEY_CHARS = 256;

    private static final double MICROS_PER_MILLI = 1_000;

    final HitCounts hits = new HitCounts();

    private final Consumer<EventBody> publisher;
    private final ObjLongConsumer<Purge> archive;
    private final String policy;
    private final LongSupplier nanoClock;
    private final EventSampler fills = new EventSampler(PER_SECOND);
    private final EventSampler evictions = new EventSampler(PER_SECOND);
    private final EventSampler prefetches = new EventSampler(PER_SECOND);

    private final EventSampler purges = new EventSampler(PER_SECOND);
    private final ThreadLocal<Integer> evictionSample = ThreadLocal.withInitial(() -> 1);

    ObjectEvents(
            String policy,
            Consumer<EventBody> publisher,
            ObjLongConsumer<Purge> archive,
            LongSupplier nanoClock) {
        this.policy = policy;
        this.publisher = publisher;
        this.archive = archive;
        this.nanoClock = nanoClock;
    }

    @Override
    public void purgedKeys(List<String> keys, long index) {
        archive.accept(new Purge(Purge.Target.KEYS, keys, false), index);
    }

    @Override
    public void stored(String key, int id, FillInfo how) {
        int represented = fills.sample(nanoClock.getAsLong());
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
        int represented = evictions.sample(nanoClock.getAsLong());
        evictionSample.set(represented);
        return represented > 0;
    }

    @Override
    public void evicted(String key, long bytes) {
        int represented = Math.max(1, evictionSample.get());
        publisher.accept(new EventBody.Evict(shown(key), bytes, policy, represented));
    }

    @Override
    public void served(String key, boolean isHit) {
        if (isHit) {
            hits.add(key);
        }
    }

    @Override
    public void prefetchStarted(String key, Reason reason, double chance) {
        int represented = prefetches.sample(nanoClock.getAsLong());
        if (represented > 0) {
            String why = reason.name().toLowerCase(Locale.ROOT);
            publisher.accept(new EventBody.PrefetchStarted(shown(key), chance, why, represented));
        }
    }

    /**
     * Publishes a purge that this node has applied. A purge by key that removed nothing is skipped,
     * because every PUT causes such a purge on every node.
     */
    void purged(long index, Purge purge, int found) {
        boolean isPublished = purge.target() != Purge.Target.KEYS || found > 0;
        if (!isPublished || purges.sample(nanoClock.getAsLong()) == 0) {
            return;
        }
        String scope = purge.target().name().toLowerCase(Locale.ROOT);
        List<String> names =
                purge.names().stream().limit(MAX_NAMES).map(ObjectEvents::shown).toList();
        publisher.accept(new EventBody.Purged(scope, names, purge.isSoft(), found, index, 0));
    }

    /**
     * Returns a cache key for display, with secrets redacted. A long key is truncated and ends with
     * an ellipsis.
     */
    static String shown(String key) {
        String text = UrlText.of(key);
        return text.length() <= MAX_KEY_CHARS ? text : text.substring(0, MAX_KEY_CHARS - 1) + "…";
    }
}
