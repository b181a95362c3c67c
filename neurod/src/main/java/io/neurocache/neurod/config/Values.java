package io.neurocache.neurod.config;

import io.neurocache.edge.config.Limit;
import io.neurocache.edge.config.Units;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Parses the values of options and files. A parser throws {@link IllegalArgumentException} with the
 * accepted values.
 */
final class Values {
    /** The keys of all limits, in declaration order. */
    static final List<String> LIMIT_KEYS = Arrays.stream(Limit.values()).map(Limit::key).toList();

    private Values() {}

    /** Returns a constant as operators write it. */
    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the parser for the constants of an enum. */
    static <E extends Enum<E>> Function<String, E> oneOf(Class<E> type) {
        List<E> all = List.of(type.getEnumConstants());
        return text -> {
            for (E each : all) {
                if (each.name().equalsIgnoreCase(text)) {
                    return each;
                }
            }
            String labels = all.stream().map(Values::label).collect(Collectors.joining(", "));
            throw new IllegalArgumentException(
                    "must be " + labels.replaceFirst(", (\\w+)$", " or $1"));
        };
    }

    /** Returns the parser for a range of durations. */
    static Function<String, Duration> duration(Duration min, Duration max) {
        return text ->
                Duration.ofMillis(parse(Limit.Unit.MILLIS, min.toMillis(), max.toMillis(), text));
    }

    static long limit(Limit limit, String text) {
        return parse(limit.unit(), limit.min(), limit.max(), text);
    }

    static long parse(Limit.Unit unit, long min, long max, String text) {
        long value =
                switch (unit) {
                    case BYTES, BYTES_PER_SECOND -> Units.parseSize(text);
                    case MILLIS -> Units.parseDuration(text).toMillis();
                    case COUNT -> Units.parseCount(text);
                };
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    "must be between " + format(unit, min) + " and " + format(unit, max));
        }
        return value;
    }

    static String format(Limit.Unit unit, long value) {
        return switch (unit) {
            case BYTES, BYTES_PER_SECOND -> Units.formatSize(value);
            case MILLIS -> Units.formatDuration(Duration.ofMillis(value));
            case COUNT -> Long.toString(value);
        };
    }

    static Path path(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("must not be empty");
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("not a valid path", e);
        }
    }
}
