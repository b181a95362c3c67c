package io.neurocache.edge.client.message;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.Storability;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * The ways in which the end of a response body can be indicated. The framing also affects whether
 * the connection can be reused (RFC 9112 §6.3, §9.3).
 *
 * <p>These methods assume that {@link ResponseCheck} has already rejected any response with
 * ambiguous framing.
 */
public enum ResponseFraming {
    /**
     * The response has no body, regardless of its headers. This applies to responses to HEAD and to
     * status codes 204 and 304.
     */
    NONE,
    /** The length of the body is known in advance. */
    LENGTH,
    CHUNKED,
    /** The body ends when the connection closes. */
    UNTIL_CLOSE,
    /** The connection has become a tunnel, which carries raw bytes until it closes. */
    TUNNEL;

    /** The media type of server-sent events. */
    private static final String EVENT_STREAM = "text/event-stream";

    /** The start of the media types of gRPC and gRPC-Web. */
    private static final String GRPC = "application/grpc";

    /** The upper bound on the idle timeout that an origin can request with {@code Keep-Alive}. */
    private static final long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Returns the framing of a final HTTP/1.x response to a request with the given method. */
    public static ResponseFraming of(String method, ResponseHead head) {
        if (isBodyless(method, head)) {
            return NONE;
        }
        if (head.fields().contains("Transfer-Encoding")) {
            return CHUNKED;
        }
        return head.fields().contains("Content-Length") ? LENGTH : UNTIL_CLOSE;
    }

    /**
     * Returns the length of a response body in bytes, 0 if there is no body, or -1 if the length is
     * unknown. This method applies to all HTTP versions.
     */
    public static long bodyLength(String method, ResponseHead head) {
        String length = head.fields().first("Content-Length");
        return isBodyless(method, head) ? 0 : length == null ? -1 : Tokens.length(length);
    }

    /** Returns whether a response has no body, whatever its headers say (RFC 9112 §6.3). */
    public static boolean isBodyless(String method, ResponseHead head) {
        return method.equals("HEAD") || head.status() == 204 || head.status() == 304;
    }

    /** Returns whether the connection stays open after this response. */
    public boolean keepsConnection(ResponseHead head, boolean http10) {
        return !endsWithConnection()
                && !http10
                && !Tokens.has(head.fields(), "Connection", "close");
    }

    /** Returns whether the body is terminated by closing the connection. */
    public boolean endsWithConnection() {
        return this == UNTIL_CLOSE || this == TUNNEL;
    }

    /** Returns whether a response is a stream of server-sent events, which may never end. */
    public static boolean isEventStream(ResponseHead head) {
        String type = head.fields().first("Content-Type");
        return type != null && type.regionMatches(true, 0, EVENT_STREAM, 0, EVENT_STREAM.length());
    }

    /**
     * Returns whether a response carries messages for as long as its client likes. This is true of
     * WebSockets and other tunnels, of event streams, of camera feeds, and of gRPC calls.
     */
    public static boolean isEndless(ResponseHead head) {
        String type = head.fields().first("Content-Type");
        return head.status() == 101
                || Storability.isStream(head.fields())
                || (type != null && type.regionMatches(true, 0, GRPC, 0, GRPC.length()));
    }

    /**
     * Returns the idle timeout for a connection in nanoseconds, or 0 if the connection should not
     * be kept. The timeout is one second shorter than the origin's {@code Keep-Alive: timeout=N},
     * so that the node closes the connection first.
     *
     * @param fields the response headers
     * @param usualNanos the default to use if the origin does not specify a valid timeout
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
