package io.neurocache.neurod.config;

import io.neurocache.edge.config.Limit;
import io.neurocache.edge.config.Units;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Parses and formats the values of {@link Limit}s with their units.
 *
 * <p>Safe from any thread.
 */
final class LimitValues {
    /** The keys of all limits, in declaration order. */
    static final List<String> KEYS = Arrays.stream(Limit.values()).map(Limit::key).toList();

    private LimitValues() {}

    /**
     * Parses a value.
     *
     * @throws IllegalArgumentException if it is malformed or out of range, with the accepted values
     */
    static long parse(Limit limit, String text) {
        long value =
                switch (limit.unit()) {
                    case BYTES, BYTES_PER_SECOND -> Units.parseSize(text);
                    case MILLIS -> Units.parseDuration(text).toMillis();
                    case COUNT -> Units.parseCount(text);
                };
        if (!limit.accepts(value)) {
            throw new IllegalArgumentException(
                    "must be between "
                            + format(limit, limit.min())
                            + " and "
                            + format(limit, limit.max()));
        }
        return value;
    }

    static String format(Limit limit, long value) {
        return switch (limit.unit()) {
            case BYTES, BYTES_PER_SECOND -> Units.formatSize(value);
            case MILLIS -> Units.formatDuration(Duration.ofMillis(value));
            case COUNT -> Long.toString(value);
        };
    }
}
