package io.neurocache.edge.client;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.neurocache.base.Check;
import io.neurocache.edge.config.OriginAddress;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.http.RequestHead;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLException;

/**
 * Sends requests to origins over pooled connections.
 *
 * <p>Safe from any thread. Each call belongs to the event loop on which it was started. Each event
 * loop has its own connections, so calls never wait for another loop and data never changes
 * threads. Only DNS results, health and counters are shared.
 *
 * <p>With one address, a request is repeated only if a kept-alive connection turns out to be closed
 * before the request was sent. With several, the next one is tried if connecting fails. It is also
 * tried after a timeout or a closed connection, if the method is idempotent and no body was sent
 * (RFC 9110 §9.2.2), as far as {@link AddressLoad} allows it.
 */
public final class OriginPool implements OriginClient, AutoCloseable {
    /** How much origins may send ahead of slow clients over HTTP/2, besides the initial windows. */
    private static final long MAX_READ_AHEAD_BYTES = 16L << 20;

    /** The parts that all event loops share. */
    record Shared(
            OriginOptions options,
            ChannelFactory<? extends Channel> sockets,
            OriginTls tls,
            HostResolver names,
            HealthTracker health,
            LoadBalancer balancer,
            PoolCounters counters,
            FailureLog failureLog,
            BufferBudget readAhead) {}

    private final Shared shared;
    private final HealthProbes probes;

    /** Filled in the constructor and never changed. */
    private final Map<EventLoop, LoopPool> loops = new HashMap<>();

    /**
     * Creates a pool for the event loops of a group, which the caller must close.
     *
     * @param sockets creates TCP sockets for these event loops
     */
    public OriginPool(
            EventLoopGroup group,
            ChannelFactory<? extends Channel> sockets,
            OriginOptions options) {
        HealthTracker health = new HealthTracker(options.health(), group.ticker()::nanoTime);
        shared =
                new Shared(
                        options,
                        sockets,
                        new OriginTls(options.authorities()),
                        new HostResolver(),
                        health,
                        new LoadBalancer(),
                        new PoolCounters(),
                        new FailureLog(),
                        new BufferBudget(MAX_READ_AHEAD_BYTES));
        for (EventExecutor each : group) {
            if (each instanceof EventLoop loop) {
                loops.put(loop, new LoopPool(loop, shared));
            }
        }
        Check.argument(!loops.isEmpty(), "the event loop group is empty");
        EventLoop prober = loops.keySet().iterator().next();
        probes = new HealthProbes(prober, this, options.health(), health);
        probes.start();
    }

    /**
     * Prepares TLS to origins. The first call takes time and memory, so it must not be made on an
     * event loop. Must have returned before a request is sent to an origin with TLS.
     *
     * @throws SSLException when the certificate authorities cannot be used
     */
    public void prepareTls() throws SSLException {
        shared.tls.prepare();
    }

    @Override
    public OriginCall send(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        FailoverCall failoverCall = call(loop, group, head, bodyLength, caller, listener);
        probes.used(group);
        loop.execute(failoverCall::start);
        return failoverCall;
    }

    /** Sends a health check, which does not count as a use of the address. */
    void probe(EventLoop loop, OriginGroup group, RequestHead head, OriginListener listener) {
        FailoverCall call = call(loop, group, head, 0, Caller.EDGE, listener);
        call.leaveOutOfStats();
        loop.execute(call::start);
    }

    private FailoverCall call(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        LoopPool pool = loops.get(loop);
        if (pool == null) {
            throw new IllegalArgumentException("the event loop does not belong to this pool");
        }
        Check.argument(loop.inEventLoop(), "a call must be started on its event loop");
        RequestWriter.check(head, bodyLength);
        return new FailoverCall(pool, group, head, bodyLength, caller, listener);
    }

    /** Returns the resolver of this pool. */
    HostResolver names() {
        return shared.names;
    }

    /** Returns the health of the addresses. */
    HealthTracker health() {
        return shared.health;
    }

    @Override
    public boolean isFailing(OriginGroup group) {
        return shared.health.areFailing(group.addresses());
    }

    @Override
    public boolean takeRetry(OriginGroup group) {
        return shared.health.takeRetry(group.addresses());
    }

    /** Returns the calls to an address. */
    public OriginStats stats(OriginAddress address) {
        return load(address).stats();
    }

    AddressLoad load(OriginAddress address) {
        return shared.balancer.load(address);
    }

    /** Returns the counters of this pool. */
    public PoolCounters counters() {
        return shared.counters;
    }

    /**
     * Closes all idle connections soon. Calls that have a connection are completed; later ones are
     * {@code UNREACHABLE}.
     */
    @Override
    public void close() {
        probes.stop();
        shared.names.close();
        loops.forEach((loop, pool) -> loop.execute(pool::close));
    }
}
