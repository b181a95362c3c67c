package io.neurocache.neurod.prediction;

import io.neurocache.base.Hashes;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.SelectedVariant;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.neurod.prediction.EventRing.Event;
import io.neurocache.neurod.prediction.EventRing.Kind;
import io.neurocache.predict.warm.Request;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the edge's events to the prediction thread, and allocates only for those that it passes in
 * full.
 *
 * <p>Each stripe of threads has a ring, so event loops share none. The consumer merges them by
 * time.
 *
 * <p>Waking a thread costs about as much as a hit. So that thread takes events in batches, and is
 * woken only if it has no timer, the ring fills up, or a requested page has stale files.
 *
 * <p>All misses are passed in full, and the hits among the first {@value #FULL_EVENTS} events of a
 * batch. Later hits are only counted if their key was passed a moment ago, because they would
 * belong to the same visit. After {@value #MORE_EVENTS} other keys, one client in {@value #SAMPLE}
 * is left.
 */
public final class RingObserver implements CacheObserver {
    private static final int EVENTS = 4_096;
    private static final int STRIPES =
            2 * Integer.highestOneBit(Runtime.getRuntime().availableProcessors());
    private static final int FULL_EVENTS = 16;
    private static final int MORE_EVENTS = 48;
    private static final int SAMPLE = 8;

    /** After a hit, others of its key are only counted for this part of its lifetime. */
    private static final int QUIET_PART = 8;

    private static final long MAX_QUIET_MILLIS = 5_000;

    /** The wake-ups for pages that may be saved up. */
    private static final int MAX_WAKE_UPS = 16;

    /** A purge of more keys is handled like one of a prefix. */
    private static final int MAX_PURGED_KEYS = 16;

    private static final int MAX_FIELD_CHARS = 256;

    private final CacheObserver next;
    private final LongSupplier clock;
    private final AtomicInteger wakeUps = new AtomicInteger(MAX_WAKE_UPS);
    private final AtomicBoolean hasPurgedMany = new AtomicBoolean();
    private final AtomicBoolean hasLostCount = new AtomicBoolean();

    private final AtomicInteger firstEvents = new AtomicInteger();
    private final AtomicInteger moreEvents = new AtomicInteger();

    /** From when pages have stale files. */
    private final KeyTimes watches = new KeyTimes();

    /** Until when hits are only counted. */
    private final KeyTimes quiet = new KeyTimes();

    /** By stripe; null before its first event. */
    private final AtomicReferenceArray<@Nullable EventRing> stripes =
            new AtomicReferenceArray<>(STRIPES);

    private final List<EventRing> rings = new CopyOnWriteArrayList<>();

    private volatile @Nullable Thread consumer;
    private volatile boolean isAsleep;

    /** The events of all earlier batches. Written by the consumer. */
    private final AtomicLong taken = new AtomicLong();

    /**
     * Creates an observer.
     *
     * @param next also gets the stored objects and the purged keys
     * @param clock returns nanoseconds, and does not go back
     */
    public RingObserver(CacheObserver next, LongSupplier clock) {
        this.next = next;
        this.clock = clock;
    }

    @Override
    public void stored(String key, int id, FillInfo how) {
        next.stored(key, id, how);
    }

    @Override
    public void purgedKeys(List<String> keys, long index) {
        next.purgedKeys(keys, index);
    }

    @Override
    public void missed(String key, @Nullable Route route, RequestHead request, Visitor visitor) {
        if (route == null || !request.method().equals("GET")) {
            return;
        }
        Event event = claim(Kind.MISSED, key);
        if (event != null) {
            describe(event, route, request.fields(), visitor);
            publish(event, isWatched(event));
        }
    }

    @Override
    public void forwarded(String key, Route route, long tookMillis, boolean isCacheable) {
        Event event = claim(Kind.FORWARDED, key);
        if (event != null) {
            event.route = route;
            event.waitedNanos = TimeUnit.MILLISECONDS.toNanos(tookMillis);
            event.isCacheable = isCacheable;
            publish(event, false);
        } else if (key.length() <= Request.MAX_KEY_CHARS) {
            hasLostCount.set(true);
        }
    }

    @Override
    public void forwardedForPeer(String key) {
        if (!add(Kind.FORWARDED_FOR_PEER, key) && key.length() <= Request.MAX_KEY_CHARS) {
            hasLostCount.set(true);
        }
    }

    /** Passes on a GET on a cached route that got content, or a server error of the origin. */
    public void responseStarted(RequestRecord response) {
        Route route = response.route();
        if (route != null && !route.isCached()) {
            return;
        }
        if (route != null && hasOriginFailed(response)) {
            Event failure = claim(Kind.FAILED, response.key());
            if (failure != null) {
                describe(failure, route, response.request().fields(), response.visitor());
                publish(failure, false);
            }
        }
        if (response.isObjectServed()) {
            served(response, route);
        } else if (response.source() == Outcome.TO_PEER
                && response.visitor().isPrefetching(response.request())) {
            add(Kind.REFRESHED_BY_PEER, response.key());
        }
    }

    private static boolean hasOriginFailed(RequestRecord response) {
        return response.missReason() != null
                && switch (response.source()) {
                    // A request that has waited gets a stale response only in place of an error.
                    case STALE -> true;
                    case MISS, PASS -> response.status() >= 500;
                    default -> false;
                };
    }

    private void served(RequestRecord response, @Nullable Route route) {
        boolean hasMissed = response.missReason() != null;
        Event event = claim(hasMissed ? Kind.SERVED_MISS : Kind.SERVED, response.key());
        if (event == null) {
            return;
        }
        Outcome outcome = response.source();
        event.outcome = outcome;
        boolean isUrgent = !hasMissed && isWatched(event);
        boolean isHit = outcome == Outcome.HIT || outcome == Outcome.STALE;
        if (route == null
                || (isHit
                        && ((!isUrgent && !isSampled(event, response)) || neverWaits(response)))) {
            event.kind = Kind.COUNTED;
        } else {
            describe(event, route, response.request().fields(), response.visitor());
            event.staleMillis = response.staleMillis();
            event.freshMillis = response.freshMillis();
            SelectedVariant variant = response.variant();
            event.variant = variant.id();
            event.lifetimeMillis = variant.isRefreshable() ? response.lifetimeMillis() : 0;
            event.waitedNanos = isHit ? 0 : response.firstByteNanos();
        }
        publish(event, isUrgent);
    }

    /** Such a request would not have reached the origin, so its hit has saved nothing. */
    private static boolean neverWaits(RequestRecord response) {
        return CacheControl.ofRequest(response.request().fields()).onlyIfCached();
    }

    private boolean isSampled(Event event, RequestRecord response) {
        if (!event.isEarly) {
            if (quiet.compare(event.key, event.nanos) > 0) {
                return false;
            }
            if (!takePlace(moreEvents, MORE_EVENTS)
                    && Hashes.mix(response.visitor().address().hashCode() + taken.get()) % SAMPLE
                            != 0) {
                return false;
            }
        }
        long quietMillis = Math.min(response.lifetimeMillis() / QUIET_PART, MAX_QUIET_MILLIS);
        quiet.put(event.key, event.nanos, TimeUnit.MILLISECONDS.toNanos(quietMillis));
        return true;
    }

    /** Only reads the shared count once it is at the limit. */
    private static boolean takePlace(AtomicInteger count, int max) {
        return count.get() < max && count.incrementAndGet() <= max;
    }

    private static void describe(Event event, Route route, Fields fields, Visitor visitor) {
        event.route = route;
        event.client = visitor.address();
        event.userAgent = shortened(fields.first("User-Agent"));
        event.destination = shortened(fields.first("Sec-Fetch-Dest"));
        event.hasReferrer = fields.contains("Referer");
    }

    private static @Nullable String shortened(@Nullable String value) {
        return value == null ? null : value.substring(0, Math.min(value.length(), MAX_FIELD_CHARS));
    }

    public void purged(Purge purge) {
        if (purge.target() != Purge.Target.KEYS || purge.names().size() > MAX_PURGED_KEYS) {
            purgedMany();
        } else if (hasEvents()) {
            purge.names().forEach(name -> add(Kind.PURGED, name));
        }
    }

    /** Reports that any object may be gone, as after a change of the routes. */
    public void purgedMany() {
        if (hasEvents() && !hasPurgedMany.getAndSet(true)) {
            wake();
        }
    }

    /** Passes on an event that has only a key. Returns false if it is dropped. */
    private boolean add(Kind kind, String key) {
        Event event = claim(kind, key);
        if (event != null) {
            publish(event, false);
        }
        return event != null;
    }

    private @Nullable Event claim(Kind kind, String key) {
        Event event = key.length() > Request.MAX_KEY_CHARS ? null : ring().claim();
        if (event != null) {
            event.kind = kind;
            event.key = key;
            event.nanos = clock.getAsLong();
            event.isEarly = takePlace(firstEvents, FULL_EVENTS);
        }
        return event;
    }

    private EventRing ring() {
        int stripe = (int) Thread.currentThread().threadId() & (STRIPES - 1);
        EventRing made = stripes.get(stripe);
        return made != null ? made : newRing(stripe);
    }

    private synchronized EventRing newRing(int stripe) {
        EventRing made = stripes.get(stripe);
        if (made == null) {
            made = new EventRing(EVENTS);
            rings.add(made);
            stripes.set(stripe, made);
        }
        return made;
    }

    private void publish(Event event, boolean isUrgent) {
        if (ring().publish(event)
                || isAsleep
                || (isUrgent && wakeUps.getAndUpdate(left -> Math.max(0, left - 1)) > 0)) {
            wake();
        }
    }

    private boolean isWatched(Event event) {
        return wakeUps.get() > 0 && watches.compare(event.key, event.nanos) < 0;
    }

    // For the prediction thread.

    /** Lets requests for a page wake the consumer after some nanoseconds. */
    void watch(String page, long inNanos) {
        watches.put(page, clock.getAsLong(), inNanos);
    }

    void allowWakeUp() {
        wakeUps.updateAndGet(left -> Math.min(MAX_WAKE_UPS, left + 1));
    }

    long nanos() {
        return clock.getAsLong();
    }

    /**
     * Passes on the events so far, oldest first, and returns their number. Later ones wait for the
     * next batch, because their cause may be in a ring whose part of this batch has already ended.
     */
    long takeBatch(Consumer<Event> handler) {
        long until = nanos();
        rings.forEach(EventRing::startBatch);
        firstEvents.set(0);
        moreEvents.set(0);
        long count = 0;
        while (takeOldest(until, handler)) {
            count++;
        }
        taken.addAndGet(count);
        return count;
    }

    private boolean takeOldest(long untilNanos, Consumer<Event> handler) {
        EventRing from = null;
        Event oldest = null;
        for (EventRing ring : rings) {
            Event next = ring.peek();
            if (next != null && (oldest == null || next.nanos - oldest.nanos < 0)) {
                from = ring;
                oldest = next;
            }
        }
        if (from == null || oldest == null || oldest.nanos - untilNanos > 0) {
            return false;
        }
        try {
            handler.accept(oldest);
        } finally {
            from.remove();
        }
        return true;
    }

    boolean takePurgedMany() {
        return hasPurgedMany.getAndSet(false);
    }

    /** Returns whether a request to an origin did not fit into the ring since the last time. */
    boolean takeLostCount() {
        return hasLostCount.getAndSet(false);
    }

    /** Returns whether there has ever been an event. Safe from any thread. */
    boolean hasEvents() {
        return !rings.isEmpty();
    }

    long dropped() {
        return rings.stream().mapToLong(EventRing::dropped).sum();
    }

    void setConsumer(Thread thread) {
        consumer = thread;
    }

    /**
     * Lets the consumer sleep until the next event, or for some time. It writes its flag and reads
     * the tails, and producers do the opposite, so one of them sees the other.
     */
    void sleep(long nanos) {
        isAsleep = true;
        if (rings.stream().allMatch(EventRing::isEmpty)) {
            LockSupport.parkNanos(this, nanos);
        }
        isAsleep = false;
    }

    /** Ends the consumer's pause. Safe from any thread. */
    void wake() {
        isAsleep = false;
        LockSupport.unpark(consumer);
    }
}
