package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Ticker;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.client.BufferBudget;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.client.transport.OriginTls;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.http.RequestHead;
import javax.net.ssl.SSLException;

/**
 * Sends requests to origins over pooled connections.
 *
 * <p>Safe from any thread. Each call belongs to the event loop on which it was started. Only DNS
 * results, health and counters are shared between event loops.
 *
 * <p>With one address, a request is repeated only if a kept-alive connection turns out to be closed
 * before the request was sent. With several, the next one is tried if connecting fails. It is also
 * tried after a timeout or a closed connection, if the method is idempotent and no body was sent
 * (RFC 9110 §9.2.2), as far as {@link AddressLoad} allows it.
 */
public final class OriginPool implements OriginClient, AutoCloseable {
    /** How much origins may send ahead of slow clients over HTTP/2, besides the initial windows. */
    private static final long MAX_READ_AHEAD_BYTES = 16L << 20;

    private final Ticker ticker;
    private final ConnectionPools connections;
    private final ChannelFactory<? extends Channel> sockets;
    private final OriginTls tls;
    private final HealthTracker<OriginAddress> health;
    private final LoadBalancer balancer = new LoadBalancer();
    private final FailureLog failureLog = new FailureLog();
    private final BufferBudget readAhead = new BufferBudget(MAX_READ_AHEAD_BYTES);
    private final HealthProbes probes;

    /**
     * Creates a pool for the event loops of a group, which the caller must close.
     *
     * @param sockets creates TCP sockets for these event loops
     */
    public OriginPool(
            EventLoopGroup group,
            ChannelFactory<? extends Channel> sockets,
            OriginOptions options) {
        OriginOptions.Health rules = options.health();
        this.connections =
                new ConnectionPools(group, options.pooling(), options.limits(), rules.pingAfter());
        this.sockets = sockets;
        this.tls = new OriginTls(options.authorities());
        this.health =
                new HealthTracker<>(
                        rules.firstPenalty(), rules.maxPenalty(), group.ticker()::nanoTime);
        this.ticker = group.ticker();
        this.probes = new HealthProbes(group.next(), this, rules, health);
        probes.start();
    }

    /**
     * Prepares TLS to origins. The first call takes time and memory, so it must not be made on an
     * event loop. Must have returned before a request is sent to an origin with TLS.
     *
     * @throws SSLException when the certificate authorities cannot be used
     */
    public void prepareTls() throws SSLException {
        tls.prepare();
    }

    @Override
    public OriginCall send(
            EventLoop loop,
            OriginGroup group,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        connections.check(loop);
        FailoverCall.Target target = new FailoverCall.Target(this, loop, group);
        FailoverCall call = new FailoverCall(target, head, bodyLength, caller, listener);
        probes.used(group);
        return call.start();
    }

    /** Sends a health check, which does not count as a use of the address. */
    void probe(EventLoop loop, OriginGroup group, RequestHead head, OriginListener listener) {
        FailoverCall.Target target = new FailoverCall.Target(this, loop, group);
        FailoverCall call = new FailoverCall(target, head, 0, Caller.EDGE, listener);
        call.leaveOutOfStats();
        call.start();
    }

    ConnectionPools connections() {
        return connections;
    }

    ChannelFactory<? extends Channel> sockets() {
        return sockets;
    }

    OriginTls tls() {
        return tls;
    }

    LoadBalancer balancer() {
        return balancer;
    }

    FailureLog failureLog() {
        return failureLog;
    }

    BufferBudget readAhead() {
        return readAhead;
    }

    /** Returns the resolver of this pool. */
    HostResolver names() {
        return connections.names;
    }

    /** Returns the health of the addresses. */
    HealthTracker<OriginAddress> health() {
        return health;
    }

    @Override
    public boolean isFailing(OriginGroup group) {
        return health.areFailing(group.addresses());
    }

    @Override
    public boolean isLimited(OriginGroup group) {
        long now = ticker.nanoTime();
        return OriginClient.super.isLimited(group)
                || group.addresses().stream()
                        .anyMatch(address -> serverLoad(address).isLimited(now));
    }

    @Override
    public boolean takeRetry(OriginGroup group) {
        return health.takeRetry(group.addresses());
    }

    /** Returns the calls to an address. */
    public OriginStats stats(OriginAddress address) {
        return load(address).stats();
    }

    AddressLoad load(OriginAddress address) {
        return balancer.load(address);
    }

    /** Returns the load of an address without its path. */
    AddressLoad serverLoad(OriginAddress address) {
        return load(new OriginAddress(address.tls(), address.host(), address.port(), ""));
    }

    public PoolCounters counters() {
        return connections.counters;
    }

    /**
     * Closes all idle connections soon. Calls that have a connection are completed; later ones are
     * {@code UNREACHABLE}.
     */
    @Override
    public void close() {
        probes.stop();
        connections.close();
    }
}
