package io.neurocache.raft.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import io.neurocache.loops.EventLoops;
import io.neurocache.raft.store.Disk;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/**
 * Everything outside a server on which its behavior depends: threads, network, disk, time and
 * randomness. It is the only difference between production and simulation.
 *
 * <p>The state machine's own files are not included. They are derived from snapshot and log.
 *
 * @param loops creates the event loop, whose thread gets this name
 * @param sockets creates connections to other servers
 * @param ports creates the channel that listens
 * @param resolver runs lookups of host names, which may block for seconds
 * @param disk has the log, its snapshots and what a server knows of the cluster
 * @param workers creates a single thread of this name for work that must not block the event loop
 * @param nanoClock a monotonic clock in nanoseconds, safe from any thread
 * @param random creates the generator for timeouts
 * @param waiting waits for the event loop
 */
public record Environment(
        Function<String, EventLoopGroup> loops,
        ChannelFactory<? extends Channel> sockets,
        ChannelFactory<? extends ServerChannel> ports,
        Executor resolver,
        Disk disk,
        Function<String, ExecutorService> workers,
        LongSupplier nanoClock,
        Supplier<RandomGenerator> random,
        Waiting waiting) {

    /** Waits for a future of the event loop. */
    @FunctionalInterface
    public interface Waiting {
        /** Returns whether the future is done, after this many seconds at most. */
        boolean await(Future<?> future, long seconds);
    }

    public static Environment real() {
        boolean hasEpoll = Epoll.isAvailable();
        IoHandlerFactory io = hasEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        return new Environment(
                name -> new EventLoops(1, () -> name, io),
                new ReflectiveChannelFactory<>(
                        hasEpoll ? EpollSocketChannel.class : NioSocketChannel.class),
                new ReflectiveChannelFactory<>(
                        hasEpoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class),
                task -> {
                    var _ = Thread.ofVirtual().name("raft-resolve-", 0).start(task);
                },
                Disk.real(),
                name ->
                        Executors.newSingleThreadExecutor(
                                Thread.ofPlatform().daemon().name(name).factory()),
                System::nanoTime,
                () -> RandomGeneratorFactory.of("L64X128MixRandom").create(),
                (future, seconds) -> future.awaitUninterruptibly(seconds, TimeUnit.SECONDS));
    }
}
