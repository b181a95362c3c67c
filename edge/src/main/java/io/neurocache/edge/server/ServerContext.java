package io.neurocache.edge.server;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.server.limits.MemoryBudget;
import io.neurocache.edge.server.limits.ServerCounters;
import io.neurocache.edge.server.limits.ServerLimits;
import io.neurocache.edge.server.limits.ServerTimeouts;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The state that all connections of a server share. Thread-safe, except that {@link Turns} and a
 * {@link DeadlineSweeper} are confined to their event loop.
 */
final class ServerContext {

    /** The user events by which a connection learns that the server stops. */
    enum Drain {
        /** The client should use another connection, but its requests are still served. */
        ANNOUNCED,
        /** The connection finishes its requests and accepts no new ones. */
        EVENT
    }

    final ServerOptions options;
    final ServerLimits limits;
    final ServerTimeouts timeouts;
    final ExchangeHandler handler;
    final ServerCounters counters;
    final MemoryBudget memory;
    private final IdentityHashMap<EventExecutor, DeadlineSweeper> sweepers =
            new IdentityHashMap<>();
    private final Map<EventExecutor, Turns> turns;
    private final List<Future<?>> ticks = new ArrayList<>();
    private volatile @Nullable String altSvc;

    /** Whether clients should not reuse their connections. */
    volatile boolean drainAnnounced;

    /** Whether connections should close after their current requests. */
    volatile boolean draining;

    /** For new connections; null on a plaintext server. */
    volatile @Nullable TlsContexts tls;

    ServerContext(
            ServerOptions options,
            Map<EventExecutor, Turns> loops,
            ExchangeHandler handler,
            ServerCounters counters,
            MemoryBudget memory) {
        this.counters = counters;
        this.memory = memory;
        this.options = options;
        this.turns = loops;
        this.limits = options.limits();
        this.timeouts = options.timeouts();
        this.handler = handler;
        long period = timeouts.sweepPeriod().toNanos();
        for (EventExecutor loop : loops.keySet()) {
            DeadlineSweeper deadlineSweeper = new DeadlineSweeper(period, System::nanoTime);
            sweepers.put(loop, deadlineSweeper);
            ticks.add(
                    loop.scheduleWithFixedDelay(
                            deadlineSweeper, period, period, TimeUnit.NANOSECONDS));
        }
    }

    Turns turns(EventLoop loop) {
        return Objects.requireNonNull(turns.get(loop), "not an event loop of this server");
    }

    DeadlineSweeper sweeper(EventLoop loop) {
        return Objects.requireNonNull(sweepers.get(loop), "not an event loop of this server");
    }

    /**
     * Returns the value of Alt-Svc for encrypted responses on a TCP connection. Null until HTTP/3
     * is bound, and for hosts whose clients need a certificate, which are not served over it.
     */
    @Nullable String altSvc(Channel connection) {
        return connection.hasAttr(ServerNameHandler.CERTIFIED) ? null : altSvc;
    }

    void advertiseHttp3(int port) {
        altSvc = "h3=\":" + port + "\"; ma=86400";
    }

    /**
     * Adds a new connection to its group. Returns false if the server is draining. The connection
     * is added before that check, so that a drain that starts concurrently either finds it in the
     * group or is noticed here.
     */
    boolean admits(Channel channel, ChannelGroup connections) {
        connections.add(channel);
        return !draining;
    }

    void startDraining() {
        drainAnnounced = true;
        draining = true;
    }

    void stopTicks() {
        ticks.forEach(tick -> tick.cancel(false));
    }
}
