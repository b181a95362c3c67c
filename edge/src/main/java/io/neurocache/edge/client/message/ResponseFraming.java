package io.neurocache.edge.client.message;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * How a response body ends, and whether its connection can be reused (RFC 9112 §6.3, §9.3).
 *
 * <p>{@link ResponseCheck} has rejected every head on whose framing sender and receiver could
 * disagree.
 */
public enum ResponseFraming {
    /** No body, whatever the fields say: a response to HEAD, or with status 204 or 304. */
    NONE,
    /** A body of known length. */
    LENGTH,
    CHUNKED,
    /** A body that ends when the connection closes. */
    UNTIL_CLOSE,
    /** The bytes of a tunnel, until the connection closes. */
    TUNNEL;

    /** The media type of server-sent events. */
    private static final String EVENT_STREAM = "text/event-stream";

    /** The maximum idle time that an origin can request. */
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Returns the framing of the final response to a request in HTTP/1. */
    public static ResponseFraming of(String method, ResponseHead head) {
        if (isBodyless(method, head)) {
            return NONE;
        }
        if (head.fields().contains("Transfer-Encoding")) {
            return CHUNKED;
        }
        return head.fields().contains("Content-Length") ? LENGTH : UNTIL_CLOSE;
    }

    /** Returns the body length as in {@code OriginListener.head}, in any HTTP version. */
    public static long bodyLength(String method, ResponseHead head) {
        String length = head.fields().first("Content-Length");
        return isBodyless(method, head) ? 0 : length == null ? -1 : Tokens.length(length);
    }

    private static boolean isBodyless(String method, ResponseHead head) {
        return method.equals("HEAD") || head.status() == 204 || head.status() == 304;
    }

    /** Returns whether the connection stays open after this response. */
    public boolean keepsConnection(ResponseHead head, boolean http10) {
        return !endsWithConnection()
                && !http10
                && !Tokens.has(head.fields(), "Connection", "close");
    }

    /** Returns whether the end of the connection is the end of the body. */
    public boolean endsWithConnection() {
        return this == UNTIL_CLOSE || this == TUNNEL;
    }

    /** Returns whether a response is a stream of server-sent events, which may never end. */
    public static boolean isEventStream(ResponseHead head) {
        String type = head.fields().first("Content-Type");
        return type != null && type.regionMatches(true, 0, EVENT_STREAM, 0, EVENT_STREAM.length());
    }

    /**
     * Returns how long the connection may be idle: a second less than {@code Keep-Alive: timeout=N}
     * states, so that this side closes first; 0 if it should not be kept.
     */
    public static long idleNanos(Fields fields, long usualNanos) {
        for (String value : fields.all("Keep-Alive")) {
            for (String parameter : value.split(",", -1)) {
                String text = parameter.strip().toLowerCase(Locale.ROOT);
                if (text.startsWith("timeout=")) {
                    long seconds = Tokens.length(text.substring("timeout=".length()));
                    long nanos = TimeUnit.SECONDS.toNanos(seconds - 1);
                    return seconds < 0 ? usualNanos : Math.clamp(nanos, 0, MAX_IDLE_NANOS);
                }
            }
        }
        return Math.min(usualNanos, MAX_IDLE_NANOS);
    }
}
