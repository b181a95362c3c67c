package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Credentials;

/**
 * Who sent the request that an origin answered. Responses to later constants may be stored in more
 * cases.
 */
public enum Sender {
    /** A visitor with {@linkplain Credentials credentials}. */
    SIGNED_IN,
    /**
     * A visitor without credentials whose request still has cookies or parts of its URL that the
     * cache key ignores. The origin may have tailored its response to them.
     */
    UNFILTERED,
    /** A visitor without credentials. The origin still sees this visitor's address and headers. */
    ANONYMOUS,
    /**
     * The node itself, which sends no visitor's address, and only the headers that select a
     * variant.
     */
    NODE,
    /**
     * A sender that makes no difference. This applies to a peer's stored copy and to the slices of
     * a stored response, which have already passed the rules, and to a bucket, which never sees a
     * visitor.
     */
    IRRELEVANT;

    /** Returns whether the sender is a visitor without credentials. */
    public boolean isAnonymous() {
        return this == UNFILTERED || this == ANONYMOUS;
    }

    boolean isVisitor() {
        return this == SIGNED_IN || isAnonymous();
    }
}
