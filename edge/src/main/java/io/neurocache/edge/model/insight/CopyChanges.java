package io.neurocache.edge.model.insight;

import org.jspecify.annotations.Nullable;

/**
 * Diagnostic information about how often a cached response changes, and how {@code
 * stale-while-revalidate: auto} treats it as a result.
 *
 * @param unchangedMillis the time between the first fetch of the current content and the latest
 *     refetch that confirmed it
 * @param decision what happens to the next request that finds the response expired
 * @param route the counts for similar responses on the same route, or null if there are none
 */
public record CopyChanges(long unchangedMillis, Decision decision, @Nullable RouteChanges route) {
    /** Whether an expired response is served while it is revalidated and, if not, the reason. */
    public enum Decision {
        SERVE,
        /** The route does not use {@code auto} for this response. */
        OFF,
        /** A directive, a purge or the type of response rules out {@code auto}. */
        FORBIDDEN,
        /** The response expired too long ago. */
        TOO_STALE,
        /**
         * The response's route uses an application preset, and the response is old enough to
         * contain expired tokens.
         */
        OLD_TOKENS,
        /** A revalidation has ended without confirming or replacing the response. */
        UNCONFIRMED,
        /** The response is too likely to have changed. */
        UNCERTAIN,
        /** Too many stale responses of this kind on the route have turned out to be outdated. */
        STOPPED
    }
}
