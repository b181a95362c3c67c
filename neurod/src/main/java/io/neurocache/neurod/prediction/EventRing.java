package io.neurocache.neurod.prediction;

import io.neurocache.base.Check;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Outcome;
import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of reusable events, for many producers and one consumer. It drops and counts
 * events when it is full. Adding one costs a CAS and allocates nothing.
 *
 * <p>This is Vyukov's bounded queue. Each cell has a sequence number: {@code n} while it is free
 * for event {@code n}, and {@code n + 1} once that event is in it. A producer that reads {@code n}
 * claims the cell by a CAS of the tail, writes with plain stores, and publishes with a
 * store-release of {@code n + 1}. The consumer's load-acquire makes those writes visible; it frees
 * the cell with a store-release of {@code n + capacity}, which the producer of that number
 * acquires. Numbers never repeat, so there is no ABA problem.
 */
final class EventRing {
    private static final AtomicLongFieldUpdater<Event> SEQUENCE =
            AtomicLongFieldUpdater.newUpdater(Event.class, "sequence");

    private final Event[] cells;
    private final AtomicLong tail = new AtomicLong();
    private final LongAdder dropped = new LongAdder();
    private long head;

    /** The number of the first event of the current batch. */
    private volatile long batchStart;

    enum Kind {
        /** A visitor's request has to wait. */
        MISSED,
        /** A visitor's response has started, after {@link #MISSED}. */
        SERVED_MISS,
        /** The same without it. */
        SERVED,
        /** The origin has responded to a visitor's request with a server error. */
        FAILED,
        /** The edge has sent a request to the origin that was no prefetch. */
        FORWARDED,
        /** The same for a peer's visitor; only the key is set. */
        FORWARDED_FOR_PEER,
        /** A hit that is not in the sample; only the key is set. */
        COUNTED,
        /** A peer has refreshed an object through this edge; only the key is set. */
        REFRESHED_BY_PEER,
        /** The key is a name of a purge. */
        PURGED
    }

    /** A cell, which belongs to a producer between claim and publication. */
    static final class Event {
        Kind kind = Kind.COUNTED;
        String key = "";
        long nanos;
        @Nullable Route route;
        @Nullable InetAddress client;
        @Nullable String userAgent;

        /** The value of {@code Sec-Fetch-Dest}. */
        @Nullable String destination;

        boolean hasReferrer;
        Outcome outcome = Outcome.HIT;
        boolean isCacheable;
        long freshMillis;
        long lifetimeMillis;
        long staleMillis;
        long variant;
        long waitedNanos;

        /** Whether it is among the first of its batch, in all rings. */
        boolean isEarly;

        volatile long sequence;

        private Event(long sequence) {
            this.sequence = sequence;
        }
    }

    /** Creates an empty ring for a number of events that is a power of two above 1. */
    EventRing(int capacity) {
        Check.argument(capacity > 1 && Integer.bitCount(capacity) == 1, "not a power of two");
        cells = IntStream.range(0, capacity).mapToObj(Event::new).toArray(Event[]::new);
    }

    /** Returns a cell that the caller must {@link #publish}; null if the ring is full. */
    @Nullable Event claim() {
        while (true) {
            long number = tail.get();
            Event cell = cell(number);
            long sequence = cell.sequence;
            if (sequence < number) {
                dropped.increment();
                return null;
            }
            if (sequence == number && tail.compareAndSet(number, number + 1)) {
                return cell;
            }
        }
    }

    private Event cell(long number) {
        return cells[(int) number & (cells.length - 1)];
    }

    /** Returns whether the current batch has just filled half of the ring. */
    boolean publish(Event claimed) {
        long number = claimed.sequence;
        SEQUENCE.lazySet(claimed, number + 1);
        return number - batchStart == cells.length / 2;
    }

    /** Consumer only, like the following two. */
    void startBatch() {
        batchStart = tail.get();
    }

    boolean isEmpty() {
        return tail.get() == head;
    }

    /** Returns the oldest event from before the batch; null if none has been published. */
    @Nullable Event peek() {
        Event cell = cell(head);
        return head < batchStart && cell.sequence == head + 1 ? cell : null;
    }

    /** Frees the event that {@link #peek} has returned. Consumer only. */
    void remove() {
        Event cell = cell(head);
        cell.key = "";
        cell.route = null;
        cell.userAgent = null;
        SEQUENCE.lazySet(cell, head + cells.length);
        head++;
    }

    long dropped() {
        return dropped.sum();
    }
}
