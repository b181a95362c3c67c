package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import io.neurocache.predict.trace.Trace;
import io.neurocache.slab.SlabConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/** The size of a cache, as a share of a trace's footprint or in bytes. */
public sealed interface CacheSize {
    /** The limits of a node's cache. */
    long MIN_BYTES = SlabConfig.MIN_SIZE_BYTES;

    long MAX_BYTES = 256L << 30;

    /** How many sizes are tried if none are given. */
    int MAX_STEPS = 8;

    int MIN_STEPS = 3;

    /** How many of the largest objects a simulated cache must hold to represent a larger one. */
    double MIN_OBJECTS = 10;

    /** Returns the capacity for a trace, at least 1. */
    long capacity(Trace trace);

    default double fraction(Trace trace) {
        return this instanceof Share(double share)
                ? share
                : (double) capacity(trace) / trace.footprint();
    }

    /**
     * Returns sizes for a trace that a node can have: up to eight, each twice as large as the one
     * before, and the last one with space for all objects. Without those for which the trace's
     * sample is too small, but at least three.
     */
    static List<CacheSize> steps(Trace trace) {
        long min = trace.sized() ? MIN_BYTES : 1;
        long size = min;
        while (size < trace.footprint() && size < MAX_BYTES) {
            size *= 2;
        }
        double exact = trace.sampling() < 1 ? MIN_OBJECTS * largest(trace) / trace.sampling() : 0;
        List<CacheSize> steps = new ArrayList<>();
        while (size >= min
                && steps.size() < MAX_STEPS
                && (size >= exact || steps.size() < MIN_STEPS)) {
            steps.addFirst(new Bytes(size));
            size /= 2;
        }
        return steps;
    }

    private static long largest(Trace trace) {
        return IntStream.range(0, trace.keys()).mapToLong(trace::size).max().orElse(1);
    }

    /**
     * Parses {@code 0.5%}, {@code 1000}, {@code 100b}, {@code 64k}, {@code 10m}, {@code 2g}, {@code
     * 1t} or, as in the daemon's options, {@code 512MiB}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    static CacheSize parse(String text) {
        String lower =
                text.strip()
                        .toLowerCase(Locale.ROOT)
                        .replaceFirst("(?<=[kmgt])ib$|(?<=[0-9])b$", "");
        try {
            if (lower.endsWith("%")) {
                return new Share(Double.parseDouble(lower.substring(0, lower.length() - 1)) / 100);
            }
            int unit = lower.isEmpty() ? -1 : "kmgt".indexOf(lower.charAt(lower.length() - 1));
            String digits = unit < 0 ? lower : lower.substring(0, lower.length() - 1);
            return new Bytes(Math.multiplyExact(Long.parseLong(digits), 1L << (10 * (unit + 1))));
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "\""
                            + text
                            + "\" is not a cache size: expected a share of the footprint such as"
                            + " 0.1%, or bytes such as 500000, 64k, 10m or 2g",
                    e);
        }
    }

    record Share(double share) implements CacheSize {
        public Share {
            Check.argument(share > 0 && share <= 1, "share must be above 0 and at most 1");
        }

        @Override
        public long capacity(Trace trace) {
            return Math.max(1, (long) (trace.footprint() * share));
        }
    }

    /** Bytes, or objects if the trace has no sizes. */
    record Bytes(long bytes) implements CacheSize {
        public Bytes {
            Check.argument(bytes > 0, "size must be positive", bytes);
        }

        @Override
        public long capacity(Trace trace) {
            return bytes;
        }
    }
}
