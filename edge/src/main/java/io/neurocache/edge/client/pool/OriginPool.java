package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Ticker;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.client.transport.OriginTls;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.config.TlsSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Sends requests to origins over pooled connections.
 *
 * <p>Safe from any thread. Each call belongs to the event loop on which it was started. Only DNS
 * results, health and counters are shared between event loops.
 *
 * <p>It keeps an {@link Origin} for each address that a site uses. {@link FailoverCall} says when a
 * request is repeated.
 */
public final class OriginPool implements OriginClient, AutoCloseable {
    /** How much origins may send ahead of slow clients over HTTP/2, besides the initial windows. */
    private static final int MAX_READ_AHEAD_BYTES =
            Math.clamp(Runtime.getRuntime().maxMemory() / 16, 16 << 20, 1 << 30);

    private final Ticker ticker;
    final ConnectionPools connections;
    final ChannelFactory<? extends Channel> sockets;
    final OriginTls tls;
    private final OriginOptions.Health rules;
    private final Map<Use, Origin> origins = new ConcurrentHashMap<>();
    private final LoadBalancer balancer = new LoadBalancer();
    final FailureLog failureLog = new FailureLog();
    final Semaphore readAhead = new Semaphore(MAX_READ_AHEAD_BYTES);
    private final Future<?> timer;
    private volatile List<OriginGroup> configured = List.of();

    /** What identifies an {@link Origin}. Clients have no influence on it. */
    private record Use(OriginAddress address, OriginSite site, String healthPath) {
        boolean isBy(OriginGroup group) {
            return group.addresses().contains(address)
                    && equals(new Use(address, group.site(), group.healthPath()));
        }

        /** Hashing the TLS settings of the site would slow down every request. */
        @Override
        public int hashCode() {
            return 31 * address.hashCode() + site.healthHost().hashCode();
        }
    }

    /** Creates a pool for the event loops of a group, which the caller must close. */
    public OriginPool(
            EventLoopGroup group,
            ChannelFactory<? extends Channel> sockets,
            int maxSockets,
            OriginOptions options) {
        this.rules = options.health();
        this.connections =
                new ConnectionPools(group, options.pooling(), rules.pingAfter(), maxSockets);
        this.sockets = sockets;
        this.tls = new OriginTls(options.authorities());
        this.ticker = group.ticker();
        EventLoop loop = group.next();
        long nanos = rules.probeInterval().toNanos();
        this.timer =
                loop.scheduleWithFixedDelay(
                        () -> maintain(loop), nanos, nanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Prepares TLS to origins. That takes time and memory, so it must not run on an event loop.
     *
     * @param used all settings that requests will have from now on
     * @throws SSLException when the certificate authorities or a key cannot be used
     */
    public void prepareTls(Set<TlsSettings> used) throws SSLException {
        tls.prepare(used);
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
        List<OriginServer> servers = new ArrayList<>();
        for (OriginAddress address : balancer.order(group, head, caller)) {
            Origin origin = origin(group, address);
            origin.used(group, loop);
            servers.addAll(LoadBalancer.order(origin, group.rules(), head, caller));
        }
        LoadBalancer.sort(servers, server -> server.rank(nanoTime()));
        var target = new FailoverCall.Target(this, loop, group, servers);
        return new FailoverCall(target, head, bodyLength, caller, listener).start();
    }

    Origin origin(OriginGroup group, OriginAddress address) {
        return origins.computeIfAbsent(
                new Use(address, group.site(), group.healthPath()),
                _ -> new Origin(this, address, group, rules));
    }

    /** Starts a health check, unless the server has one of that kind in progress. */
    void check(EventLoop loop, OriginServer server, OriginServer.Check kind, OriginGroup group) {
        if (kind.start()) {
            HealthCheck check = new HealthCheck(server, kind, group);
            var target =
                    new FailoverCall.Target(this, loop, group, new ArrayList<>(List.of(server)));
            new FailoverCall(target, check.request(), 0, Caller.EDGE, check).start();
        }
    }

    @Override
    public void configure(List<OriginGroup> groups) {
        configured = groups;
    }

    private void maintain(EventLoop loop) {
        origins.forEach((use, origin) -> {
            if (origin.isExpired(ticker.nanoTime())
                    && !(origin.hasOutage() && configured.stream().anyMatch(use::isBy))) {
                origins.remove(use);
                origin.close();
            } else {
                origin.maintain(loop);
            }
        });
    }

    long nanoTime() {
        return ticker.nanoTime();
    }

    HostResolver names() {
        return connections.names;
    }

    @Override
    public boolean isFailing(OriginGroup group) {
        for (OriginAddress address : group.addresses()) {
            Origin origin = origins.get(new Use(address, group.site(), group.healthPath()));
            if (origin == null || origin.servers().stream().anyMatch(server -> !server.isDown())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean isLimited(OriginGroup group) {
        long now = ticker.nanoTime();
        return OriginClient.super.isLimited(group)
                || group.addresses().stream()
                        .anyMatch(address -> load(address.withoutPath()).isLimited(now));
    }

    @Override
    public boolean takeRetry(OriginGroup group) {
        return group.addresses().stream()
                .flatMap(address -> origin(group, address).servers().stream())
                .anyMatch(server -> server.backoff.takeRetry(ticker.nanoTime()));
    }

    public OriginStats stats(OriginAddress address) {
        return load(address).stats;
    }

    AddressLoad load(OriginAddress address) {
        return balancer.load(address);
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
        timer.cancel(false);
        connections.close();
    }
}
