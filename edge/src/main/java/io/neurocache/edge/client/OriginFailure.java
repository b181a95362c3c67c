package io.neurocache.edge.client;

import io.neurocache.edge.http.UrlText;
import io.neurocache.edge.model.exchange.Standing;
import java.io.FileNotFoundException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes why a call to an origin or peer failed.
 *
 * @param origin the last origin or peer that was tried, as {@code host:port}. If no single server
 *     is to blame, this is the cache key, with its secrets redacted because it is logged.
 * @param detail a description for the log, including any limit that was exceeded
 */
public record OriginFailure(Kind kind, String origin, String detail) {
    /** Matches the prefix that Netty adds to the error message of a failed system call. */
    private static final Pattern SYSTEM_CALL =
            Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ");

    public OriginFailure {
        origin = UrlText.of(origin);
    }

    /**
     * Returns a description of an exception that is suitable for operators. It uses the message of
     * the root cause, because wrapping exceptions add little information, and it omits the
     * exception's class name.
     */
    public static String reason(Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; depth < 8 && cause.getCause() != null; depth++) {
            cause = cause.getCause();
        }
        String message = cause.getMessage();
        if (message == null) {
            return cause instanceof FileNotFoundException ? "no such file" : "unknown error";
        }
        Matcher call = SYSTEM_CALL.matcher(message);
        return call.lookingAt() ? message.substring(call.end()).toLowerCase(Locale.ROOT) : message;
    }

    /** Returns the cause to log for a response that this failure has cut short. */
    public String abortCause() {
        return "the upstream failed: " + origin + ": " + detail;
    }

    /**
     * Returns whether a busy origin's queue has turned a request with this standing away in order
     * to serve others. This says nothing about the origin's health.
     */
    public boolean isRefusalOf(Standing standing) {
        return kind == Kind.CROWDED || (kind == Kind.OVERLOADED && standing.kind().isShared());
    }

    /** The category of a failure, which determines the status code that the client receives. */
    public enum Kind {
        /**
         * No connection could be established, because it was refused or timed out, the host was
         * unreachable or unknown, or the TLS handshake failed.
         */
        UNREACHABLE,
        /** The peer did not present an accepted key. This applies only to calls to peers. */
        UNTRUSTED,
        /** The connection closed before the response headers arrived. */
        CLOSED,
        /** The response headers or the next part of the body did not arrive in time. */
        TIMEOUT,
        /** The response violated the protocol or exceeded a limit. */
        MALFORMED,
        /**
         * The body was shorter than its {@code Content-Length}, or ended without the last chunk.
         */
        TRUNCATED,
        /**
         * There are too many concurrent calls to this origin, or this node cannot create a socket.
         */
        OVERLOADED,
        /**
         * The queue for {@code max-requests} has sent the request back, because its group is
         * crowded. This never happens to a {@linkplain Standing#isPatient patient} request.
         */
        CROWDED,
        /**
         * None of the nodes that should hold an uploaded object returned it. The nodes may be down,
         * or a later write may have replaced the object.
         */
        ABSENT;

        /**
         * Returns whether a request header could have caused this failure, for example by making a
         * firewall drop the request.
         */
        public boolean mayDependOnRequest() {
            return this == CLOSED || this == MALFORMED;
        }

        /** Returns the status code to send to the client (RFC 9110 §15.6). */
        public int status() {
            return switch (this) {
                case TIMEOUT -> 504;
                case OVERLOADED, CROWDED, ABSENT -> 503;
                case UNREACHABLE, UNTRUSTED, CLOSED, MALFORMED, TRUNCATED -> 502;
            };
        }
    }
}
