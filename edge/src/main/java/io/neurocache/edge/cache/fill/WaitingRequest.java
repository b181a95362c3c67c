package io.neurocache.edge.cache.fill;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.http.rules.VaryKey;
import org.jspecify.annotations.Nullable;

/**
 * A request that waits for a fill. It keeps the stale response that it found until it gets exactly
 * one outcome: {@link #serve}, {@link #serveStale}, {@link #pass}, {@link #forward}, {@link
 * #retry}, {@link #fail} or {@link #cancel}.
 *
 * <p>Outcomes are called on the fill's event loop, which for the request that started the fill is
 * its own. The request continues on its own event loop.
 */
public interface WaitingRequest {
    /** Returns the cache key of the requested object. */
    String key();

    /** Returns the identity of its route; 0 if it has none. */
    long routeIdentity();

    /** Returns the request as the client sent it. */
    RequestHead head();

    /** Returns its fields without those that the route has made part of the key. */
    Fields unkeyedFields();

    EventLoop eventLoop();

    /** Returns the number of the latest fill when the request arrived. */
    long fillsAtArrival();

    /** Returns how many fills the request has already waited for, apart from a prefetch. */
    int attempts();

    /** Records that this visitor waits for a prefetch. */
    void waitsForPrefetch();

    /** Returns whether it has done so. */
    boolean hasWaitedForPrefetch();

    /** Returns the stored response that it found and still holds; null if there was none. */
    @Nullable StaleResponse stale();

    /** Returns what to fetch for this request. */
    FillRequest toFetch();

    /** Passes on an interim response. Only for the request that started the fill. */
    void interim(ResponseHead head);

    /** Sets what to run, on its event loop, when its client leaves or has left. Called there. */
    void whenGone(Runnable action);

    /** Returns whether its client has left. Safe from any thread. */
    boolean isGone();

    void serve(FillResult result);

    /**
     * Serves its stale response instead of an error of the origin. Without one that is allowed to
     * replace errors, looks the object up again.
     */
    void serveStale(int originStatus);

    /**
     * Gets a response that only this request may get.
     *
     * @param call pauses and resumes the response
     * @param unwanted to be run when the client has left or needs no more of it
     * @param reason why it is not stored
     * @return receives the response; null if the head is all that it needs
     */
    @Nullable OriginListener pass(
            ResponseHead head, OriginCall call, Runnable unwanted, Storability.Reason reason);

    /** Forwards the original request, whose conditions or ranges only the origin can evaluate. */
    void forward();

    /** Looks the object up again: the response was not for this request, or has been purged. */
    void retry();

    /**
     * Waits for a fill of another variant.
     *
     * @param vary the fields that select the variants of the object
     */
    void retry(VaryKey vary);

    /**
     * Reports that there is no response. The request serves its stale response if the rules allow
     * that, otherwise an error.
     *
     * @param isPurged whether the object has been purged since the fill started
     */
    void fail(OriginFailure failure, boolean isPurged);

    /** Releases what it holds, because its client has left. */
    void cancel();
}
