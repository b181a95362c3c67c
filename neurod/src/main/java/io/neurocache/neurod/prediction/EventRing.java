package io.neurocache.neurod.prediction;

import io.neurocache.base.Check;
import io.neurocache.edge.model.config.Route;
import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A bounded multi-producer, single-consumer queue that carries request events to the prediction
 * thread. Event objects are reused, so adding an event takes one compare-and-set and no allocation.
 * When the queue is full, new events are dropped and counted.
 *
 * <p>The implementation is Vyukov's bounded queue. Each cell has a sequence number, which is {@code
 * n} while the cell is free for event {@code n}, and {@code n + 1} once it holds that event. A
 * producer that reads {@code n} claims the cell by advancing the tail with a compare-and-set, fills
 * it with plain stores, and publishes it with a store-release of {@code n + 1}. The consumer's
 * load-acquire of the sequence number makes those stores visible. The consumer then frees the cell
 * with a store-release of {@code n + capacity}, which pairs with the next producer's load. Sequence
 * numbers never repeat, so there is no ABA problem.
 */
final class EventRing {
    private static final AtomicLongFieldUpdater<Event> SEQUENCE =
            AtomicLongFieldUpdater.newUpdater(Event.class, "sequence");

    private final Event[] cells;
    private final AtomicLong tail = new AtomicLong();
    private final LongAdder dropped = new LongAdder();
    private long head;

    /** The sequence number of the first event in the batch that producers are currently filling. */
    private volatile long batchStart;

    /** The type of an event, which determines which of its fields are set. */
    enum Kind {
        /** A client's request has missed the cache and has to wait. */
        MISSED,
        /** The response to a client's request has started. */
        SERVED,
        /** The response to a request that a peer has passed on for its client has started. */
        SERVED_TO_PEER,
        /** The origin has responded to a client's request with a server error. */
        FAILED,
        /** A hit was not selected for the sample. Only the key is set. */
        COUNTED
    }

    /**
     * A reusable cell of the ring. A producer has exclusive access to it between {@link
     * EventRing#claim} and {@link EventRing#publish}.
     */
    static final class Event {
        Kind kind = Kind.COUNTED;
        String key = "";
        long nanos;
        @Nullable Route route;
        @Nullable InetAddress client;
        @Nullable String userAgent;

        /** The value of {@code Sec-Fetch-Dest}. */
        @Nullable String destination;

        /** Whether a peer has said that its client is a crawler. */
        boolean isForCrawler;

        boolean hasReferrer;
        boolean isHit;
        boolean isHtml;
        long freshMillis;
        long lifetimeMillis;
        String variant = "";

        /** Whether this is one of the first few events in its batch, counted across all rings. */
        boolean isEarly;

        volatile long sequence;

        private Event(long sequence) {
            this.sequence = sequence;
        }
    }

    /** Creates an empty ring. The capacity must be a power of two and at least 2. */
    EventRing(int capacity) {
        Check.argument(
                capacity > 1 && Integer.bitCount(capacity) == 1,
                "the capacity must be a power of two and at least 2");
        cells = IntStream.range(0, capacity).mapToObj(Event::new).toArray(Event[]::new);
    }

    /**
     * Claims a cell, which the caller must fill and then {@link #publish}. Returns null if the ring
     * is full.
     */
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

    /**
     * Makes a claimed event visible to the consumer. Returns true if the current batch has just
     * reached half of the ring's capacity, in which case the caller should wake the consumer.
     */
    boolean publish(Event claimed) {
        long number = claimed.sequence;
        SEQUENCE.lazySet(claimed, number + 1);
        return number - batchStart == cells.length / 2;
    }

    /**
     * Starts a new batch, which makes all earlier events available to {@link #peek}. Only the
     * consumer may call this method, {@link #isEmpty} and {@link #peek}.
     */
    void startBatch() {
        batchStart = tail.get();
    }

    boolean isEmpty() {
        return tail.get() == head;
    }

    /**
     * Returns the oldest event that was claimed before the last {@link #startBatch}, or null if
     * there is no such event or it has not been published yet.
     */
    @Nullable Event peek() {
        Event cell = cell(head);
        return head < batchStart && cell.sequence == head + 1 ? cell : null;
    }

    /**
     * Removes the event that {@link #peek} returned and frees its cell. Only the consumer may call
     * this method.
     */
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
