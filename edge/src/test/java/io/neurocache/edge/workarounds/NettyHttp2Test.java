package io.neurocache.edge.workarounds;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DecoratingHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Shows behavior of Netty's HTTP/2 server that we work around. A failure after an upgrade means
 * that a workaround may no longer be needed; docs/internals/workarounds.md names it.
 */
class NettyHttp2Test {
    private static final long CANCEL = Http2Error.CANCEL.code();

    /** The GET request {@code http://a/} in HPACK. */
    private static final byte[] REQUEST = HexFormat.of().parseHex("828684010161");

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Http2ConnectionHandlerBuilder builder =
            new Http2ConnectionHandlerBuilder()
                    .server(true)
                    .frameListener(new Http2FrameAdapter())
                    .gracefulShutdownTimeoutMillis(0);

    @AfterEach
    void release() {
        channel.finishAndReleaseAll();
    }

    /** {@code Http2Connection} discards this chain, and must replace each protection in it. */
    @Test
    void theDiscardedDecoderHasOnlyKnownProtections() throws ReflectiveOperationException {
        Field delegate = DecoratingHttp2ConnectionDecoder.class.getDeclaredField("delegate");
        Field reader = DefaultHttp2ConnectionDecoder.class.getDeclaredField("frameReader");
        delegate.setAccessible(true);
        reader.setAccessible(true);
        List<Object> chain = new ArrayList<>(List.of(start().decoder()));
        while (chain.getLast() instanceof DecoratingHttp2ConnectionDecoder decorator) {
            chain.add(delegate.get(decorator));
        }
        chain.add(reader.get(chain.getLast()));

        assertThat(chain.stream().map(each -> each.getClass().getSimpleName()))
                .containsExactly(
                        "Http2MaxRstFrameDecoder",
                        "Http2EmptyDataFrameConnectionDecoder",
                        "DefaultHttp2ConnectionDecoder",
                        "DefaultHttp2FrameReader");
    }

    /** Netty also adds protections as constructor arguments, which older constructors turn off. */
    @Test
    void theDecoderHasOnlyKnownOptions() {
        assertThat(DefaultHttp2ConnectionDecoder.class.getConstructors())
                .allMatch(constructor -> constructor.getParameterCount() <= 8);
        assertThat(DefaultHttp2FrameReader.class.getConstructors())
                .allMatch(constructor -> constructor.getParameterCount() <= 2);
    }

    @Test
    void countsTheResetsOfStreamsThatAlreadyHaveAResponse() {
        builder.decoderEnforceMaxRstFramesPerWindow(1, Integer.MAX_VALUE);
        Http2ConnectionHandler server = start();
        for (int stream : List.of(1, 3)) {
            receiveRequest(stream);
            respond(server, stream);
            receive(Http2FrameTypes.RST_STREAM, 0, stream, new byte[] {0, 0, 0, (byte) CANCEL});
        }

        assertThat(sentFrameTypes()).contains(Http2FrameTypes.GO_AWAY);
    }

    @Test
    void onlyResetsAStreamThatIsOpenedOutOfOrder() {
        start();
        receiveRequest(3);
        receiveRequest(1);

        assertThat(sentFrameTypes()).containsExactly(Http2FrameTypes.RST_STREAM);
    }

    @Test
    void treatsEachFrameAfterItsOwnResetAsAnError() {
        Http2ConnectionHandler server = start();
        receiveRequest(1);
        var _ = server.resetStream(context(), 1, CANCEL, channel.newPromise());
        assertThat(sentFrameTypes()).containsExactly(Http2FrameTypes.RST_STREAM);

        receive(Http2FrameTypes.DATA, 0, 1, new byte[1]);
        receive(Http2FrameTypes.DATA, 0, 1, new byte[1]);

        assertThat(sentFrameTypes())
                .containsExactly(Http2FrameTypes.RST_STREAM, Http2FrameTypes.RST_STREAM);
    }

    @Test
    void countsTheServersOwnErrorsAgainstTheClient() {
        builder.encoderEnforceMaxRstFramesPerWindow(1, Integer.MAX_VALUE);
        Http2ConnectionHandler server = start();
        for (int stream : List.of(1, 3)) {
            receiveRequest(stream);
            var _ =
                    server.encoder()
                            .writeRstStream(
                                    context(),
                                    stream,
                                    Http2Error.INTERNAL_ERROR.code(),
                                    channel.newPromise());
        }

        assertThat(sentFrameTypes()).contains(Http2FrameTypes.GO_AWAY);
    }

    @Test
    void keepsPendingDataUntilTheResetHasBeenWritten() {
        Http2ConnectionHandler server = start();
        receiveRequest(1);
        respond(server, 1);
        ByteBuf data = Unpooled.buffer().writeByte(1);
        var _ = server.encoder().writeData(context(), 1, data, 0, false, channel.newPromise());

        var _ = server.resetStream(context(), 1, CANCEL, channel.newPromise());

        assertThat(data.refCnt()).isOne();
    }

    /** This test covers Netty's client, which has a channel for each stream. */
    @Test
    void closeSendsNoResetWhileBlockedByFlowControl() {
        channel.pipeline()
                .addLast(
                        Http2FrameCodecBuilder.forClient().build(),
                        new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
        receive(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
        Http2StreamChannel stream =
                new Http2StreamChannelBootstrap(channel)
                        .handler(new ChannelInboundHandlerAdapter())
                        .open()
                        .getNow();
        var _ =
                stream.write(
                        new DefaultHttp2HeadersFrame(
                                new DefaultHttp2Headers().method("PUT").scheme("http").path("/")));
        ByteBuf body = Unpooled.wrappedBuffer(new byte[Http2CodecUtil.DEFAULT_WINDOW_SIZE + 1]);
        var _ = stream.writeAndFlush(new DefaultHttp2DataFrame(body, true));
        byte[] status200 = {(byte) 0x88};
        receive(
                Http2FrameTypes.HEADERS,
                Http2Flags.END_HEADERS | Http2Flags.END_STREAM,
                stream.stream().id(),
                status200);
        channel.releaseOutbound();

        var _ = stream.close();

        assertThat(sentFrameTypes()).isEmpty();
        assertThat(body.refCnt()).isPositive();
    }

    private Http2ConnectionHandler start() {
        Http2ConnectionHandler server = builder.build();
        channel.pipeline().addLast(server);
        channel.writeInbound(Http2CodecUtil.connectionPrefaceBuf());
        receive(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
        channel.releaseOutbound();
        return server;
    }

    private ChannelHandlerContext context() {
        return channel.pipeline().firstContext();
    }

    private void respond(Http2ConnectionHandler server, int stream) {
        var _ =
                server.encoder()
                        .writeHeaders(
                                context(),
                                stream,
                                new DefaultHttp2Headers().status("200"),
                                0,
                                false,
                                channel.newPromise());
    }

    private void receiveRequest(int stream) {
        receive(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, REQUEST);
    }

    private void receive(byte type, int flags, int stream, byte[] payload) {
        channel.writeInbound(
                Unpooled.buffer()
                        .writeMedium(payload.length)
                        .writeByte(type)
                        .writeByte(flags)
                        .writeInt(stream)
                        .writeBytes(payload));
    }

    /** Returns the types of the frames that were sent since the last call. */
    private List<Byte> sentFrameTypes() {
        channel.flush();
        ByteBuf frames = Unpooled.buffer();
        channel.outboundMessages().forEach(part -> frames.writeBytes((ByteBuf) part));
        channel.releaseOutbound();
        List<Byte> types = new ArrayList<>();
        for (int at = 0;
                at < frames.writerIndex();
                at += Http2CodecUtil.FRAME_HEADER_LENGTH + frames.getUnsignedMedium(at)) {
            types.add(frames.getByte(at + 3));
        }
        frames.release();
        return types;
    }
}
