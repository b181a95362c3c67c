package io.neurocache.edge.cache.fill;

import io.neurocache.edge.cache.upstream.UpstreamCall;
import io.neurocache.edge.model.exchange.Outcome;

/**
 * The states of a {@link Fill}. Each state holds only the data that is valid in that state.
 *
 * <pre>
 * Created -> Starting -> AwaitingHead -+-> Streaming -> Flushing -+-> Closed
 *                                      +-> Renewing --------------+
 *                                      +-> Passing ---------------+
 * </pre>
 *
 * <p>A fill never returns to an earlier state, and it can be closed from any state.
 */
sealed interface FillState {
    /** A state in which the request has been sent. Closing the fill cancels the call. */
    sealed interface Calling extends FillState {
        UpstreamCall call();
    }

    /**
     * A state in which a response is being written to the cache. Closing the fill also ends the
     * response.
     */
    sealed interface Storing extends Calling {
        FillResponse response();
    }

    /** The fill is already visible to other requests, but does not yet count as running. */
    record Created() implements FillState {}

    /** The fill counts as running, and is about to send its request. */
    record Starting() implements FillState {}

    /**
     * The request has been sent, and the fill is waiting for the response headers.
     *
     * @param mayWaitLonger whether the request that started the fill is given more time when the
     *     deadline passes
     */
    record AwaitingHead(UpstreamCall call, boolean mayWaitLonger) implements Calling {}

    /** A 304 has arrived, and a disk thread is writing the updated metadata. */
    record Renewing(UpstreamCall call) implements Calling {}

    /**
     * The body is being received.
     *
     * @param isPaused whether the upstream call is paused until the disk catches up or, if the body
     *     is no longer being stored, until the readers catch up
     */
    record Streaming(UpstreamCall call, FillResponse response, boolean isPaused)
            implements Storing {}

    /**
     * The upstream has stopped sending, but the disk writes have not finished.
     *
     * @param isComplete whether the whole body has arrived
     */
    record Flushing(UpstreamCall call, FillResponse response, boolean isComplete)
            implements Storing {}

    /**
     * The response is being passed through to the request that started the fill, without being
     * stored.
     */
    record Passing(UpstreamCall call, PassedResponse response) implements Calling {}

    /**
     * The fill has ended.
     *
     * @param outcome {@code HIT} if no request was sent, {@code PEER} if the response came from a
     *     peer's cache, and {@code MISS} otherwise
     * @param bodyBytes the number of body bytes that arrived
     */
    record Closed(Outcome outcome, long bodyBytes) implements FillState {}
}
