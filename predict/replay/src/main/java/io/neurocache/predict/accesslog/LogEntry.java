package io.neurocache.predict.accesslog;

import io.neurocache.base.Crawlers;
import java.time.DateTimeException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A response in an access log.
 *
 * @param kind whether a cache could have served it
 * @param time seconds since the epoch, or {@link #UNKNOWN}
 * @param client address or name of the client; empty if unknown
 * @param key host, path and query; without the host if the log has none. Empty if the request was
 *     invalid
 * @param bytes size of the response, or {@link #UNKNOWN}
 * @param micros how long the server or its origin took, or {@link #UNKNOWN}, also if the response
 *     came from a cache
 * @param isCrawler whether the user agent is that of a crawler
 * @param referrer host, path and query of the page that caused the request; empty if unknown
 */
public record LogEntry(
        Kind kind,
        long time,
        String client,
        String key,
        long bytes,
        long micros,
        boolean isCrawler,
        String referrer) {
    /** A time, size or duration that the log does not have. */
    public static final long UNKNOWN = -1;

    /**
     * A size above one tebibyte is invalid. The limit keeps the sum of all sizes from overflowing.
     */
    public static final long MAX_BYTES = 1L << 40;

    /** What caches write if they do not store a response: NeuroCache and Varnish, nginx. */
    private static final Set<String> NOT_CACHED = Set.of("pass", "pipe", "bypass");

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,12}(\\.[0-9]*)?");

    /** Whether a cache could have served a response, as far as the log shows it. */
    public enum Kind {
        /** A successful GET. */
        CACHEABLE("cacheable"),
        /** A request with another method, or without a valid one. */
        OTHER_METHOD("not GET"),
        /** A response with a status other than 200, 206 and 304. */
        OTHER_STATUS("errors, redirects and other statuses"),
        /** A response to one user: with a user name, a new cookie, or marked as not cacheable. */
        PRIVATE("private or not cacheable");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    public LogEntry withReferrer(String page) {
        return new LogEntry(kind, time, client, key, bytes, micros, isCrawler, page);
    }

    /** Interprets the values of a line; returns null if they are invalid. */
    static @Nullable LogEntry of(Map<String, String> values) {
        try {
            int status = Integer.parseInt(LogField.STATUS.in(values));
            long bytes = number(LogField.BYTES.in(values));
            boolean isStatus = status == 0 || (status >= 100 && status <= 999);
            if (!isStatus || bytes < UNKNOWN || bytes > MAX_BYTES) {
                return null;
            }
            String[] request = LogField.REQUEST.in(values).split(" ", 3);
            String method = request.length > 1 ? request[0] : LogField.METHOD.in(values);
            String url = request.length > 1 ? request[1] : LogField.URL.in(values);
            return new LogEntry(
                    url.isEmpty() || !method.equals("GET")
                            ? Kind.OTHER_METHOD
                            : kind(status, values),
                    time(values),
                    LogField.CLIENT.in(values),
                    url.isEmpty() ? "" : key(url, values),
                    status == 304 ? UNKNOWN : bytes,
                    micros(values),
                    Crawlers.matches(LogField.USER_AGENT.in(values)),
                    referrer(LogField.REFERRER.in(values)));
        } catch (NumberFormatException | DateTimeException e) {
            return null;
        }
    }

    private static Kind kind(int status, Map<String, String> values) {
        if (status != 200 && status != 206 && status != 304) {
            return Kind.OTHER_STATUS;
        }
        return isPrivate(values) ? Kind.PRIVATE : Kind.CACHEABLE;
    }

    private static boolean isPrivate(Map<String, String> values) {
        String user = LogField.USER.in(values);
        String control = LogField.CACHE_CONTROL.in(values).toLowerCase(Locale.ROOT);
        // "- -" is not a user: some formats have another field before the address.
        boolean hasUser = !user.isEmpty() && !user.startsWith("-");
        return hasUser
                || !LogField.SET_COOKIE.in(values).isEmpty()
                || control.contains("private")
                || control.contains("no-store")
                || NOT_CACHED.contains(LogField.OUTCOME.in(values).toLowerCase(Locale.ROOT));
    }

    private static long time(Map<String, String> values) {
        String time = LogField.TIME.in(values);
        String date = LogField.DATE.in(values);
        boolean isClock = !date.isEmpty() && time.indexOf(':') == 2;
        return time.isEmpty() ? UNKNOWN : Timestamps.seconds(isClock ? date + ' ' + time : time);
    }

    private static String key(String url, Map<String, String> values) {
        int scheme = url.indexOf("://");
        if (scheme > 0 && url.charAt(0) != '/') {
            return url.substring(scheme + 3);
        }
        String query = url.indexOf('?') < 0 ? LogField.QUERY.in(values) : "";
        String separator = query.isEmpty() || query.startsWith("?") ? "" : "?";
        return hostName(LogField.HOST.in(values)) + url + separator + query;
    }

    private static String referrer(String url) {
        int scheme = url.indexOf("://");
        int path = scheme < 0 ? -1 : url.indexOf('/', scheme + 3);
        return path < 0 ? "" : hostName(url.substring(scheme + 3, path)) + url.substring(path);
    }

    private static String hostName(String host) {
        int port = host.lastIndexOf(':');
        return (port < 0 || host.endsWith("]") ? host : host.substring(0, port))
                .toLowerCase(Locale.ROOT);
    }

    private static long micros(Map<String, String> values) {
        if (LogField.OUTCOME.in(values).toLowerCase(Locale.ROOT).contains("hit")) {
            return UNKNOWN;
        }
        String millis = LogField.MILLIS.in(values);
        // time-taken has milliseconds in IIS, and seconds with decimals in CloudFront.
        double micros = micros(millis, millis.indexOf('.') < 0 ? 1e3 : 1e6);
        micros = Math.max(micros, micros(LogField.SECONDS.in(values), 1e6));
        return (long) Math.max(micros, micros(LogField.MICROS.in(values), 1));
    }

    private static double micros(String text, double unit) {
        if (text.isEmpty()) {
            return UNKNOWN;
        }
        // nginx lists the times of several upstreams; the last one responded.
        String last = text.substring(text.lastIndexOf(' ') + 1);
        // Caddy can write 1.5ms instead of a number.
        return NUMBER.matcher(last).matches() ? Double.parseDouble(last) * unit : UNKNOWN;
    }

    private static long number(String text) {
        return text.isEmpty() ? UNKNOWN : Long.parseLong(text);
    }
}
