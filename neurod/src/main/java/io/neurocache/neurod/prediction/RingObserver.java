package io.neurocache.neurod.prediction;

import io.neurocache.base.Hashes;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.rules.CacheControl;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.SelectedVariant;
import io.neurocache.edge.model.exchange.Visitor;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.neurod.prediction.EventRing.Event;
import io.neurocache.neurod.prediction.EventRing.Kind;
import io.neurocache.predict.warm.Visit;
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
 * Passes the edge's request events to the prediction thread (the consumer) while adding as little
 * overhead to each request as possible.
 *
 * <p>Events go into {@linkplain EventRing ring buffers} that are striped by thread, so that event
 * loops rarely contend with each other. The consumer merges the rings in timestamp order.
 *
 * <p>Waking a thread costs about as much as serving a hit, so the consumer polls for events in
 * batches. Producers wake it only if it has gone idle or a ring is filling up.
 *
 * <p>Hits are sampled under load. A hit that is not sampled is merely counted, which requires no
 * allocation. Request details are recorded for every miss and for hits among the first {@value
 * #FULL_EVENTS} events of a batch. A later hit is not sampled if its key was sampled a moment ago,
 * because prediction treats closely spaced requests as a single visit. Once {@value #MORE_EVENTS}
 * more hits have been sampled, only one in {@value #SAMPLE} clients is sampled for the rest of the
 * batch.
 */
public final class RingObserver implements CacheObserver {
    private static final int EVENTS = 4_096;
    private static final int STRIPES =
            2 * Integer.highestOneBit(Runtime.getRuntime().availableProcessors());
    private static final int FULL_EVENTS = 16;
    private static final int MORE_EVENTS = 48;
    private static final int SAMPLE = 8;

    /**
     * After a sampled hit, further hits on the same key are merely counted for a quiet period. This
     * period is the object's freshness lifetime divided by this value.
     */
    private static final int QUIET_PART = 8;

    private static final long MAX_QUIET_MILLIS = 5_000;

    private static final int MAX_HEADER_CHARS = 256;

    /** A delay that never ends in practice, but does not overflow when it is added to a time. */
    private static final long NEVER_NANOS = Long.MAX_VALUE / 4;

    private final CacheObserver next;
    private final LongSupplier clock;
    private final AtomicBoolean hasPurged = new AtomicBoolean();

    private final AtomicInteger firstEvents = new AtomicInteger();
    private final AtomicInteger moreEvents = new AtomicInteger();

    /** The end of each key's quiet period, during which its hits are counted but not sampled. */
    private final KeyTimes quiet = new KeyTimes();

    /** The ring for each stripe, or null if the stripe has not had an event yet. */
    private final AtomicReferenceArray<@Nullable EventRing> stripes =
            new AtomicReferenceArray<>(STRIPES);

    private final List<EventRing> rings = new CopyOnWriteArrayList<>();

    private volatile @Nullable Thread consumer;
    private volatile boolean isAsleep;

    /** The time after which the next event ends the consumer's {@link #pause}. */
    private volatile long overdueNanos;

    private volatile boolean isPaused;

    /** The total number of events in all previous batches. Only the consumer updates it. */
    private final AtomicLong taken = new AtomicLong();

    /**
     * Creates an observer.
     *
     * @param next the observer to which notifications about stored objects and purged keys are
     *     forwarded
     * @param clock a monotonic clock in nanoseconds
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
            publish(event);
        }
    }

    /**
     * Reports a response to the prediction thread if the response delivers an object or results
     * from a server error at the origin. Responses on routes without caching are ignored.
     */
    public void responseStarted(RequestRecord response) {
        Route route = response.route();
        if (route != null && !route.isCached()) {
            return;
        }
        if (route != null && hasOriginFailed(response)) {
            Event failure = claim(Kind.FAILED, response.key());
            if (failure != null) {
                describe(failure, route, response.request().fields(), response.visitor());
                publish(failure);
            }
        }
        if (response.isObjectServed()) {
            served(response, route);
        } else if (route != null && isForClientOfPeer(response)) {
            Event event = claim(Kind.SERVED_TO_PEER, response.key());
            if (event != null) {
                event.isHit = response.upstream().isEmpty();
                describe(event, route, response);
                event.isForCrawler = OwnRequest.isForCrawler(response.request().fields());
                publish(event);
            }
        }
    }

    private static boolean isForClientOfPeer(RequestRecord response) {
        return response.source() == Outcome.TO_PEER
                && response.status() < 400
                && !neverWaits(response)
                && !response.visitor().isPrefetching(response.request());
    }

    private static boolean hasOriginFailed(RequestRecord response) {
        return response.missReason() != null
                && switch (response.source()) {
                    // After a miss, a stale response is served only if the origin has failed.
                    case STALE -> true;
                    // Any client can provoke an error that passes through, as with an unknown
                    // method.
                    case MISS -> response.status() >= 500;
                    default -> false;
                };
    }

    private void served(RequestRecord response, @Nullable Route route) {
        Event event = claim(Kind.SERVED, response.key());
        if (event == null) {
            return;
        }
        event.isHit = response.source() == Outcome.HIT || response.source() == Outcome.STALE;
        if (route == null
                || (event.isHit && (!isSampled(event, response) || neverWaits(response)))) {
            event.kind = Kind.COUNTED;
        } else {
            describe(event, route, response);
        }
        publish(event);
    }

    /**
     * Returns whether the request specifies {@code only-if-cached}. Such a request never waits for
     * the origin, so a hit does not save it any time.
     */
    private static boolean neverWaits(RequestRecord response) {
        return CacheControl.ofRequest(response.request().fields()).onlyIfCached();
    }

    private boolean isSampled(Event event, RequestRecord response) {
        if (!event.isEarly) {
            if (quiet.isAhead(event.key, event.nanos)) {
                return false;
            }
            if (!tryIncrement(moreEvents, MORE_EVENTS)
                    && Hashes.mix(response.visitor().address().hashCode() + taken.get()) % SAMPLE
                            != 0) {
                return false;
            }
        }
        long quietMillis = Math.min(response.lifetimeMillis() / QUIET_PART, MAX_QUIET_MILLIS);
        quiet.put(event.key, event.nanos, TimeUnit.MILLISECONDS.toNanos(quietMillis));
        return true;
    }

    /**
     * Increments the counter and returns true if it was below the limit. A counter that has reached
     * the limit is no longer written, which avoids contention.
     */
    private static boolean tryIncrement(AtomicInteger count, int max) {
        return count.get() < max && count.incrementAndGet() <= max;
    }

    private static void describe(Event event, Route route, RequestRecord response) {
        describe(event, route, response.request().fields(), response.visitor());
        SelectedVariant variant = response.variant();
        event.isHtml = response.isHtml();
        event.variant = variant.headers();
        event.freshMillis = response.freshMillis();
        event.lifetimeMillis = variant.isRefreshable() ? response.lifetimeMillis() : 0;
    }

    private static void describe(Event event, Route route, Fields fields, Visitor visitor) {
        event.route = route;
        event.client = visitor.address();
        event.userAgent = shortened(fields.first("User-Agent"));
        event.destination = shortened(fields.first("Sec-Fetch-Dest"));
        event.isForCrawler = false;
        event.hasReferrer = fields.contains("Referer");
    }

    private static @Nullable String shortened(@Nullable String value) {
        return value == null
                ? null
                : value.substring(0, Math.min(value.length(), MAX_HEADER_CHARS));
    }

    /** Reports that a purge or a new configuration may have removed or expired objects. */
    public void purged() {
        if (hasEvents() && !hasPurged.getAndSet(true)) {
            wake();
        }
    }

    private @Nullable Event claim(Kind kind, String key) {
        Event event = key.length() > Visit.MAX_KEY_CHARS ? null : ring().claim();
        if (event != null) {
            event.kind = kind;
            event.key = key;
            event.nanos = clock.getAsLong();
            event.isEarly = tryIncrement(firstEvents, FULL_EVENTS);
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

    private void publish(Event event) {
        boolean isOverdue = isPaused && event.nanos - overdueNanos > 0;
        if (ring().publish(event) || isAsleep || isOverdue) {
            wake();
        }
    }

    // The following methods are called by the prediction thread unless noted otherwise.

    /** Acts as if an event had been queued, so that the consumer starts without a request. */
    void activate() {
        var _ = ring();
    }

    long nanos() {
        return clock.getAsLong();
    }

    /**
     * Passes the queued events to the handler, oldest first, and returns how many there were.
     * Events that arrive during this call are left for the next batch. Otherwise, an event could be
     * handled before the event that caused it, if the two are in different rings.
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

    boolean takePurged() {
        return hasPurged.getAndSet(false);
    }

    /** Returns whether any event has ever been queued. This method is thread-safe. */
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
     * Parks the consumer until an event arrives or the given time has passed. No wake-up can be
     * lost, because the consumer sets {@link #isAsleep} before it checks the rings, and producers
     * add their event before they check the flag.
     */
    void sleep(long nanos) {
        isAsleep = true;
        if (rings.stream().allMatch(EventRing::isEmpty)) {
            park(nanos);
        }
        isAsleep = false;
    }

    /**
     * Parks the consumer for the given time, while events collect. An event wakes it once the pause
     * has lasted twice as long as it should.
     */
    void pause(long nanos) {
        overdueNanos = clock.getAsLong() + 2 * nanos;
        isPaused = true;
        park(nanos);
        isPaused = false;
    }

    /**
     * Parks the consumer with a deadline on the wall clock. Under libfaketime, with which the
     * benchmarks replay a week of traffic in minutes, a deadline on the monotonic clock may never
     * come. If the wall clock is set back instead, the next event ends the wait.
     */
    private void park(long nanos) {
        long millis = Math.ceilDiv(Math.min(nanos, NEVER_NANOS), 1_000_000);
        LockSupport.parkUntil(this, System.currentTimeMillis() + millis);
    }

    /** Wakes the consumer. This method is thread-safe. */
    void wake() {
        isAsleep = false;
        LockSupport.unpark(consumer);
    }
}
