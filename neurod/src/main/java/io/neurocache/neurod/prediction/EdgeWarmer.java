package io.neurocache.neurod.prediction;

import io.neurocache.base.Budget;
import io.neurocache.base.Crawlers;
import io.neurocache.base.Hashes;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.edge.model.insight.Mechanism;
import io.neurocache.neurod.prediction.EventRing.Event;
import io.neurocache.predict.forecast.Calibration;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.warm.Forecast;
import io.neurocache.predict.warm.OriginStats;
import io.neurocache.predict.warm.Request;
import io.neurocache.predict.warm.Request.Role;
import io.neurocache.predict.warm.Response;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache;
import io.neurocache.predict.warm.Warmer;
import java.security.SecureRandom;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Connects a {@link Warmer}, which decides what to prefetch, to the edge's cache. It translates the
 * edge's events into calls to the warmer, and starts the prefetches that the warmer requests. This
 * class is confined to the prediction thread.
 */
final class EdgeWarmer implements WarmedCache {

    /**
     * The number of concurrent fetches for clients above which prefetching is suspended, so that it
     * does not compete with clients for the origins' capacity.
     */
    private static final int BUSY_FILLS = 32;

    /**
     * How often page requests are granted another wake-up of the prediction thread. This limits the
     * rate of wake-ups that do not lead to a prefetch.
     */
    private static final long WAKE_UP_NANOS = 1_000_000_000;

    private static final int MAX_ROUTES = 1_024;
    private static final int USER_AGENT_SLOTS = 256;
    private static final double NANOS = 1e9;
    private static final double MILLIS = 1e3;

    private final EdgeCore edge;
    private final CacheRefresher refresher;
    private final RingObserver requests;
    private final PredictionListener listener;
    private final RationedForecaster forecaster;
    private final Calibration calibration;
    private final Warmer warmer;
    private final long salt = new SecureRandom().nextLong();

    /**
     * The completed prefetches that have yet to be reported to the warmer. This queue is the only
     * state that event loops modify, and it holds at most one entry per outstanding prefetch.
     */
    private final Queue<Fetched> ended = new ConcurrentLinkedQueue<>();

    private final IdentityHashMap<List<OriginAddress>, String> originNames =
            new IdentityHashMap<>();

    /**
     * A cache of recently classified User-Agent values, which saves about a microsecond of crawler
     * detection per request.
     */
    private final @Nullable UserAgent[] userAgents = new UserAgent[USER_AGENT_SLOTS];

    private int running;
    private long wakeUpNanos;

    /** A completed prefetch with its start and end times. */
    private record Fetched(String key, CacheRefresher.Result result, long startNanos, long nanos) {}

    /** A User-Agent value and whether it identifies a crawler. */
    private record UserAgent(String text, boolean isCrawler) {}

    EdgeWarmer(
            EdgeCore edge, RingObserver requests, Forecaster models, PredictionListener listener) {
        this.edge = edge;
        this.refresher = edge.refresher();
        this.requests = requests;
        this.listener = listener;
        this.calibration = new Calibration(models);
        this.forecaster = new RationedForecaster(calibration);
        this.wakeUpNanos = requests.nanos();
        this.warmer = new Warmer(this, new Histories(Histories.NODE_LIMIT), forecaster, 0);
    }

    /**
     * Processes the queued events and the timers that are due.
     *
     * @param budget the prefetch budget, as defined by {@link Warmer#setBudget}
     * @return true if any events or timers were processed, or if prefetches are still in progress
     */
    boolean runOnce(double budget) {
        warmer.setBudget(budget);
        long events = requests.takeBatch(this::handle);
        forecaster.served(events);
        long nanos = requests.nanos();
        if (nanos - wakeUpNanos >= WAKE_UP_NANOS) {
            wakeUpNanos = nanos;
            requests.allowWakeUp();
        }
        endFetches(nanos);
        calibration.advance(nanos / NANOS);
        if (requests.takeLostCount()) {
            warmer.lostCount(nanos / NANOS);
        }
        if (requests.takePurgedMany()) {
            warmer.purgedMany(nanos / NANOS);
        }
        boolean isDue = warmer.nextTimer() <= nanos / NANOS;
        if (isDue) {
            warmer.advance(nanos / NANOS);
        }
        return events > 0 || isDue || running > 0;
    }

    private void handle(Event event) {
        if (event.kind == EventRing.Kind.COUNTED) {
            count(event);
            return;
        }
        endFetches(event.nanos - 1);
        double now = event.nanos / NANOS;
        switch (event.kind) {
            case MISSED -> {
                calibration.requested(event.key, now);
                warmer.requested(request(event), now);
            }
            case SERVED, SERVED_MISS, COUNTED -> {
                count(event);
                Request request = request(event);
                if (event.kind == EventRing.Kind.SERVED) {
                    warmer.requested(request, now);
                }
                warmer.served(request, response(event), now);
            }
            case FORWARDED ->
                    warmer.forwarded(
                            event.key,
                            originName(Objects.requireNonNull(event.route)),
                            event.isCacheable,
                            now - event.waitedNanos / NANOS);
            case TRANSFERRED ->
                    warmer.transferred(
                            event.key,
                            originName(Objects.requireNonNull(event.route)),
                            event.bodyBytes);

            case FORWARDED_FOR_PEER -> warmer.forwardedForPeer(event.key, now);
            case FAILED -> warmer.failed(request(event));
            case REFRESHED_BY_PEER -> warmer.fetchedByPeer(event.key);
            case PURGED ->
                    CacheKey.keysMatchedBy(event.key).forEach(key -> warmer.purged(key, now));
        }
    }

    private void count(Event event) {
        calibration.requested(event.key, event.nanos / NANOS);
        listener.served(event.key, event.outcome == Outcome.HIT || event.outcome == Outcome.STALE);
    }

    /**
     * Reports the prefetches that had completed by the given time, so that the warmer receives all
     * events in chronological order.
     */
    private void endFetches(long nanos) {
        while (!ended.isEmpty() && ended.element().nanos - nanos <= 0) {
            Fetched fetch = ended.remove();
            running--;
            Response response =
                    new Response(
                            source(fetch.result.source()),
                            fetch.result.freshMillis() / MILLIS,
                            fetch.result.lifetimeMillis() / MILLIS,
                            fetch.result.staleMillis() / MILLIS,
                            (fetch.nanos - fetch.startNanos) / NANOS,
                            fetch.result.variant());
            warmer.fetched(fetch.key, response, fetch.result.bodyBytes(), fetch.nanos / NANOS);
        }
    }

    private Request request(Event event) {
        long client = Budget.clientOf(Objects.requireNonNull(event.client)).hashCode();
        Route route = Objects.requireNonNull(event.route);
        return new Request(
                event.key,
                originName(route),
                Hashes.mix(client ^ salt),
                role(event),
                event.userAgent != null && isCrawler(event.userAgent),
                route.get(RouteKey.PRICE));
    }

    private String originName(Route route) {
        if (originNames.size() > MAX_ROUTES) {
            originNames.clear();
        }
        return originNames.computeIfAbsent(
                route.origins(),
                addresses ->
                        addresses.stream()
                                .map(each -> each.withoutPath().toString())
                                .distinct()
                                .sorted()
                                .collect(Collectors.joining(" ")));
    }

    /**
     * Determines whether a request is for a page or for one of its resources. Browsers send {@code
     * Sec-Fetch-Dest} only over HTTPS, so the role is guessed if that header is missing.
     */
    private static Role role(Event event) {
        return switch (event.destination) {
            case null -> Role.guess(event.key, event.hasReferrer);
            case "document" -> Role.PAGE;
            default -> event.hasReferrer ? Role.FILE : Role.OTHER;
        };
    }

    private boolean isCrawler(String text) {
        int slot = text.hashCode() & (USER_AGENT_SLOTS - 1);
        UserAgent known = userAgents[slot];
        if (known == null || !known.text.equals(text)) {
            known = new UserAgent(text, Crawlers.matches(text));
            userAgents[slot] = known;
        }
        return known.isCrawler;
    }

    private static Response response(Event event) {
        boolean mayPrefetch = event.route != null && event.route.mayPrefetch();
        return new Response(
                source(event.outcome),
                event.freshMillis / MILLIS,
                mayPrefetch ? event.lifetimeMillis / MILLIS : 0,
                event.staleMillis / MILLIS,
                event.waitedNanos / NANOS,
                event.variant);
    }

    private static Source source(Outcome outcome) {
        return switch (outcome) {
            case HIT -> Source.CACHE;
            case STALE -> Source.STALE;
            case PEER -> Source.PEER;
            case MISS, REVALIDATED -> Source.ORIGIN;
            case PASS, ERROR, LOCAL, TO_PEER, OPERATOR -> Source.UNCACHEABLE;
        };
    }

    /**
     * Returns the number of nanoseconds until the next timer is due, or {@link Long#MAX_VALUE} if
     * no timer is set.
     */
    long nanosToTimer() {
        double next = Math.min(warmer.nextTimer(), calibration.nextEnd());
        return (long) Math.ceil(next * NANOS - (double) requests.nanos());
    }

    boolean hasBacklog() {
        return warmer.hasBacklog();
    }

    List<Calibration.Bin> calibration() {
        return calibration.bins();
    }

    List<OriginStats> stats() {
        return warmer.stats();
    }

    Optional<Forecast> forecast(String key) {
        return Optional.ofNullable(warmer.forecast(key, requests.nanos() / NANOS));
    }

    @Override
    public long hash(String key) {
        return refresher.keyHash(key);
    }

    @Override
    public State state(String key, long variant) {
        if (edge.activeFills() - running > BUSY_FILLS) {
            return State.FORBIDDEN;
        }
        return switch (refresher.state(key, variant)) {
            case FRESH -> State.FRESH;
            case STALE -> State.STALE;
            case LEFT_TO_AUTO -> State.LEFT_TO_AUTO;
            case ABSENT -> State.ABSENT;
            case FORBIDDEN -> State.FORBIDDEN;
        };
    }

    @Override
    public long bodyBytes(String key, long variant) {
        return refresher.bodyBytes(key, variant);
    }

    @Override
    public void fetch(String key, long variant, Reason reason, double chance) {
        running++;
        if (reason == Reason.PAGE) {
            requests.allowWakeUp();
        }
        listener.prefetchStarted(key, reason, chance);
        long start = requests.nanos();
        refresher.refresh(
                key,
                variant,
                mechanism(reason),
                result -> ended.add(new Fetched(key, result, start, requests.nanos())));
    }

    @Override
    public void avoided(Reason reason, long waits) {
        edge.counters().mechanisms.avoided(mechanism(reason), waits);
    }

    private static Mechanism mechanism(Reason reason) {
        return switch (reason) {
            case EXPIRY -> Mechanism.REFRESH;
            case PAGE -> Mechanism.PAGE_FILES;
            case PURGE -> Mechanism.REFILL;
        };
    }

    @Override
    public void watch(String page, double from) {
        requests.watch(page, (long) (from * NANOS - (double) requests.nanos()));
    }
}
