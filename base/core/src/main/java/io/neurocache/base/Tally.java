package io.neurocache.base;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** A counter for each constant of an enum. Safe from any thread; counting takes no lock. */
public final class Tally<E extends Enum<E>> {
    private final Map<E, LongAdder> counts;

    public Tally(Class<E> type) {
        counts = new EnumMap<>(type);
        for (E constant : type.getEnumConstants()) {
            counts.put(constant, new LongAdder());
        }
    }

    public void count(E constant) {
        Objects.requireNonNull(counts.get(constant)).increment();
    }

    public long of(E constant) {
        return Objects.requireNonNull(counts.get(constant)).sum();
    }
}
