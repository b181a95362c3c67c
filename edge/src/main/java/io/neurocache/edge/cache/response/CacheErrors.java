package io.neurocache.edge.cache.response;

import io.neurocache.edge.cache.request.CacheRequest;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.http.CopyVersion;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/**
 * Sends the error responses that the cache generates. Each method must be called on the event loop
 * of the given exchange.
 */
public final class CacheErrors {
    private static final String ORIGIN_FAILED = "The origin is unavailable or returned an error.";

    private final SyntheticResponses responses;

    /** Supplies the ID of this node. */
    private final IntSupplier self;

    private final RefusalHandler refusals;

    /** Creates an instance that builds its errors with the given responses. */
    public CacheErrors(SyntheticResponses responses, IntSupplier self, RefusalHandler refusals) {
        this.refusals = refusals;
        this.responses = responses;
        this.self = self;
    }

    /**
     * Sends 503 when this node is cut off from the cluster and cannot tell whether the stored
     * response was purged.
     */
    public void partitioned(Exchange exchange) {
        responses.unavailable(
                exchange,
                "This node is partitioned from its cluster and cannot tell whether the object was"
                        + " purged.");
    }

    /**
     * Sends 504 because no stored response satisfies an {@code only-if-cached} request (RFC 9111
     * §5.2.1.7).
     */
    public void onlyIfCached(Exchange exchange) {
        responses.text(
                exchange,
                504,
                "No fresh response is cached, and the request specifies only-if-cached.");
    }

    /** Sends 404 because an object is neither cached nor available from an upstream. */
    public void noOrigin(Exchange exchange) {
        String text =
                exchange.request().target().startsWith(CacheRequest.CACHE_PATH)
                        ? "No such object is cached, and no origin matches its key."
                        : "No origin matches this path.";
        responses.text(exchange, 404, text);
    }

    /** Sends 503 because none of the nodes that hold an uploaded object could serve it. */
    public void absent(Exchange exchange) {
        responses.unavailable(
                exchange,
                "None of the nodes that hold this object could serve it. Try again later.");
    }

    /**
     * Sends 503 because the latest write is unconfirmed, so another node may still be serving the
     * previous version.
     */
    public void unconfirmed(Exchange exchange) {
        responses.unavailable(
                exchange, "The cluster has not confirmed which version of this object is current.");
    }

    /** Offers a failed request as described in {@link RefusalHandler#takesOver}. */
    public boolean isTakenOver(Exchange exchange, OriginFailure failure, Runnable again) {
        return refusals.takesOver(exchange, failure, again);
    }

    /**
     * Sends an error response that describes an origin failure.
     *
     * @param status the status code to send, which depends on the kind of failure and on the
     *     directives of any stale response
     */
    public void originFailed(Exchange exchange, OriginFailure failure, int status) {
        String kind = failure.kind().name().toLowerCase(Locale.ROOT);
        CacheStatus cacheStatus =
                new CacheStatus.Forwarded(
                        CacheStatus.Reason.MISS, CacheStatus.NO_STATUS, "origin-" + kind);

        Fields.Builder more = Fields.builder().add(CacheStatus.NAME, cacheStatus.fieldValue());
        if (status == 503) {
            more.add("Retry-After", "1");
        }
        responses.text(
                exchange,
                status,
                "The origin sent no usable response: " + kind + ".",
                more.build());
    }

    /**
     * Tells a peer that the origin is failing, so that the peer does not have to wait for this
     * node.
     */
    public void originDown(Exchange exchange) {
        responses.text(exchange, 502, ORIGIN_FAILED);
    }

    /**
     * Tells a peer that the origin responded with an error. A peer that has its own stale copy
     * receives the origin's status code, so that it can decide whether to serve that copy. Any
     * other peer receives 502 and then contacts the origin directly.
     */
    public void reportToPeer(Exchange exchange, int originStatus) {
        if (CopyVersion.of(exchange.request().fields()) == null) {
            originDown(exchange);
        } else {
            String info = PeerResponseInfo.relayedBy(self.getAsInt()).fieldValue();
            responses.text(
                    exchange, originStatus, ORIGIN_FAILED, Fields.of(PeerRequestInfo.NAME, info));
        }
    }

    /**
     * Sends 503 to a peer because this node has not yet applied a purge that the peer has applied.
     */
    public void behindPeer(Exchange exchange) {
        responses.unavailable(exchange, "This node has not applied the latest purge yet.");
    }

    /**
     * Sends 502 to a peer because the origin did not return the requested slice of a large object.
     * The peer then requests the slice directly from the origin.
     */
    public void sliceNotSent(Exchange exchange) {
        responses.text(
                exchange, 502, "The origin did not return the requested part of the object.");
    }

    /** Sends 503 to a peer because this node cannot provide the requested slice. */
    public void sliceNotStored(Exchange exchange) {
        responses.unavailable(exchange, "This node cannot store the requested part of the object.");
    }

    /**
     * Sends 429 to a client that has abandoned too many downloads, with the delay in {@code
     * Retry-After}.
     */
    public void throttled(Exchange exchange, long delayNanos) {
        Fields retry =
                Fields.of("Retry-After", Long.toString(TimeUnit.NANOSECONDS.toSeconds(delayNanos)));
        responses.text(
                exchange,
                429,
                "Too many downloads from your address were abandoned. Try again later.",
                retry);
    }
}
