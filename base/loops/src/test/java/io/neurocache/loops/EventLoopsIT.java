package io.neurocache.loops;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Ticker;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the event loops' workarounds for Netty bugs. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class EventLoopsIT {
    private final Bootstrap sockets = new Bootstrap();
    private final ServerSocket server = new ServerSocket(0, 4, InetAddress.getLoopbackAddress());

    EventLoopsIT() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private EventLoops start(boolean epoll) {
        assumeTrue(!epoll || Epoll.isAvailable());
        var io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        var loops = new EventLoops(1, () -> "loop", io);
        sockets.group(loops).channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class);
        return loops;
    }

    private ChannelFuture connect(ChannelHandler handler) {
        return sockets.clone().handler(handler).connect(server.getLocalSocketAddress());
    }

    private static ChannelHandler onRead(Runnable action) {
        return new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext ctx, ByteBuf bytes) {
                action.run();
            }
        };
    }

    @Test
    void anIdleLoopDoesNotWakeEverySecond() throws Exception {
        var delay = new CompletableFuture<Long>();
        IoHandlerFactory io =
                loop -> new DelayProbe(NioIoHandler.newFactory().newHandler(loop), delay);
        var loops = new EventLoops(1, () -> "loop", io);
        try {
            loops.execute(() -> {});
            assertTrue(delay.get() > SECONDS.toNanos(60));
        } finally {
            loops.shutdownGracefully(0, 30, SECONDS).sync();
        }
    }

    /** Reports how long a loop may sleep in its first poll. */
    private record DelayProbe(IoHandler io, CompletableFuture<Long> delay) implements IoHandler {
        @Override
        public int run(IoHandlerContext context) {
            delay.complete(context.delayNanos(Ticker.systemTicker().nanoTime()));
            return io.run(context);
        }

        @Override
        public IoRegistration register(IoHandle handle) throws Exception {
            return io.register(handle);
        }

        @Override
        public void wakeup() {
            io.wakeup();
        }

        @Override
        public void destroy() {
            io.destroy();
        }

        @Override
        public boolean isCompatible(Class<? extends IoHandle> type) {
            return io.isCompatible(type);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aShutdownDuringATaskClosesChannelsAndReleasesTheirOutput(boolean epoll) throws Exception {
        EventLoops loops = start(epoll);
        Channel channel = connect(new ChannelInboundHandlerAdapter()).sync().channel();
        ByteBuf unsent = Unpooled.directBuffer().writeByte(1);

        loops.execute(() -> {
            var _ = channel.write(unsent);
            var _ = loops.shutdownGracefully(0, 30, SECONDS);
        });
        loops.terminationFuture().sync();

        assertFalse(channel.isOpen());
        assertEquals(0, unsent.refCnt());
        assertTrue(channel.pipeline().toMap().isEmpty(), "the handlers were not notified");
    }

    /**
     * A new socket gets the lowest free file descriptor, which in this test has a pending hang-up
     * event.
     */
    @Test
    void newChannelGetsNoStaleEvents() throws Exception {
        EventLoops loops = start(true);
        var successor = new CompletableFuture<ChannelFuture>();
        Channel old = connect(new ChannelInboundHandlerAdapter()).sync().channel();
        Runnable replace =
                () -> {
                    var _ = old.close();
                    successor.complete(connect(new ChannelInboundHandlerAdapter()));
                };
        connect(onRead(replace)).sync();
        try (Socket ofOld = server.accept();
                Socket trigger = server.accept()) {
            // Run this on the event loop, so that a single epoll call reports both events.
            loops.submit(
                            () -> {
                                trigger.getOutputStream().write(1);
                                ofOld.shutdownOutput();
                                return ofOld;
                            })
                    .sync();

            Channel next = successor.get().sync().channel();
            assertTrue(loops.submit(next::isActive).get());
        } finally {
            loops.shutdownGracefully(0, 30, SECONDS).sync();
        }
    }
}
