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
 * <p>A request that replaces a visitor's is <i>delayed</i> if it takes much longer than two
 * references. The first is the last visitor's request for the same URL, which rules out a slow
 * page. The second is the site's slowest recent request from a visitor, which rules out a slow
 * origin. A request is not judged if either reference is missing.
 *
 * <p>This class is thread-safe.
 */
public final class DelayWatcher implements CallWrapper {
    private static final long MIN_DELAY_MILLIS = 500;
    private static final long RECENT_MILLIS = 60_000;

    /** The number of delayed requests at which a site is reported. */
    private static final int MIN_DELAYED = 10;

    private static final int URL_SLOTS = 1 << 12;

    private final SteadyClock clock;
    private final OriginRefusals refusals;
    private final ToLongFunction<String> hashOf;
    private final Map<String, SiteTimes> sites = new ConcurrentHashMap<>();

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
        sites.clear();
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
            SiteTimes times = sites.computeIfAbsent(site, SiteTimes::new);
            long keyHash = hashOf.applyAsLong(request.key());
            int slot = (int) keyHash & (URL_SLOTS - 1);
            Visit visit = visits.get(slot);
            if (request.caller().purpose() == Purpose.VISITOR) {
                times.visitorServed(tookMillis);
                // A HEAD request, a 304 or an error may be quick even if the page is slow.
                if (status == 200 && request.head().method().equals("GET")) {
                    visits.set(slot, new Visit(keyHash, tookMillis));
                }
            } else if (visit != null
                    && visit.keyHash() == keyHash
                    && isMuchLonger(tookMillis, visit.tookMillis())) {
                times.nodeServedLate(request.key(), tookMillis);
            }
        }
    }

    private static boolean isMuchLonger(long millis, long referenceMillis) {
        return millis >= 2 * referenceMillis + MIN_DELAY_MILLIS;
    }

    /** The recent response times of one site. */
    private final class SiteTimes {
        private final String site;

        /** The time that the slowest recent visitor has waited, and when that is forgotten. */
        private long slowestMillis;

        private long slowestExpiryMillis = Long.MIN_VALUE;

        /** When the last visitor's request stops being recent. */
        private long visitExpiryMillis = Long.MIN_VALUE;

        /** The number of delayed requests in the current series, which a quiet minute ends. */
        private int delayed;

        private long lastDelayMillis;
        private long seriesExpiryMillis = Long.MIN_VALUE;

        SiteTimes(String site) {
            this.site = site;
        }

        synchronized void visitorServed(long tookMillis) {
            long now = clock.millis();
            visitExpiryMillis = now + RECENT_MILLIS;
            if (tookMillis >= slowestMillis || now >= slowestExpiryMillis) {
                slowestMillis = tookMillis;
                slowestExpiryMillis = visitExpiryMillis;
            }
            if (now < seriesExpiryMillis && 2 * tookMillis >= lastDelayMillis) {
                // The origin has become slow for everyone, and the node was the first to notice.
                delayed = 0;
                refusals.withdrawDelay(site);
            }
        }

        synchronized void nodeServedLate(String key, long tookMillis) {
            long now = clock.millis();
            if (now >= visitExpiryMillis || !isMuchLonger(tookMillis, slowestMillis)) {
                return;
            }
            delayed = now < seriesExpiryMillis ? Math.min(delayed + 1, MIN_DELAYED) : 1;
            lastDelayMillis = tookMillis;
            seriesExpiryMillis = now + RECENT_MILLIS;
            if (delayed == MIN_DELAYED) {
                refusals.addDelay(site, key);
            }
        }
    }
}
