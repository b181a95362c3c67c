package io.neurocache.edge.cache;

import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.neurocache.base.Budget;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.coherence.TagHashes;
import io.neurocache.edge.config.OriginGroup;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.fill.ActiveFills;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HopByHop;
import io.neurocache.edge.http.HttpDate;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.PeerResponseInfo;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.insight.MissReason;
import io.neurocache.edge.rules.CacheStatus;
import io.neurocache.edge.rules.Conditional;
import io.neurocache.edge.rules.Storability;
import io.neurocache.edge.upstream.UpstreamRequestBuilder;
import java.net.InetAddress;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Forwards requests that bypass the cache, and responses that are for one client only.
 *
 * <p>Safe from any event loop; each exchange is handled on its own.
 */
public final class PassThrough {
    private static final AttributeKey<Login> LOGIN = AttributeKey.valueOf("login");

    /**
     * A visitor who has authenticated a connection, with NTLM for example. A proxy may send the
     * requests of other visitors on it, too. Compared by identity.
     */
    private static final class Login {
        private final InetAddress address;

        Login(InetAddress address) {
            this.address = address;
        }
    }

    private final OriginClient origins;
    private final UpstreamRequestBuilder upstreamRequests;
    private final ActiveFills activeFills;
    private final Invalidator invalidator;
    private final SyntheticResponses syntheticResponses;
    private final ObserverNotifier observerNotifier;
    private final EdgeCounters counters;
    private final EdgeClock clock;
    private final IntSupplier self;

    /**
     * Creates an instance.
     *
     * @param activeFills knows which keys have responses that are not stored
     * @param self returns this edge's ID in its cluster
     */
    public PassThrough(
            OriginClient origins,
            UpstreamRequestBuilder upstreamRequests,
            ActiveFills activeFills,
            Invalidator invalidator,
            SyntheticResponses syntheticResponses,
            ObserverNotifier observerNotifier,
            EdgeCounters counters,
            EdgeClock clock,
            IntSupplier self) {
        this.origins = origins;
        this.upstreamRequests = upstreamRequests;
        this.activeFills = activeFills;
        this.invalidator = invalidator;
        this.syntheticResponses = syntheticResponses;
        this.observerNotifier = observerNotifier;
        this.counters = counters;
        this.clock = clock;
        this.self = self;
    }

    /**
     * Returns whether to forward a request unchanged after a miss. If the response would not be
     * stored anyway, the origin should evaluate conditions and ranges itself.
     */
    boolean takes(RequestHead request, CacheRequest cacheRequest) {
        boolean isForOne =
                !Storability.mayCollapse(request) || activeFills.isUncacheable(cacheRequest.key());
        return request.method().equals("HEAD")
                || Storability.asksForEvents(request)
                || activeFills.isTooLarge(cacheRequest.key())
                || (isForOne && Conditional.mayGetPartialResponse(request.fields()));
    }

    /**
     * Returns whether the origin may know the client by its connection. Its requests then have to
     * be forwarded, because they are personal whatever their fields are.
     */
    static boolean hasLogin(Exchange exchange, CacheRequest cacheRequest) {
        return login(exchange, cacheRequest) != null;
    }

    private static @Nullable Login login(Exchange exchange, CacheRequest cacheRequest) {
        Attribute<Login> attribute = exchange.connection().attr(LOGIN);
        InetAddress address = exchange.visitor().address();
        Login known = attribute.get();
        if (known != null && known.address.equals(address)) {
            return known;
        }
        if (!Caller.authenticatesConnection(cacheRequest.head())) {
            return null;
        }
        Login login = new Login(address);
        attribute.set(login);
        return login;
    }

    /**
     * Forwards a request that the cache cannot serve. Invalidates what an unsafe one may change.
     */
    public void forward(Exchange exchange, CacheRequest cacheRequest) {
        Route route = cacheRequest.route();
        CacheStatus.Reason reason =
                route != null && !route.isCached()
                        ? CacheStatus.Reason.BYPASS
                        : exchange.request().isRead()
                                ? CacheStatus.Reason.REQUEST
                                : CacheStatus.Reason.METHOD;
        exchange.missed(MissReason.UNCACHEABLE);
        forward(exchange, cacheRequest, reason);
    }

    /** Forwards a request, with the reason for {@code Cache-Status}. */
    void forward(Exchange exchange, CacheRequest cacheRequest, CacheStatus.Reason reason) {
        counters.passed.increment();
        RequestHead request =
                upstreamRequests.forwarded(
                        RouteRules.client(exchange, cacheRequest.unshared(exchange.request())));
        if (exchange.isWebSocketRequest()) {
            Fields.Builder fields = request.fields().toBuilder();
            request = request.withFields(fields.set("Upgrade", "websocket").build());
        }
        RequestHead head = request;
        Relay relay = relay(exchange, cacheRequest, reason, null);
        OriginGroup group = RouteRules.group(cacheRequest);
        long length = exchange.requestBodyLength();
        Caller caller =
                new Caller(
                        Budget.clientOf(exchange.visitor().address()),
                        login(exchange, cacheRequest));
        relay.start(() -> origins.send(exchange.eventLoop(), group, head, length, caller, relay));
    }

    /**
     * Creates a relay that passes a response to its client; the caller starts it.
     *
     * @param notStored why it is not stored; null if the request bypasses the cache
     */
    Relay relay(
            Exchange exchange,
            CacheRequest cacheRequest,
            CacheStatus.Reason reason,
            Storability.@Nullable Reason notStored) {
        String detail = notStored == null ? "" : notStored.detail();
        long startNanos = clock.nanoTime();
        return new Relay(
                exchange,
                new Relay.Guide() {
                    @Override
                    public ResponseHead toClient(ResponseHead fromOrigin, String upstream) {
                        invalidator.responded(exchange.eventLoop(), exchange.request(), fromOrigin);
                        observerNotifier.passed(
                                exchange,
                                cacheRequest,
                                fromOrigin,
                                notStored,
                                upstream,
                                startNanos);
                        return PeerRequestInfo.of(exchange.request().fields()) == null
                                ? forClient(fromOrigin, reason, detail)
                                : forPeer(fromOrigin);
                    }

                    @Override
                    public void failed(OriginFailure failure) {
                        counters.originFailures.increment();
                        observerNotifier.originFailed(cacheRequest, failure);
                        observerNotifier.failed(exchange, cacheRequest, failure.origin());
                        syntheticResponses.originFailed(exchange, failure, failure.kind().status());
                    }
                });
    }

    private ResponseHead forClient(
            ResponseHead fromOrigin, CacheStatus.Reason reason, String detail) {
        Fields.Builder fields =
                HopByHop.endToEnd(fromOrigin.fields()).toBuilder()
                        .remove(PeerRequestInfo.NAME)
                        .remove(TagHashes.FIELD);
        if (!fromOrigin.fields().contains("Date")) {
            fields.add("Date", HttpDate.format(clock.millis()));
        }
        CacheStatus status =
                new CacheStatus.Forwarded(
                        reason,
                        fromOrigin.status(),
                        CacheStatus.NO_TTL,
                        CacheStatus.Storing.NOT_STORED,
                        CacheStatus.Collapsing.ALONE,
                        detail);
        fields.add(CacheStatus.NAME, status.after(null));
        return new ResponseHead(fromOrigin.status(), fields.build());
    }

    /** Returns the head for a peer, which adds {@code Cache-Status} for its client itself. */
    private ResponseHead forPeer(ResponseHead fromOrigin) {
        PeerResponseInfo info = PeerResponseInfo.relayedBy(self.getAsInt());
        Fields.Builder fields = HopByHop.endToEnd(fromOrigin.fields()).toBuilder();
        fields.set(PeerRequestInfo.NAME, info.fieldValue());
        return new ResponseHead(fromOrigin.status(), fields.build());
    }
}
