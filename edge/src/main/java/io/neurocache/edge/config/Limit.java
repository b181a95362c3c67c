package io.neurocache.edge.config;

import org.jspecify.annotations.Nullable;

/**
 * A configurable limit of the edge, with its key, unit, default, range and a description of the
 * effect of low and high values. A request that exceeds a limit fails; the daemon keeps running.
 */
public enum Limit {
    MAX_HEADER(
            "max-header",
            Unit.BYTES,
            32 << 10,
            1 << 10,
            1 << 20,
            "Maximum size of a request's header fields, all together; above it, or above 200 lines,"
                + " 431. Too small rejects browsers with many cookies; large values cost memory per"
                + " connection."),
    MAX_URI(
            "max-uri",
            Unit.BYTES,
            8 << 10,
            256,
            64 << 10,
            "Maximum length of a request target; above it 414. Too small rejects long queries; each"
                    + " cached key takes its length in the index."),
    MAX_BODY(
            "max-body",
            Unit.BYTES,
            256L << 20,
            1 << 10,
            64L << 30,
            "Maximum size of a stored object, from a PUT or an origin; a larger PUT gets 413, a"
                + " larger response is stored in slices or passed through. By default a quarter of"
                + " the slab or of its smallest disk, and never more."),
    MAX_STREAMS(
            "max-streams",
            Unit.COUNT,
            100,
            1,
            10_000,
            "Concurrent requests on one HTTP/2 or HTTP/3 connection. RFC 9113 recommends at least"
                    + " 100; large values let one client occupy many workers."),
    MAX_CONNECTIONS(
            "max-connections",
            Unit.COUNT,
            0,
            0,
            1_000_000,
            "Open TCP connections on all listeners; at the limit, the address with most loses one."
                    + " 0 for as many as fit the memory budget and the process's file limit (ulimit"
                    + " -n)."),
    IDLE_TIMEOUT(
            "idle-timeout",
            Unit.MILLIS,
            60_000,
            1_000,
            3_600_000,
            "How long an idle connection stays open. Short timeouts make clients reconnect, long"
                    + " ones keep dead connections."),
    HEADER_TIMEOUT(
            "header-timeout",
            Unit.MILLIS,
            10_000,
            100,
            300_000,
            "How long a client may take to send its header fields, TLS handshake included; then"
                + " 408. Short timeouts reject slow networks, long ones help slow-header attacks."),
    MIN_UPLOAD_RATE(
            "min-upload-rate",
            Unit.BYTES_PER_SECOND,
            500,
            0,
            1L << 30,
            "Minimum rate of a request body in bytes per second, measured over 10 s; 0 for no"
                    + " minimum. High values reject slow networks, 0 lets a client hold a slot"
                    + " forever."),
    MAX_VARIANTS(
            "max-variants",
            Unit.COUNT,
            32,
            1,
            32,
            "Stored responses per key that differ by Vary; above it the oldest is evicted."
                    + " Large values let a header with many values fill the slab."),
    MAX_WAITERS(
            "max-waiters",
            Unit.COUNT,
            10_000,
            1,
            1_000_000,
            "Writes that wait for one key; further ones get 503."),
    MAX_FILLS(
            "max-fills",
            Unit.COUNT,
            1_024,
            1,
            65_536,
            "Fetches that continue without the client that started them, or in the background."
                + " Above it the oldest of the address that has most is stopped. Small values waste"
                + " fetches that are nearly done."),
    IO_THREADS(
            "io-threads",
            Unit.COUNT,
            0,
            0,
            1_024,
            "Event loops; 0 for one per processor. More than that only adds context"
                    + " switches.");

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
    private final String description;

    Limit(String key, Unit unit, long defaultValue, long min, long max, String description) {
        this.key = key;
        this.unit = unit;
        this.defaultValue = defaultValue;
        this.min = min;
        this.max = max;
        this.description = description;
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

    /** Returns what the limit bounds, and the effect of low and high values. */
    public String description() {
        return description;
    }

    public boolean accepts(long value) {
        return value >= min && value <= max;
    }
}
