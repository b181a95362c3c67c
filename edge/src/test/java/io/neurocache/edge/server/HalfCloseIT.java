package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.DuplexChannel;
import io.neurocache.edge.testing.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the channel behavior that tunnels rely on after the remote end has half-closed the
 * connection.
 */
@Tag("long")
class HalfCloseIT {
    private static final int BYTES = 16 << 20;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChannelMayResumeReadingAndWaitToWrite(boolean resumes) throws Exception {
        try (IoThreads threads = IoThreads.start(IoThreads.Transport.BEST, 1);
                ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Channel channel =
                    new Bootstrap()
                            .group(threads.group())
                            .channel(threads.clientChannel())
                            .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                            .handler(new ChannelInboundHandlerAdapter())
                            .connect(server.getLocalSocketAddress())
                            .sync()
                            .channel();
            try (Socket peer = server.accept()) {
                // Only epoll sees the end of the input while reading is paused.
                channel.eventLoop()
                        .submit(() -> channel.config().setAutoRead(!threads.epoll()))
                        .sync();
                peer.setSoTimeout(60_000);
                peer.shutdownOutput();
                Await.until(((DuplexChannel) channel)::isInputShutdown, () -> "no half-close");
                channel.eventLoop()
                        .submit(() -> {
                            channel.config().setAutoRead(resumes);
                            channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[BYTES]))
                                    .addListener(ChannelFutureListener.CLOSE);
                            assertTrue(channel.isOpen());
                        })
                        .sync();
                assertEquals(BYTES, peer.getInputStream().readAllBytes().length);
            }
        }
    }
}
