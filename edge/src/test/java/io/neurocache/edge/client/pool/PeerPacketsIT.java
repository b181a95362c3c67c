package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.server.Leaks;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the size of HTTP/3 packets between peers, and that they are received in batches. */
@ExtendWith(Leaks.class)
@Tag("long")
class PeerPacketsIT {
    private static final int BODY_BYTES = 1 << 20;

    @BeforeEach
    void requireEpoll() {
        assumeTrue(Epoll.isAvailable());
    }

    @ParameterizedTest
    @ValueSource(ints = {1452, 1392, 1232})
    void packetsGrowToTheSizeThatThePathDelivers(int bytes) {
        try (var peer = new TestPeer();
                var relay = new UdpRelay(peer.port());
                PeerRig rig = PeerRig.usual()) {
            relay.limitReplies(bytes);
            downloadUntilPacketsHave(bytes, rig, peer, relay);
            assertThat(rig.pool().counters().connects.sum()).isEqualTo(1);
        }
    }

    @Test
    void aConnectionSurvivesWhenItsPathStopsDeliveringLargePackets() {
        try (var peer = new TestPeer();
                var relay = new UdpRelay(peer.port());
                PeerRig rig = PeerRig.usual()) {
            downloadUntilPacketsHave(1452, rig, peer, relay);
            relay.limitReplies(1232);
            download(rig.fetch(addressOf(peer, relay)));
            assertThat(rig.pool().counters().connects.sum()).isEqualTo(1);
        }
    }

    @Test
    void theHeadersBodyAndTrailersOfASmallResponseShareOnePacket() {
        try (var peer = new TestPeer();
                var relay = new UdpRelay(peer.port());
                PeerRig rig = PeerRig.usual()) {
            // The first request also causes the large packets of the handshake and the probes.
            PeerRig.await(
                    "a packet with all three parts",
                    () -> {
                        PeerFetch fetch =
                                rig.fetch(addressOf(peer, relay))
                                        .get("/filled/300", PeerRequestInfo.NAME, "")
                                        .await();
                        assertThat(fetch.trailers().first("last")).hasSize(300);
                        int largest = relay.takeLargestReplyBytes();
                        return largest > 900 && largest < 1200;
                    });
        }
    }

    /** NIO stands for the platforms without GRO. */
    @ParameterizedTest
    @EnumSource(IoThreads.Transport.class)
    void aBodyArrivesInPiecesOfManyPackets(IoThreads.Transport transport) {
        try (var peer = new TestPeer();
                var rig = new PeerRig(PeerRig.patient(), InstantSource.system(), transport)) {
            var pieces = new AtomicInteger();
            download(rig.fetch(peer.address()).onData(_ -> pieces.incrementAndGet()));
            assertThat(BODY_BYTES / pieces.get()).isGreaterThan(4096);
        }
    }

    @Test
    void theSocketUsesGro() {
        try (PeerRig rig = PeerRig.usual()) {
            var socket = new EpollDatagramChannel();
            socket.pipeline().addLast(new BatchedReads());
            rig.loop().register(socket).syncUninterruptibly();
            assertThat(socket.config().isUdpGro()).isTrue();
        }
    }

    private static void downloadUntilPacketsHave(
            int bytes, PeerRig rig, TestPeer peer, UdpRelay relay) {
        PeerRig.await(
                "packets of " + bytes + " bytes",
                () -> {
                    download(rig.fetch(addressOf(peer, relay)));
                    return relay.takeLargestReplyBytes() == bytes;
                });
    }

    private static PeerAddress addressOf(TestPeer peer, UdpRelay relay) {
        return new PeerAddress("127.0.0.1", relay.port(), peer.address().accepted());
    }

    private static void download(PeerFetch fetch) {
        assertThat(fetch.get("/bytes/" + BODY_BYTES).await().received())
                .as(fetch::toString)
                .isEqualTo(BODY_BYTES);
    }
}
