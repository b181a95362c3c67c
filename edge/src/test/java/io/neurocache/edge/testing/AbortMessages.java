package io.neurocache.edge.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects the log messages about aborted responses until it is closed. */
public final class AbortMessages extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger =
            (Logger) LoggerFactory.getLogger("io.neurocache.edge.server.AbortLog");
    private final List<String> lines = new CopyOnWriteArrayList<>();

    /** Starts collecting. */
    public AbortMessages() {
        start();
        logger.setLevel(Level.INFO);
        logger.addAppender(this);
    }

    /** Returns the messages, each of which starts with its level. */
    public List<String> lines() {
        return lines;
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getLevel() + " " + event.getFormattedMessage());
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        logger.setLevel(null);
    }
}
