package io.neurocache.edge.client.pool;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Ticker;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.OriginWork;
import io.neurocache.edge.client.PoolCounters;
import io.neurocache.edge.client.QueueReport;
import io.neurocache.edge.client.transport.OriginTls;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.S3Access;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.edge.model.environment.PatientTimeout;
import io.neurocache.edge.model.exchange.Purpose;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to origins over pooled connections.
 *
 * <p>The pool owns the {@link Origins} and their {@link ConnectionPools}. For each request it
 * starts a {@link FailoverCall}, whose documentation describes when a request is retried.
 *
 * <p>This class is thread-safe. Each call is confined to the event loop that started it, and event
 * loops share DNS results, health state and counters, but not connections.
 */
public final class OriginPool implements OriginClient, AutoCloseable {
    /**
     * The total number of bytes by which HTTP/2 flow-control windows may grow beyond their initial
     * size. This bounds how much response data is buffered for slow clients.
     */
    private static final int MAX_READ_AHEAD_BYTES =
            Math.clamp(Runtime.getRuntime().maxMemory() / 16, 16 << 20, 1 << 30);

    private final Ticker ticker;
    private final ConnectionPools connections;
    private final OriginTls tls;
    final Origins origins;
    private final FailoverCall.Context calls;
    final Semaphore readAhead = new Semaphore(MAX_READ_AHEAD_BYTES);
    private final EventLoop sweepLoop;
    private final long sweepNanos;
    private volatile List<OriginGroup> configured = List.of();

    // Guarded by this. The timer runs only while there are origins to maintain.
    private @Nullable PatientTimeout timer;
    private boolean isClosed;

    /**
     * Creates a pool that serves all event loops in a group. The caller remains responsible for
     * shutting down the group.
     *
     * @param sockets creates TCP channels for these event loops
     * @param maxSockets the maximum number of open sockets across all origins and event loops
     */
    public OriginPool(
            EventLoopGroup group,
            ChannelFactory<? extends Channel> sockets,
            int maxSockets,
            OriginOptions options) {
        OriginOptions.Health rules = options.health();
        this.connections =
                new ConnectionPools(
                        group, options.pooling(), rules.pingAfter(), new Semaphore(maxSockets));
        this.tls = new OriginTls(options.authorities());
        this.ticker = group.ticker();
        this.origins = new Origins(rules, names(), ticker, this::startSweeps);
        var tcp = new TcpConnector.Resources(sockets, tls, readAhead, origins::load);
        this.calls =
                new FailoverCall.Context(
                        origins,
                        connections,
                        tcp,
                        new FailureLog(ticker::nanoTime),
                        new ConcurrentHashMap<>(),
                        new RestartWaits(),
                        new RequestLimits(options.pooling()));
        this.sweepLoop = group.next();
        this.sweepNanos = rules.probeInterval().toNanos();
    }

    private synchronized void startSweeps() {
        if (timer == null && !isClosed) {
            // Right after a pause of this node, every server with a request would look silent.
            timer = new PatientTimeout(sweepLoop, sweepNanos, this::sweep);
        }
    }

    private void sweep() {
        // Keep origins with a health path in use, because they must be checked even while the cache
        // serves every request.
        for (OriginGroup group : configured) {
            if (!group.healthPath().isEmpty()) {
                group.addresses()
                        .forEach(address -> origins.get(group, address).used(group, sweepLoop));
            }
        }
        origins.sweep(configured, origin -> maintain(sweepLoop, origin));
        scheduleNextSweep();
    }

    private synchronized void scheduleNextSweep() {
        timer = null;
        startSweeps();
        stopUnneededSweeps();
    }

    private boolean hasHealthPaths() {
        return configured.stream().anyMatch(group -> !group.healthPath().isEmpty());
    }

    private synchronized void stopUnneededSweeps() {
        if (timer != null && (isClosed || (origins.isEmpty() && !hasHealthPaths()))) {
            timer.cancel();
            timer = null;
        }
    }

    /**
     * Builds the TLS contexts for connecting to origins. This is expensive, so it must not be
     * called on an event loop.
     *
     * @param used all TLS settings that requests will use from now on
     * @throws SSLException if the certificate authorities or a private key cannot be loaded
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
        List<OriginServer> servers = origins.select(loop, group, head, caller);
        return new FailoverCall(calls, loop, group, servers, head, bodyLength, caller, listener)
                .start();
    }

    @Override
    public void configure(List<OriginGroup> groups) {
        groups.forEach(this::warnIfUnsigned);
        configured = groups;
        calls.limits().configure(groups);
        if (hasHealthPaths()) {
            startSweeps();
        }
    }

    /** Refreshes an origin's DNS lookup and starts the periodic health checks of its servers. */
    void maintain(EventLoop loop, Origin origin) {
        origin.resolve(loop);
        HealthCheck.startPeriodic(calls, loop, origin);
    }

    HostResolver names() {
        return connections.names();
    }

    /** A private bucket looks empty to a node that has no keys, so the operator needs a hint. */
    private void warnIfUnsigned(OriginGroup group) {
        S3Access access = group.rules().s3();
        if (access != null && access.isPublic()) {
            calls.failures()
                    .failed(
                            group.addresses().getFirst().toString(),
                            "AWS_ACCESS_KEY_ID is not set, so only public files can be read");
        }
    }

    @Override
    public void log(OriginFailure failure) {
        calls.failures().failed(failure);
    }

    @Override
    public boolean isFailing(OriginGroup group) {
        return origins.isFailing(group);
    }

    @Override
    public boolean isLimited(OriginGroup group) {
        long now = ticker.nanoTime();
        return OriginClient.super.isLimited(group)
                || group.addresses().stream()
                        .anyMatch(address -> load(address.withoutPath()).isLimited(now));
    }

    @Override
    public boolean hasSpareSlot(OriginGroup group) {
        int max = group.rules().maxRequests();
        return max == 0
                || group.addresses().stream()
                        .anyMatch(address -> calls.limits().of(address).hasSpareSlot(max));
    }

    @Override
    public boolean takeRetry(OriginGroup group) {
        return group.addresses().stream()
                .flatMap(address -> origins.get(group, address).servers().stream())
                .anyMatch(server -> server.backoff.takeRetry(ticker.nanoTime()));
    }

    /**
     * Returns the live statistics for an address, which are empty if the address has not been used
     * yet.
     */
    @Override
    public OriginStats stats(OriginAddress address) {
        return load(address).stats;
    }

    /** Returns the number of calls to an address that have started and have not ended. */
    public int activeCalls(OriginAddress address) {
        return load(address).active();
    }

    /** Returns the state of the queue for an address's {@code max-requests}. */
    public QueueReport queue(OriginAddress address) {
        return calls.limits().report(address);
    }

    /** Returns the sum of {@link OriginStats#requests} over all addresses. */
    public long requests(Purpose purpose) {
        return origins.requests(purpose);
    }

    /**
     * Passes each site's name and origin request totals to {@code sink}, and resets the totals.
     * Each request is reported exactly once, even if several threads call this method.
     */
    public void drainWork(BiConsumer<String, OriginWork> sink) {
        for (String site : List.copyOf(calls.work().keySet())) {
            OriginWork work = calls.work().remove(site);
            if (work != null) {
                sink.accept(site, work);
            }
        }
    }

    AddressLoad load(OriginAddress address) {
        return origins.load(address);
    }

    public PoolCounters counters() {
        return connections.counters();
    }

    /**
     * Returns the permits for opening sockets, so that connections to peers can share the limit.
     */
    public Semaphore freeSockets() {
        return connections.freeSockets();
    }

    /**
     * Stops the health checks and closes all idle connections asynchronously. Calls that already
     * have a connection are allowed to finish, and subsequent calls fail as {@code UNREACHABLE}.
     */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            stopUnneededSweeps();
        }
        connections.close();
    }
}
