package io.neurocache.edge.model.insight;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a bug in optional work, such as compression or statistics, from reaching the essential code
 * that started it. Only the failed call is lost. The work is not turned off, because one unusual
 * request could then disable it for all others.
 *
 * <p>A barrier logs at most one error per minute, since the same bug may affect every request. The
 * node reports logged errors to the operator as a problem. This class is thread-safe.
 */
@SuppressWarnings("CatchingUnchecked") // Containing bugs is the purpose of this class.
public final class ErrorBarrier {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorBarrier.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String activity;
    private final LongSupplier nanoClock;
    private long errors;
    private long loggedNanos;

    /**
     * Creates a barrier for one kind of work.
     *
     * @param activity describes the work in the log, as in "compressing a response"
     * @param nanoClock a monotonic clock, which is read only after an error
     */
    public ErrorBarrier(String activity, LongSupplier nanoClock) {
        this.activity = activity;
        this.nanoClock = nanoClock;
    }

    /** Runs a task, and reports anything that it throws. */
    public void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            report(e);
        }
    }

    /** Returns the result of a condition. If it throws, reports the error and returns false. */
    public boolean test(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (RuntimeException | Error e) {
            report(e);
            return false;
        }
    }

    /** Returns a consumer that calls the given one behind this barrier, without allocating. */
    public <T> Consumer<T> around(Consumer<T> consumer) {
        return value -> {
            try {
                consumer.accept(value);
            } catch (RuntimeException | Error e) {
                report(e);
            }
        };
    }

    /** Reports an error that the caller has caught itself. */
    public synchronized void report(Throwable error) {
        long now = nanoClock.getAsLong();
        if (++errors == 1 || now - loggedNanos >= LOG_INTERVAL_NANOS) {
            loggedNanos = now;
            LOG.error("internal error while {} ({} so far)", activity, errors, error);
        }
    }
}
