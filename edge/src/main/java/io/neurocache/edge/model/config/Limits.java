package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * The values of all limits; {@link Limit} documents each of them.
 *
 * @param values in the units of their limits; missing ones get their default
 */
public record Limits(Map<Limit, Long> values) {
    public static final Limits DEFAULTS = new Limits(Map.of());

    public Limits {
        Map<Limit, Long> all = new EnumMap<>(Limit.class);
        for (Limit limit : Limit.values()) {
            long value = values.getOrDefault(limit, limit.defaultValue());
            String range = "it must be " + limit.min() + " to " + limit.max();
            Check.argument(
                    value >= limit.min() && value <= limit.max(),
                    limit.key() + " is " + value + "; " + range);
            all.put(limit, value);
        }
        values = Collections.unmodifiableMap(all);
    }

    public long get(Limit limit) {
        return Objects.requireNonNull(values.get(limit));
    }

    /** Returns a limit whose whole range fits an int. */
    public int getInt(Limit limit) {
        return Math.toIntExact(get(limit));
    }
}
