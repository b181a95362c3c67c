package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.message.RequestWriter;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.client.message.S3Signer;
import io.neurocache.edge.client.transport.OriginTls;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.model.config.S3Access;
import io.neurocache.edge.model.config.UrlMap;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A call to an origin, which tries the servers of its group one after the other.
 *
 * <p>A request that was not sent goes to the next server. One that was sent does so only if its
 * method is idempotent and no body was sent (RFC 9110 §9.2.2), as far as {@link AddressLoad}
 * allows.
 *
 * <p>A request can cause an error, a timeout or a crash at a server that works for others. Such a
 * failure only starts a {@link HealthCheck}, so that no client can take a server out.
 */
final class FailoverCall extends PooledCall {
    /** A server works if it has responded to any request within this time. */
    private static final long ALIVE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final OriginPool pool;
    private final OriginGroup group;

    /** Those that were not tried yet. */
    private final List<OriginServer> servers;

    private OriginServer server;
    private OriginAddress address;

    /** The last origin for whose first lookup the call has waited. */
    private @Nullable Origin awaited;

    /** That of the address; null before the first attempt and after the last. */
    private @Nullable AddressLoad load;

    /** When the call turned to the address. */
    private long startNanos;

    /** Checks the server while the response is late; null unless another server could be next. */
    private @Nullable Future<?> watch;

    /** Where a call goes, and on which pool and event loop. The call takes the list of servers. */
    record Target(OriginPool pool, EventLoop loop, OriginGroup group, List<OriginServer> servers) {}

    FailoverCall(
            Target target,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        super(target.loop, head, bodyLength, caller, listener);
        this.pool = target.pool;
        this.group = target.group;
        this.servers = target.servers;
        this.server = servers.removeFirst();
        this.address = server.origin.address;
    }

    private void next() {
        server = servers.removeFirst();
        address = server.origin.address;
    }

    @Override
    void acquire(boolean fresh) {
        if (server.ips.isEmpty()
                && !address.isSocket()
                && !isProbe
                && !server.origin.equals(awaited)) {
            awaited = server.origin;
            var _ = awaited.firstLookup.thenRunAsync(this::resolved, loop);
            return;
        }
        if (load == null) {
            int max = maxRequests();
            if (max > 0) {
                pool.load(address.withoutPath()).limited(nanoTime());
            }
            AddressLoad next = pool.load(address);
            if (max == 0) {
                next.start();
            } else if (!next.start(this, max)) {
                String detail = "it already has " + max + " requests (max-requests)";
                servers.removeIf(other -> other.origin.equals(server.origin));
                reject(Kind.OVERLOADED, detail);
                return;
            }
            load = next;
            server.active.incrementAndGet();
            startNanos = nanoTime();
        }
        serverName = serverName(group.rules().s3() == null ? head().authority() : "");
        var connector =
                new TcpConnector(pool, address, server.ips, group.site().tls(), usesHttp2());
        enter(pool.connections.at(loop, connector), fresh);
    }

    /** Continues with the servers that the name has turned out to have. */
    private void resolved() {
        if (!isOver()) {
            servers.addAll(0, LoadBalancer.order(server.origin, group.rules(), head(), caller));
            next();
            acquire(false);
        }
    }

    private int maxRequests() {
        return isProbe ? 0 : group.rules().maxRequests();
    }

    private String serverName(String authority) {
        return OriginTls.serverName(address, group.site().tls(), authority);
    }

    @Override
    AtomicBoolean closesEarly() {
        return server.closesEarly;
    }

    /** Without other requests, only a check distinguishes a slow request from a silent server. */
    @Override
    void connected(OriginExchange found) {
        stopWatching();
        if (mayTryNext() && !caller.isPrefetch()) {
            long period = silenceNanos();
            watch =
                    loop.scheduleAtFixedRate(
                            this::checkIfQuiet, period * 2 / 3, period, TimeUnit.NANOSECONDS);
        }
        super.connected(found);
    }

    private void checkIfQuiet() {
        if (isOver()) {
            stopWatching();
        } else if (!server.hasRespondedSince(nanoTime() - silenceNanos() / 12)) {
            pool.check(
                    loop, server, group.healthPath().isEmpty() ? server.root : server.path, group);
        }
    }

    private void stopWatching() {
        if (watch != null) {
            watch.cancel(false);
            watch = null;
        }
    }

    OriginSite site() {
        return group.site();
    }

    @Override
    boolean failOver(ResponseHead response) {
        if (isProbe
                || !HealthCheck.isUnavailable(response.status())
                || !server.origin.hasAlternatives(group)) {
            return false;
        }
        suspect();
        boolean mayTryNext =
                mayRepeatNow()
                        && !servers.isEmpty()
                        && servers.getFirst().outage() == null
                        && (load == null || load.takeRepetition());
        if (mayTryNext) {
            attemptEnded(OriginStats.Result.SERVER_ERROR);
            next();
        }
        return mayTryNext;
    }

    /** Checks the whole group, so that an error that all servers have takes out none of them. */
    private void suspect() {
        group.addresses().forEach(each -> pool.origin(group, each).suspect(group, loop));
    }

    @Override
    ResponseHead responded(ResponseHead response) {
        stopWatching();
        server.responded(nanoTime());
        if (!isProbe) {
            long tookNanos = nanoTime() - startNanos;
            long wallMillis = System.currentTimeMillis();
            stats().responded(tookNanos);
            stats().clock()
                    .observe(response.fields(), wallMillis - tookNanos / 1_000_000, wallMillis);
        }
        return toPublic(response);
    }

    @Override
    void interim(ResponseHead interim) {
        super.interim(toPublic(interim));
    }

    private ResponseHead toPublic(ResponseHead response) {
        UrlMap urls = caller.urls();
        return urls == null
                ? response
                : response.withFields(urls.toPublic(response.fields(), address, head()));
    }

    @Override
    boolean mayRetry(FailedAttempt failedAttempt) {
        return failedAttempt.wasStale() || (failedAttempt.mayHaveBeenStale() && mayRepeatNow());
    }

    @Override
    boolean failOver(FailedAttempt failedAttempt) {
        boolean isSentPrefetch = caller.isPrefetch() && failedAttempt.requestSent();
        // A filter against bots may close the connection, and still serve visitors.
        boolean mayBeFiltered = isSentPrefetch && failedAttempt.kind() == Kind.CLOSED;
        if (failedAttempt.blamesAddress()
                && !mayBeFiltered
                && !mayBeWrongProtocol(failedAttempt)
                && !mayBeWrongName(failedAttempt)) {
            blame(failedAttempt);
        }
        boolean mayTryNext =
                !isSentPrefetch
                        && (!hasSentBody() || (!failedAttempt.requestSent() && rewindBody()))
                        && failedAttempt.mayTryElsewhere(isIdempotent())
                        && !servers.isEmpty()
                        && (!failedAttempt.requestSent() || load == null || load.takeRepetition());
        attemptEnded(OriginStats.Result.of(failedAttempt.kind()));
        if (mayTryNext) {
            next();
        }
        return mayTryNext;
    }

    private void blame(FailedAttempt failedAttempt) {
        if (failedAttempt.requestSent()
                && !isProbe
                && server.origin.hasAlternatives(group)
                && server.hasRespondedSince(nanoTime() - ALIVE_NANOS)) {
            suspect();
        } else {
            server.failed(failedAttempt.detail(), isOfRequest(failedAttempt), nanoTime());
        }
    }

    /**
     * Returns whether a server that works for others could fail like this. Filters and crashing
     * workers drop single requests. The check of a wildcard site has no name for its handshake.
     */
    private boolean isOfRequest(FailedAttempt failedAttempt) {
        return failedAttempt.requestSent()
                ? !isProbe
                        && (failedAttempt.kind() == Kind.CLOSED
                                || server.hasRespondedSince(startNanos))
                : failedAttempt.detail().startsWith(TcpConnector.TLS_ERROR);
    }

    /** Returns whether the server may just have no certificate for the client's host. */
    private boolean mayBeWrongName(FailedAttempt failedAttempt) {
        return failedAttempt.detail().startsWith(TcpConnector.TLS_ERROR)
                && !serverName.equals(serverName(group.site().healthHost()));
    }

    @Override
    void attemptEnded(OriginStats.Result result) {
        stopWatching();
        if (!isProbe) {
            stats().ended(result);
        }
        if (load != null) {
            server.active.decrementAndGet();
        }
        if (load != null && maxRequests() > 0) {
            load.end(this);
        } else if (load != null) {
            load.end();
        }
        load = null;
    }

    @Override
    void log(OriginFailure failure) {
        pool.failureLog.failed(failure);
    }

    @Override
    boolean takeCancellation() {
        return load == null || load.takeCancellation(nanoTime());
    }

    private OriginStats stats() {
        return (load == null ? pool.load(address) : load).stats;
    }

    /**
     * Returns the request for the current address: below its path, with its authority unless the
     * request has its own, and signed if the address is a private bucket.
     */
    @Override
    RequestHead addressedHead() {
        S3Access s3 = group.rules().s3();
        boolean isOwn = s3 != null || head().authority().isEmpty();
        String host = isOwn ? address.authority() : head().authority();
        UrlMap urls = caller.urls();
        RequestHead addressed =
                new RequestHead(
                        head().method(),
                        head().scheme(),
                        host,
                        address.path() + head().target(),
                        urls == null
                                ? head().fields()
                                : urls.toOrigin(head().fields(), address, host));
        return s3 == null ? addressed : S3Signer.sign(s3, addressed, address.path(), Instant.now());
    }

    @Override
    long connectNanos() {
        return group.connectTimeout().toNanos();
    }

    @Override
    long silenceNanos() {
        return group.responseTimeout().toNanos();
    }

    @Override
    long maxSilenceNanos(ResponseFraming framing, boolean isOpen) {
        boolean isOpenEnded =
                framing == ResponseFraming.CHUNKED || framing == ResponseFraming.UNTIL_CLOSE;
        if (isOpen || (isOpenEnded && waitsForClient())) {
            return MAX_STREAM_SILENCE.toNanos();
        }
        return framing == ResponseFraming.NONE
                        && waitsForClient()
                        && (!mayTryNext() || isOriginAlive())
                ? Math.max(group.rules().headTimeout().toNanos(), silenceNanos())
                : silenceNanos();
    }

    /** Returns whether the address responds to others, so that it is this request that is slow. */
    private boolean isOriginAlive() {
        return server.hasRespondedSince(nanoTime() - silenceNanos() / 2);
    }

    /**
     * Returns whether to use HTTP/2 if the address speaks it. WebSockets and logins need HTTP/1.1,
     * and gRPC needs HTTP/2.
     */
    private boolean usesHttp2() {
        return !RequestWriter.isUpgrade(head())
                && caller.login() == null
                && !Caller.authenticatesConnection(head())
                && switch (group.rules().http2()) {
                    case AUTO -> address.tls() || head().isGrpc();
                    case ON -> true;
                    case OFF -> false;
                };
    }

    /** Returns whether the origin may just not speak HTTP/2, which any client can trigger. */
    private boolean mayBeWrongProtocol(FailedAttempt failedAttempt) {
        return failedAttempt.kind() != Kind.UNREACHABLE
                && group.rules().http2() == OriginRules.Http2.AUTO
                && !address.tls()
                && head().isGrpc();
    }

    /** Returns whether another address may get the request after this one has received it. */
    private boolean mayTryNext() {
        return !hasSentBody() && isIdempotent() && !servers.isEmpty();
    }

    private boolean isIdempotent() {
        return head().isSafe() || head().method().equals("PUT") || head().method().equals("DELETE");
    }

    @Override
    public String upstream() {
        return address.hostAndPort();
    }
}
