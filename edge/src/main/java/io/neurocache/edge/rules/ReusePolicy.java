package io.neurocache.edge.rules;

import io.neurocache.base.Check;

/**
 * The operator's settings for using stored responses.
 *
 * @param staleIfErrorSeconds how long a stale response may be served if the origin fails, unless
 *     the response says so itself; 0 for never
 * @param staleIfUnreachableSeconds the same if there is no response at all, for which RFC 9111
 *     §4.2.4 needs no permission; the longer of the two applies then
 * @param isUnreachableStated whether the operator has set that, so that it overrides s-maxage
 * @param clientDirectives whether a client's Cache-Control is honored
 */
public record ReusePolicy(
        long staleIfErrorSeconds,
        long staleIfUnreachableSeconds,
        boolean isUnreachableStated,
        ClientDirectives clientDirectives) {

    /**
     * RFC 9111 without extensions: client directives are honored, and nothing is served stale
     * without permission.
     */
    public static final ReusePolicy DEFAULT = new ReusePolicy(0, 0, false, ClientDirectives.HONOR);

    public ReusePolicy {
        Check.argument(
                staleIfErrorSeconds >= 0 && staleIfUnreachableSeconds >= 0,
                "the duration must not be negative");
    }

    /** Whether request directives are honored. */
    public enum ClientDirectives {
        /** Always (RFC 9111 §5.2.1). */
        HONOR,
        /**
         * Only if the lifetime is an estimate, so that clients cannot bypass lifetimes that the
         * origin or the operator stated.
         */
        IGNORE
    }
}
