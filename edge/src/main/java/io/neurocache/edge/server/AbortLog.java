package io.neurocache.edge.server;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.model.exchange.RequestRecord;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs the responses that the node has aborted. Each cause has a rate limit of its own, so that the
 * aborts that a client can provoke do not hide the others. This class is thread-safe.
 */
final class AbortLog {
    private static final Logger LOG = LoggerFactory.getLogger(AbortLog.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final int MAX_LINES_PER_PERIOD = 10;
    private static final int MAX_URL_CHARS = 128;

    private final LongSupplier nanoTime;

    /** The limit for each cause. The causes are fixed phrases, so the map stays small. */
    private final Map<String, Limit> limits = new ConcurrentHashMap<>();

    AbortLog(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Logs an aborted response, or counts it for the next line with the same cause. */
    void aborted(RequestRecord response, Level level) {
        String cause = response.abortCause();
        long now = nanoTime.getAsLong();
        long skipped =
                limits.computeIfAbsent(cause.split(":", 2)[0], _ -> new Limit(now)).takeLine(now);
        if (skipped < 0) {
            return;
        }
        RequestHead request = response.request();
        String url = request.authority() + UrlText.of(request.target());
        LOG.atLevel(level)
                .log(
                        "request {}: aborted the response to {} {} after {} bytes: {}{}",
                        response.visitor().requestId(),
                        request.method(),
                        Tokens.printable(url.substring(0, Math.min(url.length(), MAX_URL_CHARS))),
                        response.bodyBytes(),
                        Tokens.printable(cause),
                        skipped == 0 ? "" : "; " + skipped + " more since the last message");
    }

    /** Counts the lines that one cause has had in the current period. */
    private static final class Limit {
        private long startNanos;
        private int lines;
        private long skipped;

        Limit(long nowNanos) {
            startNanos = nowNanos;
        }

        /** Returns how many lines were skipped before this one, or -1 if it must be skipped too. */
        synchronized long takeLine(long nowNanos) {
            if (nowNanos - startNanos >= PERIOD.toNanos()) {
                startNanos = nowNanos;
                lines = 0;
            }
            if (lines == MAX_LINES_PER_PERIOD) {
                skipped++;
                return -1;
            }
            lines++;
            long before = skipped;
            skipped = 0;
            return before;
        }
    }
}
