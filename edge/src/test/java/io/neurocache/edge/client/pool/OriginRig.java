package io.neurocache.edge.client.pool;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelException;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.neurocache.base.FetchCost;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.config.StaticSite;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.server.IoThreads.Transport;
import io.neurocache.testing.TestTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * An origin pool on its own event loops that counts its buffers: {@link #close} fails if one was
 * not released. This class is thread-safe.
 */
final class OriginRig implements AutoCloseable {
    /**
     * This timeout is short enough for tests to wait for, but long enough for an origin on a busy
     * machine.
     */
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    private static final boolean EPOLL = Epoll.isAvailable();

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final EventLoopGroup group;
    private final OriginPool pool;
    private volatile @Nullable SocketChannel lastSocket;
    private volatile boolean hasDescriptors = true;

    private OriginRig(OriginOptions options, boolean epoll, int maxSockets, int loops) {
        group = IoThreads.start(epoll ? Transport.BEST : Transport.NIO, loops).group();
        try {
            pool = new OriginPool(group, () -> newSocket(epoll), maxSockets, options);
            pool.prepareTls(Set.of(TlsSettings.DEFAULT));
        } catch (SSLException failed) {
            throw new AssertionError(failed);
        }
    }

    static OriginRig usual() {
        return with(OriginOptions.defaults());
    }

    static OriginRig with(OriginOptions options) {
        return with(options, Integer.MAX_VALUE);
    }

    static OriginRig with(OriginOptions options, int maxSockets) {
        return new OriginRig(options, EPOLL, maxSockets, 1);
    }

    /** Creates a rig whose calls take turns using several event loops. */
    static OriginRig withLoops(int loops) {
        return new OriginRig(OriginOptions.defaults(), EPOLL, Integer.MAX_VALUE, loops);
    }

    static OriginRig nio() {
        return new OriginRig(OriginOptions.defaults(), false, Integer.MAX_VALUE, 1);
    }

    static RequestHead get(String target) {
        return request("GET", target);
    }

    static RequestHead request(String method, String target, String... fields) {
        return new RequestHead(method, "http", "site.example", target, Fields.of(fields));
    }

    /** Returns rules without limits. */
    static OriginRules rules(OriginRules.Balance balance, OriginRules.Http2 http2) {
        return new OriginRules(
                balance,
                List.of(),
                0,
                OriginRules.DEFAULT_HEAD_TIMEOUT,
                null,
                StaticSite.OFF,
                http2,
                FetchCost.DEFAULT,
                /* showsMaintenance= */ false);
    }

    /** Creates a group whose first healthy address gets all requests. */
    static OriginGroup group(
            List<OriginAddress> addresses, Duration connect, Duration response, String health) {
        return new OriginGroup(
                addresses,
                connect,
                response,
                health,
                rules(OriginRules.Balance.FIRST, OriginRules.Http2.AUTO),
                OriginSite.NONE);
    }

    /** Creates a failover group with the default timeouts and no health checks. */
    static OriginGroup group(OriginAddress... addresses) {
        return group(List.of(addresses), TestTimeouts.NEVER, TestTimeouts.NEVER, "");
    }

    /** Creates a site's origin group, which balances requests across its addresses. */
    static OriginGroup group(OriginSite site, String health, OriginAddress... addresses) {
        Duration minute = Duration.ofMinutes(1);
        OriginRules rules = rules(OriginRules.Balance.LEAST_REQUESTS, OriginRules.Http2.AUTO);
        return new OriginGroup(List.of(addresses), minute, minute, health, rules, site);
    }

    /** Returns the first server of an address. */
    OriginServer server(OriginGroup in, OriginAddress address) {
        Origin origin = pool.origins.get(in, address);
        loop().submit(() -> origin.used(in, loop())).syncUninterruptibly();
        return origin.servers().getFirst();
    }

    /** Creates a group with short timeouts. */
    static OriginGroup withShortTimeouts(OriginAddress... addresses) {
        return group(List.of(addresses), SHORT_TIMEOUT, SHORT_TIMEOUT, "");
    }

    OriginPool pool() {
        return pool;
    }

    PoolCounters counters() {
        return pool.counters();
    }

    /** Returns the number of bytes in buffers that have not been released. */
    long usedBytes() {
        return allocator.metric().usedDirectMemory() + allocator.metric().usedHeapMemory();
    }

    EventLoop loop() {
        return group.next();
    }

    /** Creates a call that is not started yet. */
    RecordedCall call(OriginGroup to) {
        return new RecordedCall(loop(), pool, to);
    }

    /** Sends a request without a body. */
    RecordedCall send(OriginGroup to, RequestHead head) {
        return call(to).send(head, 0);
    }

    /** Sends a request whose body the test provides. */
    RecordedCall send(OriginGroup to, RequestHead head, long bodyLength) {
        return call(to).send(head, bodyLength);
    }

    /** Sends a GET to an origin and waits for the end of the response. */
    RecordedCall get(OriginAddress from, String target) {
        return send(group(from), get(target)).await();
    }

    boolean hasKeepAlive() {
        return Objects.requireNonNull(lastSocket).config().isKeepAlive();
    }

    /** Injects a read failure into the most recent connection, on its event loop. */
    void failRead(Throwable cause) {
        loop().execute(() ->
                Objects.requireNonNull(lastSocket).pipeline().fireExceptionCaught(cause));
    }

    /** Waits for a condition; fails with this text after a timeout. */
    static void await(String what, BooleanSupplier holds) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TestTimeouts.SECONDS);
        while (!holds.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + TestTimeouts.SECONDS + " s: " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    @Override
    public void close() {
        pool.close();
        group.shutdownGracefully(0, TestTimeouts.SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
        if (usedBytes() != 0) {
            throw new AssertionError("buffers not released: " + allocator.metric());
        }
    }

    /** Sets whether new sockets can be created. */
    void setHasDescriptors(boolean has) {
        hasDescriptors = has;
    }

    private SocketChannel newSocket(boolean epoll) {
        if (!hasDescriptors) {
            throw new ChannelException("Too many open files");
        }
        SocketChannel socket = epoll ? new EpollSocketChannel() : new NioSocketChannel();
        socket.config().setAllocator(allocator);
        lastSocket = socket;
        return socket;
    }
}
