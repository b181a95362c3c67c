package io.neurocache.edge.cache.upstream;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.coherence.ObjectCatalog.Known;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A call for an object from any upstream.
 *
 * <pre>
 * LOCATING -- the catalog replied about uploads -> ASKING
 * ASKING   -- response, or all upstreams failed --> (reported to the listener)
 * any      -- cancel -----------------------------> OVER
 * </pre>
 */
public final class UpstreamCall extends ForwardingCall {

    final UpstreamSelector selector;
    final EventLoop loop;
    final FetchRequest request;
    private final DigestVerifier listener;

    private @Nullable PeerResponseInfo peerInfo;

    /** Whether a peer has reported that the origin fails. No other peer is asked then. */
    boolean hasOriginFailed;

    private boolean isForUpload;

    private boolean over;

    UpstreamCall(
            UpstreamSelector selector,
            EventLoop loop,
            FetchRequest request,
            OriginListener listener) {
        this.selector = selector;
        this.loop = loop;
        this.request = request;
        this.listener = new DigestVerifier(request.toOrigin().method(), request.key(), listener);
    }

    /** Returns the peer field of the response; null if it came from the origin. */
    public @Nullable PeerResponseInfo peerInfo() {
        return peerInfo;
    }

    /** Returns whether only the holders of an upload are asked. */
    public boolean isForUpload() {
        return isForUpload;
    }

    /** Records the peer field of the peer that sends the response, or continues it. */
    void setPeerInfo(PeerResponseInfo info) {
        if (peerInfo == null) {
            peerInfo = info;
        }
        listener.expectFromPeer(info.checksum(), selector.counters.peerMismatches);
    }

    /** Looks in the catalog for an upload, and continues. */
    void locate() {
        selector.objects.locate(
                List.of(request.key()),
                found -> {
                    Known known = found.isEmpty() ? null : found.getFirst();
                    try {
                        loop.execute(() -> located(known));
                    } catch (RejectedExecutionException closed) {
                        // The edge was closed, and all requests with it.
                        return;
                    }
                });
    }

    private void located(@Nullable Known known) {
        if (over) {
            return;
        }
        List<Upstream> sources = new ArrayList<>();
        if (known != null && known.isUpload()) {
            isForUpload = !known.seemsExpired(selector.clock.wallMillis());
            sources.addAll(selector.holdersOf(this, known));
        }
        if (!isForUpload) {
            sources.addAll(selector.sources(this));
        }
        start(sources);
    }

    void start(List<Upstream> sources) {
        if (over) {
            return;
        }
        if (sources.isEmpty()) {
            listener.failed(
                    new OriginFailure(Kind.ABSENT, request.key(), "no peer is known to have it"));
            return;
        }
        RequestHead toPeers = request.toPeers();
        RequestHead first = toPeers == null ? request.toOrigin() : toPeers;
        try {
            forwardTo(ResumingCall.start(sources, first, listener));
        } catch (IllegalArgumentException rejected) {
            listener.failed(ResumingCall.unsendable(sources.getFirst(), rejected));
        }
    }

    @Override
    public void cancel() {
        over = true;
        super.cancel();
    }
}
