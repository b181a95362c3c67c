package io.neurocache.loops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.NotYetConnectedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Shows behavior of Netty's own event loops that we work around. A failure after an upgrade means
 * that a workaround may no longer be needed; docs/internals/workarounds.md names it.
 */
@Timeout(TestTimeouts.TEST_SECONDS)
class NettyTransportTest {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    @AfterEach
    void closeResources() throws Exception {
        for (AutoCloseable each : resources) {
            each.close();
        }
    }

    @Test
    void epollFailsAfterAnEmptyInterestSet() throws Exception {
        IoRegistration registration = epoll().register(new Handle(readablePipe(), () -> {})).get();
        registration.submit(EpollIoOps.EPOLLIN);
        registration.submit(EpollIoOps.NONE);

        assertThatThrownBy(() -> registration.submit(EpollIoOps.EPOLLIN))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("epoll_ctl");
    }

    /** One poll reports two descriptors. Whichever is handled first replaces the other's handle. */
    @Test
    void aNewRegistrationGetsTheEventsOfItsPredecessor() throws Exception {
        ManualIoEventLoop loop = epoll();
        List<FileDescriptor> pipes = List.of(readablePipe(), readablePipe());
        List<IoRegistration> registrations = new ArrayList<>();
        var staleEvents = new AtomicInteger();
        for (int i = 0; i < 2; i++) {
            int other = 1 - i;
            Runnable replaceOther =
                    () -> {
                        registrations.get(other).cancel();
                        var _ =
                                loop.register(
                                        new Handle(pipes.get(other), staleEvents::incrementAndGet));
                    };
            registrations.add(loop.register(new Handle(pipes.get(i), replaceOther)).get());
            registrations.get(i).submit(EpollIoOps.EPOLLIN);
        }

        loop.runNow();

        assertThat(staleEvents).as("events of a handle that has asked for none").hasValue(1);
    }

    @Test
    void aFailureToCreateASocketIsReportedOutsideTheEventLoop() throws Exception {
        SingleThreadIoEventLoop loop = nio();
        ChannelFactory<Channel> exhausted =
                () -> {
                    throw new ChannelException("too many open files");
                };
        var isOnLoop = new CompletableFuture<Boolean>();

        new Bootstrap()
                .group(loop)
                .channelFactory(exhausted)
                .handler(new ChannelInboundHandlerAdapter())
                .connect(InetAddress.getLoopbackAddress(), 1)
                .addListener(_ -> isOnLoop.complete(loop.inEventLoop()));

        assertThat(isOnLoop.get()).isFalse();
    }

    @Test
    void enotconnIsNotAnIoException() {
        assumeTrue(Epoll.isAvailable());
        Socket socket = Socket.newSocketStream();
        resources.push(socket::close);

        assertThatThrownBy(() -> socket.recv(ByteBuffer.allocateDirect(1), 0, 1))
                .isInstanceOf(NotYetConnectedException.class);
    }

    private SingleThreadIoEventLoop nio() {
        var group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        resources.push(() -> group.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync());
        return (SingleThreadIoEventLoop) group.next();
    }

    /** Returns an event loop that only runs when the test tells it to. */
    private ManualIoEventLoop epoll() {
        assumeTrue(Epoll.isAvailable());
        var loop = new ManualIoEventLoop(Thread.currentThread(), EpollIoHandler.newFactory());
        resources.push(() -> {
            var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            while (!loop.isTerminated()) {
                loop.runNow();
            }
        });
        return loop;
    }

    private FileDescriptor readablePipe() throws IOException {
        FileDescriptor[] ends = FileDescriptor.pipe();
        resources.push(ends[0]::close);
        resources.push(ends[1]::close);
        ends[1].write(ByteBuffer.allocateDirect(1), 0, 1);
        return ends[0];
    }

    private record Handle(FileDescriptor fd, Runnable onEvent) implements EpollIoHandle {
        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            onEvent.run();
        }

        @Override
        public void close() {}
    }
}
