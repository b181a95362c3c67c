package io.neurocache.edge.cache.upstream;

import io.neurocache.edge.client.ForwardingListener;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.OriginRefusals;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reports to {@link OriginRefusals} the origins that delay the node's own requests, as a rate limit
 * does that queues the requests from one address. It only measures the time until the response
 * headers arrive, and changes no request.
 *
 * <p>A request is <i>late</i> if it takes much longer than the last visitor's request for the same
 * URL. Every origin is late now and then, so a site is reported only if the node's late requests
 * outnumber its prompt ones.
 *
 * <p>This class is thread-safe.
 */
public final class DelayWatcher implements CallWrapper {
    private static final long MIN_DELAY_MILLIS = 500;

    private static final int REPORTED_SCORE = 10;

    private static final int URL_SLOTS = 1 << 12;

    private final SteadyClock clock;
    private final OriginRefusals refusals;
    private final ToLongFunction<String> hashOf;

    /** For each site, the node's late requests minus its prompt ones. */
    private final Map<String, Integer> scores = new ConcurrentHashMap<>();

    /** The latest visits. A visit overwrites the visit to any other URL that has the same slot. */
    private final AtomicReferenceArray<@Nullable Visit> visits =
            new AtomicReferenceArray<>(URL_SLOTS);

    /** How long a visitor's request for a URL has taken. */
    private record Visit(long keyHash, long tookMillis) {}

    /**
     * Creates a watcher that has not seen any request.
     *
     * @param hashOf returns a well-mixed hash of a cache key
     */
    public DelayWatcher(SteadyClock clock, OriginRefusals refusals, ToLongFunction<String> hashOf) {
        this.clock = clock;
        this.refusals = refusals;
        this.hashOf = hashOf;
    }

    @Override
    public OriginCall start(
            Request request,
            OriginListener listener,
            BiFunction<RequestHead, OriginListener, OriginCall> send) {
        Route route = request.caller().route();
        Purpose purpose = request.caller().purpose();
        boolean isCompared = purpose == Purpose.VISITOR || purpose == Purpose.REPLACEMENT;
        if (route == null || !isCompared || !request.isPlainRead()) {
            return send.apply(request.head(), listener);
        }
        return send.apply(request.head(), new Timer(request, route.site(), listener));
    }

    /** Forgets the sites, because a new configuration may have other sites or origins. */
    public void routesReplaced() {
        scores.clear();
    }

    /** Times one request. An instance is confined to the call's event loop. */
    private final class Timer implements ForwardingListener {
        private final Request request;
        private final String site;
        private final OriginListener next;
        private final long startMillis = clock.millis();

        Timer(Request request, String site, OriginListener next) {
            this.request = request;
            this.site = site;
            this.next = next;
        }

        @Override
        public OriginListener next() {
            return next;
        }

        @Override
        public void head(ResponseHead head, long bodyLength) {
            if (!request.isFromPeer().getAsBoolean()) {
                responded(head.status(), clock.millis() - startMillis);
            }
            next.head(head, bodyLength);
        }

        private void responded(int status, long tookMillis) {
            long keyHash = hashOf.applyAsLong(request.key());
            int slot = (int) keyHash & (URL_SLOTS - 1);
            boolean isVisitor = request.caller().purpose() == Purpose.VISITOR;
            Visit last = visits.get(slot);
            if (last != null && last.keyHash() == keyHash) {
                boolean isLate = tookMillis >= 2 * last.tookMillis() + MIN_DELAY_MILLIS;
                if (!isVisitor) {
                    nodeServed(isLate, tookMillis, last.tookMillis());
                } else if (isLate) {
                    // The origin has become slow for everyone.
                    scores.remove(site);
                    refusals.withdrawDelay(site);
                }
            }
            // A HEAD request, a 304 or an error may be quick even if the page is slow.
            if (isVisitor && status == 200 && request.head().method().equals("GET")) {
                visits.set(slot, new Visit(keyHash, tookMillis));
            }
        }

        private void nodeServed(boolean isLate, long tookMillis, long visitorMillis) {
            int step = isLate ? 1 : -1;
            int score =
                    scores.merge(site, step, (old, _) -> Math.clamp(old + step, 0, REPORTED_SCORE));
            if (isLate && score == REPORTED_SCORE) {
                refusals.addDelay(site, request.key(), tookMillis, visitorMillis);
            }
        }
    }
}
