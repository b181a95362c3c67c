package io.neurocache.edge.server;

import io.netty.channel.DefaultSelectStrategyFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import io.neurocache.base.Check;
import io.neurocache.base.Heartbeat;
import io.neurocache.loops.EventLoops;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The event loops of the edge, shared by servers and clients. Thread-safe. The threads are named
 * {@code edge-io-0}, {@code edge-io-1} and so on.
 */
public final class IoThreads implements AutoCloseable {
    private static final long QUIET_MILLIS = 0;
    private static final int PATIENCE_SECONDS = 10;
    private static final long CLOSE_TIMEOUT_MILLIS = 5_000;

    /**
     * Netty frees a closed connection in a task. This limits how much can be read before tasks run.
     */
    private static final int MAX_EVENTS_PER_ITERATION = 32;

    private final boolean epoll;
    private final EventLoopGroup group;
    private final Map<EventExecutor, Turns> turns = new HashMap<>();
    private final Map<EventExecutor, Heartbeat> heartbeats = new LinkedHashMap<>();

    private IoThreads(boolean epoll, int count) {
        this.epoll = epoll;
        IoHandlerFactory factory =
                epoll
                        ? EpollIoHandler.newFactory(
                                MAX_EVENTS_PER_ITERATION, DefaultSelectStrategyFactory.INSTANCE)
                        : NioIoHandler.newFactory();
        AtomicInteger next = new AtomicInteger();
        this.group = new EventLoops(count, () -> "edge-io-" + next.getAndIncrement(), factory);
        group.forEach(loop -> turns.put(loop, Turns.of((SingleThreadEventLoop) loop)));
        group.forEach(loop ->
                heartbeats.put(
                        loop, new Heartbeat("edge-io", Heartbeat.Role.LOOP, PATIENCE_SECONDS)));
    }

    /** The I/O mechanism of the event loops. */
    public enum Transport {
        /** Epoll if its native library loads, otherwise NIO. */
        BEST,
        /** Java NIO on every platform. */
        NIO
    }

    public static IoThreads start(Transport transport, int count) {
        Check.argument(count >= 1, "the number of event loops must be at least 1");
        return new IoThreads(transport == Transport.BEST && Epoll.isAvailable(), count);
    }

    public EventLoopGroup group() {
        return group;
    }

    /** Returns each loop with the turns that the clients of all listeners take on it. */
    Map<EventExecutor, Turns> turns() {
        return Collections.unmodifiableMap(turns);
    }

    /**
     * Returns the heartbeat of each event loop. It ages while the loop leaves a {@link #ping}
     * unanswered.
     */
    public List<Heartbeat> heartbeats() {
        return List.copyOf(heartbeats.values());
    }

    /**
     * Gives each event loop an empty task. Only one thread may call this, and not after {@link
     * #close}.
     */
    public void ping() {
        heartbeats.forEach((loop, heartbeat) -> heartbeat.submit(loop, () -> {}));
    }

    public boolean epoll() {
        return epoll;
    }

    public Class<? extends ServerSocketChannel> serverChannel() {
        return epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    public Class<? extends SocketChannel> clientChannel() {
        return epoll ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    public Class<? extends DatagramChannel> datagramChannel() {
        return epoll ? EpollDatagramChannel.class : NioDatagramChannel.class;
    }

    /**
     * Stops the event loops and waits up to five seconds for them. Must not be called from one of
     * them.
     */
    @Override
    public void close() {
        group.shutdownGracefully(QUIET_MILLIS, CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT_MILLIS);
    }
}
