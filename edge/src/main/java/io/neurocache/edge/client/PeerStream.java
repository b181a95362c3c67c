package io.neurocache.edge.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http3.DefaultHttp3Headers;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Exception;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3RequestStreamInboundHandler;
import io.netty.handler.codec.http3.Http3RequestStreamInitializer;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The request stream of one attempt of a call. Confined to the event loop.
 *
 * <p>{@link StreamResponse} has the state of the response.
 */
final class PeerStream extends Http3RequestStreamInboundHandler implements StreamResponse.Receiver {
    private static final OriginOptions.Limits LIMITS = OriginOptions.Limits.defaults();
    private static final EndWithRequest END_WITH_REQUEST = new EndWithRequest();

    private final PeerConnection connection;
    private final PeerCall call;

    private final StreamResponse response;
    private @Nullable QuicStreamChannel channel;
    private long sentNanos;
    private long progressNanos;
    private java.util.concurrent.@Nullable Future<?> timer;

    PeerStream(PeerConnection connection, PeerCall call) {
        this.connection = connection;
        this.call = call;
        this.response =
                new StreamResponse(HttpVersion.HTTP_3, call.request().method(), LIMITS, this);
    }

    /** Opens the stream and sends the request. */
    void open(QuicChannel on) {
        Future<QuicStreamChannel> opening =
                Http3.newRequestStream(
                        on,
                        new Http3RequestStreamInitializer() {
                            @Override
                            protected void initRequestStream(QuicStreamChannel stream) {
                                stream.pipeline().addFirst(END_WITH_REQUEST);
                                stream.pipeline().addLast(PeerStream.this);
                            }
                        });
        opening.addListener((Future<QuicStreamChannel> done) -> opened(done));
    }

    private void opened(Future<QuicStreamChannel> done) {
        if (!done.isSuccess()) {
            notProcessed("cannot open a stream: " + done.cause());
            return;
        }
        QuicStreamChannel stream = done.getNow();
        channel = stream;
        if (response.isOver()) {
            abort(stream);
            return;
        }
        if (call.isPaused()) {
            stream.config().setAutoRead(false);
        }
        sentNanos = System.nanoTime();
        progressNanos = sentNanos;
        arm();
        RequestHead head = call.request();
        String authority =
                head.authority().isEmpty()
                        ? connection.link().peer().hostAndPort()
                        : head.authority();
        Http3Headers section =
                RequestSection.add(new DefaultHttp3Headers(false), head, true, authority, 0);
        stream.writeAndFlush(new DefaultHttp3HeadersFrame(section)).addListener(this::written);
    }

    private void written(Future<? super Void> done) {
        if (!done.isSuccess()) {
            notProcessed("cannot send the request: " + done.cause());
        }
    }

    private PeerOptions.Times times() {
        return connection.link().pool().options().times();
    }

    boolean isPaused() {
        return call.isPaused();
    }

    void setReading(boolean reading) {
        progressNanos = System.nanoTime();
        QuicStreamChannel open = channel;
        if (open != null && !response.isOver()) {
            open.config().setAutoRead(reading);
        }
    }

    /** Cancels the attempt without notifying its call. */
    void cancel() {
        if (!response.isOver()) {
            over(true);
        }
    }

    /** Handles GOAWAY: the peer does not process requests from this stream on. */
    void onGoAway(long firstUnprocessed) {
        QuicStreamChannel open = channel;
        if (open != null && open.streamId() >= firstUnprocessed) {
            notProcessed("the peer is shutting down");
        }
    }

    void connectionLost(String reason) {
        broken(reason);
    }

    @Override
    protected void channelRead(ChannelHandlerContext ctx, Http3HeadersFrame frame) {
        progressNanos = System.nanoTime();
        response.headers(frame.headers(), false);
    }

    @Override
    protected void channelRead(ChannelHandlerContext ctx, Http3DataFrame frame) {
        progressNanos = System.nanoTime();
        response.data(frame.content());
    }

    @Override
    protected void channelInputClosed(ChannelHandlerContext ctx) {
        response.end();
    }

    @Override
    public void interim(ResponseHead head) {
        call.interim(head);
    }

    @Override
    public void head(ResponseHead head, long bodyLength) {
        PeerLink link = connection.link();
        link.pool().tracker().responded(link.peer(), System.nanoTime() - sentNanos);
        call.responseHead(head, bodyLength);
    }

    @Override
    public void data(ByteBuf data) {
        call.data(data);
    }

    @Override
    public void complete(Fields trailers) {
        over(false);
        call.ended(trailers);
    }

    @Override
    public void invalid(Kind kind, String reason) {
        over(true);
        call.attemptFailed(kind, reason);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        broken("the stream was closed");
        ctx.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof QuicStreamResetException reset) {
            if (response.awaitsHead()
                    && reset.applicationProtocolCode()
                            == Http3ErrorCode.H3_REQUEST_REJECTED.code()) {
                notProcessed("the peer rejected the stream");
            } else {
                broken("the peer reset the stream, code " + reset.applicationProtocolCode());
            }
        } else if (cause instanceof Http3Exception) {
            fail(
                    Kind.MALFORMED,
                    "the response is not valid HTTP/3: " + OriginFailure.reason(cause));
        } else {
            broken(OriginFailure.reason(cause));
        }
    }

    /** Ends the attempt because its stream or connection failed. */
    private void broken(String reason) {
        if (response.awaitsHead()) {
            notProcessed(reason);
        } else {
            fail(Kind.TRUNCATED, reason);
        }
    }

    private void notProcessed(String reason) {
        if (!response.isOver()) {
            over(true);
            call.notProcessed(reason);
        }
    }

    private void fail(Kind kind, String reason) {
        if (!response.isOver()) {
            over(true);
            call.attemptFailed(kind, reason);
        }
    }

    private void over(boolean aborts) {
        response.stop();
        if (timer != null) {
            timer.cancel(false);
        }
        QuicStreamChannel open = channel;
        if (open != null && aborts) {
            abort(open);
        }
        connection.ended(this, open != null && aborts);
    }

    /** Asks the peer to stop sending, and closes the stream. */
    private static void abort(QuicStreamChannel stream) {
        int code = Http3ErrorCode.H3_REQUEST_CANCELLED.code();
        var _ = stream.shutdownInput(code);
        if (!stream.isOutputShutdown()) {
            var _ = stream.shutdownOutput(code);
        }
        var _ = stream.close();
    }

    private void arm() {
        long delayNanos = Math.max(1, Math.min(leftNanos(), times().silence().toNanos() / 2));
        timer =
                connection
                        .link()
                        .pool()
                        .loop()
                        .schedule(this::checkSilence, delayNanos, TimeUnit.NANOSECONDS);
    }

    private long allowedNanos() {
        Duration head = call.waitsForClient() ? OriginCall.MAX_STREAM_SILENCE : times().head();
        return (response.awaitsHead() ? head : times().stall()).toNanos();
    }

    private long leftNanos() {
        return progressNanos + allowedNanos() - System.nanoTime();
    }

    private void checkSilence() {
        if (response.isOver()) {
            return;
        }
        if (call.isPaused()) {
            progressNanos = System.nanoTime();
        }
        if (leftNanos() > 0) {
            arm();
            connection.probe();
            return;
        }
        boolean waitsForHead = response.awaitsHead();
        long allowedNanos = allowedNanos();
        if (waitsForHead) {
            PeerLink link = connection.link();
            link.pool().tracker().responded(link.peer(), allowedNanos);
        }
        String wanted = waitsForHead ? "no response within " : "no data within ";
        fail(Kind.TIMEOUT, wanted + TimeUnit.NANOSECONDS.toMillis(allowedNanos) + " ms");
    }

    /**
     * Ends the stream with its first frame, which is the whole request. This saves a packet, and a
     * server that waits for the end of a GET can respond sooner.
     */
    @Sharable
    private static final class EndWithRequest extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
            var _ =
                    message instanceof ByteBuf bytes
                            ? ctx.write(new DefaultQuicStreamFrame(bytes, true), promise)
                            : ctx.write(message, promise);
        }
    }
}
