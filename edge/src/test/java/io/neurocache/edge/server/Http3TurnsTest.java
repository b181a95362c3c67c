package io.neurocache.edge.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamFrame;
import io.neurocache.edge.workarounds.QuicPair;
import io.neurocache.edge.workarounds.QuicPair.Ends;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Counts the packets and flushes that delayed requests cost on a real QUIC connection, in virtual
 * time.
 */
@Tag("long")
class Http3TurnsTest {
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private long nanos;
    private int flushes;

    @ParameterizedTest
    @CsvSource({"10, 1", "5, 2", "1, 10"})
    void aTurnCostsOneFlushAndOnePacketPerResponse(int requestsPerTurn, int turnCount) {
        assumeTrue(Quic.isAvailable());
        try (var pair = new QuicPair()) {
            QuicChannel client = pair.connect(pair.server());
            ChannelPipeline socket = pair.serverSocket.pipeline();
            socket.addFirst(new QuicAddressGuard(socket.last(), () -> nanos));
            List<Ends> streams =
                    Stream.generate(() -> pair.open(client, message())).limit(10).toList();
            socket.addFirst(new FlushCounter());
            var loop = new Turns(tasks::add, tasks::add, () -> nanos);
            var turns = new Http3Turns(loop, "client", streams.getFirst().server().parent());

            for (Ends stream : streams) {
                turns.await(() -> {
                    nanos += Turns.QUANTUM_NANOS / requestsPerTurn;
                    var _ = stream.server().write(message().content());
                    var _ = stream.server().write(message());
                });
            }
            assertThat(turns.mayHandle()).isFalse();
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }

            assertThat(pair.serverSocket.outboundMessages()).hasSameSizeAs(streams);
            assertThat(flushes).isEqualTo(turnCount);
            pair.exchange();
            assertThat(streams).allMatch(stream -> stream.client().isInputShutdown());
            assertThat(turns.mayHandle()).isTrue();
        }
    }

    private final class FlushCounter extends ChannelOutboundHandlerAdapter {
        @Override
        public void flush(ChannelHandlerContext ctx) {
            flushes++;
            ctx.flush();
        }
    }

    private static QuicStreamFrame message() {
        return new DefaultQuicStreamFrame(Unpooled.wrappedBuffer(new byte[10]), true);
    }
}
