package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.base.Quantities;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node's configurable limits, each with its unit, default value and allowed range. Exceeding a
 * limit affects individual requests but never stops the daemon. {@code SettingsReferenceTest}
 * generates the table in docs/reference/neurod.md from these definitions and their comments.
 */
public enum Limit {
    /// Larger request headers, or more than 200 lines, get a 431.
    MAX_HEADER(Unit.BYTES, 32 << 10, 1 << 10, 1 << 20),
    /// A longer request target gets a 414.
    MAX_URI(Unit.BYTES, 8 << 10, 256, 64 << 10),
    /// A larger PUT gets a 413, and a larger response is stored in slices or passed through. The
    /// limit is at most a quarter of the smallest cache disk, and only that quarter limits a
    /// response without `Content-Length`.
    MAX_BODY(Unit.BYTES, 256L << 20, 1 << 10, 64L << 30),
    /// An HTTP/2 or HTTP/3 connection may have this many concurrent requests.
    MAX_STREAMS(Unit.COUNT, 100, 1, 10_000),
    /// A node keeps at most this many TCP connections open. With 0, memory and `ulimit -n` decide.
    MAX_CONNECTIONS(Unit.COUNT, 0, 0, 1_000_000),
    /// An idle connection stays open this long.
    IDLE_TIMEOUT(Unit.MILLIS, 60_000, 1_000, 3_600_000),
    /// A client may stop reading a cached response, a folder's file, audio or video for this long.
    /// Other responses get at most a minute.
    PAUSE_TIMEOUT(Unit.MILLIS, 3_600_000, 1_000, 86_400_000),
    /// A client must complete its TLS handshake and headers in this time.
    HEADER_TIMEOUT(Unit.MILLIS, 10_000, 100, 300_000),
    /// A request body that falls a minute behind this many bytes per second gets a 408.
    MIN_UPLOAD_RATE(Unit.BYTES, 500, 0, 1L << 30),
    /// A key with more variants loses the oldest.
    MAX_VARIANTS(Unit.COUNT, 32, 1, 32),
    /// This many fetches may run without a client. Beyond that, the address with the most loses its
    /// oldest.
    MAX_FILLS(Unit.COUNT, 1_024, 1, 65_536),
    /// This is the number of event loops, or 0 for one per processor.
    IO_THREADS(Unit.COUNT, 0, 0, 1_024);

    public static final List<String> KEYS = Stream.of(values()).map(Limit::key).toList();

    /** The unit of a limit, which determines how its values are parsed and formatted. */
    public enum Unit {
        BYTES,
        MILLIS,
        COUNT;

        /**
         * Returns a parser for values in this unit. The parser throws {@link
         * IllegalArgumentException} if a value is malformed or is not between {@code min} and
         * {@code max}, inclusive.
         */
        public Function<String, Long> range(long min, long max) {
            return text -> {
                long value =
                        switch (this) {
                            case BYTES -> Quantities.parseSize(text);
                            case MILLIS -> Quantities.parseDuration(text).toMillis();
                            case COUNT -> Units.parseCount(text);
                        };
                Check.argument(
                        value >= min && value <= max,
                        "must be between " + format(min) + " and " + format(max));
                return value;
            };
        }

        /**
         * Formats a value as it would be written in the configuration, such as {@code 32KiB} or
         * {@code 10s}.
         */
        public String format(long value) {
            return switch (this) {
                case BYTES -> Units.formatSize(value);
                case MILLIS -> Units.formatDuration(Duration.ofMillis(value));
                case COUNT -> Long.toString(value);
            };
        }
    }

    private final Unit unit;
    private final long defaultValue;
    private final long min;
    private final long max;

    Limit(Unit unit, long defaultValue, long min, long max) {
        this.unit = unit;
        this.defaultValue = defaultValue;
        this.min = min;
        this.max = max;
    }

    /**
     * Returns the limit with the given name, such as {@code max-header}, or null if the name is
     * unknown.
     */
    public static @Nullable Limit ofKey(String key) {
        return KEYS.contains(key) ? values()[KEYS.indexOf(key)] : null;
    }

    public String key() {
        return Units.label(this);
    }

    public Unit unit() {
        return unit;
    }

    public long defaultValue() {
        return defaultValue;
    }

    public long min() {
        return min;
    }

    public long max() {
        return max;
    }

    /**
     * Parses a value for this limit and returns it in the limit's {@linkplain #unit() unit}.
     *
     * @throws IllegalArgumentException if the value is malformed or out of range
     */
    public long parse(String text) {
        return unit.range(min, max).apply(text);
    }
}
