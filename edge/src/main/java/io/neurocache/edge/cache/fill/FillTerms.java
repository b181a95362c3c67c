package io.neurocache.edge.cache.fill;

import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.model.insight.CacheRefresher;

/**
 * The terms on which a {@link Fill} runs. {@link #of} is the only place that derives them from the
 * reason for a fetch, so a new kind of fetch needs a row there and no change to the fill.
 *
 * @param isSpeculative whether no visitor has asked for the object. The fill then continues
 *     although no request waits for it, and a request waits for at most one such fill.
 * @param isCharged whether the fetched bytes count toward the allowance of the client that caused
 *     the fill
 * @param isTentative whether the URL has been made up. Its file may not be complete yet, and is
 *     admitted to the cache only when a visitor requests it.
 * @param maxBodyBytes the length of the largest body that is fetched in one piece without a reader
 * @param waitsForRestart whether the fill may wait for a restarting origin. A fill for a peer does
 *     not, because that peer may have a stale response or another way to reach the origin.
 */
record FillTerms(
        Joining joining,
        boolean isSpeculative,
        boolean isCharged,
        boolean isTentative,
        long maxBodyBytes,
        boolean waitsForRestart) {
    /** The {@code maxBodyBytes} that leaves the limit to the cache. */
    static final long UNLIMITED = Long.MAX_VALUE;

    /** How a visitor's request may use a running fill. */
    enum Joining {
        /** The request shares the response or the failure. */
        SHARES,
        /** The request shares the response, and sends its own request after a failure. */
        SHARES_SUCCESS,
        /**
         * The request waits for up to a second and then repeats its lookup, because an origin may
         * throttle the fill as bot traffic.
         */
        WAITS_BRIEFLY,
        /**
         * The request starts its own fill, because this one's source may be farther away than the
         * origin.
         */
        NEVER
    }

    /** Returns the terms for a request. */
    static FillTerms of(FillRequest request) {
        boolean waits = !request.isForPeer();
        if (!request.holders().isEmpty()) {
            return new FillTerms(Joining.NEVER, true, false, false, UNLIMITED, waits);
        }
        return switch (request.purpose()) {
            case VISITOR,
                    REPLACEMENT,
                    REVALIDATION,
                    AUTO_REVALIDATION,
                    SLICE,
                    CHECK,
                    BUILD_CHECK,
                    RECOGNITION,
                    HEALTH ->
                    new FillTerms(Joining.SHARES, false, true, false, UNLIMITED, waits);
            case PREFETCH, REFRESH, PAGE_FILES, REFILL ->
                    new FillTerms(Joining.WAITS_BRIEFLY, true, false, false, UNLIMITED, waits);
            case READ_AHEAD ->
                    new FillTerms(
                            Joining.SHARES_SUCCESS,
                            true,
                            true,
                            true,
                            CacheRefresher.MAX_BODY_BYTES,
                            waits);
        };
    }

    /**
     * Returns whether a decision says anything about other requests. A speculative fill that gets
     * nothing does not, because the origin may have declined it for being speculative.
     */
    boolean heeds(SharingRules.Decision decision) {
        return !isSpeculative || decision.notStored() == null;
    }

    /**
     * Returns whether a request with the given terms has to wait instead of sharing the response.
     */
    boolean defers(FillTerms other) {
        return joining == Joining.WAITS_BRIEFLY && !other.isSpeculative;
    }
}
