package io.neurocache.edge.config;

import io.neurocache.base.Check;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Parses and formats values: sizes such as {@code 512MiB}, durations such as {@code 30s}, choices.
 */
public final class Units {
    private static final int MAX_DIGITS = 15;
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final long TIB = 1L << 40;

    private Units() {}

    /** Parses a size. Units are powers of 1024. */
    public static long parseSize(String text) {
        int unitStart = digits(text);
        String unit = text.substring(unitStart).toLowerCase(Locale.ROOT);
        long factor =
                switch (unit) {
                    case "b" -> 1;
                    case "k", "kib" -> KIB;
                    case "m", "mib" -> MIB;
                    case "g", "gib" -> GIB;
                    case "t", "tib" -> TIB;
                    default -> 0;
                };
        Check.argument(
                unitStart != 0 && factor != 0,
                "must be a whole number with a unit, such as 512MiB, 64m, 1g or 100b");
        return product(text, unitStart, factor);
    }

    public static Duration parseDuration(String text) {
        int unitStart = digits(text);
        long millis =
                switch (text.substring(unitStart)) {
                    case "ms" -> 1;
                    case "s" -> 1_000;
                    case "m" -> 60_000;
                    case "h" -> 3_600_000;
                    case "d" -> 86_400_000;
                    default -> 0;
                };
        Check.argument(
                unitStart != 0 && millis != 0,
                "must be a whole number with a unit, such as 500ms, 30s, 10m, 1h or 7d");
        return Duration.ofMillis(product(text, unitStart, millis));
    }

    /** Returns the parser for a range of durations. */
    public static Function<String, Duration> durations(String min, String max) {
        return Limit.Unit.MILLIS
                .range(parseDuration(min).toMillis(), parseDuration(max).toMillis())
                .andThen(Duration::ofMillis);
    }

    /** Returns the parser for the {@linkplain #label labels} of an enum. */
    public static <E extends Enum<E>> Function<String, E> choices(Class<E> type) {
        List<String> labels = Stream.of(type.getEnumConstants()).map(Units::label).toList();
        String all = String.join(", ", labels).replaceFirst(", ([\\w-]+)$", " or $1");
        return text -> {
            Check.argument(labels.contains(text), "must be " + all);
            return type.getEnumConstants()[labels.indexOf(text)];
        };
    }

    /** Returns a constant as operators write it, such as {@code serve-stale}. */
    public static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public static long parseCount(String text) {
        Check.argument(!text.isEmpty() && digits(text) == text.length(), "must be a whole number");
        return product(text, text.length(), 1);
    }

    public static boolean parseOnOrOff(String text) {
        return switch (asOnOrOff(text)) {
            case "on" -> true;
            case "off" -> false;
            default -> throw new IllegalArgumentException("must be on or off");
        };
    }

    /** Returns {@code on} or {@code off} for their other spellings in YAML; else the text. */
    public static String asOnOrOff(String text) {
        return text.matches("(?i)on|true|yes")
                ? "on"
                : text.matches("(?i)off|false|no") ? "off" : text;
    }

    /** Formats a size in the largest unit that divides it. */
    public static String formatSize(long bytes) {
        if (bytes == 0 || bytes % KIB != 0) {
            return bytes + "b";
        }
        if (bytes % MIB != 0) {
            return bytes / KIB + "KiB";
        }
        return bytes % GIB == 0 ? bytes / GIB + "GiB" : bytes / MIB + "MiB";
    }

    /** Formats a duration in the largest unit that divides it. */
    public static String formatDuration(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 1_000 != 0) {
            return millis + "ms";
        }
        long seconds = millis / 1_000;
        if (seconds == 0 || seconds % 60 != 0) {
            return seconds + "s";
        }
        if (seconds % 3_600 != 0) {
            return seconds / 60 + "m";
        }
        return seconds % 86_400 == 0 ? seconds / 86_400 + "d" : seconds / 3_600 + "h";
    }

    private static int digits(String text) {
        int index = 0;
        while (index < text.length() && text.charAt(index) >= '0' && text.charAt(index) <= '9') {
            index++;
        }
        return index;
    }

    private static long product(String text, int digits, long factor) {
        Check.argument(digits <= MAX_DIGITS, "too large");
        try {
            return Math.multiplyExact(Long.parseLong(text.substring(0, digits)), factor);
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("too large", e);
        }
    }
}
