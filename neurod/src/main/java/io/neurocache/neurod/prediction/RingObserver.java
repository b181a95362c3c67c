package io.neurocache.neurod.prediction;

import io.neurocache.base.Hashes;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.exchange.RequestRecord;
import io.neurocache.edge.exchange.Visitor;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.insight.CacheObserver;
import io.neurocache.neurod.prediction.EventRing.Event;
import io.neurocache.neurod.prediction.EventRing.Kind;
import io.neurocache.predict.warm.Request;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Passes the edge's events to the prediction thread, and allocates nothing for them.
 *
 * <p>Waking a thread costs about as much as a hit. So that thread takes events in batches, and is
 * woken only if it has no timer, the ring fills up, or a requested page has stale files. The first
 * {@value #FULL_EVENTS} hits of a batch are passed in full; after that those of one client in
 * {@value #SAMPLE}, so that a view of a page stays together.
 */
public final class RingObserver implements CacheObserver {
    private static final int EVENTS = 4_096;
    private static final int FULL_EVENTS = 64;
    private static final int SAMPLE = 16;
    private static final int WATCH_SLOTS = 1 << 13;

    /** The wake-ups for pages that may be saved up. */
    private static final int MAX_WAKE_UPS = 16;

    /** A purge of more keys is handled like one of a prefix. */
    private static final int MAX_PURGED_KEYS = 16;

    private static final int MAX_FIELD_CHARS = 256;

    /** A watch counts time in units of 2<sup>24</sup> ns, about 17 ms. */
    private static final int WATCH_SHIFT = 24;

    /** A watch is at most 100 days ahead, so that its time cannot wrap around. */
    private static final long MAX_WATCH_NANOS = 1L << 53;

    private final CacheObserver next;
    private final LongSupplier clock;
    private final AtomicInteger wakeUps = new AtomicInteger(MAX_WAKE_UPS);
    private final AtomicBoolean hasPurgedMany = new AtomicBoolean();

    /** Null before the first request, like the watches before the first page. */
    private volatile @Nullable EventRing ring;

    /** In each slot the hash of a page, and the time from which it has stale files. */
    private volatile @Nullable AtomicLongArray watches;

    private volatile @Nullable Thread consumer;
    private volatile boolean isAsleep;

    /** The number of the first event of the current batch. */
    private volatile long batchStart;

    /**
     * Creates an observer.
     *
     * @param next also gets the stored objects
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
    public void missed(String key, @Nullable Route route, RequestHead request, Visitor visitor) {
        if (route == null || !request.method().equals("GET")) {
            return;
        }
        Event event = claim(Kind.MISSED, key);
        if (event != null) {
            describe(event, route, request.fields(), visitor);
            publish(event, isWatched(key));
        }
    }

    /** Passes on a GET that got content on a cached route. */
    public void responseStarted(RequestRecord response) {
        Route route = response.route();
        if (route != null && !route.isCached()) {
            return;
        }
        if (response.isObjectServed()) {
            served(response, route);
        } else if (response.source() == Outcome.TO_PEER
                && response.visitor().isPrefetching(response.request())) {
            add(Kind.REFRESHED_BY_PEER, response.key());
        }
    }

    private void served(RequestRecord response, @Nullable Route route) {
        boolean hasMissed = response.missReason() != null;
        Event event = claim(hasMissed ? Kind.SERVED_MISS : Kind.SERVED, response.key());
        if (event == null) {
            return;
        }
        Outcome outcome = response.source();
        event.outcome = outcome;
        boolean isUrgent = !hasMissed && isWatched(event.key);
        boolean isHit = outcome == Outcome.HIT || outcome == Outcome.STALE;
        if (route == null || (isHit && !isUrgent && !isSampled(event, response.visitor()))) {
            event.kind = Kind.COUNTED;
        } else {
            describe(event, route, response.request().fields(), response.visitor());
            event.freshMillis = response.freshMillis();
            event.lifetimeMillis = response.lifetimeMillis();
            event.waitedNanos = isHit ? 0 : response.firstByteNanos();
        }
        publish(event, isUrgent);
    }

    private boolean isSampled(Event event, Visitor visitor) {
        long start = batchStart;
        return event.number() - start < FULL_EVENTS
                || Hashes.mix(visitor.address().hashCode() + start) % SAMPLE == 0;
    }

    private void describe(Event event, Route route, Fields fields, Visitor visitor) {
        event.nanos = clock.getAsLong();
        event.route = route;
        event.client = visitor.address();
        event.userAgent = shortened(fields.first("User-Agent"));
        event.destination = shortened(fields.first("Sec-Fetch-Dest"));
        event.hasReferrer = fields.contains("Referer");
    }

    private static @Nullable String shortened(@Nullable String value) {
        return value == null ? null : value.substring(0, Math.min(value.length(), MAX_FIELD_CHARS));
    }

    /** Passes on a purge that has been applied. */
    public void purged(Purge purge) {
        if (purge.target() != Purge.Target.KEYS || purge.names().size() > MAX_PURGED_KEYS) {
            purgedMany();
        } else if (ring != null) {
            purge.names().forEach(name -> add(Kind.PURGED, name));
        }
    }

    /** Reports that any object may be gone, as after a change of the routes. */
    public void purgedMany() {
        if (ring != null && !hasPurgedMany.getAndSet(true)) {
            wake();
        }
    }

    private void add(Kind kind, String key) {
        Event event = claim(kind, key);
        if (event != null) {
            event.nanos = clock.getAsLong();
            publish(event, false);
        }
    }

    private @Nullable Event claim(Kind kind, String key) {
        Event event = key.length() > Request.MAX_KEY_CHARS ? null : ring().claim();
        if (event != null) {
            event.kind = kind;
            event.key = key;
        }
        return event;
    }

    private EventRing ring() {
        EventRing made = ring;
        return made != null ? made : newRing();
    }

    private synchronized EventRing newRing() {
        EventRing made = ring == null ? new EventRing(EVENTS) : ring;
        ring = made;
        return made;
    }

    private void publish(Event event, boolean isUrgent) {
        boolean isHalfFull = event.number() - batchStart == EVENTS / 2;
        ring().publish(event);
        if (isAsleep
                || isHalfFull
                || (isUrgent && wakeUps.getAndUpdate(left -> Math.max(0, left - 1)) > 0)) {
            wake();
        }
    }

    private boolean isWatched(String key) {
        AtomicLongArray table = watches;
        if (table == null) {
            return false;
        }
        long watch = table.getOpaque(slot(key));
        return (int) (watch >>> Integer.SIZE) == key.hashCode()
                && (int) (clock.getAsLong() >> WATCH_SHIFT) - (int) watch >= 0;
    }

    private static int slot(String key) {
        return (int) Hashes.mix(key.hashCode()) & (WATCH_SLOTS - 1);
    }

    // ---- For the prediction thread.

    /** Lets requests for a page wake the consumer after some nanoseconds. */
    void watch(String page, long inNanos) {
        AtomicLongArray table = watches == null ? new AtomicLongArray(WATCH_SLOTS) : watches;
        watches = table;
        int from = (int) ((clock.getAsLong() + Math.min(inNanos, MAX_WATCH_NANOS)) >> WATCH_SHIFT);
        table.setOpaque(
                slot(page), (long) page.hashCode() << Integer.SIZE | Integer.toUnsignedLong(from));
    }

    /** Allows another wake-up for a page. */
    void allowWakeUp() {
        wakeUps.updateAndGet(left -> Math.min(MAX_WAKE_UPS, left + 1));
    }

    long nanos() {
        return clock.getAsLong();
    }

    /** Returns the ring, and starts the next batch; null before the first event. */
    @Nullable EventRing startBatch() {
        EventRing made = ring;
        if (made != null) {
            batchStart = made.claimed();
        }
        return made;
    }

    /** Returns whether {@link #purgedMany} was called since the last time. */
    boolean takePurgedMany() {
        return hasPurgedMany.getAndSet(false);
    }

    /** Returns whether there has ever been an event. Safe from any thread. */
    boolean hasEvents() {
        return ring != null;
    }

    long dropped() {
        EventRing made = ring;
        return made == null ? 0 : made.dropped();
    }

    void setConsumer(Thread thread) {
        consumer = thread;
    }

    /**
     * Lets the consumer sleep until the next event, or for some time. It writes its flag and reads
     * the tail, and producers do the opposite, so one of them sees the other.
     */
    void sleep(long nanos) {
        isAsleep = true;
        EventRing made = ring;
        if (made == null || made.claimed() == made.removed()) {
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
