package io.neurocache.edge;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerClient;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.exchange.Purpose;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** The origin and a peer of a node. They respond step by step, as the test decides. */
final class SimulatedUpstreams implements OriginClient, PeerClient {
    /** The member ID of the peer. */
    static final int PEER = 2;

    private static final int CHUNK_BYTES = 300 * 1024;

    private static final List<OriginFailure.Kind> KINDS =
            List.of(
                    OriginFailure.Kind.UNREACHABLE,
                    OriginFailure.Kind.CLOSED,
                    OriginFailure.Kind.TIMEOUT,
                    OriginFailure.Kind.MALFORMED,
                    OriginFailure.Kind.TRUNCATED,
                    OriginFailure.Kind.OVERLOADED);

    private final Random random;
    private final SimulatedSite site;
    private final Set<String> endings;
    private final List<Call> calls = new ArrayList<>();
    private final List<ByteBuf> buffers = new ArrayList<>();
    private int requests;

    /**
     * Creates upstreams.
     *
     * @param endings receives the final state and the outcome of each call
     */
    SimulatedUpstreams(Random random, SimulatedSite site, Set<String> endings) {
        this.random = random;
        this.site = site;
        this.endings = endings;
    }

    /** Lets one call make progress or fail. Returns false if no call is open. */
    boolean step(boolean mayFail) {
        List<Call> open = calls.stream().filter(call -> !call.isPaused).toList();
        if (open.isEmpty()) {
            return false;
        }
        open.get(random.nextInt(open.size())).step(mayFail);
        return true;
    }

    /** Returns the number of requests that the upstreams have received. */
    int requests() {
        return requests;
    }

    boolean isIdle() {
        return calls.isEmpty();
    }

    void assertReleased() {
        buffers.forEach(buffer -> assertEquals(0, buffer.refCnt(), "a buffer was not released"));
    }

    @Override
    public OriginCall send(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        if (caller.purpose() == Purpose.READ_AHEAD) {
            endings.add("read ahead");
        }
        return new Call(head, listener, false);
    }

    @Override
    public OriginCall fetch(
            EventLoop loop,
            PeerAddress peer,
            RequestHead request,
            Object client,
            OriginListener listener) {
        return new Call(request, listener, true);
    }

    @Override
    public boolean isFailing(OriginGroup group) {
        return random.nextInt(4) == 0;
    }

    @Override
    public boolean takeRetry(OriginGroup group) {
        return random.nextBoolean();
    }

    @Override
    public List<PeerAddress> order(Collection<PeerAddress> peers) {
        return List.copyOf(peers);
    }

    @Override
    public boolean isBackingOff(PeerAddress peer) {
        return false;
    }

    @Override
    public void retain(Collection<PeerAddress> members) {}

    private final class Call implements OriginCall {
        private final RequestHead request;
        private final OriginListener listener;
        private final boolean isPeer;
        private final SimulatedSite.Response response;
        private String state = "before the head";
        private boolean isPaused;
        private int sent;

        /**
         * Captures the response immediately, even if the page changes before the response is sent.
         */
        Call(RequestHead request, OriginListener listener, boolean isPeer) {
            this.request = request;
            this.listener = listener;
            this.isPeer = isPeer;
            this.response = site.respond(request);
            calls.add(this);
            requests++;
        }

        void step(boolean mayFail) {
            if (mayFail && random.nextInt(10) == 0) {
                end("failed");
                site.trouble(request.target());
                OriginFailure.Kind kind = KINDS.get(random.nextInt(KINDS.size()));
                listener.failed(new OriginFailure(kind, "origin", "test"));
            } else if (state.equals("before the head")) {
                head();
            } else if (sent < response.body().length) {
                int bytes = Math.min(CHUNK_BYTES, response.body().length - sent);
                bytes = bytes > 1 && random.nextBoolean() ? bytes / 2 : bytes;
                ByteBuf data = Unpooled.copiedBuffer(response.body(), sent, bytes);
                buffers.add(data);
                sent += bytes;
                listener.data(data);
            } else {
                end("done");
                listener.end(Fields.EMPTY);
            }
        }

        private void head() {
            if (random.nextInt(10) == 0) {
                listener.interim(new ResponseHead(103, Fields.of("Link", "</s.css>")));
                return;
            }
            if ("only-if-cached".equals(request.fields().first("Cache-Control"))) {
                // A 504 without the peer header means that the peer does not have the object.
                listener.head(new ResponseHead(504, Fields.EMPTY), 0);
                return;
            }
            state = response.isStorable() ? "while storing" : "while passing";
            Fields.Builder fields = response.head().fields().toBuilder();
            if (isPeer) {
                PeerResponseInfo info = PeerResponseInfo.relayedBy(PEER);
                fields.set(PeerRequestInfo.NAME, info.fieldValue());
            }
            long length = response.hasLength() ? response.body().length : -1;
            listener.head(new ResponseHead(response.head().status(), fields.build()), length);
        }

        private void end(String how) {
            calls.remove(this);
            endings.add(how + " " + state);
        }

        @Override
        public void pause() {
            isPaused = true;
        }

        @Override
        public void resume() {
            isPaused = false;
        }

        @Override
        public String upstream() {
            return "test";
        }

        @Override
        public void cancel() {
            if (calls.contains(this)) {
                end("canceled");
            }
        }
    }
}
