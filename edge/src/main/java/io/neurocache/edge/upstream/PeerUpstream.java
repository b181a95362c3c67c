package io.neurocache.edge.upstream;

import io.netty.buffer.ByteBuf;
import io.neurocache.edge.catalog.ObjectCatalog.Content;
import io.neurocache.edge.catalog.ObjectCatalog.Known;
import io.neurocache.edge.client.BodylessCall;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.BodyDigest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.ReprDigest;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.upstream.PeerSet.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A peer as the upstream of an object.
 *
 * <p>If the cluster knows the object, the response is compared with that. A short body is buffered
 * until it is verified, so that another upstream can replace it and no client sees wrong data. For
 * a longer one, or if the budget is exhausted, the digest is added to the head, and readers verify
 * it at the end.
 *
 * <p>Confined to the event loop.
 */
final class PeerUpstream implements Upstream {
    /** Bodies up to this size are buffered until they are verified. */
    private static final long MAX_BUFFERED_BYTES = 256 * 1024;

    private final UpstreamCall call;
    private final Peer peer;
    private final RequestHead peerRequest;
    private final @Nullable Known known;

    /** The peer field of the last head; null if the response is not acceptable. */
    private @Nullable PeerResponseInfo accepted;

    /**
     * Creates an upstream.
     *
     * @param peerRequest the request to send
     * @param known what the cluster knows of the object, or null
     */
    PeerUpstream(UpstreamCall call, Peer peer, RequestHead peerRequest, @Nullable Known known) {
        this.call = call;
        this.peer = peer;
        this.peerRequest = peerRequest;
        this.known = known;
    }

    @Override
    public String name() {
        return peer.address().hostAndPort();
    }

    @Override
    public OriginCall start(RequestHead request, OriginListener listener) {
        call.selector().counters().peerCalls.increment();
        RequestHead part = UpstreamRequestBuilder.withRange(peerRequest, request.fields());
        Attempt attempt = new Attempt(listener);
        return attempt.begin(
                call.selector().peers().fetch(call.loop(), peer.address(), part, attempt));
    }

    @Override
    public boolean accepts(ResponseHead head) {
        return accepted != null;
    }

    /** Returns the expected content, if the cluster says that this peer has it. */
    private @Nullable Content expected() {
        Known object = known;
        return object != null && object.holders().contains(peer.member()) ? object.content() : null;
    }

    /**
     * One request to the peer. Passes the response on to the listener, after verification if it is
     * buffered.
     */
    private final class Attempt implements OriginListener, BodylessCall {
        private final OriginListener listener;
        private @Nullable OriginCall delegate;
        private @Nullable HeldBody held;

        Attempt(OriginListener listener) {
            this.listener = listener;
        }

        OriginCall begin(OriginCall begun) {
            delegate = begun;
            return this;
        }

        private OriginCall delegate() {
            return Objects.requireNonNull(delegate, "the call has not begun");
        }

        @Override
        public void pause() {
            delegate().pause();
        }

        @Override
        public void resume() {
            delegate().resume();
        }

        @Override
        public void waitForClient() {
            delegate().waitForClient();
        }

        @Override
        public String upstream() {
            return delegate().upstream();
        }

        @Override
        public void cancel() {
            drop();
            delegate().cancel();
        }

        private void drop() {
            HeldBody body = take();
            if (body != null) {
                body.release();
            }
        }

        /** Removes the buffered body, if there is one, and releases its budget. */
        private @Nullable HeldBody take() {
            HeldBody body = held;
            held = null;
            if (body != null) {
                call.selector().bufferBudget().release(body.length);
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
            Content content = expected();
            boolean counts =
                    info != null
                            && info.member() == peer.member()
                            && call.selector().isCurrent(call.key(), info, head.fields());
            if (info == null || !counts) {
                accepted = null;
                listener.head(head, bodyLength);
                return;
            }
            accepted = info;
            Fields.Builder fields = head.fields().toBuilder().remove(PeerRequestInfo.NAME);
            boolean isComparable =
                    content != null
                            && !info.isFetched()
                            && head.status() == 200
                            && content.size() == bodyLength;
            if (content == null || !isComparable) {
                passHead(new ResponseHead(head.status(), fields.build()), bodyLength, info);
            } else if (bodyLength <= MAX_BUFFERED_BYTES
                    && call.selector().bufferBudget().reserve(bodyLength)) {
                ResponseHead passed = new ResponseHead(200, fields.build());
                held = new HeldBody(passed, bodyLength, content.digest(), info);
            } else {
                fields.set(ReprDigest.NAME, content.digest().fieldValue());
                passHead(new ResponseHead(200, fields.build()), bodyLength, info);
            }
        }

        private void passHead(ResponseHead head, long bodyLength, PeerResponseInfo info) {
            call.setPeerInfo(info);
            listener.head(head, bodyLength);
        }

        @Override
        public void data(ByteBuf data) {
            HeldBody body = held;
            if (body == null) {
                listener.data(data);
            } else {
                body.add(data);
            }
        }

        @Override
        public void end(Fields trailers) {
            HeldBody body = take();
            if (body == null) {
                listener.end(trailers);
            } else if (body.isVerified()) {
                passHead(body.head, body.length, body.info);
                body.takePieces().forEach(listener::data);
                listener.end(trailers);
            } else {
                body.release();
                call.selector().counters().peerMismatches.increment();
                listener.failed(
                        new OriginFailure(
                                OriginFailure.Kind.MALFORMED,
                                name(),
                                "the object differs from the one in the catalog"));
            }
        }

        @Override
        public void failed(OriginFailure failure) {
            drop();
            call.selector().counters().peerFailures.increment();
            listener.failed(failure);
        }

        @Override
        public void writable() {
            listener.writable();
        }
    }

    /** A head and a short body that are buffered until they are verified. */
    private static final class HeldBody {
        private final ResponseHead head;
        private final long length;
        private final ReprDigest expected;
        private final PeerResponseInfo info;
        private final BodyDigest digest = new BodyDigest();
        private final List<ByteBuf> pieces = new ArrayList<>(2);
        private long bytes;

        HeldBody(ResponseHead head, long length, ReprDigest expected, PeerResponseInfo info) {
            this.head = head;
            this.length = length;
            this.expected = expected;
            this.info = info;
        }

        /** Adds data; takes ownership. */
        void add(ByteBuf data) {
            bytes += data.readableBytes();
            if (bytes > length) {
                // Longer than announced, so verification will fail and the data is not needed.
                data.release();
                return;
            }
            digest.update(data.nioBuffers());
            pieces.add(data);
        }

        boolean isVerified() {
            return bytes == length && digest.finish().equals(expected);
        }

        /** Returns the buffers in order; ownership passes. */
        List<ByteBuf> takePieces() {
            List<ByteBuf> taken = List.copyOf(pieces);
            pieces.clear();
            return taken;
        }

        void release() {
            pieces.forEach(ByteBuf::release);
            pieces.clear();
        }
    }
}
