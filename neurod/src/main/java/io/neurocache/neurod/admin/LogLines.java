package io.neurocache.neurod.admin;

import ch.qos.logback.classic.spi.ILoggingEvent;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.regex.Pattern;

/** Formats the lines of the node's log, both for standard error and for {@code /admin/logs}. */
public final class LogLines {
    /** The name of the appender that keeps recent log events in memory. */
    public static final String RECENT = "recent";

    /** Always includes the milliseconds, because clients sort the lines as text. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}+");

    private LogLines() {}

    /**
     * Returns the event's time in UTC, level, node and component, followed by a message. Control
     * characters are replaced, so that a client cannot forge log lines with a line break.
     */
    public static String of(int node, ILoggingEvent event, String message) {
        String logger = event.getLoggerName();
        String text = logger.substring(logger.lastIndexOf('.') + 1) + " " + message;
        return "%s %-5s n%d %s"
                .formatted(
                        TIME.format(event.getInstant()),
                        event.getLevel(),
                        node,
                        CONTROL.matcher(text).replaceAll(" "));
    }
}
