package io.neurocache.edge.client.message;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * How a response body ends, and whether its connection can be reused (RFC 9112 §6.3, §9.3).
 *
 * <p>Stricter than the RFC where sender and receiver could disagree: Content-Length with
 * Transfer-Encoding, several lengths, and any transfer coding except a single {@code chunked} are
 * rejected instead of repaired.
 */
public sealed interface ResponseFraming {
    /** No body, whatever the fields say: a response to HEAD, or with status 204 or 304. */
    record None() implements ResponseFraming {}

    /** A body of known length. */
    record Length(long bytes) implements ResponseFraming {}

    /** A chunked body. */
    record Chunked() implements ResponseFraming {}

    /** A body that ends when the connection closes. */
    record UntilClose() implements ResponseFraming {}

    /** The bytes of a tunnel, until the connection closes. */
    record Tunnel() implements ResponseFraming {}

    /** A body whose end is ambiguous. */
    record Rejected(String reason) implements ResponseFraming {}

    /** The media type of server-sent events. */
    String EVENT_STREAM = "text/event-stream";

    /** The maximum idle time that an origin can request. */
    long MAX_IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * Returns the framing of the final response to a request.
     *
     * @param http10 whether the response is HTTP/1.0, which has no chunks
     */
    static ResponseFraming of(String method, ResponseHead head, boolean http10) {
        Fields fields = head.fields();
        int lengths = fields.count("Content-Length");
        int codings = fields.count("Transfer-Encoding");
        if (lengths > 1) {
            return new Rejected("more than one Content-Length");
        }
        if (codings > 0 && (http10 || lengths > 0)) {
            return new Rejected("Transfer-Encoding with Content-Length or in HTTP/1.0");
        }
        String coding = fields.first("Transfer-Encoding");
        if (coding != null && (codings > 1 || !coding.equalsIgnoreCase("chunked"))) {
            return new Rejected("unsupported transfer coding");
        }
        String length = fields.first("Content-Length");
        long bytes = length == null ? -1 : Tokens.length(length);
        if (length != null && bytes < 0) {
            return new Rejected("invalid Content-Length");
        }
        if (method.equals("HEAD") || head.status() == 204 || head.status() == 304) {
            return new None();
        }
        if (coding != null) {
            return new Chunked();
        }
        return length == null ? new UntilClose() : new Length(bytes);
    }

    /** Returns the body length as in {@code OriginListener.head}. */
    static long bodyLength(ResponseFraming framing) {
        return switch (framing) {
            case None _ -> 0;
            case Length length -> length.bytes();
            case Chunked _, UntilClose _, Tunnel _, Rejected _ -> -1;
        };
    }

    /** Returns whether the connection stays open after this response. */
    static boolean keepsConnection(ResponseFraming framing, ResponseHead head, boolean http10) {
        boolean delimited =
                switch (framing) {
                    case None _, Length _, Chunked _ -> true;
                    case UntilClose _, Tunnel _, Rejected _ -> false;
                };
        return delimited && !http10 && !Tokens.has(head.fields(), "Connection", "close");
    }

    /** Returns whether the end of the connection is the end of the body. */
    static boolean endsWithConnection(ResponseFraming framing) {
        return framing instanceof UntilClose || framing instanceof Tunnel;
    }

    /** Returns whether a response is a stream of server-sent events, which may never end. */
    static boolean isEventStream(ResponseHead head) {
        String type = head.fields().first("Content-Type");
        return type != null && type.regionMatches(true, 0, EVENT_STREAM, 0, EVENT_STREAM.length());
    }

    /**
     * Returns how long the connection may be idle: a second less than {@code Keep-Alive: timeout=N}
     * states, so that this side closes first; 0 if it should not be kept.
     */
    static long idleNanos(Fields fields, long usualNanos) {
        for (String value : fields.all("Keep-Alive")) {
            for (String parameter : value.split(",", -1)) {
                String text = parameter.strip().toLowerCase(Locale.ROOT);
                if (text.startsWith("timeout=")) {
                    long seconds = Tokens.length(text.substring("timeout=".length()));
                    return seconds < 0 ? usualNanos : nanosBelow(seconds);
                }
            }
        }
        return Math.min(usualNanos, MAX_IDLE_NANOS);
    }

    private static long nanosBelow(long seconds) {
        long nanos = TimeUnit.SECONDS.toNanos(Math.max(0, seconds - 1));
        return Math.min(nanos, MAX_IDLE_NANOS);
    }
}
