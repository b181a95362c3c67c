package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.upstream.Coverage;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.exchange.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Describes what has become of a {@link Fill}. The fill announces an outcome before it answers any
 * request, so that a request that starts over can already benefit from it.
 */
sealed interface FillOutcome {
    /** Learns from the outcomes of fills, but cannot change them. */
    interface Observer {
        /**
         * Receives an outcome on its fill's event loop. This method must not block.
         *
         * @param startMillis when the fill started, according to the monotonic clock
         */
        void learn(FillRequest request, long startMillis, FillOutcome outcome);
    }

    /**
     * The response headers have arrived.
     *
     * @param head the status and headers, which after a 304 are those of the updated response
     * @param hasInitiator whether the request that started the fill is still waiting
     * @param isValidation whether the request had the validators of a stale copy
     * @param doubt what to expect of a stale copy that the response has neither renewed nor
     *     removed, or null if the response casts no doubt on a copy
     */
    record Responded(
            ResponseHead head,
            Coverage coverage,
            ResponseSource source,
            ResponsePlan plan,
            boolean hasInitiator,
            boolean isValidation,
            @Nullable Outlook doubt)
            implements FillOutcome {}

    /**
     * The upstream has failed.
     *
     * @param isFallingBack whether the visitor's request follows the request that has replaced it
     */
    record Failed(OriginFailure failure, Stage stage, boolean isFallingBack)
            implements FillOutcome {}

    /**
     * The fill is about to stop, because no client reads a body of which much is still missing.
     *
     * @param wasBeingStored whether the body was being written to the cache
     */
    record Unread(boolean wasBeingStored) implements FillOutcome {}

    /** A cacheable response was handed to the initiator from memory instead of being stored. */
    record ServedFromMemory(Storability.Reason reason) implements FillOutcome {}

    /**
     * The fill has ended. This is the last outcome of every fill.
     *
     * @param source as in {@link FillState.Closed#outcome}
     * @param bodyBytes the number of body bytes that arrived
     * @param wasCacheable whether a response has arrived that counts as cacheable
     */
    record Ended(Outcome source, long bodyBytes, boolean wasCacheable) implements FillOutcome {}

    /** What a fill was doing when its upstream failed. */
    enum Stage {
        AWAITING_HEAD,
        STORING,
        PASSING
    }
}
