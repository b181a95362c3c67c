package io.neurocache.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SharedSecret;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how much memory clients without a certificate can occupy while the port's TLS thread is
 * busy.
 */
class PortPipelinesTest {
    private static final PortSecurity SECURITY =
            PortSecurity.ofNode(SharedSecret.of(List.of("s".repeat(32))));

    /** The handshakes that fit into a quarter of the memory. */
    private static final int PENDING = 9;

    private final Queue<Runnable> worker = new ArrayDeque<>();
    private final PortPipelines pipelines =
            new PortPipelines(() -> SECURITY, new LoopBuffers(2 << 20, 1000), worker::add);
    private final List<EmbeddedChannel> channels = new ArrayList<>();
    private final ByteBuffer hello = ByteBuffer.allocate(1 << 15);

    @BeforeEach
    void recordAClientHello() throws SSLException {
        Objects.requireNonNull(SECURITY.tls())
                .clientEngine("a", 7000)
                .wrap(ByteBuffer.allocate(0), hello);
        hello.flip();
    }

    @AfterEach
    void closeAll() {
        for (EmbeddedChannel channel : channels) {
            channel.unsafe().closeForcibly();
            channel.releaseOutbound();
        }
    }

    private EmbeddedChannel sendHello(String address) {
        EmbeddedChannel channel =
                new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return new InetSocketAddress(address, 1);
                    }
                };
        channel.freezeTime();
        channels.add(channel);
        pipelines.initServer(
                channel, buffers -> new GuestConnection(channel, buffers, null), _ -> {});
        channel.writeInbound(Unpooled.copiedBuffer(hello));
        return channel;
    }

    private void flood() {
        for (int i = 0; i < 10 * PENDING; i++) {
            sendHello("192.0.2.1");
        }
    }

    @Test
    void aFloodLeavesNoMoreConnectionsAndTasksThanTheLimit() {
        flood();

        assertEquals(PENDING, channels.stream().filter(EmbeddedChannel::isOpen).count());
        assertEquals(PENDING, worker.size());
    }

    @Test
    void floodDelaysOtherAddressesByOneTask() {
        flood();
        EmbeddedChannel member = sendHello("192.0.2.2");

        worker.remove().run();
        worker.remove().run();
        member.runPendingTasks();

        assertFalse(member.outboundMessages().isEmpty(), "it has got the ServerHello");
    }

    @Test
    void theNewestTaskOfAnAddressRunsFirst() {
        flood();

        worker.remove().run();
        channels.getLast().runPendingTasks();

        assertFalse(channels.getLast().outboundMessages().isEmpty());
    }

    /**
     * A client can make a TLS task run for 100 ms, during which the task holds the engine's lock.
     */
    @ParameterizedTest
    @ValueSource(strings = {"reset", "shutdown", "timeout"})
    void closeAvoidsTheTlsEngineWhileATaskMayRun(String end) {
        EmbeddedChannel channel = sendHello("192.0.2.1");
        SSLEngine engine = channel.pipeline().get(TlsHandler.class).engine();

        switch (end) {
            case "reset" -> channel.pipeline().fireExceptionCaught(new IOException("reset"));
            case "shutdown" ->
                    channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            default ->
                    channel.advanceTimeBy(
                            PendingHandshakes.HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS);
        }
        channel.runPendingTasks();

        assertFalse(channel.isOpen());
        assertFalse(engine.isOutboundDone() || engine.isInboundDone());
    }

    @Test
    void aHandshakeThatOverflowsTheStackIsNotAnInternalError() {
        var channel = new EmbeddedChannel(new TlsGate(_ -> {}, () -> {}));

        channel.pipeline().fireExceptionCaught(new DecoderException(new StackOverflowError()));

        channel.checkException();
        assertFalse(channel.isOpen());
    }

    @Test
    void stopsReadingAtTheHandshakeSizeLimit() {
        EmbeddedChannel channel = sendHello("192.0.2.1");
        AtomicInteger reads = new AtomicInteger();
        channel.pipeline()
                .addFirst(
                        new ChannelOutboundHandlerAdapter() {
                            @Override
                            public void read(ChannelHandlerContext ctx) {
                                reads.incrementAndGet();
                            }
                        });

        channel.writeInbound(Unpooled.wrappedBuffer(new byte[HandshakeInput.MAX_BYTES]));

        assertTrue(channel.isOpen());
        assertFalse(channel.config().isAutoRead());
        assertEquals(0, reads.get());
    }
}
