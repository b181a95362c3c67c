package io.neurocache.neurod.prediction;

import io.neurocache.base.Budget;
import io.neurocache.base.Crawlers;
import io.neurocache.base.Hashes;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.neurod.prediction.EventRing.Event;
import io.neurocache.predict.forecast.Calibration;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.warm.Forecast;
import io.neurocache.predict.warm.OriginStats;
import io.neurocache.predict.warm.PageStats;
import io.neurocache.predict.warm.PageWarmer;
import io.neurocache.predict.warm.Request;
import io.neurocache.predict.warm.Request.Role;
import io.neurocache.predict.warm.Response;
import io.neurocache.predict.warm.WarmedCache;
import io.neurocache.predict.warm.Warmer;
import java.security.SecureRandom;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Connects the two warmers, which decide what to prefetch, to the node's cache. It translates the
 * cache's events into calls to the warmers, and starts the prefetches that they request. The pages
 * that a preset keeps for hours belong to {@link WarmPages}, and all other objects to the {@link
 * Warmer}. This class is confined to the prediction thread.
 */
final class EdgeWarmer implements WarmedCache {
    /**
     * How often page requests are granted another wake-up of the prediction thread. This limits the
     * rate of wake-ups that do not lead to a prefetch.
     */
    private static final long WAKE_UP_NANOS = 1_000_000_000;

    private static final int MAX_ROUTES = 1_024;
    private static final int USER_AGENT_SLOTS = 256;
    private static final double NANOS = 1e9;
    private static final double MILLIS = 1e3;

    private final CacheRefresher refresher;
    private final RingObserver requests;
    private final PredictionListener listener;
    private final RationedForecaster forecaster;
    private final Calibration calibration;
    private final Prefetches prefetches;
    private final Warmer warmer;
    private final WarmPages pages;
    private final long salt = new SecureRandom().nextLong();

    private final IdentityHashMap<List<OriginAddress>, String> originNames =
            new IdentityHashMap<>();

    /**
     * A cache of recently classified User-Agent values, which saves about a microsecond of crawler
     * detection per request.
     */
    private final @Nullable UserAgent[] userAgents = new UserAgent[USER_AGENT_SLOTS];

    private long wakeUpNanos;

    /** A User-Agent value and whether it identifies a crawler. */
    private record UserAgent(String text, boolean isCrawler) {}

    EdgeWarmer(
            EdgeCore edge,
            RingObserver requests,
            Forecaster models,
            PageFile file,
            PredictionListener listener) {
        this.refresher = edge.refresher();
        this.requests = requests;
        this.listener = listener;
        this.calibration = new Calibration(models);
        this.forecaster = new RationedForecaster(calibration);
        this.wakeUpNanos = requests.nanos();
        this.warmer = new Warmer(this, new Histories(Histories.NODE_LIMIT), forecaster, 0);
        this.prefetches = new Prefetches(edge, requests::nanos, listener);
        this.pages = new WarmPages(edge, requests, prefetches, models, file);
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
        prefetches.endUntil(nanos);
        calibration.advance(nanos / NANOS);
        if (requests.takeLostCount()) {
            warmer.lostCount(nanos / NANOS);
        }
        if (requests.takePurgedMany()) {
            warmer.purgedMany(nanos / NANOS);
            pages.purged(nanos / NANOS);
        }
        boolean isDue = warmer.nextTimer() <= nanos / NANOS;
        if (isDue) {
            warmer.advance(nanos / NANOS);
        }
        isDue |= pages.advance(budget > 0, nanos / NANOS);
        return events > 0 || isDue || prefetches.isAnyRunning();
    }

    private void handle(Event event) {
        if (event.kind == EventRing.Kind.COUNTED) {
            count(event);
            return;
        }
        prefetches.endUntil(event.nanos - 1);
        double now = event.nanos / NANOS;
        switch (event.kind) {
            case MISSED -> {
                calibration.requested(event.key, now);
                Request request = request(event);
                warmer.requested(request, now);
                pages.missed(request, now);
            }
            case SERVED, SERVED_MISS, COUNTED -> {
                count(event);
                Request request = request(event);
                if (event.kind == EventRing.Kind.SERVED) {
                    warmer.requested(request, now);
                }
                served(request, event, now);
            }
            case SERVED_TO_PEER -> servedToPeer(event, now);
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
            case FAILED -> {
                Request request = request(event);
                warmer.failed(request);
                pages.failed(request, now);
            }
            case REFRESHED_BY_PEER -> warmer.fetchedByPeer(event.key);
            case PURGED -> {
                CacheKey.keysMatchedBy(event.key).forEach(key -> warmer.purged(key, now));
                pages.purged(now);
            }
        }
    }

    private void served(Request request, Event event, double now) {
        Response response = response(event);
        if (request.role() == Role.FILE) {
            pages.servedFile(request, now);
        }
        if (mayBeLongLived(request, event, response)) {
            pages.served(request, response, now);
            // The other warmer still learns the page's files, but must not refresh the page.
            response = response.withLifetime(0);
        }
        warmer.served(request, response, now);
    }

    private void servedToPeer(Event event, double now) {
        Request request = request(event);
        Response response = response(event);
        if (!event.isHit()) {
            pages.missed(request, now);
        }
        if (mayBeLongLived(request, event, response)) {
            pages.served(request, response, now);
        }
    }

    private static boolean mayBeLongLived(Request request, Event event, Response response) {
        if (response.lifetimeSeconds() == 0) {
            // The first response for a page is not stored, so nothing shows yet what it is.
            return request.role() == Role.PAGE
                    && Objects.requireNonNull(event.route).marks() != null;
        }
        return event.isPresetPage && response.lifetimeSeconds() > PageWarmer.PLAIN_SECONDS;
    }

    private void count(Event event) {
        calibration.requested(event.key, event.nanos / NANOS);
        listener.served(event.key, event.isHit());
    }

    private Request request(Event event) {
        long client = Budget.clientOf(Objects.requireNonNull(event.client)).hashCode();
        Route route = Objects.requireNonNull(event.route);
        return new Request(
                event.key,
                originName(route),
                Hashes.mix(client ^ salt),
                role(event),
                event.isForCrawler || (event.userAgent != null && isCrawler(event.userAgent)),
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
                Prefetches.sourceOf(event.outcome),
                event.freshMillis / MILLIS,
                mayPrefetch ? event.lifetimeMillis / MILLIS : 0,
                event.staleMillis / MILLIS,
                event.waitedNanos / NANOS,
                event.variant);
    }

    /**
     * Returns the number of nanoseconds until the next timer is due, or {@link Long#MAX_VALUE} if
     * no timer is set.
     */
    long nanosToTimer() {
        double next =
                Math.min(Math.min(warmer.nextTimer(), pages.nextTimer()), calibration.nextEnd());
        return (long) Math.ceil(next * NANOS - (double) requests.nanos());
    }

    boolean hasBacklog() {
        return warmer.hasBacklog();
    }

    /**
     * Returns the number of nanoseconds until the next page may be refreshed. Pages are refreshed
     * one after another, so that must not wait for the next batch of events.
     */
    long nanosToNextPage() {
        return (long) Math.ceil(pages.nextStart() * NANOS - (double) requests.nanos());
    }

    List<Calibration.Bin> calibration() {
        return calibration.bins();
    }

    List<OriginStats> stats() {
        return warmer.stats();
    }

    Optional<Forecast> forecast(String key) {
        double now = requests.nanos() / NANOS;
        // A page that this node does not refresh may still be kept warm by its owner.
        return Optional.ofNullable(pages.forecast(key, now))
                .or(() ->
                        Optional.ofNullable(warmer.forecast(key, now))
                                .filter(each -> each.lifetimeSeconds() > 0 || pages.owns(key)));
    }

    PageStats pageStats() {
        return pages.stats();
    }

    /** Saves what has to survive a restart. This object must not be used afterward. */
    void close() {
        pages.close();
    }

    @Override
    public long hash(String key) {
        return refresher.keyHash(key);
    }

    @Override
    public State state(String key, long variant) {
        return prefetches.isNodeBusy()
                ? State.FORBIDDEN
                : Prefetches.stateOf(refresher.state(key, variant));
    }

    @Override
    public long bodyBytes(String key, long variant) {
        return refresher.bodyBytes(key, variant);
    }

    @Override
    public void fetch(String key, long variant, Reason reason, double chance) {
        if (reason == Reason.PAGE) {
            requests.allowWakeUp();
        }
        prefetches.start(
                new Prefetches.Prefetch(key, variant, reason, chance),
                (result, response, now) -> warmer.fetched(key, response, result.bodyBytes(), now),
                () -> {});
    }

    @Override
    public void avoided(Reason reason, long waits) {
        prefetches.avoided(reason, waits);
    }

    @Override
    public void watch(String page, double from) {
        requests.watch(page, (long) (from * NANOS - (double) requests.nanos()));
    }
}
