package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicStreamFrame;
import io.neurocache.edge.workarounds.QuicPair;
import io.neurocache.edge.workarounds.QuicPair.Ends;
import io.neurocache.loops.Handlers;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens to a QUIC connection when the address of its client changes. */
@Tag("long")
class QuicAddressGuardTest {
    private static final InetSocketAddress ELSEWHERE =
            new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 3);

    private final QuicPair pair = new QuicPair();
    private QuicChannel client;
    private Ends stream;
    private long nanos;
    private int moves;

    @BeforeEach
    void connect() {
        assumeTrue(Quic.isAvailable());
        client = pair.connect(pair.server());
        ChannelPipeline socket = pair.serverSocket.pipeline();
        socket.addFirst(new QuicAddressGuard(socket.last(), () -> nanos));
        stream = pair.open(client, frame(false));
        var counter =
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                        moves += event == QuicRoute.Moved.EVENT ? 1 : 0;
                    }
                };
        stream.server().parent().pipeline().addFirst(counter);
    }

    @AfterEach
    void close() {
        pair.close();
    }

    @Test
    void aResponseSentToTheOldPortIsRetransmitted() {
        var _ = stream.server().writeAndFlush(frame(true));
        pair.serverSocket.releaseOutbound();
        changePort(3);

        // Acknowledgments of later packets reveal the loss without any timer (RFC 9002 §6.1.1).
        for (int i = 0; i < 8; i++) {
            var _ = pair.open(client, frame(true)).server().writeAndFlush(frame(true));
            pair.exchange();
        }

        assertThat(stream.client().isInputShutdown()).isTrue();
    }

    @Test
    void responsesFollowEachPortChange() {
        int original = pair.visibleClient.getPort();
        for (int port : List.of(3, 4, 5, 6, original, 3)) {
            changePort(port);
            var _ = pair.open(client, frame(true)).server().writeAndFlush(frame(true));

            assertThat(recipients()).containsOnly(pair.visibleClient);
            pair.exchange();
        }
    }

    @Test
    void packetsSentDuringAReadGoToTheNewPort() {
        QuicChannel connection = stream.server().parent();
        useSegments();
        stream.server()
                .pipeline()
                .addLast(
                        Handlers.onRead(_ -> {
                            var _ = stream.server().write(Unpooled.wrappedBuffer(new byte[5_000]));
                            var _ = connection.close();
                        }));
        changePort(3);

        var _ = stream.client().writeAndFlush(frame(true));
        pair.deliverToServer();

        assertThat(recipients()).containsOnly(pair.visibleClient);
        assertThat(pair.serverSocket.outboundMessages())
                .hasAtLeastOneElementOfType(SegmentedDatagramPacket.class);
    }

    @Test
    void aNewIpAddressGetsCopiesOfThePacketsToTheCurrentPort() {
        changePort(3);
        pair.open(client, frame(true));
        InetSocketAddress old = pair.visibleClient;

        sendFrom(ELSEWHERE);
        var _ = stream.server().writeAndFlush(frame(true));

        assertThat(bytesTo(ELSEWHERE)).isPositive().isEqualTo(bytesTo(old));
        assertThat(moves).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewIpAddressGetsNoMoreThanItsAllowance(boolean isSegmented) {
        if (isSegmented) {
            useSegments();
        }
        InetSocketAddress old = pair.visibleClient;

        int sentBytes = sendFrom(ELSEWHERE);
        var _ = stream.server().writeAndFlush(Unpooled.wrappedBuffer(new byte[10_000]));

        assertThat(bytesTo(old)).isGreaterThan(10_000);
        assertThat(bytesTo(ELSEWHERE)).isBetween(2_400, 3_600 + 3 * sentBytes);
        assertThat(route().hasExceededAllowance()).isTrue();
    }

    @Test
    void aClientCannotPassItsAllowanceOnToAThirdAddress() {
        var victim = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.2"), 3);
        sendFrom(ELSEWHERE);

        sendFrom(victim);
        var _ = stream.server().writeAndFlush(frame(true));

        assertThat(bytesTo(victim)).isZero();
    }

    @Test
    void aConnectionIsAbandonedOnceItsOldAddressHasFallenSilent() {
        sendFrom(ELSEWHERE);

        assertThat(route().isAbandoned(QuicRoute.REORDERING_NANOS - 1)).isFalse();
        assertThat(route().isAbandoned(QuicRoute.REORDERING_NANOS)).isTrue();
    }

    @Test
    void aCopyThatOvertakesItsOriginalDoesNotEndADownload() {
        DatagramPacket copy = copyOfNextPacket();
        pair.serverSocket.writeInbound(
                new DatagramPacket(copy.content(), copy.recipient(), ELSEWHERE));
        pair.exchange();

        var _ = stream.server().writeAndFlush(Unpooled.wrappedBuffer(new byte[100_000]));
        var _ = stream.server().writeAndFlush(frame(true));
        pair.exchange();

        assertThat(stream.client().isInputShutdown()).isTrue();
        assertThat(route().isAbandoned(TimeUnit.HOURS.toNanos(1))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplayOrForgeryFromAnotherIpAddressChangesNothing(boolean isReplay) {
        DatagramPacket copy = copyOfNextPacket();
        if (isReplay) {
            pair.exchange();
        } else {
            int last = copy.content().writerIndex() - 1;
            copy.content().setByte(last, ~copy.content().getByte(last));
        }

        pair.serverSocket.writeInbound(
                new DatagramPacket(copy.content(), copy.recipient(), ELSEWHERE));
        var _ = stream.server().writeAndFlush(frame(true));

        assertThat(recipients()).containsOnly(pair.visibleClient);
        assertThat(moves).isZero();
        assertThat(route().isAbandoned(TimeUnit.HOURS.toNanos(1))).isFalse();
    }

    @Test
    void aLateDatagramFromTheOldPortDoesNotRedirectResponses() {
        int old = pair.visibleClient.getPort();
        changePort(3);
        pair.open(client, frame(true));
        InetSocketAddress current = pair.visibleClient;
        changePort(old);

        var _ = pair.open(client, frame(true)).server().writeAndFlush(frame(true));
        assertThat(recipients()).containsOnly(current);

        // A client that keeps using the old port has returned to it.
        nanos += TimeUnit.SECONDS.toNanos(1);
        var _ = pair.open(client, frame(true)).server().writeAndFlush(frame(true));
        assertThat(recipients()).containsOnly(pair.visibleClient);
    }

    @Test
    void aReplayFromAnotherPortDoesNotRedirectResponses() {
        DatagramPacket copy = copyOfNextPacket();
        pair.exchange();
        var forged = new InetSocketAddress(pair.visibleClient.getAddress(), 3);

        pair.serverSocket.writeInbound(
                new DatagramPacket(copy.content(), copy.recipient(), forged));
        var _ = stream.server().writeAndFlush(frame(true));

        assertThat(recipients()).containsOnly(pair.visibleClient);
    }

    private void useSegments() {
        stream.server()
                .parent()
                .config()
                .setOption(
                        QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                        SegmentedDatagramPacket::new);
    }

    private QuicRoute route() {
        return QuicRoute.of(stream.server().parent());
    }

    /** Makes the client send a packet, and returns a copy of it before it is delivered. */
    private DatagramPacket copyOfNextPacket() {
        var _ = stream.client().writeAndFlush(frame(false));
        return ((DatagramPacket) pair.clientSocket.outboundMessages().element()).copy();
    }

    /** Delivers a packet of the client from an address, and returns its size. */
    private int sendFrom(InetSocketAddress address) {
        pair.visibleClient = address;
        var _ = stream.client().writeAndFlush(frame(false));
        var packet = (DatagramPacket) pair.clientSocket.outboundMessages().element();
        int bytes = packet.content().readableBytes();
        pair.deliverToServer();
        return bytes;
    }

    private int bytesTo(InetSocketAddress address) {
        return pair.serverSocket.outboundMessages().stream()
                .map(DatagramPacket.class::cast)
                .filter(sent -> sent.recipient().equals(address))
                .mapToInt(sent -> sent.content().readableBytes())
                .sum();
    }

    private void changePort(int port) {
        pair.visibleClient = new InetSocketAddress(pair.visibleClient.getAddress(), port);
    }

    private List<InetSocketAddress> recipients() {
        return pair.serverSocket.outboundMessages().stream()
                .map(sent -> ((DatagramPacket) sent).recipient())
                .toList();
    }

    private static QuicStreamFrame frame(boolean isLast) {
        return new DefaultQuicStreamFrame(Unpooled.wrappedBuffer(new byte[10]), isLast);
    }
}
