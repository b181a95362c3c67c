package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Credentials;

/**
 * Whose request an origin has answered, in ascending order of how widely its answer may be stored.
 */
public enum Sender {
    /** A visitor with {@linkplain Credentials credentials}. */
    SIGNED_IN,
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
    IRRELEVANT
}
