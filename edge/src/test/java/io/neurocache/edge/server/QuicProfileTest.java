package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.ReferenceCountUtil;
import io.neurocache.edge.workarounds.QuicPair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a listener's congestion control responds to loss on a real QUIC connection. */
@Tag("long")
class QuicProfileTest {
    @ParameterizedTest
    @CsvSource({"PEERS, true", "VISITORS, false"})
    void onlyPeersKeepALargeWindowDespiteRepeatedLoss(
            QuicListener.Profile profile, boolean isLarge) {
        assumeTrue(Quic.isAvailable());
        try (var pair = new QuicPair()) {
            QuicChannel client = pair.connect(profile.withCongestionControl(pair.server()));
            var request = new DefaultQuicStreamFrame(Unpooled.wrappedBuffer(new byte[1]), true);
            QuicStreamChannel stream = pair.open(client, request).server();

            for (int round = 0; round < 5; round++) {
                var _ = stream.writeAndFlush(Unpooled.wrappedBuffer(new byte[10_000]));
                ReferenceCountUtil.release(pair.serverSocket.readOutbound());
                pair.exchange();
            }

            long windowBytes = stream.parent().collectPathStats(0).resultNow().cwnd();
            assertThat(windowBytes > 30_000)
                    .as("a window of %d bytes", windowBytes)
                    .isEqualTo(isLarge);
        }
    }
}
