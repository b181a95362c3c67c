package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * The configured value of every {@link Limit}.
 *
 * @param values the value of each limit in its own unit. Limits that are missing from the map use
 *     their defaults.
 */
public record Limits(Map<Limit, Long> values) {
    public static final Limits DEFAULTS = new Limits(Map.of());

    /**
     * The size of the largest body that is fetched before a visitor asks for it. For larger bodies,
     * a single wrong prediction would cost more than many misses.
     */
    public static final long MAX_SPECULATIVE_BODY_BYTES = 16 << 20;

    public Limits {
        Map<Limit, Long> all = new EnumMap<>(Limit.class);
        for (Limit limit : Limit.values()) {
            long value = values.getOrDefault(limit, limit.defaultValue());
            String range = "it must be between " + limit.min() + " and " + limit.max();
            Check.argument(
                    value >= limit.min() && value <= limit.max(),
                    limit.key() + " is " + value + "; " + range);
            all.put(limit, value);
        }
        values = Collections.unmodifiableMap(all);
    }

    /** Returns the value of a limit in that limit's {@linkplain Limit#unit() unit}. */
    public long get(Limit limit) {
        return Objects.requireNonNull(values.get(limit));
    }

    /**
     * Returns the value of a limit as an {@code int}.
     *
     * @throws ArithmeticException if the value does not fit in an {@code int}
     */
    public int getInt(Limit limit) {
        return Math.toIntExact(get(limit));
    }
}
