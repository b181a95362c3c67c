package io.neurocache.base;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts events by category, with one counter for each constant of an enum. This class is
 * thread-safe, and counting does not take a lock.
 */
public final class Tally<E extends Enum<E>> {
    private final Map<E, LongAdder> counts;

    /** Creates a tally in which every constant of the given enum has a count of 0. */
    public Tally(Class<E> type) {
        counts = new EnumMap<>(type);
        for (E constant : type.getEnumConstants()) {
            counts.put(constant, new LongAdder());
        }
    }

    /** Increments the count for the given constant. */
    public void count(E constant) {
        add(constant, 1);
    }

    /** Adds an amount to the count for the given constant. */
    public void add(E constant, long amount) {
        Objects.requireNonNull(counts.get(constant)).add(amount);
    }

    /** Returns the current count for the given constant. */
    public long of(E constant) {
        return Objects.requireNonNull(counts.get(constant)).sum();
    }
}
