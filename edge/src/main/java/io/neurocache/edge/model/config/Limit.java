package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A configurable limit of the edge, with its default and range in its unit. A request that exceeds
 * a limit fails; the daemon keeps running. docs/reference/configuration.md says what goes wrong at
 * low and high values.
 */
public enum Limit {
    MAX_HEADER(Unit.BYTES, 32 << 10, 1 << 10, 1 << 20),
    MAX_URI(Unit.BYTES, 8 << 10, 256, 64 << 10),
    /** An object that is stored in one piece; never more than a quarter of a disk. */
    MAX_BODY(Unit.BYTES, 256L << 20, 1 << 10, 64L << 30),
    /** Concurrent requests on one HTTP/2 or HTTP/3 connection. */
    MAX_STREAMS(Unit.COUNT, 100, 1, 10_000),
    /** Open TCP connections on all listeners; 0 for as many as memory and open files allow. */
    MAX_CONNECTIONS(Unit.COUNT, 0, 0, 1_000_000),
    IDLE_TIMEOUT(Unit.MILLIS, 60_000, 1_000, 3_600_000),
    /** How long a client may take for its TLS handshake and header fields. */
    HEADER_TIMEOUT(Unit.MILLIS, 10_000, 100, 300_000),
    /** The bytes per second of a request body, measured over 10 s; 0 for no minimum. */
    MIN_UPLOAD_RATE(Unit.BYTES, 500, 0, 1L << 30),
    MAX_VARIANTS(Unit.COUNT, 32, 1, 32),
    /** Writes that wait for one key. */
    MAX_WAITERS(Unit.COUNT, 10_000, 1, 1_000_000),
    /** Fetches that continue without the client that started them, or in the background. */
    MAX_FILLS(Unit.COUNT, 1_024, 1, 65_536),
    /** Event loops; 0 for one per processor. */
    IO_THREADS(Unit.COUNT, 0, 0, 1_024);

    public static final List<String> KEYS = Stream.of(values()).map(Limit::key).toList();

    public enum Unit {
        BYTES,
        MILLIS,
        COUNT;

        public Function<String, Long> range(long min, long max) {
            return text -> {
                long value =
                        switch (this) {
                            case BYTES -> Units.parseSize(text);
                            case MILLIS -> Units.parseDuration(text).toMillis();
                            case COUNT -> Units.parseCount(text);
                        };
                Check.argument(
                        value >= min && value <= max,
                        "must be between " + format(min) + " and " + format(max));
                return value;
            };
        }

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

    public long parse(String text) {
        return unit.range(min, max).apply(text);
    }
}
