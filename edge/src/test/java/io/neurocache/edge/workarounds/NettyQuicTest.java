package io.neurocache.edge.workarounds;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ServerConnectionHandler;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.InsecureQuicTokenHandler;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.neurocache.edge.workarounds.QuicPair.Ends;
import io.neurocache.loops.Handlers;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Shows behavior of Netty's QUIC codec and of quiche that we work around. A failure after an
 * upgrade means that a workaround may no longer be needed; docs/internals/workarounds.md names it.
 */
@Tag("long")
class NettyQuicTest {
    private final QuicPair pair = new QuicPair();

    @BeforeAll
    static void needsTheNativeLibrary() {
        assumeTrue(Quic.isAvailable());
    }

    @AfterEach
    void close() {
        pair.close();
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void lateCancellationLeaksStreamCredit(boolean cancels, int granted) {
        QuicChannel client = pair.connect(pair.server().initialMaxStreamsBidirectional(1));
        Ends stream = pair.open(client, last("request"));
        var _ = stream.server().writeAndFlush(last("response"));
        if (cancels) {
            var _ = stream.client().shutdownInput(0);
        }
        pair.exchange();

        assertThat(client.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL)).isEqualTo(granted);
    }

    @Test
    void aTruncatedHttp3FrameIsNotReported() {
        List<Object> frames = new ArrayList<>();
        var codec = new Http3ServerConnectionHandler(Handlers.onRead(frames::add));
        QuicChannel client = pair.connect(pair.server().handler(codec));
        // These are the headers of a POST, and a DATA frame that lacks the second of its two bytes.
        byte[] request = HexFormat.of().parseHex("01080000d4d7c1500161" + "000261");
        pair.open(client, new DefaultQuicStreamFrame(Unpooled.wrappedBuffer(request), true));

        assertThat(frames).last().isInstanceOf(Http3DataFrame.class);
        assertThat(pair.serverEvents)
                .contains(ChannelInputShutdownEvent.INSTANCE)
                .noneMatch(Throwable.class::isInstance);
        assertThat(client.isActive()).isTrue();
    }

    @Test
    void invalidHttp3InputCausesArbitraryOrRepeatedErrors() {
        List<Throwable> errors = new ArrayList<>();
        var streams =
                Handlers.onInit(stream -> stream.pipeline().addLast(Handlers.onError(errors::add)));
        QuicChannel client =
                pair.connect(pair.server().handler(new Http3ServerConnectionHandler(streams)));
        // These are the headers of a POST with a Content-Length of 1, and three larger DATA frames.
        String tooLong = "010b0000d4d7c1500161540131" + "00026161".repeat(3);
        // This HEADERS frame ends in the middle of the QPACK prefix.
        byte[] request = HexFormat.of().parseHex(tooLong + "010100");
        pair.open(client, new DefaultQuicStreamFrame(Unpooled.wrappedBuffer(request), false));

        assertThat(errors)
                .hasSizeGreaterThan(3)
                .anyMatch(error -> error.getCause() instanceof IndexOutOfBoundsException);
    }

    @Test
    void stopSendingIsNotReportedAndTheNextWriteNeverCompletes() {
        Ends stream = pair.open(pair.connect(pair.server()), last("request"));
        pair.serverEvents.clear();
        var _ = stream.client().shutdownInput(0);
        pair.exchange();

        ChannelFuture write = stream.server().writeAndFlush(part("response"));
        pair.exchange();

        assertThat(pair.serverEvents).isEmpty();
        assertThat(write.isDone()).isFalse();
        assertThat(stream.server().bytesBeforeUnwritable()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void aLossIsNotDetectedAfterThePortChanges(boolean changesPort, boolean arrives) {
        QuicChannel client = pair.connect(pair.server());
        Ends stream = pair.open(client, last("request"));
        var _ = stream.server().writeAndFlush(last("response"));
        pair.serverSocket.releaseOutbound();
        if (changesPort) {
            pair.visibleClient = new InetSocketAddress(QuicPair.CLIENT.getAddress(), 3);
        }

        for (int i = 0; i < 8; i++) {
            Ends later = pair.open(client, last("request"));
            var _ = later.server().writeAndFlush(last("response"));
            pair.exchange();
            assertThat(later.client().isInputShutdown()).isTrue();
        }

        assertThat(stream.client().isInputShutdown()).isEqualTo(arrives);
    }

    @Test
    void eachWriteOutsideAReadIsSentImmediately() {
        Ends stream = pair.open(pair.connect(pair.server()), last("request"));

        var _ = stream.server().write(part("headers"));
        var _ = stream.server().write(last("body"));

        assertThat(pair.serverSocket.outboundMessages()).hasSize(2);
    }

    @Test
    void aStreamWhoseInputWasShutDownNeverCloses() {
        Ends stream = pair.open(pair.connect(pair.server()), part("upload"));
        var _ = stream.server().writeAndFlush(last("response"));
        var _ = stream.server().shutdownInput(0);
        var _ = stream.client().writeAndFlush(last("rest"));
        pair.exchange();

        assertThat(stream.client().isOpen()).isFalse();
        assertThat(stream.server().isOpen()).isTrue();
    }

    @Test
    void aConnectionKeepsAStreamThatClosedWithoutFin() throws ReflectiveOperationException {
        QuicChannel client = pair.connect(pair.server());
        Ends stream = pair.open(client, last("request"));
        var _ = stream.client().shutdownInput(0);
        var _ = stream.client().close();
        pair.exchange();

        Field streams = client.getClass().getDeclaredField("streams");
        streams.setAccessible(true);
        assertThat((Map<?, ?>) streams.get(client)).hasSize(1);
    }

    @Test
    void aUnidirectionalStreamStaysOpenAfterItsFin() {
        List<QuicStreamChannel> accepted = new ArrayList<>();
        QuicChannel client =
                pair.connect(
                        pair.server()
                                .initialMaxStreamsUnidirectional(1)
                                .initialMaxStreamDataUnidirectional(100)
                                .streamHandler(Handlers.<QuicStreamChannel>onInit(accepted::add)));
        var _ =
                client.createStream(QuicStreamType.UNIDIRECTIONAL, null)
                        .resultNow()
                        .writeAndFlush(last("all"));
        pair.exchange();

        assertThat(accepted.getFirst().isInputShutdown()).isTrue();
        assertThat(accepted.getFirst().isOpen()).isTrue();
    }

    @Test
    void aConnectionStaysOpenAfterItsHandshakeHasFailed() {
        pair.listen(pair.server());
        var _ = pair.handshake("unknown");

        assertThat(pair.serverEvents)
                .anyMatch(event ->
                        event instanceof SslHandshakeCompletionEvent done && !done.isSuccess());
        assertThat(pair.serverConnections.getFirst().isOpen()).isTrue();
    }

    @Test
    void repliesGoToTheSenderOfTheLatestDatagram() {
        Ends stream = pair.open(pair.connect(pair.server()), part("upload"));
        var _ = stream.client().writeAndFlush(part("more"));
        ByteBuf copy =
                ((DatagramPacket) pair.clientSocket.outboundMessages().element()).content().copy();
        pair.exchange();
        var stranger = new InetSocketAddress(InetAddress.getLoopbackAddress(), 3);

        pair.serverSocket.writeInbound(new DatagramPacket(copy, QuicPair.SERVER, stranger));
        var _ = stream.server().writeAndFlush(part("response"));

        assertThat(
                        pair.serverSocket.outboundMessages().stream()
                                .map(sent -> ((DatagramPacket) sent).recipient()))
                .contains(stranger);
    }

    @Test
    void aShortInitialPacketGetsALargerReply() {
        pair.listen(pair.server().tokenHandler(InsecureQuicTokenHandler.INSTANCE));
        // This Initial packet has version 1 and an eight-byte destination ID, but no source ID,
        // token or payload.
        byte[] initial =
                HexFormat.of().parseHex("c0" + "00000001" + "080102030405060708" + "000000");

        pair.serverSocket.writeInbound(datagram(initial));

        var reply = (DatagramPacket) pair.serverSocket.outboundMessages().element();
        assertThat(reply.content().readableBytes()).isGreaterThan(initial.length);
    }

    /** The HTTP/3 codec joins the header and the payload of a DATA frame in this way. */
    @Test
    void aFixedCompositeIgnoresTheReaderIndexOfItsParts() {
        ByteBuf frame =
                Unpooled.wrappedUnmodifiableBuffer(bytes("header"), bytes("oldnew").skipBytes(3));
        String payload = US_ASCII.decode(frame.nioBuffers()[1]).toString();
        frame.release();

        assertThat(payload).isEqualTo("old");
    }

    private static DatagramPacket datagram(byte[] content) {
        return new DatagramPacket(
                Unpooled.wrappedBuffer(content), QuicPair.SERVER, QuicPair.CLIENT);
    }

    private static QuicStreamFrame part(String text) {
        return new DefaultQuicStreamFrame(bytes(text), false);
    }

    private static QuicStreamFrame last(String text) {
        return new DefaultQuicStreamFrame(bytes(text), true);
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, US_ASCII);
    }
}
