package io.neurocache.edge.model.exchange;

import io.neurocache.edge.http.Tokens;

/**
 * The reason why a request is sent to an origin. All but {@link #VISITOR} are the node's own
 * requests. docs/reference/origin-requests.md has a row for each purpose.
 */
public enum Purpose {
    /** A visitor's request is passed on. */
    VISITOR,
    /** The node asks in place of a visitor whose response could not be stored. */
    REPLACEMENT,
    /** The node revalidates a stale response that it has just served. */
    REVALIDATION,
    /** The node fetches a response for an operator, or copies it from a peer. */
    PREFETCH,
    /** The node fetches a response that is about to expire, or that has been purged. */
    REFRESH,
    /** The node fetches one of the next URLs of a numbered sequence. */
    READ_AHEAD,
    /** The node fetches a part of a large response, or asks whether that response has changed. */
    SLICE,
    /** The node fetches a page to compare it with what visitors get. */
    CHECK,
    /** The node looks for a new build, or for new content that did not pass through it. */
    POLL,
    /** The node finds out which application a site runs. */
    RECOGNITION,
    /** The node finds out whether a server is healthy. */
    HEALTH;

    /** The ways in which {@code max-requests} applies to a request. */
    public enum Limit {
        /** The request needs a slot, and waits for one in the order of its priority. */
        COUNTS,
        /** The request takes only a free slot, and fails instead of waiting for one. */
        YIELDS,
        /** The request is sent regardless of the limit. */
        EXEMPT
    }

    /** Returns whether the response is fetched before any visitor has requested it. */
    public boolean isPrefetch() {
        return switch (this) {
            case PREFETCH, REFRESH, READ_AHEAD -> true;
            default -> false;
        };
    }

    /** Returns the name that metrics and the documentation use. */
    public String label() {
        return Tokens.lower(name()).replace('_', '-');
    }

    /** Returns how {@code max-requests} applies to requests with this purpose. */
    public Limit limit() {
        return switch (this) {
            case VISITOR, REPLACEMENT, REVALIDATION, SLICE, POLL -> Limit.COUNTS;
            case PREFETCH, REFRESH, READ_AHEAD -> Limit.COUNTS;
            case CHECK, RECOGNITION -> Limit.YIELDS;
            case HEALTH -> Limit.EXEMPT;
        };
    }

    /**
     * Returns whether the node can do without the response. Such a request is sent only once, and
     * an origin that drops it is not marked as unhealthy, because that origin may still be serving
     * visitors.
     */
    public boolean isOptional() {
        return isPrefetch() || this == CHECK || this == POLL || this == RECOGNITION;
    }
}
