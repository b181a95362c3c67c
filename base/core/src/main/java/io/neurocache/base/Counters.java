package io.neurocache.base;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * The counters of a module. A subclass has one field for each, whose initializer is the only
 * definition of the metric: its name, its text in /metrics and its line in the reference.
 *
 * <p>Safe from any thread; adding takes no lock.
 */
public abstract class Counters {
    private final List<Counter> all = new ArrayList<>();

    /**
     * A number that starts at 0 and only grows.
     *
     * @param section its object in /metrics.json
     * @param name its field there
     * @param help what it counts, as a sentence
     */
    public record Counter(String section, String name, String help, LongAdder value) {}

    protected Counters() {}

    /** Defines a counter. Only for the initializers of fields. */
    protected final LongAdder counter(String section, String name, String help) {
        LongAdder value = new LongAdder();
        all.add(new Counter(section, name, help, value));
        return value;
    }

    /** Returns the counters in the order of their definitions. */
    public final List<Counter> all() {
        return List.copyOf(all);
    }
}
