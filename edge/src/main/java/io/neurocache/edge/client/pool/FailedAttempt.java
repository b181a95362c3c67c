package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.OriginFailure.Kind;

/**
 * Describes a failed attempt to send a request to one address, with the facts needed to decide
 * whether a retry is safe.
 *
 * @param requestSent whether the request headers were sent in full. If they were not, the origin
 *     cannot have started processing the request.
 * @param responseStarted whether any part of the response arrived
 * @param reused whether the connection had already served another request
 */
record FailedAttempt(
        Kind kind, String detail, boolean requestSent, boolean responseStarted, boolean reused) {
    /** Creates a failure for an attempt that never obtained a connection. */
    static FailedAttempt unconnected(Kind kind, String detail) {
        return new FailedAttempt(kind, detail, false, false, false);
    }

    /**
     * Returns whether a reused connection turned out to be closed before the request was sent. Such
     * a failure does not mean that the server is unhealthy.
     */
    boolean wasStale() {
        return reused && !requestSent && !responseStarted;
    }

    /**
     * Returns whether the server may have closed an idle connection just as the request arrived.
     */
    boolean mayHaveBeenStale() {
        return reused && kind == Kind.CLOSED && !responseStarted;
    }

    /** Returns whether this failure counts against the health of the address. */
    boolean blamesAddress() {
        return switch (kind) {
            case UNREACHABLE, UNTRUSTED -> true;
            case CLOSED, TIMEOUT -> !responseStarted;
            case MALFORMED, TRUNCATED, OVERLOADED, CROWDED, ABSENT -> false;
        };
    }

    /**
     * Returns whether it is safe to send the request to another address.
     *
     * @param idempotent whether processing the request twice would be harmless (RFC 9110 §9.2.2)
     */
    boolean mayTryElsewhere(boolean idempotent) {
        return switch (kind) {
            case UNREACHABLE, UNTRUSTED, OVERLOADED -> true;
            case CLOSED, TIMEOUT -> !responseStarted && (!requestSent || idempotent);
            case MALFORMED, TRUNCATED, CROWDED, ABSENT -> false;
        };
    }
}
