package io.neurocache.edge.client.pool;

import io.netty.channel.EventLoop;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.message.RequestWriter;
import io.neurocache.edge.client.message.ResponseFraming;
import io.neurocache.edge.client.message.S3Signer;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.config.OriginRules;
import io.neurocache.edge.config.S3Access;
import io.neurocache.edge.config.UrlMap;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A call to an origin, which tries the addresses of its group one after the other. */
final class FailoverCall extends PooledCall {
    private final OriginPool pool;
    private final OriginGroup group;
    private final Iterator<OriginAddress> addresses;
    private OriginAddress address;

    /** That of the address; null before the first attempt and after the last. */
    private @Nullable AddressLoad load;

    /** When the call turned to the address. */
    private long startNanos;

    /** Where a call goes, and on which pool and event loop. */
    record Target(OriginPool pool, EventLoop loop, OriginGroup group) {}

    FailoverCall(
            Target target,
            RequestHead head,
            long bodyLength,
            Caller caller,
            OriginListener listener) {
        super(target.loop, head, bodyLength, caller, listener);
        this.pool = target.pool;
        this.group = target.group;
        List<OriginAddress> ordered =
                caller().login() == null
                        ? pool.balancer().order(group, head(), caller())
                        : pool.balancer().orderForLogin(group, caller());
        this.addresses = pool.health().order(ordered).iterator();
        this.address = addresses.next();
    }

    @Override
    void acquire(boolean fresh) {
        if (load == null) {
            int max = group.rules().maxRequests();
            if (max > 0) {
                pool.serverLoad(address).limited(nanoTime());
            }
            AddressLoad next = pool.load(address);
            if (isCounted() && !(max == 0 ? next.start(0) : next.start(this, max))) {
                String detail = "it already has " + max + " requests (max-requests)";
                attemptFailed(FailedAttempt.unconnected(Kind.OVERLOADED, detail));
                return;
            }
            load = next;
            startNanos = nanoTime();
        }
        enter(pool.connections().at(loop(), new TcpConnector(pool, address, usesHttp2())), fresh);
    }

    @Override
    ResponseHead responded(ResponseHead response) {
        pool.health().succeeded(address);
        stats().succeeded();
        if (load != null) {
            load.responded(nanoTime());
        }
        if (!isProbe()) {
            stats().responded(nanoTime() - startNanos);
        }
        UrlMap urls = caller().urls();
        return urls == null
                ? response
                : response.withFields(urls.toPublic(response.fields(), address, head()));
    }

    @Override
    boolean mayRetry(FailedAttempt failedAttempt) {
        return failedAttempt.wasStale();
    }

    @Override
    boolean failOver(FailedAttempt failedAttempt) {
        boolean isSentPrefetch = caller().isPrefetch() && failedAttempt.requestSent();
        // A filter against bots may close the connection, and still serve visitors.
        boolean mayBeFiltered = isSentPrefetch && failedAttempt.kind() == Kind.CLOSED;
        if (failedAttempt.blamesAddress() && !mayBeFiltered && !mayBeWrongProtocol(failedAttempt)) {
            pool.health().failed(address);
            stats().failed(failedAttempt.detail());
        }
        boolean mayTryNext =
                !isSentPrefetch
                        && (!hasSentBody() || (!failedAttempt.requestSent() && rewindBody()))
                        && failedAttempt.mayTryElsewhere(isIdempotent())
                        && addresses.hasNext()
                        && (!failedAttempt.requestSent() || load == null || load.takeRepetition());
        attemptEnded(OriginStats.Result.of(failedAttempt.kind()));
        if (mayTryNext) {
            address = addresses.next();
        }
        return mayTryNext;
    }

    @Override
    void attemptEnded(OriginStats.Result result) {
        if (!isProbe()) {
            stats().ended(result);
        }
        if (load != null && group.rules().maxRequests() > 0) {
            load.end(this);
        } else if (load != null && isCounted()) {
            load.end();
        }
        load = null;
    }

    /**
     * A prefetch without a limit must not use up the one that another route has for the address.
     */
    private boolean isCounted() {
        return group.rules().maxRequests() > 0 || !caller().isPrefetch();
    }

    @Override
    void log(OriginFailure failure) {
        pool.failureLog().failed(failure);
    }

    @Override
    boolean takeCancellation() {
        return load == null || load.takeCancellation(nanoTime());
    }

    private OriginStats stats() {
        return (load == null ? pool.load(address) : load).stats();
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
        UrlMap urls = caller().urls();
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
        if (isOpen) {
            return MAX_STREAM_SILENCE.toNanos();
        }
        return switch (framing) {
            case ResponseFraming.None _
                    when waitsForClient() && (!mayTryNext() || isOriginAlive()) ->
                    Math.max(group.rules().headTimeout().toNanos(), silenceNanos());
            case ResponseFraming.Chunked _, ResponseFraming.UntilClose _ when waitsForClient() ->
                    MAX_STREAM_SILENCE.toNanos();
            default -> silenceNanos();
        };
    }

    /** Returns whether the address responds to others, so that it is this request that is slow. */
    private boolean isOriginAlive() {
        return load != null && load.hasRespondedSince(nanoTime() - silenceNanos() / 2);
    }

    /**
     * Returns whether to use HTTP/2 if the address speaks it. WebSockets and logins need HTTP/1.1,
     * and gRPC needs HTTP/2.
     */
    private boolean usesHttp2() {
        return !RequestWriter.isUpgrade(head())
                && caller().login() == null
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
        return !hasSentBody() && isIdempotent() && addresses.hasNext();
    }

    private boolean isIdempotent() {
        return head().isSafe() || head().method().equals("PUT") || head().method().equals("DELETE");
    }

    @Override
    public String upstream() {
        return address.hostAndPort();
    }
}
