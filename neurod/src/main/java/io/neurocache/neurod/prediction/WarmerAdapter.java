package io.neurocache.neurod.prediction;

import io.neurocache.base.Budget;
import io.neurocache.base.Crawlers;
import io.neurocache.base.Hashes;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.CacheRefresher;
import io.neurocache.neurod.prediction.EventRing.Event;
import io.neurocache.predict.forecast.Calibration;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.warm.Forecast;
import io.neurocache.predict.warm.RefreshResult;
import io.neurocache.predict.warm.RefreshResult.Ending;
import io.neurocache.predict.warm.Response;
import io.neurocache.predict.warm.Visit;
import io.neurocache.predict.warm.Visit.Role;
import io.neurocache.predict.warm.WarmedCache;
import io.neurocache.predict.warm.Warmer;
import io.neurocache.predict.warm.WarmerStats;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link Warmer} to the node. It translates the edge's events into calls to the
 * warmer, starts the refreshes that the warmer asks for, and keeps its state in a {@link
 * WarmerFile}. This class is confined to the prediction thread.
 */
final class WarmerAdapter implements WarmedCache {
    /**
     * The number of concurrent fetches for clients above which refreshes are suspended, so that
     * they do not compete with clients for the origins' capacity.
     */
    private static final int BUSY_FILLS = 32;

    /**
     * The prediction thread runs several times a second during a refresh, so a longer gap than this
     * shows that the node was suspended.
     */
    private static final double MAX_GAP_SECONDS = 10;

    private static final int MAX_ROUTES = 2 * Routes.MAX_SITES;
    private static final int USER_AGENT_SLOTS = 256;
    private static final double NANOS = 1e9;
    private static final double MILLIS = 1e3;

    private final EdgeCore edge;
    private final CacheRefresher refresher;
    private final RingObserver requests;
    private final PredictionListener listener;
    private final WarmerFile file;
    private final Calibration calibration;
    private final Warmer warmer;

    /** The warmer's time, which continues across restarts, minus the monotonic time. */
    private final double offsetSeconds;

    /** A secret that keeps clients from choosing addresses whose hashes collide. */
    private final long salt;

    private final IdentityHashMap<List<OriginAddress>, String> originNames =
            new IdentityHashMap<>();

    /**
     * A cache of recently classified User-Agent values, which saves about a microsecond of crawler
     * detection per request.
     */
    private final @Nullable UserAgent[] userAgents = new UserAgent[USER_AGENT_SLOTS];

    /** The refreshes that have ended on event loops, of which each origin has at most one. */
    private final Queue<Ended> ended = new ConcurrentLinkedQueue<>();

    private int running;

    /** When the prediction thread was last seen running. */
    private double awakeAt;

    /** When the latest gap in the work of the prediction thread ended. */
    private double resumedAt;

    /** A User-Agent value and whether it identifies a crawler. */
    private record UserAgent(String text, boolean isCrawler) {}

    /** A refresh with its start and end times. */
    private record Ended(String key, CacheRefresher.Result result, double start, double end) {}

    WarmerAdapter(
            EdgeCore edge,
            RingObserver requests,
            Forecaster models,
            WarmerFile file,
            PredictionListener listener,
            long salt) {
        this.edge = edge;
        this.refresher = edge.refresher();
        this.requests = requests;
        this.listener = listener;
        this.file = file;
        this.salt = salt;
        this.calibration = new Calibration(models);
        WarmerFile.Loaded loaded = file.load(() -> new Warmer(this, calibration));
        this.warmer = loaded.warmer();
        this.offsetSeconds = loaded.now() - requests.nanos() / NANOS;
    }

    private double now() {
        return requests.nanos() / NANOS + offsetSeconds;
    }

    /**
     * Processes the queued events and the timers that are due.
     *
     * @param allowance see {@link Warmer#setAllowance}
     * @return true if any events or timers were processed, or if refreshes are still in progress
     */
    boolean runOnce(Duration allowance) {
        warmer.setAllowance(allowance.toMillis() / MILLIS);
        long events = requests.takeBatch(this::handle);
        double now = now();
        resumedAt = now - awakeAt > MAX_GAP_SECONDS ? now : resumedAt;
        awakeAt = now;
        if (requests.takePurged()) {
            warmer.purged(now);
        }
        for (Ended refresh = ended.poll(); refresh != null; refresh = ended.poll()) {
            running--;
            warmer.refreshed(refresh.key, resultOf(refresh), refresh.end);
        }
        calibration.advance(now);

        // A refresh may have ended since the clock was read.
        now = now();
        boolean isDue = warmer.nextTimer() <= now;
        if (isDue) {
            warmer.advance(now);
        }
        return events > 0 || isDue || running > 0;
    }

    private RefreshResult resultOf(Ended refresh) {
        CacheRefresher.Result result = refresh.result;
        boolean isFromCache = result.source() == Outcome.HIT || result.source() == Outcome.PEER;
        Ending ending =
                switch (result.status()) {
                    case 200, 304 -> Ending.ANSWERED;
                    case 301, 308, 404, 410 -> Ending.GONE;
                    default -> Ending.FAILED;
                };
        return new RefreshResult(
                isFromCache ? Ending.NOT_NEEDED : ending,
                // A pause of this node must not make the origin look slow.
                Math.max(0, refresh.end - Math.max(refresh.start, resumedAt)),
                result.freshMillis() / MILLIS,
                result.lifetimeMillis() / MILLIS);
    }

    private void handle(Event event) {
        double now = event.nanos / NANOS + offsetSeconds;
        switch (event.kind) {
            case MISSED -> warmer.missed(visit(event), now);
            case FAILED -> warmer.failed(visit(event), now);
            case COUNTED -> {
                listener.served(event.key, event.isHit);
                calibration.requested(event.key, now);
            }
            case SERVED -> {
                listener.served(event.key, event.isHit);
                served(visit(event), event, now);
            }
            case SERVED_TO_PEER -> {
                Visit visit = visit(event);
                if (!event.isHit) {
                    warmer.missed(visit, now);
                }
                served(visit, event, now);
            }
        }
    }

    private void served(Visit visit, Event event, double now) {
        if (!visit.isCrawler()) {
            calibration.requested(event.key, now);
        }
        // Pages are remembered even under prefetch: off, so that turning it on takes effect at
        // once.
        Route route = Objects.requireNonNull(event.route);
        boolean isEligible = route.mayRefreshQueryOf(event.key);
        var response =
                new Response(
                        event.isHtml && isEligible,
                        event.freshMillis / MILLIS,
                        isEligible && (event.isHtml || route.mayPrefetch())
                                ? event.lifetimeMillis / MILLIS
                                : 0,
                        event.variant);
        warmer.served(visit, response, now);
    }

    private Visit visit(Event event) {
        long client = Budget.clientOf(Objects.requireNonNull(event.client)).hashCode();
        return new Visit(
                event.key,
                originName(Objects.requireNonNull(event.route)),
                Hashes.mix(client ^ salt),
                role(event),
                event.isForCrawler || (event.userAgent != null && isCrawler(event.userAgent)));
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

    /**
     * Returns the number of nanoseconds until the next timer is due, or {@link Long#MAX_VALUE} if
     * no timer is set. A node that is not ready looks again after a moment.
     */
    long nanosToTimer() {
        double seconds = Math.min(warmer.nextTimer(), calibration.nextEnd()) - now();
        return (long)
                Math.ceil(Math.max(seconds, isReady() ? 0 : Warmer.MAX_DELAY_SECONDS) * NANOS);
    }

    List<Calibration.Bin> calibration() {
        return calibration.bins();
    }

    WarmerStats stats() {
        return warmer.stats();
    }

    Optional<Forecast> forecast(String key) {
        return Optional.ofNullable(warmer.forecast(key, now()));
    }

    /** Saves what has to survive a restart. This object must not be used afterward. */
    void close() {
        warmer.close();
    }

    @Override
    public int nodes() {
        // A node that is out of service keeps its share, because it may have spent it already.
        return edge.peers().all().size() + 1;
    }

    @Override
    public boolean owns(String key, String variant) {
        return refresher.fetchesFromOrigin(key, variant);
    }

    @Override
    public boolean isReady() {
        return !refresher.isPartitioned() && edge.activeFills() - running <= BUSY_FILLS;
    }

    @Override
    public Copy inspect(String key, String variant) {
        CacheRefresher.Copy copy = refresher.inspect(key, variant);
        State state =
                switch (copy.state()) {
                    case FRESH, STALE -> State.STORED;
                    case ABSENT -> State.ABSENT;
                    case FORBIDDEN -> State.FORBIDDEN;
                };
        return new Copy(
                state, copy.freshMillis() / MILLIS, copy.warmFromSeconds(), copy.isOriginBusy());
    }

    @Override
    public void refresh(String key, String variant, Reason reason, double chance) {
        running++;
        listener.prefetchStarted(CacheKey.unconditional(key), reason, chance);
        double start = now();
        refresher.refresh(
                key,
                variant,
                Purpose.REFRESH,
                result -> {
                    ended.add(new Ended(key, result, start, now()));
                    requests.wake();
                });
    }

    @Override
    public void save() {
        file.save(warmer);
    }
}
