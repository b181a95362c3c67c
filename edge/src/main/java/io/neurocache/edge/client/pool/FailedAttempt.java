package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.OriginFailure.Kind;

/**
 * How an attempt to send a request to one address failed.
 *
 * @param requestSent whether the whole head was sent; otherwise the origin cannot have started to
 *     process the request
 * @param responseStarted whether any byte of the response arrived
 * @param reused whether the connection had served a request before
 */
record FailedAttempt(
        Kind kind, String detail, boolean requestSent, boolean responseStarted, boolean reused) {
    /** Creates a failure without a connection. */
    static FailedAttempt unconnected(Kind kind, String detail) {
        return new FailedAttempt(kind, detail, false, false, false);
    }

    /**
     * Returns whether a kept-alive connection turned out to be closed. This says nothing about the
     * address.
     */
    boolean wasStale() {
        return reused && !requestSent && !responseStarted;
    }

    /** Returns whether the server may have closed an idle connection as the request arrived. */
    boolean mayHaveBeenStale() {
        return reused && kind == Kind.CLOSED && !responseStarted;
    }

    /** Returns whether the address counts as failing after this. */
    boolean blamesAddress() {
        return switch (kind) {
            case UNREACHABLE, UNTRUSTED -> true;
            case CLOSED, TIMEOUT -> !responseStarted;
            case MALFORMED, TRUNCATED, OVERLOADED, ABSENT -> false;
        };
    }

    /**
     * Returns whether the request may be sent to another address without the risk of processing it
     * twice.
     *
     * @param idempotent whether processing it twice is harmless (RFC 9110 §9.2.2)
     */
    boolean mayTryElsewhere(boolean idempotent) {
        return switch (kind) {
            case UNREACHABLE, UNTRUSTED, OVERLOADED -> true;
            case CLOSED, TIMEOUT -> !responseStarted && (!requestSent || idempotent);
            case MALFORMED, TRUNCATED, ABSENT -> false;
        };
    }
}
