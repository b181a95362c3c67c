package io.neurocache.edge.config;

import org.jspecify.annotations.Nullable;

/**
 * A configurable limit of the edge, with its key, unit, default and range. A request that exceeds a
 * limit fails; the daemon keeps running. docs/reference/configuration.md says what goes wrong at
 * low and high values.
 */
public enum Limit {
    /** All header fields of a request. */
    MAX_HEADER("max-header", Unit.BYTES, 32 << 10, 1 << 10, 1 << 20),
    /** A request target. */
    MAX_URI("max-uri", Unit.BYTES, 8 << 10, 256, 64 << 10),
    /** An object that is stored in one piece; never more than a quarter of a disk. */
    MAX_BODY("max-body", Unit.BYTES, 256L << 20, 1 << 10, 64L << 30),
    /** Concurrent requests on one HTTP/2 or HTTP/3 connection. */
    MAX_STREAMS("max-streams", Unit.COUNT, 100, 1, 10_000),
    /** Open TCP connections on all listeners; 0 for as many as memory and open files allow. */
    MAX_CONNECTIONS("max-connections", Unit.COUNT, 0, 0, 1_000_000),
    /** How long an idle connection stays open. */
    IDLE_TIMEOUT("idle-timeout", Unit.MILLIS, 60_000, 1_000, 3_600_000),
    /** How long a client may take for its TLS handshake and header fields. */
    HEADER_TIMEOUT("header-timeout", Unit.MILLIS, 10_000, 100, 300_000),
    /** The rate of a request body, measured over 10 s; 0 for no minimum. */
    MIN_UPLOAD_RATE("min-upload-rate", Unit.BYTES_PER_SECOND, 500, 0, 1L << 30),
    /** Stored responses of one key that differ by Vary. */
    MAX_VARIANTS("max-variants", Unit.COUNT, 32, 1, 32),
    /** Writes that wait for one key. */
    MAX_WAITERS("max-waiters", Unit.COUNT, 10_000, 1, 1_000_000),
    /** Fetches that continue without the client that started them, or in the background. */
    MAX_FILLS("max-fills", Unit.COUNT, 1_024, 1, 65_536),
    /** Event loops; 0 for one per processor. */
    IO_THREADS("io-threads", Unit.COUNT, 0, 0, 1_024);

    public enum Unit {
        BYTES,
        BYTES_PER_SECOND,
        MILLIS,
        COUNT
    }

    private final String key;
    private final Unit unit;
    private final long defaultValue;
    private final long min;
    private final long max;

    Limit(String key, Unit unit, long defaultValue, long min, long max) {
        this.key = key;
        this.unit = unit;
        this.defaultValue = defaultValue;
        this.min = min;
        this.max = max;
    }

    /** Returns the limit with this configuration key, or null. */
    public static @Nullable Limit ofKey(String key) {
        for (Limit limit : values()) {
            if (limit.key.equals(key)) {
                return limit;
            }
        }
        return null;
    }

    /** Returns the key in the configuration. */
    public String key() {
        return key;
    }

    public Unit unit() {
        return unit;
    }

    /** Returns the default value, in its unit. */
    public long defaultValue() {
        return defaultValue;
    }

    /** Returns the smallest accepted value, in its unit. */
    public long min() {
        return min;
    }

    /** Returns the largest accepted value, in its unit. */
    public long max() {
        return max;
    }

    public boolean accepts(long value) {
        return value >= min && value <= max;
    }
}
