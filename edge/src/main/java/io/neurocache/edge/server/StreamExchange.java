package io.neurocache.edge.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http3.DefaultHttp3UnknownFrame;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.server.codec.FieldSectionEncoder;
import io.neurocache.edge.server.limits.MemoryBudget;
import org.jspecify.annotations.Nullable;

/** An exchange on a stream of an HTTP/2 or HTTP/3 connection. */
final class StreamExchange extends BaseExchange {
    /** Longer buffers are split, so that progress is visible even if the client reads slowly. */
    private static final int MAX_WRITE_BYTES = 64 << 10;

    /** The objects of a queued frame. */
    private static final int FRAME_BYTES = 256;

    /** Larger objects are not pinned by the queued end of their response, which is a copy. */
    private static final int MAX_PINNED_BYTES = 256 << 10;

    private static final long UNREAD_NANOS = 1_000_000_000;
    private static final long PROBE_NANOS = 2 * UNREAD_NANOS;

    /** The type of an HTTP/3 frame without a meaning (RFC 9114 §7.2.8). */
    private static final long RESERVED_TYPE = 0x1f + 0x21;

    private final RequestStream stream;

    /** That of an HTTP/3 stream. */
    private final @Nullable Channel channel;

    private boolean endSent;

    /** Whether trailers may follow, so that the last byte does not end the stream. */
    private boolean hasTrailers;

    private boolean hasUnchargedView;
    private long pendingBytes;
    private long progressNanos = System.nanoTime();

    StreamExchange(RequestStream stream, RequestHead request, long bodyLength) {
        super(stream.client, stream.share, stream.protocol(), request, bodyLength);
        this.stream = stream;
        this.channel = stream.channel();
        demandChanged();
    }

    @Override
    public boolean isWritable() {
        return !ended() && share.isOpen() && stream.isWritable();
    }

    @Override
    public void consumed(int bytes) {
        stream.consumed(bytes);
    }

    /**
     * Charges an ended response that is not read for the object that it keeps in the slab. Its
     * handler no longer accounts for that.
     */
    void chargeUnread(long nowNanos) {
        if (hasUnchargedView && ended() && isUnread(nowNanos)) {
            hasUnchargedView = false;
            share.charge(Math.min(bodyBytes(), MAX_PINNED_BYTES));
        }
    }

    /**
     * Returns whether to stop the upload. A reset would discard response bytes that are pending.
     */
    boolean isBodyUnwanted() {
        return pendingBytes == 0 && body.tooMuchToDrop();
    }

    /**
     * Returns whether an HTTP/3 client has canceled the response between two writes. Netty does not
     * report that, and queues the next write forever although the stream still shows capacity.
     */
    boolean isCanceled(long nowNanos) {
        return channel != null && isUnread(nowNanos) && channel.bytesBeforeUnwritable() > 0;
    }

    /**
     * Writes a frame that the client ignores to a silent stream, because only a write reveals a
     * cancellation. That is needed if the handler waits for writability, or the client is a peer,
     * whose visitor may have left.
     */
    void probe(long nowNanos) {
        if (nowNanos - progressNanos > PROBE_NANOS
                && pendingBytes == 0
                && !endSent
                && !ended()
                && channel != null
                && (!channel.isWritable() || source() == Outcome.TO_PEER)) {
            pendingBytes++;
            progressNanos = nowNanos;
            var _ =
                    channel.writeAndFlush(
                                    new DefaultHttp3UnknownFrame(
                                            RESERVED_TYPE, Unpooled.EMPTY_BUFFER))
                            .addListener(done -> written(done.isSuccess(), 1, 0));
        }
    }

    private boolean isUnread(long nowNanos) {
        return pendingBytes > 0 && nowNanos - progressNanos > UNREAD_NANOS;
    }

    /** Returns whether bytes are pending and the client has read nothing for too long. */
    boolean stalled(long nowNanos) {
        return pendingBytes > 0
                && nowNanos - progressNanos > client.server().timeouts.stalledWrite().toNanos();
    }

    @Override
    void demandChanged() {
        stream.readBody(body.wanted() || body.inputEnded());
    }

    @Override
    void sendInterim(ResponseHead head) {
        stream.head(head.status(), head.fields(), Unpooled.EMPTY_BUFFER, false);
        stream.flushLater();
    }

    @Override
    void sendHead(ResponseHead head, ByteBuf storedFields, BodyKind kind) {
        hasTrailers =
                source() == Outcome.PASS
                        ? HopByHop.acceptsTrailers(request().fields())
                        : head.fields().contains("Trailer") && acceptsTrailers();
        Fields fields = head.fields();
        String altSvc =
                protocol() == HttpVersion.HTTP_2 && secure()
                        ? client.server().altSvc(connection())
                        : null;
        if (altSvc != null) {
            fields = fields.toBuilder().add("alt-svc", altSvc).build();
        }
        if (kind == BodyKind.EMPTY) {
            fields = fields.toBuilder().add("content-length", "0").build();
        }
        endSent = kind == BodyKind.EMPTY || kind == BodyKind.NONE || hasEmptyBody();
        stream.head(head.status(), fields, storedFields, endSent);
        storedFields.release();
        stream.flushLater();
    }

    @Override
    void sendData(ByteBuf data, boolean last) {
        while (data.readableBytes() > MAX_WRITE_BYTES) {
            write(data.readRetainedSlice(MAX_WRITE_BYTES), false);
        }
        endSent = last && !hasTrailers;
        write(data, endSent);
        stream.flushLater();
    }

    private void write(ByteBuf data, boolean last) {
        int bytes = data.readableBytes();
        if (pendingBytes == 0) {
            progressNanos = System.nanoTime();
        }
        pendingBytes += bytes;
        stream.queued(bytes);
        // QUIC queues a copy.
        hasUnchargedView = protocol() != HttpVersion.HTTP_3 && MemoryBudget.viewOf(data) != null;
        int memory = FRAME_BYTES + (hasUnchargedView ? 0 : bytes);
        // A stream that loses is reset soon. Until then it must not have gaps.
        share.charge(memory);
        var _ =
                stream.data(data, last)
                        .addListener(done -> written(done.isSuccess(), bytes, memory));
    }

    /** Subtracts a written buffer from the pending bytes. */
    private void written(boolean isSuccess, int bytes, int memory) {
        pendingBytes -= bytes;
        share.release(memory);
        progressNanos = System.nanoTime();
        if (!isSuccess && !ended()) {
            // The client has closed this stream: nothing more will arrive.
            stream.close();
        } else if (isBodyUnwanted() && !body.inputEnded()) {
            stream.reset(RequestStream.End.UNWANTED);
        }
        stream.queued(-bytes);
    }

    @Override
    void sendEnd(Fields trailers) {
        if (!endSent) {
            endSent = true;
            var _ =
                    trailers.count() == 0 || !acceptsTrailers()
                            ? stream.data(Unpooled.EMPTY_BUFFER, true)
                            : stream.trailers(
                                    FieldSectionEncoder.ofThisLoop()
                                            .section(trailers, Unpooled.EMPTY_BUFFER));
            stream.flushLater();
        }
    }

    /** Chromium often fails a response with trailers over HTTP/3. Peers rely on them. */
    private boolean acceptsTrailers() {
        return protocol() != HttpVersion.HTTP_3
                || source() == Outcome.TO_PEER
                || HopByHop.acceptsTrailers(request().fields());
    }

    @Override
    void sendAbort() {
        stream.reset(RequestStream.End.ABORTED);
    }

    @Override
    void responseEnded(boolean wasComplete) {
        demandChanged();
    }
}
