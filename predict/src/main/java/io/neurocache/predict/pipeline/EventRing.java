package io.neurocache.predict.pipeline;

import io.neurocache.base.Check;
import io.neurocache.predict.record.AccessRecord.ResponseKind;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A bounded queue of events. It drops and counts events when it is full.
 *
 * <p>This is Vyukov's bounded queue with a single consumer. Each cell has a sequence number: {@code
 * n} while the cell is free for event {@code n}, and {@code n + 1} once that event is in it. A
 * producer that reads {@code n} claims the cell by a CAS of the tail, writes with plain stores, and
 * publishes with a store-release of {@code n + 1}. The consumer's load-acquire makes those writes
 * visible; it frees the cell with a store-release of {@code n + capacity}, which the producer of
 * that number acquires. Numbers never repeat, so there is no ABA problem.
 *
 * <p>A producer that stalls between claim and publication blocks the consumer at its cell. Other
 * producers drop events once the ring is full; they never wait.
 *
 * <p>Adding an event costs one CAS and allocates nothing. The methods of {@link Events} are safe
 * from any thread; {@link #drain} must be called by one thread.
 */
public final class EventRing implements Events {
    /** Events with longer keys are ignored. That limits every table which keeps keys. */
    public static final int MAX_KEY_CHARS = 512;

    private static final byte ARRIVED = 1;
    private static final byte STORED = 2;
    private static final byte FAILED = 3;
    private static final byte RESPONSE_SENT = 4;
    private static final byte RANK_AGAIN = 5;
    private static final int MAX_CAPACITY = 1 << 20;
    private static final VarHandle SEQUENCE = MethodHandles.arrayElementVarHandle(long[].class);

    private final long[] sequences;
    private final @Nullable String[] keys;
    private final long[] clients;
    private final long[] times;
    private final long[] bytes;
    private final int[] freshness;
    private final int[] numbers;
    private final ResponseKind[] answers;
    private final byte[] events;
    private final int mask;
    private final AtomicLong tail = new AtomicLong();
    private final LongAdder dropped = new LongAdder();

    /** The consumer while it sleeps; a producer that sees it wakes it. */
    private volatile @Nullable Thread sleeper;

    private long head;

    /**
     * Creates an empty ring.
     *
     * @param capacity maximum number of events, a power of two up to 1,048,576; about 50 bytes each
     */
    public EventRing(int capacity) {
        Check.argument(Integer.bitCount(capacity) == 1, "capacity is not a power of two", capacity);
        Check.argument(capacity <= MAX_CAPACITY, "capacity too large", capacity);
        mask = capacity - 1;
        sequences = new long[capacity];
        for (int i = 0; i < capacity; i++) {
            sequences[i] = i;
        }
        keys = new String[capacity];
        clients = new long[capacity];
        times = new long[capacity];
        bytes = new long[capacity];
        freshness = new int[capacity];
        numbers = new int[capacity];
        answers = new ResponseKind[capacity];
        Arrays.fill(answers, ResponseKind.HIT);
        events = new byte[capacity];
    }

    @Override
    public void responseSent(
            long client,
            long millis,
            String key,
            ResponseKind how,
            long size,
            int secondsFresh,
            int waitedMicros) {
        long number = claim(key);
        if (number >= 0) {
            int cell = (int) number & mask;
            clients[cell] = client;
            times[cell] = millis;
            answers[cell] = how;
            bytes[cell] = size;
            freshness[cell] = secondsFresh;
            numbers[cell] = waitedMicros;
            publish(number, key, RESPONSE_SENT);
        }
    }

    @Override
    public void stored(String key, int id, long size) {
        long number = claim(key);
        if (number >= 0) {
            int cell = (int) number & mask;
            numbers[cell] = id;
            bytes[cell] = size;
            publish(number, key, STORED);
        }
    }

    @Override
    public void prefetchArrived(String key) {
        add(key, ARRIVED);
    }

    @Override
    public void prefetchFailed(String key) {
        add(key, FAILED);
    }

    @Override
    public void rankAgain(long client) {
        long number = claim();
        if (number >= 0) {
            clients[(int) number & mask] = client;
            publish(number, "", RANK_AGAIN);
        }
    }

    private void add(String key, byte event) {
        long number = claim(key);
        if (number >= 0) {
            publish(number, key, event);
        }
    }

    private long claim(String key) {
        return key.length() > MAX_KEY_CHARS ? -1 : claim();
    }

    /** Claims a cell for the caller and returns its number, or -1 if the ring is full. */
    private long claim() {
        while (true) {
            long number = tail.get();
            long sequence = (long) SEQUENCE.getAcquire(sequences, (int) number & mask);
            if (sequence < number) {
                dropped.increment();
                return -1;
            }
            if (sequence == number && tail.compareAndSet(number, number + 1)) {
                return number;
            }
        }
    }

    private void publish(long number, String key, byte event) {
        int cell = (int) number & mask;
        keys[cell] = key;
        events[cell] = event;
        SEQUENCE.setRelease(sequences, cell, number + 1);
        if (sleeper != null) {
            wake();
        }
    }

    /**
     * Lets the consumer sleep until there is an event, at most for a given time. A producer may
     * miss that the consumer sleeps, because no fence orders the two; it would slow down every
     * event. Then the event waits until the time is over.
     */
    void sleep(long nanos) {
        sleeper = Thread.currentThread();
        if (!hasNext()) {
            LockSupport.parkNanos(this, nanos);
        }
        sleeper = null;
    }

    /** Ends a {@link #sleep}. */
    void wake() {
        Thread sleeping = sleeper;
        sleeper = null;
        LockSupport.unpark(sleeping);
    }

    private boolean hasNext() {
        return (long) SEQUENCE.getAcquire(sequences, (int) head & mask) == head + 1;
    }

    /** Passes on at most {@code max} events, oldest first, and returns their number. */
    public int drain(Events to, int max) {
        int count = 0;
        while (count < max && hasNext()) {
            deliver(to, (int) head & mask);
            count++;
        }
        return count;
    }

    /** Frees the cell before it calls the receiver, which may take long. */
    private void deliver(Events to, int cell) {
        String key = Objects.requireNonNull(keys[cell], "event without a key");
        byte event = events[cell];
        long client = clients[cell];
        long millis = times[cell];
        ResponseKind how = answers[cell];
        long size = bytes[cell];
        int secondsFresh = freshness[cell];
        int number = numbers[cell];
        keys[cell] = null;
        SEQUENCE.setRelease(sequences, cell, head + mask + 1);
        head++;
        switch (event) {
            case RESPONSE_SENT ->
                    to.responseSent(client, millis, key, how, size, secondsFresh, number);
            case STORED -> to.stored(key, number, size);
            case RANK_AGAIN -> to.rankAgain(client);
            case ARRIVED -> to.prefetchArrived(key);
            default -> to.prefetchFailed(key);
        }
    }

    /** Returns the number of events dropped because the ring was full. */
    public long dropped() {
        return dropped.sum();
    }
}
