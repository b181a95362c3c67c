package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.CacheStatus;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.RouteKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Upstream} that fetches an object from another node.
 *
 * <p>A small body is buffered until it has been verified against the peer's checksum, so that the
 * body can be fetched again from another upstream before any client sees corrupt data. If the body
 * is large or the buffer budget is exhausted, the body is streamed instead and {@link
 * DigestVerifier} verifies it at the end.
 */
final class PeerUpstream implements Upstream {
    /** Bodies up to this size are buffered until they are verified. */
    private static final long MAX_BUFFERED_BYTES = 256 * 1024;

    private final UpstreamCall call;
    private final FetchPath.Step step;
    private final RequestHead peerRequest;
    private final boolean mayFetch;

    /**
     * The peer information from the most recent response, or null if that response was not
     * acceptable.
     */
    private @Nullable PeerResponseInfo accepted;

    /** Whether the peer may have sent the request to the origin. */
    private boolean mayHaveFetched;

    /** Whether the peer has reported a failure that asking another upstream would only repeat. */
    private boolean isFinal;

    /**
     * Creates an upstream for one peer.
     *
     * @param peerRequest the request to send
     * @param mayFetch whether {@code peerRequest} allows the peer to contact the origin
     */
    PeerUpstream(
            UpstreamCall call, FetchPath.Step step, RequestHead peerRequest, boolean mayFetch) {
        this.mayFetch = mayFetch;
        this.call = call;
        this.step = step;
        this.peerRequest = peerRequest;
    }

    @Override
    public String name() {
        return step.peer().address().hostAndPort();
    }

    @Override
    public OriginCall start(RequestHead request, OriginListener listener) {
        call.request.path().asking(step.hop());
        call.selector.counters.peerCalls.increment();
        RequestHead part = UpstreamRequestBuilder.withRange(peerRequest, request.fields());
        Attempt attempt = new Attempt(listener);
        Object client = call.request.caller().client();
        attempt.forwardTo(
                call.selector.peers.fetch(call.loop, step.peer().address(), part, client, attempt));
        OriginGroup origins = call.request.origins();
        if (mayFetch
                && origins != null
                && origins.responseTimeout().compareTo(RouteKey.RESPONSE_TIMEOUT.defaultValue())
                        > 0) {
            // Extend the timeout, because the usual timeouts for peers assume that the origin is
            // configured with the default timeout. Giving up early would make the next upstream
            // repeat the work.
            attempt.waitForClient();
        }
        return attempt;
    }

    @Override
    public boolean accepts(ResponseHead head) {
        return accepted != null;
    }

    @Override
    public boolean isSkipped() {
        return call.hasOriginFailed || !call.mayResume;
    }

    /**
     * Returns false if the origin has already timed out, if the peer's queue has turned the client
     * away, or if this is a prefetch that the peer may already have sent to the origin.
     */
    @Override
    public boolean allowsNext() {
        return !isFinal
                && !(mayFetch && mayHaveFetched && call.request.caller().purpose().isOptional());
    }

    /**
     * A single request to the peer. It passes the response to the listener, verifying the body
     * first if it is small enough to buffer.
     */
    private final class Attempt extends ForwardingCall implements OriginListener {
        private final OriginListener listener;

        private @Nullable HeldBody held;

        Attempt(OriginListener listener) {
            this.listener = listener;
        }

        @Override
        public void cancel() {
            drop();
            super.cancel();
        }

        private void drop() {
            HeldBody body = take();
            if (body != null) {
                body.pieces.forEach(ByteBuf::release);
            }
        }

        /**
         * Removes and returns the buffered body, if any, and frees its share of the buffer budget.
         */
        private @Nullable HeldBody take() {
            HeldBody body = held;
            held = null;
            if (body != null) {
                call.selector.bufferBudget.release(body.length);
            }
            return body;
        }

        @Override
        public void interim(ResponseHead head) {
            listener.interim(head);
        }

        @Override
        public void head(ResponseHead head, long bodyLength) {
            PeerResponseInfo info = PeerResponseInfo.of(head.fields());
            // A 504 without Cache-Status is not an origin timeout. It comes from a peer that does
            // not recognize this node yet.
            boolean isTimeout = head.status() == 504 && head.fields().contains(CacheStatus.NAME);
            mayHaveFetched = info != null || head.status() == 502 || isTimeout;
            if (mayFetch && info == null && endsFetch(head, isTimeout)) {
                return;
            }
            if (isHandover()) {
                call.selector.handover.record(info != null);
            }
            if (info == null
                    || info.member() != step.peer().member()
                    || !call.selector.isCurrent(call.request.key(), info, head.fields())) {
                accepted = null;
                listener.head(head, bodyLength);
                return;
            }
            accepted = info;
            ResponseHead passed = new ResponseHead(head.status(), withoutPeerField(head.fields()));
            if (info.checksum().isPresent()
                    && isSmallAndWhole(head, bodyLength)
                    && call.selector.bufferBudget.tryAcquire((int) bodyLength)) {
                held = new HeldBody(passed, (int) bodyLength, info, new ArrayList<>(2));
            } else {
                passHead(passed, bodyLength, info);
            }
        }

        /** Handles a peer's own error, and returns whether it has failed the whole fetch. */
        private boolean endsFetch(ResponseHead error, boolean isTimeout) {
            call.hasOriginFailed |= mayHaveFetched;
            OriginFailure failure = finalFailure(error, isTimeout);
            if (failure != null) {
                isFinal = true;
                cancel();
                listener.failed(failure);
            }
            return failure != null;
        }

        /**
         * Returns the failure that a peer's own error stands for, or null if others may succeed.
         */
        private @Nullable OriginFailure finalFailure(ResponseHead error, boolean isTimeout) {
            if (isTimeout) {
                return new OriginFailure(
                        Kind.TIMEOUT, name(), "the peer timed out waiting for the origin");
            }
            boolean isCrowded = CacheStatus.hasDetail(error.fields(), CacheStatus.CROWDED);
            if (!isCrowded && !CacheStatus.hasDetail(error.fields(), CacheStatus.OVERLOADED)) {
                return null;
            }
            var failure =
                    new OriginFailure(
                            isCrowded ? Kind.CROWDED : Kind.OVERLOADED,
                            name(),
                            "the peer's queue for the origin is crowded");
            return failure.isRefusalOf(call.request.caller().standing()) ? failure : null;
        }

        /**
         * Returns whether this call asks a previous owner for what the origin would otherwise send.
         */
        private boolean isHandover() {
            return step.hop() == FetchPath.Hop.PREVIOUS_OWNER && call.request.origins() != null;
        }

        /** Returns whether a body can be held back until it has been compared with its checksum. */
        private static boolean isSmallAndWhole(ResponseHead head, long bodyLength) {
            return head.status() != 206
                    && head.status() != 304
                    && bodyLength >= 0
                    && bodyLength <= MAX_BUFFERED_BYTES;
        }

        private static Fields withoutPeerField(Fields fields) {
            return fields.toBuilder().remove(PeerRequestInfo.NAME).build();
        }

        private void passHead(ResponseHead head, long bodyLength, PeerResponseInfo info) {
            call.setPeerInfo(info);
            listener.head(head, bodyLength);
        }

        @Override
        public void data(ByteBuf data) {
            if (held == null) {
                listener.data(data);
            } else {
                // The buffer is bounded, because the stream fails if the body exceeds its declared
                // length.
                held.pieces.add(data);
            }
        }

        @Override
        public void end(Fields trailers) {
            HeldBody body = take();
            if (body == null) {
                PeerResponseInfo trailing = PeerResponseInfo.of(trailers);
                if (accepted != null && trailing != null) {
                    call.setPeerInfo(trailing);
                }
                listener.end(withoutPeerField(trailers));
            } else if (body.isVerified()) {
                passHead(body.head, body.length, body.info);
                body.pieces.forEach(listener::data);
                listener.end(trailers);
            } else {
                body.pieces.forEach(ByteBuf::release);
                call.selector.counters.peerMismatches.increment();
                fail(Kind.MALFORMED, "the body does not match its checksum");
            }
        }

        private void fail(Kind kind, String detail) {
            listener.failed(new OriginFailure(kind, name(), detail));
        }

        @Override
        public void failed(OriginFailure failure) {
            drop();
            mayHaveFetched |= failure.kind() == Kind.TIMEOUT;
            call.selector.counters.peerFailures.increment();
            listener.failed(failure);
        }
    }

    /**
     * A small response that is buffered until its checksum has been verified. The record owns the
     * buffers in {@code pieces}.
     */
    private record HeldBody(
            ResponseHead head, int length, PeerResponseInfo info, List<ByteBuf> pieces) {
        boolean isVerified() {
            CRC32C crc = new CRC32C();
            long bytes = 0;
            for (ByteBuf piece : pieces) {
                bytes += piece.readableBytes();
                for (ByteBuffer each : piece.nioBuffers()) {
                    crc.update(each);
                }
            }
            return bytes == length && (int) crc.getValue() == info.checksum().getAsInt();
        }
    }
}
