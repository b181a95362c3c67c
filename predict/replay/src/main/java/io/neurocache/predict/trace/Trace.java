package io.neurocache.predict.trace;

import io.neurocache.predict.accesslog.LogEntry;
import java.util.Arrays;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;

/**
 * A sequence of requests, stored by column: time, client, key and referrer.
 *
 * <p>Keys and clients are numbered by first appearance. An object has one size, the largest in the
 * source. If the source has no sizes, all are 1; if only some are missing, those are the mean of
 * the others.
 *
 * <p>Immutable, so safe from any thread.
 */
public final class Trace {
    /** The time of requests from a source without times. */
    public static final long NO_TIME = Long.MIN_VALUE;

    /** The client of requests from a source without clients. */
    public static final int NO_CLIENT = -1;

    /** The referrer of requests that have none among the earlier keys. */
    public static final int NO_KEY = -1;

    /** Lower times are ticks of the source: 1985, in seconds since the epoch. */
    private static final long EARLIEST_CLOCK = 473_385_600L;

    final TraceBuilder columns;
    private final long footprint;
    private final long seconds;

    /** Takes over the builder's arrays, which must not change afterwards. */
    Trace(TraceBuilder columns) {

        this.columns = columns;
        this.footprint = Arrays.stream(columns.sizes).sum() << columns.halvings;
        int last = columns.requests - 1;
        while (last >= 0 && columns.time[last] == NO_TIME) {
            last--;
        }
        this.seconds =
                last < 0 || columns.time[0] < EARLIEST_CLOCK
                        ? 0
                        : columns.time[last] - columns.time[0];
    }

    /** Returns the name used in reports: the file name without extensions. */
    public String name() {
        return columns.name;
    }

    public int requests() {
        return columns.requests;
    }

    public int keys() {
        return columns.keys.size();
    }

    /**
     * Returns the time in seconds since the epoch or in units of the source, or {@link #NO_TIME}.
     */
    public long time(int request) {
        return columns.time[request];
    }

    /** Returns the number of the client, or {@link #NO_CLIENT}. */
    public int client(int request) {
        return columns.client[request];
    }

    /** Returns the requested key, a number below {@link #keys}. */
    public int key(int request) {
        return columns.key[request];
    }

    /** Returns whether a request came from a crawler; false if the source does not show it. */
    public boolean isCrawler(int request) {
        return (columns.source[request] & 1) != 0;
    }

    /** Returns the key of the page that caused a request, or {@link #NO_KEY}. */
    public int referrer(int request) {
        return columns.source[request] >> 1;
    }

    /** Returns the size of a key's object in bytes, at least 1. */
    public long size(int key) {
        return columns.sizes[key];
    }

    public boolean sized() {
        return columns.sized;
    }

    /**
     * Returns the share of all keys that the trace has: 1, or less if the log was too large. Then a
     * simulated cache has to be smaller by this factor.
     */
    public double sampling() {
        return 1.0 / (1L << columns.halvings);
    }

    /** Returns the number of requests in the source, also for keys that are not in the sample. */
    public long allRequests() {
        return columns.requests + columns.removedRequests;
    }

    /** Returns the bytes of all responses in the source, if all were complete. */
    public double allBytes() {
        double removed = columns.removedBytes * columns.removedRequests;
        return total(this::size) + removed / Math.max(1, columns.removedSized);
    }

    /** Returns the sum, over all requests in the sample, of a number for their keys. */
    public double total(IntToDoubleFunction ofKey) {
        return IntStream.range(0, requests()).map(this::key).mapToDouble(ofKey).sum();
    }

    public boolean timed() {
        return columns.micros.length > 0;
    }

    /**
     * Returns the mean time in milliseconds that an origin took for a key's object; 0 if unknown.
     */
    public double millis(int key) {
        return timed() ? columns.micros[key] / 1e3 : 0;
    }

    /** Returns the seconds from the first to the last request; 0 if the source has no clock. */
    public long seconds() {
        return seconds;
    }

    /**
     * Returns the seconds from the first request to another; they may go back a little. A source
     * without a clock has one request per second. In a source with a clock, a request without a
     * time gets 0.
     */
    public long second(int request) {
        if (seconds <= 0) {
            return request;
        }
        return time(request) == NO_TIME ? 0 : time(request) - time(0);
    }

    /** Returns the total size of all objects, or the number of keys if there are no sizes. */
    public long footprint() {
        return footprint;
    }

    public String keyName(int key) {
        return columns.keys.name(key);
    }

    /** Returns a well-mixed hash of a key; the same in every run. */
    public long keyHash(int key) {
        return columns.keys.hash(key);
    }

    /** Describes the parts of the source that are not in the trace; empty if there are none. */
    public String leftOut() {
        StringJoiner left = new StringJoiner(", ");
        for (LogEntry.Kind kind : columns.skipped.keySet()) {
            left.add(String.format(Locale.ROOT, "%,d %s", columns.skipped.get(kind), kind.label()));
        }
        if (columns.badLines > 0) {
            left.add(String.format(Locale.ROOT, "%,d invalid", columns.badLines));
        }
        if (columns.isCut) {
            left.add("the end of the file, which is damaged or still being written");
        }
        return left.toString();
    }
}
