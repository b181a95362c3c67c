package io.neurocache.edge.client;

import io.netty.channel.EventLoop;
import io.neurocache.edge.config.OriginAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The part of an {@link OriginPool} that belongs to one event loop. Confined to that loop. */
final class LoopPool {
    private record Target(OriginAddress address, boolean http2) {}

    private final EventLoop loop;
    private final OriginPool.Shared shared;
    private final Map<Target, ConnectionPool> addresses = new HashMap<>();
    private boolean closed;

    LoopPool(EventLoop loop, OriginPool.Shared shared) {
        this.loop = loop;
        this.shared = shared;
    }

    EventLoop loop() {
        return loop;
    }

    /** Returns the time of the loop's timers. It is the same on all loops, and not negative. */
    long nanoTime() {
        return loop.ticker().nanoTime();
    }

    OriginPool.Shared shared() {
        return shared;
    }

    OriginOptions options() {
        return shared.options();
    }

    PoolCounters counters() {
        return shared.counters();
    }

    FailureLog failureLog() {
        return shared.failureLog();
    }

    LoadBalancer balancer() {
        return shared.balancer();
    }

    HealthTracker health() {
        return shared.health();
    }

    /**
     * Returns the connections to an address.
     *
     * @param http2 whether to offer HTTP/2 in TLS, or to use it without TLS
     */
    ConnectionPool at(OriginAddress address, boolean http2) {
        Target target = new Target(address, http2);
        ConnectionPool known = addresses.get(target);
        if (known == null) {
            known = new ConnectionPool(this, address, http2);
            addresses.put(target, known);
            if (closed) {
                known.close();
            }
        }
        return known;
    }

    /** Removes a pool if it is unused. Runs later, because the caller may be about to use it. */
    void removeIfUnused(ConnectionPool unused) {
        if (unused.isUnused()) {
            loop.execute(() -> {
                if (unused.isUnused()) {
                    addresses.remove(new Target(unused.address(), unused.http2()), unused);
                }
            });
        }
    }

    void close() {
        closed = true;
        List.copyOf(addresses.values()).forEach(ConnectionPool::close);
    }
}
