package io.neurocache.edge.cache.upstream;

/**
 * The reason why a request is sent to an origin. All but {@link #VISITOR} are an {@link
 * OwnRequest}.
 */
public enum Purpose {
    /** A visitor's request is passed on. */
    VISITOR,
    /** The node asks in place of a visitor whose response could not be stored. */
    REPLACEMENT,
    /** The node revalidates a stale response that it has just served. */
    REVALIDATION,
    /** The node fetches a response that nobody has requested yet, or that is about to expire. */
    PREFETCH
}
