package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.OriginFailure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs failed calls to origins. Output is limited to one line per second for each origin, because
 * every request may fail while an origin is down. The exact numbers are available from the metrics.
 * This class is thread-safe.
 */
final class FailureLog {
    /** The minimum interval between log lines about the same origin. */
    static final Duration PERIOD = Duration.ofSeconds(1);

    /**
     * The maximum number of origins to track. The table is cleared when it reaches this size, which
     * is only expected if the configured origins change often.
     */
    private static final int MAX_ORIGINS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

    private final LongSupplier nanoTime;
    private final Consumer<String> lines;
    private final Map<String, QuietPeriod> origins = new ConcurrentHashMap<>();

    /**
     * Holds the earliest time at which an origin may be logged again, and the number of failures
     * suppressed since its last log line.
     */
    private record QuietPeriod(long endNanos, LongAdder failures) {}

    FailureLog(LongSupplier nanoTime) {
        this(nanoTime, LOG::warn);
    }

    FailureLog(LongSupplier nanoTime, Consumer<String> lines) {
        this.nanoTime = nanoTime;
        this.lines = lines;
    }

    /**
     * Logs a failure. If the origin was logged too recently, the failure is instead added to the
     * count that the next line reports.
     */
    void failed(OriginFailure failure) {
        failed(failure.origin(), failure.detail());
    }

    /** Logs a failure of the origin with the given host and port, subject to the same limit. */
    void failed(String origin, String detail) {
        long now = nanoTime.getAsLong();
        if (origins.size() >= MAX_ORIGINS) {
            origins.clear();
        }
        QuietPeriod quiet =
                origins.computeIfAbsent(origin, _ -> new QuietPeriod(now, new LongAdder()));
        QuietPeriod next = new QuietPeriod(now + PERIOD.toNanos(), quiet.failures);
        // If several threads get here concurrently, only the thread that replaces the entry logs a
        // line.
        if (now - quiet.endNanos < 0 || !origins.replace(origin, quiet, next)) {
            quiet.failures.increment();
            return;
        }
        long others = quiet.failures.sumThenReset();
        String more = others == 0 ? "" : "; " + others + " more failures since the last message";
        lines.accept("origin " + origin + ": " + detail + more);
    }
}
