package io.neurocache.predict.trace;

import io.neurocache.predict.accesslog.LogEntry;
import io.neurocache.predict.accesslog.LogFormat;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the access log of a web server or cache.
 *
 * <p>Successful GET requests become requests of the trace; other lines are counted and skipped. An
 * object's size is that of its largest response.
 *
 * <p>Logs of busy servers contain torn lines now and then. So up to {@link #MAX_BAD_LINES} invalid
 * lines, or a tenth of all, are counted and skipped; more are an error.
 */
final class AccessLog {
    static final int MAX_BAD_LINES = 1_000;

    private static final int PROGRESS_LINES = 1 << 15;

    /**
     * How far a request may be dated before its predecessor: servers log long downloads at their
     * end.
     */
    private static final long MAX_DELAY_SECONDS = 3_600;

    private final String name;
    private final LineReader in;
    private final LogFormat format;
    private final TraceBuilder trace;
    private long line;
    private long badLines;

    /** The host in most referrers so far, and its lead, by the vote of Boyer and Moore. */
    private String site = "";

    private long siteLead;

    AccessLog(String name, InputStream in, LogFormat format, TraceBuilder trace) {
        this.name = name;
        this.in = new LineReader(in);
        this.format = format;
        this.trace = trace;
    }

    /** Reads the log to its end, and calls a listener from time to time. */
    void read(Runnable progress) throws IOException {
        for (String text = in.next(); text != null; text = in.next()) {
            if (++line % PROGRESS_LINES == 0) {
                progress.run();
            }
            if (text.startsWith("#")) {
                comment(text);
            } else if (!text.isBlank()) {
                take(text);
            }
        }
        trace.badLines += badLines;
        trace.isCut |= in.isCut();
    }

    private void comment(String text) throws TraceException {
        try {
            format.readComment(text);
        } catch (IllegalArgumentException e) {
            throw new TraceException(name, line, String.valueOf(e.getMessage()));
        }
    }

    private void take(String text) throws TraceException {
        LogEntry entry = format.parse(text);
        if (entry == null) {
            badLines++;
            if (badLines > MAX_BAD_LINES && badLines > line / 10) {
                String problem =
                        "invalid, like %d other lines of this log; do they have the format of the first ones? %.100s"
                                .formatted(badLines - 1, text);
                throw new TraceException(name, line, problem);
            }
        } else if (entry.kind() == LogEntry.Kind.CACHEABLE) {
            trace.isMixed |= entry.time() < trace.latest - MAX_DELAY_SECONDS;
            trace.latest = Math.max(trace.latest, entry.time());
            trace.add(entry.withReferrer(referrer(entry)));
        } else {
            trace.skipped.merge(entry.kind(), 1L, Long::sum);
        }
    }

    /** Returns a referrer as a key. In a log without hosts, the most frequent one is the site's. */
    private String referrer(LogEntry entry) {
        int path = entry.referrer().indexOf('/');
        if (path < 0 || !entry.key().startsWith("/")) {
            return entry.referrer();
        }
        String host = entry.referrer().substring(0, path);
        if (siteLead == 0) {
            site = host;
        }
        siteLead += host.equals(site) ? 1 : -1;
        return host.equals(site) ? entry.referrer().substring(path) : "";
    }
}
