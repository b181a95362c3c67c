package io.neurocache.neurod.monitoring.health;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * Reports a problem when an internal error has been logged. The node survives most bugs by logging
 * them and carrying on, so watching the log is the one way to notice all of them, including those
 * that Netty catches. This class is thread-safe, but only one thread may call {@link #check}.
 */
public final class InternalErrors extends UnsynchronizedAppenderBase<ILoggingEvent>
        implements AutoCloseable {
    /**
     * How long the problem lasts after the most recent error. This must be longer than the interval
     * at which components log an error that keeps recurring, which is at most a minute.
     */
    static final Duration REMEMBERED = Duration.ofMinutes(15);

    private final Logger root;
    private final AtomicLong unreported = new AtomicLong();
    private long untilMillis = Long.MIN_VALUE;

    InternalErrors(Logger root) {
        this.root = root;
        start();
        root.addAppender(this);
    }

    /** Starts watching the log of this process. The caller must close the result. */
    public static InternalErrors watchLog() {
        return new InternalErrors((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME));
    }

    /**
     * Counts each error that has a stack trace. Netty logs an exception from one of our tasks or
     * handlers as a mere warning, so its warnings count too, unless they are about failed I/O.
     */
    @Override
    protected void append(ILoggingEvent event) {
        if (event.getThrowableProxy() instanceof ThrowableProxy thrown) {
            boolean isFromNetty =
                    event.getLevel().equals(Level.WARN)
                            && event.getLoggerName().startsWith("io.netty.");
            if (event.getLevel().equals(Level.ERROR)
                    || (isFromNetty && !isIoFailure(thrown.getThrowable()))) {
                unreported.incrementAndGet();
            }
        }
    }

    private static boolean isIoFailure(Throwable thrown) {
        return thrown instanceof IOException || thrown.getCause() instanceof IOException;
    }

    /**
     * Adds a finding if an error has been logged recently. The finding does not quote the error,
     * because that may contain a visitor's data, and problems are sent to webhooks.
     */
    void check(List<Finding> findings, int node, long uptimeMillis) {
        long errors = unreported.getAndSet(0);
        if (errors > 0) {
            untilMillis = uptimeMillis + REMEMBERED.toMillis();
        }
        if (uptimeMillis < untilMillis) {
            findings.add(
                    Finding.Kind.INTERNAL_ERROR
                            .about(
                                    "n" + node,
                                    "n" + node + " has recently had an internal error.",
                                    "Run neuroctl logs on that node to see the error, and please"
                                            + " report it as a bug.")
                            .times(errors));
        }
    }

    @Override
    public void close() {
        root.detachAppender(this);
    }
}
