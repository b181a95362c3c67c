package io.neurocache.accesslog;

import static io.neurocache.accesslog.LogEntry.UNKNOWN;

import io.neurocache.accesslog.LogEntry.Kind;
import io.neurocache.base.Crawlers;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Holds the fields of one log line as text, and interprets them in the same way for all formats.
 */
@SuppressWarnings("EnumOrdinal") // Arrays are much faster than maps for millions of lines.
final class LogValues {
    private static final int FIELDS = LogField.values().length;
    private static final int MAX_PORT = 65_535;

    /** The cache statuses with which servers log a response that no cache would store. */
    private static final Set<String> NOT_CACHED =
            Set.of("pass", "pipe", "bypass", "operator", "local");

    /** The cache statuses that lack the word "hit", although the visitor got a cached copy. */
    private static final Set<String> STALE = Set.of("stale", "updating");

    private static final Pattern NUMBER =
            Pattern.compile("[0-9]{1,18}(\\.[0-9]*)?([eE][+-]?[0-9]{1,2})?");

    /** The longest plausible duration, 11 days. The limit keeps sums from overflowing. */
    private static final double MAX_MICROS = 1e12;

    private static final LogEntry MESSAGE =
            new LogEntry(Kind.MESSAGE, 0, UNKNOWN, "", "", UNKNOWN, UNKNOWN, false, "");

    private final String[] values = new String[FIELDS];
    private final int[] ranks = new int[FIELDS];

    /** Thrown if a field has an impossible value. The message names the field and the value. */
    static final class InvalidValue extends Exception {
        InvalidValue(@Nullable String problem) {
            super(problem, null, false, false);
        }
    }

    void clear() {
        Arrays.fill(values, "");
        Arrays.fill(ranks, Integer.MAX_VALUE);
    }

    /**
     * Stores a value. If a line has several names for one field, the name that {@link LogField}
     * lists first wins.
     */
    void put(LogField.Name name, String value) {
        put(name.field(), name.rank(), value);
    }

    /** Stores a value, unless the field already has one. */
    void put(LogField field, @Nullable String value) {
        put(field, Integer.MAX_VALUE - 1, value == null ? "" : value);
    }

    private void put(LogField field, int rank, String value) {
        // Servers log "-" in place of a missing value.
        if (rank < ranks[field.ordinal()] && !value.isEmpty() && !value.equals("-")) {
            ranks[field.ordinal()] = rank;
            values[field.ordinal()] = value;
        }
    }

    /** Returns a field's value, or an empty string if it has none. */
    String get(LogField field) {
        return values[field.ordinal()];
    }

    /** Returns the request that the fields describe. */
    LogEntry entry() throws InvalidValue {
        if (isMessage()) {
            return MESSAGE;
        }
        int status = status();
        long bytes = bytes();
        String[] request = get(LogField.REQUEST).split(" ", 2);
        boolean hasLine = request.length == 2;
        String method = hasLine ? request[0] : get(LogField.METHOD);
        String url = hasLine ? withoutProtocol(request[1]) : urlWithQuery();
        if (method.isEmpty() && !url.isEmpty()) {
            throw new InvalidValue(
                    "the request has no method; log it as method, request_method or"
                            + " ClientRequestMethod");
        }
        if (url.contains("\uFFFD")) {
            throw new InvalidValue("the URL " + LogException.quote(url) + " is not UTF-8");
        }
        int start = LogUrls.startOfHost(url);
        int path = start < 0 ? 0 : LogUrls.endOfHost(url, start);
        String host = start < 0 ? get(LogField.HOST) : url.substring(start, path);
        return new LogEntry(
                kind(method, url, status),
                status,
                time(),
                get(LogField.CLIENT),
                url.isEmpty() ? "" : LogUrls.key(host, url.substring(path)),
                status == 304 ? UNKNOWN : bytes,
                micros(),
                Crawlers.matches(get(LogField.USER_AGENT)),
                referrer(),
                port(host));
    }

    /**
     * Returns whether a line is something other than a visitor's request. Caddy writes its other
     * messages to the same log, and some repeat a request. Cloudflare logs its own subrequests.
     */
    private boolean isMessage() {
        String logger = get(LogField.LOGGER);
        String source = get(LogField.SOURCE);
        return get(LogField.STATUS).isEmpty()
                || (logger.startsWith("http.") && !logger.startsWith("http.log.access"))
                || !(source.isEmpty() || source.equals("eyeball") || source.equals("1"));
    }

    private int status() throws InvalidValue {
        String text = get(LogField.STATUS);
        long status = wholeNumber(text);
        if (status != 0 && (status < 100 || status > 999)) {
            throw new InvalidValue(
                    "the status " + LogException.quote(text) + " is not an HTTP status code");
        }
        return (int) status;
    }

    private long bytes() throws InvalidValue {
        String text = get(LogField.BYTES);
        if (text.isEmpty() || text.equals("-1")) {
            return UNKNOWN;
        }
        long bytes = wholeNumber(text);
        if (bytes < 0 || bytes > LogEntry.MAX_BYTES) {
            throw new InvalidValue(
                    "the size "
                            + LogException.quote(text)
                            + " is not a number of bytes up to 1 TiB");
        }
        return bytes;
    }

    /** Returns a negative number for a text that is not a whole number. */
    private static long wholeNumber(String text) {
        try {
            return Long.parseLong(text, 0, text.length() - (text.endsWith(".0") ? 2 : 0), 10);
        } catch (NumberFormatException _) {
            return UNKNOWN;
        }
    }

    private static String withoutProtocol(String target) {
        int protocol = target.lastIndexOf(" HTTP/");
        return (protocol < 0 ? target : target.substring(0, protocol)).strip();
    }

    private String urlWithQuery() {
        String url = get(LogField.URL);
        String query = get(LogField.QUERY);
        if (url.isEmpty() || query.isEmpty() || url.contains("?")) {
            return url;
        }
        return url + (query.startsWith("?") ? "" : "?") + query;
    }

    private Kind kind(String method, String url, int status) {
        if (url.isEmpty() || !method.strip().equalsIgnoreCase("GET")) {
            return Kind.OTHER_METHOD;
        }
        Kind kind = Kind.ofStatus(status);
        return kind == Kind.CACHEABLE && isPrivate() ? Kind.PRIVATE : kind;
    }

    private boolean isPrivate() {
        String control = get(LogField.CACHE_CONTROL).toLowerCase(Locale.ROOT);
        return !get(LogField.USER).isEmpty()
                || !get(LogField.SET_COOKIE).isEmpty()
                || control.contains("private")
                || control.contains("no-store")
                || NOT_CACHED.contains(outcome());
    }

    private String outcome() {
        return get(LogField.OUTCOME).toLowerCase(Locale.ROOT);
    }

    private long time() throws InvalidValue {
        String time = get(LogField.TIME);
        String date = get(LogField.DATE);
        boolean isClock = !date.isEmpty() && time.indexOf(':') == 2;
        try {
            return time.isEmpty()
                    ? UNKNOWN
                    : Timestamps.seconds(isClock ? date + ' ' + time : time);
        } catch (DateTimeException e) {
            throw new InvalidValue(e.getMessage());
        }
    }

    private long micros() {
        if (outcome().contains("hit") || STALE.contains(outcome())) {
            return UNKNOWN;
        }
        double origin =
                Math.max(micros(LogField.ORIGIN_MILLIS, 1e3), micros(LogField.ORIGIN_NANOS, 1e-3));
        double micros = origin > 0 ? origin : UNKNOWN;
        double takenUnit = get(LogField.TIME_TAKEN).contains(".") ? 1e6 : 1e3;
        micros = Math.max(micros, micros(LogField.TIME_TAKEN, takenUnit));
        micros = Math.max(micros, micros(LogField.SECONDS, 1e6));
        micros = Math.max(micros, micros(LogField.MILLIS, 1e3));
        micros = Math.max(micros, micros(LogField.MICROS, 1));
        return micros > MAX_MICROS ? UNKNOWN : (long) micros;
    }

    private double micros(LogField field, double unit) {
        String text = get(field);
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

    private String referrer() {
        String url = get(LogField.REFERRER);
        int start = LogUrls.startOfHost(url);
        int path = start < 0 ? url.length() : LogUrls.endOfHost(url, start);
        return path == url.length()
                ? ""
                : LogUrls.key(url.substring(start, path), url.substring(path));
    }

    private int port(String host) {
        int colon = LogUrls.endOfName(host);
        String text = colon < host.length() ? host.substring(colon + 1) : get(LogField.PORT);
        long port = text.isEmpty() ? UNKNOWN : wholeNumber(text);
        return port > 0 && port <= MAX_PORT ? (int) port : LogEntry.NO_PORT;
    }
}
