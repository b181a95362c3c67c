package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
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

/** Tests what happens to a QUIC connection when the address of its client changes. */
@Tag("long")
class QuicAddressGuardTest {
    private final QuicPair pair = new QuicPair();
    private QuicChannel client;
    private Ends stream;
    private long nanos;

    @BeforeEach
    void connect() {
        assumeTrue(Quic.isAvailable());
        client = pair.connect(pair.server());
        ChannelPipeline socket = pair.serverSocket.pipeline();
        socket.addFirst(new QuicAddressGuard(socket.last(), () -> nanos));
        stream = pair.open(client, frame(false));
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
        connection
                .config()
                .setOption(
                        QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                        SegmentedDatagramPacket::new);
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
    void anotherIpAddressIsIgnoredAfterAPortChange() {
        changePort(3);
        pair.open(client, frame(true));
        InetSocketAddress genuine = pair.visibleClient;
        pair.visibleClient = new InetSocketAddress(InetAddress.ofLiteral("192.0.2.1"), 3);

        var _ = stream.client().writeAndFlush(frame(true));
        pair.deliverToServer();
        var _ = stream.server().writeAndFlush(frame(true));

        assertThat(stream.server().isInputShutdown()).isFalse();
        assertThat(recipients()).containsOnly(genuine);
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
        var _ = stream.client().writeAndFlush(frame(true));
        var copy = ((DatagramPacket) pair.clientSocket.outboundMessages().element()).copy();
        pair.exchange();
        var forged = new InetSocketAddress(pair.visibleClient.getAddress(), 3);

        pair.serverSocket.writeInbound(
                new DatagramPacket(copy.content(), copy.recipient(), forged));
        var _ = stream.server().writeAndFlush(frame(true));

        assertThat(recipients()).containsOnly(pair.visibleClient);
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
