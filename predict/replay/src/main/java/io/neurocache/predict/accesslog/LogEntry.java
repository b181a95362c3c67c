package io.neurocache.predict.accesslog;

import io.neurocache.base.Crawlers;
import java.time.DateTimeException;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response, parsed from an access log.
 *
 * @param kind whether a cache could have served the response
 * @param status the HTTP status code of the response
 * @param time the time of the request in seconds since the epoch, or {@link #UNKNOWN}
 * @param client the client's address or host name, or an empty string if it is unknown
 * @param key the requested host, path and query. The host is omitted if the log does not record it,
 *     and the key is empty if the request was invalid.
 * @param bytes the size of the response, or {@link #UNKNOWN}
 * @param micros the response time of the server or its origin in microseconds, or {@link #UNKNOWN}
 *     if the time was not logged or the response was a cache hit
 * @param isCrawler whether the user agent identifies a crawler
 * @param referrer the host, path and query of the referring page, or an empty string if it is
 *     unknown
 */
public record LogEntry(
        Kind kind,
        int status,
        long time,
        String client,
        String key,
        long bytes,
        long micros,
        boolean isCrawler,
        String referrer) {
    /** The placeholder for a time, size or duration that is missing from the log. */
    public static final long UNKNOWN = -1;

    /**
     * The largest valid response size, 1 TiB. The limit keeps the sum of all sizes from
     * overflowing.
     */
    public static final long MAX_BYTES = 1L << 40;

    /**
     * The cache statuses that NeuroCache, Varnish and nginx log when a request bypasses the cache.
     */
    private static final Set<String> NOT_CACHED = Set.of("pass", "pipe", "bypass");

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,12}(\\.[0-9]*)?");

    /**
     * Classifies a response by whether a cache could have served it, as far as can be determined
     * from the log.
     */
    public enum Kind {
        /** A successful response to a GET request. */
        CACHEABLE("cacheable"),
        /** A request that is invalid or uses a method other than GET. */
        OTHER_METHOD("non-GET"),
        /** A response with a status other than 200, 206 and 304. */
        OTHER_STATUS("errors, redirects and other statuses"),
        /**
         * A response that is meant for a single user, because the request was authenticated or the
         * response sets a cookie or is marked as uncacheable.
         */
        PRIVATE("private or not cacheable");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        /** Classifies a public response to a GET request by its HTTP status code. */
        public static Kind ofStatus(int status) {
            return status == 200 || status == 206 || status == 304 ? CACHEABLE : OTHER_STATUS;
        }

        public String label() {
            return label;
        }
    }

    /** Returns a copy of this entry with the given referrer. */
    public LogEntry withReferrer(String page) {
        return new LogEntry(kind, status, time, client, key, bytes, micros, isCrawler, page);
    }

    /**
     * Creates an entry from the named fields of a log line, or returns null if the fields are
     * invalid.
     */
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
                    status,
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
        Kind kind = Kind.ofStatus(status);
        return kind == Kind.CACHEABLE && isPrivate(values) ? Kind.PRIVATE : kind;
    }

    private static boolean isPrivate(Map<String, String> values) {
        String user = LogField.USER.in(values);
        String control = LogField.CACHE_CONTROL.in(values).toLowerCase(Locale.ROOT);
        // Ignore user names such as "- -". They appear when a format has an extra field before the
        // client address, which shifts the other fields.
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
        // IIS logs time-taken in whole milliseconds, while CloudFront logs it in seconds with a
        // decimal point.
        double micros = micros(millis, millis.indexOf('.') < 0 ? 1e3 : 1e6);
        micros = Math.max(micros, micros(LogField.SECONDS.in(values), 1e6));
        return (long) Math.max(micros, micros(LogField.MICROS.in(values), 1));
    }

    private static double micros(String text, double unit) {
        if (text.isEmpty()) {
            return UNKNOWN;
        }
        // If nginx tried several upstreams, it lists a time for each. Use the last time, which
        // belongs to the upstream that responded.
        String last = text.substring(text.lastIndexOf(' ') + 1);
        // Treat non-numeric values as unknown. Caddy, for example, can log durations such as
        // "1.5ms".
        return NUMBER.matcher(last).matches() ? Double.parseDouble(last) * unit : UNKNOWN;
    }

    private static long number(String text) {
        return text.isEmpty() ? UNKNOWN : Long.parseLong(text);
    }
}
