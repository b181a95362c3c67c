package io.neurocache.edge.cache.upstream;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.coherence.ObjectCatalog.Known;
import io.neurocache.edge.model.config.OriginGroup;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A fetch of one object from whichever upstream can supply it.
 *
 * <p>If the key may refer to an uploaded object, the call first consults the catalog, the cluster's
 * record of which nodes hold which objects. It then tries the upstreams in order, and reports
 * either a response or the final failure to its listener. The call can be canceled at any stage.
 */
public final class UpstreamCall extends ForwardingCall {

    final UpstreamSelector selector;
    final EventLoop loop;
    final FetchRequest request;
    private final DigestVerifier listener;

    private @Nullable PeerResponseInfo peerInfo;
    private Coverage coverage = Coverage.WHOLE;

    /**
     * Whether a peer has reported that the origin is failing, in which case the remaining peers are
     * skipped.
     */
    boolean hasOriginFailed;

    /** Whether the remaining upstreams may supply the rest of an interrupted body. */
    boolean mayResume = true;

    private boolean isForUpload;

    private boolean isStarted;
    private boolean over;

    UpstreamCall(
            UpstreamSelector selector,
            EventLoop loop,
            FetchRequest request,
            OriginListener listener) {
        this.selector = selector;
        this.loop = loop;
        this.request = request;
        OriginListener whole = request.isProbe() ? new ProbeListener(this, listener) : listener;
        this.listener = new DigestVerifier(request.toOrigin().method(), request.key(), whole);
    }

    /** Returns how much of the object the response contains, once its headers have arrived. */
    public Coverage coverage() {
        return coverage;
    }

    void setCoverage(Coverage received) {
        coverage = received;
    }

    /**
     * Returns the information that the sending peer attached to the response, or null if the
     * response came from the origin.
     */
    public @Nullable PeerResponseInfo peerInfo() {
        return peerInfo;
    }

    /**
     * Returns whether this call fetches an uploaded object, and therefore contacts only the nodes
     * that hold it.
     */
    public boolean isForUpload() {
        return isForUpload;
    }

    /**
     * Makes the call fail if its body is interrupted, instead of asking another upstream for the
     * rest.
     */
    public void forbidResuming() {
        mayResume = false;
    }

    /** Records the information supplied by a peer that starts or resumes the response. */
    void setPeerInfo(PeerResponseInfo info) {
        if (peerInfo == null) {
            peerInfo = info;
        }
        listener.expectFromPeer(info.checksum(), selector.counters.peerMismatches);
    }

    /** Checks the catalog for an uploaded object with this key, and then starts the fetch. */
    void locate() {
        selector.objects.locate(
                List.of(request.key()),
                found -> {
                    Known known = found.isEmpty() ? null : found.getFirst();
                    try {
                        loop.execute(() -> located(known));
                    } catch (RejectedExecutionException closed) {
                        // The edge has been closed, so no request is waiting for the result.
                        return;
                    }
                });
    }

    private void located(@Nullable Known known) {
        if (over) {
            return;
        }
        if (known != null && known.isUpload()) {
            isForUpload = true;
            start(selector.holdersOf(this, known));
        } else {
            start(selector.sources(this));
        }
    }

    void start(List<Upstream> sources) {
        if (over) {
            return;
        }
        if (sources.isEmpty()) {
            listener.failed(
                    new OriginFailure(
                            Kind.ABSENT, request.key(), "no peer is known to have the object"));
            return;
        }
        isStarted = true;
        var wrapped =
                new CallWrapper.Request(
                        loop,
                        request.key(),
                        request.toOrigin(),
                        /* bodyLength= */ 0,
                        request.caller(),
                        /* isForCache= */ true,
                        request.copy(),
                        () -> peerInfo != null);
        try {
            forwardTo(selector.startWrapped(wrapped, listener, (_, next) -> ask(sources, next)));
        } catch (IllegalArgumentException rejected) {
            listener.failed(ResumingCall.unsendable(sources.getFirst(), rejected));
        }
    }

    /** Delivers a recorded response, which has already passed each {@link CallWrapper}. */
    void replay(RecordedUpstream recording) {
        forwardTo(ask(List.of(recording), listener));
    }

    private OriginCall ask(List<Upstream> sources, OriginListener next) {
        RequestHead toPeers = request.toPeers();
        return ResumingCall.start(sources, toPeers == null ? request.toOrigin() : toPeers, next);
    }

    /**
     * Counts a request to a peer as queued, because the peer does not say when it gets a slot.
     * Canceling that request loses nothing, because the peer finishes a fill that it has sent.
     */
    @Override
    public boolean isQueued() {
        boolean isAtOrigin = isStarted && request.path().hasReached(FetchPath.Hop.ORIGIN);
        return isAtOrigin ? super.isQueued() : isLimited();
    }

    /** Returns whether the fetch needs a slot under {@code max-requests}, here or at a peer. */
    private boolean isLimited() {
        OriginGroup origins = request.origins();
        return origins != null && origins.rules().maxRequests() > 0;
    }

    @Override
    public void cancel() {
        over = true;
        super.cancel();
    }
}
