package io.neurocache.edge.handler.write;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.http.UploadStep.Kind;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StagedPutResolver;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StagedPuts.Staged;
import io.neurocache.slab.SlabWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Replicates an uploaded object to a second node, where it is staged (stored but not yet visible)
 * until the PUT is confirmed. This class implements both sides of the protocol. Because requests
 * between nodes have no body, the second node pulls the object from the first:
 *
 * <pre>
 * first node                               second node
 *     |-- COPY ------------------------------->|
 *     |<------------------------ READ_STAGED --|
 *     |-- the object, with its checksum ------>|  stages it
 *     |<-------- a dot for every 64 KiB, then the result in a trailer
 *     |   the log entry names both nodes       |
 *     |-- PUBLISH or DROP -------------------->|
 * </pre>
 *
 * <p>An instance handles one version of one key and is confined to a single event loop.
 */
final class UploadCopies {
    /** How long to keep retrying unreachable peers, which may still be starting or connecting. */
    private static final Duration RETRY_FOR = Duration.ofSeconds(10);

    private static final long RETRY_MILLIS = 200;
    private static final int PROGRESS_BYTES = 64 << 10;
    private static final String RESULT = "NeuroCache-Copy";
    private static final String STAGED = "staged";
    private static final String FULL = "full";
    private static final String FAILED = "failed";

    private final EdgeContext context;
    private final ResponseStore store;
    private final StagedPuts stagedPuts;
    private final StagedPutResolver resolver;
    private final UpstreamSelector upstreams;
    private final SyntheticResponses responses;
    private final EventLoop loop;
    private final String key;
    private final long version;

    /** Creates an instance for each uploaded version and supplies its dependencies. */
    interface Factory {
        UploadCopies create(EventLoop loop, String key, long version);
    }

    /** The outcome of an attempt to store a second copy. */
    sealed interface Result {
        /** The given peer has staged a copy. */
        record Copied(Peer peer) implements Result {}

        /** No other node is in service. */
        record Alone() implements Result {}

        /** No peer has space for a copy. */
        record Full() implements Result {}

        /**
         * No copy was made. Either the peers are not known yet, or at least one peer was
         * unreachable or could not write to its disk.
         */
        record Unreachable() implements Result {}
    }

    UploadCopies(
            EdgeContext context,
            ResponseStore store,
            StagedPuts stagedPuts,
            StagedPutResolver resolver,
            UpstreamSelector upstreams,
            SyntheticResponses responses,
            EventLoop loop,
            String key,
            long version) {
        this.context = context;
        this.store = store;
        this.stagedPuts = stagedPuts;
        this.resolver = resolver;
        this.upstreams = upstreams;
        this.responses = responses;
        this.loop = loop;
        this.key = key;
        this.version = version;
    }

    /** Asks each peer in turn to copy the locally staged object, until a peer succeeds. */
    void copy(Consumer<Result> done) {
        copy(context.clock().nanoTime() + RETRY_FOR.toNanos(), done);
    }

    private void copy(long deadlineNanos, Consumer<Result> done) {
        List<Peer> peers = upstreams.rankedPeers(key);
        // Accept a single copy only while this node holds a lease from the leader. Without a lease,
        // the node might not know its peers yet and might still have to clear its cache.
        if (peers.isEmpty() && hasLease()) {
            boolean isStaged = stagedPuts.find(key, version) != null;
            done.accept(isStaged ? new Result.Alone() : new Result.Unreachable());
            return;
        }
        copy(
                peers,
                !peers.isEmpty(),
                result -> {
                    if (result instanceof Result.Unreachable
                            && deadlineNanos - context.clock().nanoTime() > 0
                            && (peers.isEmpty() || hasLease())) {
                        Runnable again = () -> copy(deadlineNanos, done);
                        var _ = loop.schedule(again, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    } else {
                        done.accept(result);
                    }
                });
    }

    private boolean hasLease() {
        return context.cluster().isLeased(context.cluster().appliedIndex());
    }

    private void copy(List<Peer> peers, boolean wereFull, Consumer<Result> done) {
        if (peers.isEmpty()) {
            done.accept(wereFull ? new Result.Full() : new Result.Unreachable());
            return;
        }
        ask(
                peers.getFirst(),
                Kind.COPY,
                0,
                new Reply(result -> {
                    if (result.equals(STAGED)) {
                        done.accept(new Result.Copied(peers.getFirst()));
                    } else {
                        copy(peers.subList(1, peers.size()), wereFull && result.equals(FULL), done);
                    }
                }));
    }

    /**
     * Tells the second node to publish or drop its copy. If the message is lost, that node
     * determines the outcome on its own.
     */
    void tell(Peer peer, Kind kind, long index) {
        ask(peer, kind, index, new Reply(_ -> {}));
    }

    private void ask(Peer peer, Kind kind, long index, OriginListener listener) {
        upstreams.ask(loop, peer, key, new UploadStep(kind, version, index), listener);
    }

    /** Handles a COPY, PUBLISH or DROP request from the first node. */
    void handle(Exchange exchange, UploadStep step) {
        if (step.kind() == Kind.COPY) {
            new SecondCopy(exchange).start();
            return;
        }
        Staged staged = stagedPuts.find(key, version);
        if (staged != null && step.kind() == Kind.PUBLISH) {
            store.change(
                    CacheKey.bytes(key),
                    () -> resolver.publish(staged, step.index()),
                    loop,
                    () -> {});
        } else if (staged != null) {
            stagedPuts.drop(staged);
        }
        responses.empty(exchange, 204, Fields.EMPTY);
    }

    /** Reads the result from the response trailers and passes it to a callback. */
    private record Reply(Consumer<String> done) implements OriginListener {
        @Override
        public void head(ResponseHead head, long bodyLength) {}

        @Override
        public void data(ByteBuf data) {
            data.release();
        }

        @Override
        public void end(Fields trailers) {
            done.accept(Objects.requireNonNullElse(trailers.first(RESULT), FAILED));
        }

        @Override
        public void failed(OriginFailure failure) {
            done.accept(FAILED);
        }
    }

    /** Fetches and stages the uploaded object on the second node. */
    private final class SecondCopy implements UploadDownload.Target {
        private final Exchange exchange;
        private long reportedBytes;

        SecondCopy(Exchange exchange) {
            this.exchange = exchange;
        }

        void start() {
            exchange.respond(new ResponseHead(202, Fields.EMPTY), Unpooled.EMPTY_BUFFER, true);
            PeerRequestInfo requester = PeerRequestInfo.of(exchange.request().fields());
            Peer peer = requester == null ? null : upstreams.peer(requester.member());
            if (peer == null) {
                ended(UploadDownload.Result.FAILED);
                return;
            }
            UploadDownload download =
                    new UploadDownload(context, store, upstreams, loop, key, this);
            download.start(peer, new UploadStep(Kind.READ_STAGED, version, 0));
            exchange.setListener(_ -> download.close());
        }

        @Override
        public long begin(PeerResponseInfo info, long[] tags) {
            return context.cluster().appliedIndex();
        }

        @Override
        public void received(long bytes) {
            if (bytes - reportedBytes >= PROGRESS_BYTES && exchange.isWritable()) {
                reportedBytes = bytes;
                // Send a byte to show progress, because the first node abandons a stalled response.
                exchange.writeBody(Unpooled.wrappedBuffer(new byte[] {'.'}));
            }
        }

        @Override
        public boolean store(SlabWriter object, byte[] meta) {
            return stagedPuts.stage(key, version, object, meta) != null;
        }

        @Override
        public void ended(UploadDownload.Result result) {
            String text =
                    switch (result) {
                        case STORED -> STAGED;
                        case NOT_STORED -> store.isWritable(CacheKey.bytes(key)) ? FULL : FAILED;
                        case FAILED -> FAILED;
                    };
            exchange.finish(Fields.of(RESULT, text));
        }
    }
}
