package io.neurocache.edge.handler.write;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.UploadStep;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.coherence.TagHashes;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.BodyWriter;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.slab.SlabWriter;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Downloads an uploaded object from a peer into local storage and verifies its checksum. It is used
 * both to make the second copy during a PUT and to replace lost copies.
 *
 * <p>An instance is confined to a single event loop.
 */
final class UploadDownload implements OriginListener {
    private final SteadyClock clock;
    private final EdgeCounters counters;
    private final Limits limits;
    private final ResponseStore store;
    private final UpstreamSelector upstreams;

    private final EventLoop loop;
    private final String key;
    private final Target target;
    private @Nullable OriginCall call;
    private @Nullable BodyWriter writer;
    private byte[] meta = {};
    private OptionalInt checksum = OptionalInt.empty();
    private volatile boolean isStored;

    /** The outcome of a download. */
    enum Result {
        STORED,
        /** The copy was not stored because there was no space or the {@link Target} declined it. */
        NOT_STORED,
        /** The peer did not send an intact copy, or this node's disk stalled. */
        FAILED
    }

    /** Receives the download's progress and decides how the copy is stored. */
    interface Target {
        /**
         * Called when the response headers have arrived. Returns the log index to store with the
         * copy, so that only purges with a higher index apply to the copy.
         */
        long begin(PeerResponseInfo info, long[] tags);

        /** Called with the number of body bytes that have arrived so far. */
        default void received(long bytes) {}

        /** Commits the verified body on a disk thread, and returns whether that succeeded. */
        boolean store(SlabWriter object, byte[] meta);

        /** Called once when the download ends, unless the download was closed first. */
        void ended(Result result);
    }

    UploadDownload(
            EdgeContext context,
            ResponseStore store,
            UpstreamSelector upstreams,
            EventLoop loop,
            String key,
            Target target) {
        this.clock = context.clock();
        this.counters = context.counters();
        this.limits = context.limits();
        this.store = store;
        this.upstreams = upstreams;
        this.loop = loop;
        this.key = key;
        this.target = target;
    }

    void start(Peer peer, UploadStep read) {
        call = upstreams.ask(loop, peer, key, read, this);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        PeerResponseInfo info = PeerResponseInfo.of(head.fields());
        if (info == null || !info.isUpload() || info.checksum().isEmpty() || head.status() != 200) {
            finish(Result.FAILED);
        } else if (bodyLength > store.maxBodyBytes(limits)) {
            finish(Result.NOT_STORED);
        } else {
            long now = clock.millis();
            Storability.Store upload =
                    Storability.ofUpload(head, new ResponseTimes(now, now, clock.wallMillis()));
            Fields fields =
                    upload.head().fields().toBuilder()
                            .remove("Content-Length")
                            .remove(PeerRequestInfo.NAME)
                            .remove(TagHashes.FIELD)
                            .build();
            long[] tags = TagHashes.ofPeer(head.fields());
            meta =
                    StoredHead.encodeUpload(
                            upload.freshness(), target.begin(info, tags), fields, tags);
            checksum = info.checksum();
            writer =
                    new BodyWriter(
                            store, CacheKey.bytes(key), null, bodyLength, loop, this::written);
        }
    }

    @Override
    public void data(ByteBuf data) {
        BodyWriter open = Objects.requireNonNull(writer);
        open.append(data);
        if (open.isFull()) {
            Objects.requireNonNull(call).pause();
        }
        target.received(open.received());
    }

    @Override
    public void end(Fields trailers) {
        Objects.requireNonNull(writer)
                .finish(object -> isStored = isIntact(object) && target.store(object, meta));
    }

    private boolean isIntact(SlabWriter object) {
        return checksum.equals(OptionalInt.of(object.checksum()));
    }

    private void written() {
        BodyWriter open = Objects.requireNonNull(writer);
        if (open.isActive()) {
            if (!open.isFull()) {
                Objects.requireNonNull(call).resume();
            }
        } else if (open.wasInterrupted()) {
            finish(Result.FAILED);
        } else if (!open.isDone() || isIntact(open.slabWriter())) {
            finish(isStored ? Result.STORED : Result.NOT_STORED);
        } else {
            counters.peerMismatches.increment();
            finish(Result.FAILED);
        }
    }

    @Override
    public void failed(OriginFailure failure) {
        finish(Result.FAILED);
    }

    private void finish(Result result) {
        close();
        target.ended(result);
    }

    /** Cancels the request, and drops the copy unless it has been committed. */
    void close() {
        if (call != null) {
            call.cancel();
        }
        if (writer != null) {
            writer.close();
        }
    }
}
