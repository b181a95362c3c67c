package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.neurocache.base.Check;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.PoolCounters;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Holds one {@link ConnectionPool} for each combination of event loop and {@link Connector}.
 * Because event loops do not share pools, a call never waits for another loop, and its data stays
 * on one thread.
 *
 * <p>This class is thread-safe, but a method that takes an event loop must be called on that loop.
 */
final class ConnectionPools {
    private final OriginOptions.Pooling pooling;

    /** How long a shared connection with active requests may be silent before it is probed. */
    private final long pingNanos;

    private final HostResolver names = new HostResolver();
    private final PoolCounters counters = new PoolCounters();
    private final Semaphore freeSockets;

    /**
     * The pools of each event loop, ordered from least to most recently used. The outer map never
     * changes after construction.
     */
    private final Map<EventLoop, Map<Connector, ConnectionPool>> loops = new HashMap<>();

    private volatile boolean isClosed;

    ConnectionPools(
            EventLoopGroup group,
            OriginOptions.Pooling pooling,
            Duration pingAfter,
            Semaphore freeSockets) {
        this.freeSockets = freeSockets;
        this.pooling = pooling;
        this.pingNanos = pingAfter.toNanos();
        for (EventExecutor each : group) {
            if (each instanceof EventLoop loop) {
                loops.put(loop, new LinkedHashMap<>(16, 0.75f, true));
            }
        }
        Check.argument(!loops.isEmpty(), "the event loop group is empty");
    }

    Semaphore freeSockets() {
        return freeSockets;
    }

    HostResolver names() {
        return names;
    }

    PoolCounters counters() {
        return counters;
    }

    /**
     * Throws {@link IllegalArgumentException} if the event loop is not in the group that these
     * pools were created for.
     */
    void check(EventLoop loop) {
        Check.argument(loops.containsKey(loop), "the event loop does not belong to this pool");
    }

    private Map<Connector, ConnectionPool> of(EventLoop loop) {
        return Objects.requireNonNull(loops.get(loop));
    }

    /**
     * Returns the event loop's pool for a connector, creating it if necessary. The pool is removed
     * automatically once it is unused.
     */
    ConnectionPool at(EventLoop loop, Connector connector) {
        ConnectionPool pool = of(loop).get(connector);
        if (pool == null) {
            var context =
                    new ConnectionContext(
                            loop,
                            connector.address(),
                            pooling,
                            pingNanos,
                            names,
                            new SocketQuota(freeSockets));
            pool =
                    new ConnectionPool(
                            context,
                            connector,
                            counters,
                            unused -> of(loop).remove(connector, unused));
            of(loop).put(connector, pool);
            pool.reportIfUnused();
            if (isClosed) {
                pool.close();
            }
        }
        return pool;
    }

    /** Returns the pools of an event loop, ordered from least to most recently used. */
    List<ConnectionPool> on(EventLoop loop) {
        return List.copyOf(of(loop).values());
    }

    /** Schedules an action to run on each event loop. */
    void onEachLoop(Consumer<EventLoop> action) {
        loops.keySet().forEach(loop -> loop.execute(() -> action.accept(loop)));
    }

    /**
     * Asynchronously closes and removes the pools whose connectors match the predicate. Calls that
     * already have a connection are allowed to finish.
     */
    void close(Predicate<Connector> isObsolete) {
        onEachLoop(loop -> {
            for (ConnectionPool pool : on(loop)) {
                if (isObsolete.test(pool.connector())) {
                    of(loop).remove(pool.connector());
                    pool.close();
                }
            }
        });
    }

    /** Closes all pools asynchronously. Subsequent calls fail as {@code UNREACHABLE}. */
    void close() {
        isClosed = true;
        names.close();
        close(_ -> true);
    }
}
