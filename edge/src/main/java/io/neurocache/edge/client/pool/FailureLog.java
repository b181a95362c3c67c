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
 * Logs failed calls to origins, at most one line per second for each of them, because with an
 * origin down every request may fail. The counters have exact numbers. Safe from any thread.
 */
final class FailureLog {
    /** The minimum time between two lines about an origin. */
    static final Duration PERIOD = Duration.ofSeconds(1);

    /** More than are configured, unless they change often. Then all are logged from scratch. */
    private static final int MAX_ORIGINS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

    private final LongSupplier nanoTime;
    private final Consumer<String> lines;
    private final Map<String, Pause> origins = new ConcurrentHashMap<>();

    /** When the next line about an origin may follow, and the failures since the last one. */
    private record Pause(long endNanos, LongAdder failures) {}

    FailureLog() {
        this(System::nanoTime, LOG::warn);
    }

    FailureLog(LongSupplier nanoTime, Consumer<String> lines) {
        this.nanoTime = nanoTime;
        this.lines = lines;
    }

    /** Logs a failure, or counts it for the next line. */
    void failed(OriginFailure failure) {
        long now = nanoTime.getAsLong();
        if (origins.size() >= MAX_ORIGINS) {
            origins.clear();
        }
        Pause pause =
                origins.computeIfAbsent(failure.origin(), _ -> new Pause(now, new LongAdder()));
        Pause next = new Pause(now + PERIOD.toNanos(), pause.failures);
        // If several threads get here at once, the one that starts the next pause writes the line.
        if (now - pause.endNanos < 0 || !origins.replace(failure.origin(), pause, next)) {
            pause.failures.increment();
            return;
        }
        long others = pause.failures.sumThenReset();
        String more = others == 0 ? "" : "; " + others + " more failures since the last line";
        lines.accept("origin " + failure.origin() + ": " + failure.detail() + more);
    }
}
