package io.neurocache.edge.client;

import java.io.FileNotFoundException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why a call to an origin or peer failed.
 *
 * @param origin the last origin or peer tried, as {@code host:port}
 * @param detail a description for the log, including the limit that was exceeded, if any
 */
public record OriginFailure(Kind kind, String origin, String detail) {
    /** What Netty writes before the error of a native call. */
    private static final Pattern SYSTEM_CALL =
            Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-?\\d+\\): ");

    /**
     * Returns a message for operators: that of the innermost cause, because outer exceptions only
     * say that something failed. Never contains a class name.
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

    public enum Kind {
        /** No connection: rejected, unreachable, host not resolved, TLS failed, or timed out. */
        UNREACHABLE,
        /** The peer did not present an accepted key; only for calls to peers. */
        UNTRUSTED,
        /** The connection closed before a response head. */
        CLOSED,
        /** No head, or no further data, before the timeout. */
        TIMEOUT,
        /** The response violated the protocol or a limit. */
        MALFORMED,
        /** The body ended before its Content-Length or last chunk. */
        TRUNCATED,
        /** Too many concurrent calls to this origin, or this node cannot create a socket. */
        OVERLOADED,
        /** No holder has served an upload. They may be down, or a write may have replaced it. */
        ABSENT;

        /** Returns whether a field of the request may be the cause, as when a firewall drops it. */
        public boolean mayDependOnRequest() {
            return this == CLOSED || this == MALFORMED;
        }

        /** Returns the status for the client (RFC 9110 §15.6). */
        public int status() {
            return switch (this) {
                case TIMEOUT -> 504;
                case OVERLOADED, ABSENT -> 503;
                case UNREACHABLE, UNTRUSTED, CLOSED, MALFORMED, TRUNCATED -> 502;
            };
        }
    }
}
