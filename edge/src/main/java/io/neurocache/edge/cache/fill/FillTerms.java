package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.upstream.FetchPath.Hop;
import io.neurocache.edge.client.OwnRequest;
import io.neurocache.edge.http.rules.Sender;
import io.neurocache.edge.http.rules.SharingRules;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.exchange.Purpose;
import org.jspecify.annotations.Nullable;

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
 * @param mayFallBack whether the origin gets a different request from any that a visitor has sent.
 *     Its answer then reaches visitors only if it may be stored. Otherwise, the visitor's request
 *     follows.
 * @param isImpersonal whether the request says nothing about any visitor. It may then be repeated,
 *     but its answer may not be meant for the initiator.
 * @param isRelayed whether another node passes the response on to the visitor. That node selects
 *     the range and charges the visitor, and it needs a checksum.
 */
public record FillTerms(
        Joining joining,
        boolean isSpeculative,
        boolean isCharged,
        boolean isTentative,
        long maxBodyBytes,
        boolean mayFallBack,
        boolean isImpersonal,
        boolean isRelayed) {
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

    /**
     * Returns the terms for a fetch.
     *
     * @param own describes the node's own request, or is null if a visitor's request is sent
     * @param isFiltered whether the request lacks something that its visitor has sent
     */
    static FillTerms of(
            @Nullable OwnRequest own,
            Sender sender,
            boolean isFiltered,
            Hop firstHop,
            FillSource source) {
        Purpose purpose = own == null ? Purpose.VISITOR : own.purpose();
        Joining joining =
                source instanceof FillSource.Holders ? Joining.NEVER : joiningFor(purpose);
        boolean isSpeculative = joining != Joining.SHARES;
        boolean isTentative = purpose == Purpose.READ_AHEAD;
        return new FillTerms(
                joining,
                isSpeculative,
                /* isCharged= */ !isSpeculative || isTentative,
                isTentative,
                isTentative ? Limits.MAX_SPECULATIVE_BODY_BYTES : UNLIMITED,
                /* mayFallBack= */ sender == Sender.NODE
                        || (isFiltered && sender != Sender.IRRELEVANT),
                /* isImpersonal= */ own != null,
                /* isRelayed= */ firstHop == Hop.SHIELD || firstHop == Hop.PREVIOUS_OWNER);
    }

    private static Joining joiningFor(Purpose purpose) {
        return switch (purpose) {
            case VISITOR, REPLACEMENT, REVALIDATION, SLICE, CHECK, POLL, RECOGNITION, HEALTH ->
                    Joining.SHARES;
            case PREFETCH, REFRESH -> Joining.WAITS_BRIEFLY;
            case READ_AHEAD -> Joining.SHARES_SUCCESS;
        };
    }

    /**
     * Returns whether the fill may wait for a restarting origin. A relayed fill does not, because
     * the other node may have a stale response or another way to reach the origin.
     */
    boolean waitsForRestart() {
        return !isRelayed;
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
