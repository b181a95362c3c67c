package io.neurocache.predict.warm;

import io.neurocache.base.Check;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.warm.Forecast.Decision;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.predict.warm.WarmedCache.State;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the quiet pages of a site warm, with the renders that their long lifetime has saved. This
 * class is not thread-safe, and all times are in seconds.
 *
 * <p>Most pages of a real site are opened a few times a month. No single visit is likely enough to
 * justify a prefetch by the {@link Warmer}, yet together those pages cause most of the waiting. If
 * the node knows when an application's pages change, it can keep them for hours instead of the
 * usual ten minutes. That saves renders, and this class spends them:
 *
 * <ol>
 *   <li>Each origin has an account, its {@link Savings}. The account earns one render for each
 *       request that a plain ten-minute cache would have missed, and pays for each real render.
 *   <li>Every few minutes and after a purge, the {@link Forecaster} ranks the pages by the chance
 *       that a person visits them. See {@link PageTable}.
 *   <li>The pages that have expired or are about to are refreshed in that order, one at a time. A
 *       page is refreshed only while the account could also pay for half of the pages above it,
 *       because the next edit will expire all of those.
 * </ol>
 *
 * <p>There is no threshold to tune. A site that saves much has all its pages refreshed, and a site
 * that is edited all day has only its most popular ones refreshed, or none.
 *
 * <p>In a cluster, a page is ranked, booked and refreshed only by the node that fetches it for all.
 * That node sees the page's renders, but not the hits on other nodes' copies. A plain cache misses
 * no more often for some of the requests than for all of them, so the savings are never overstated.
 */
public final class PageWarmer {
    /** The lifetime of a page in the plain cache against which the savings are measured. */
    public static final double PLAIN_SECONDS = 600;

    private static final double RANKING_SECONDS = 300;

    /**
     * How long before its expiration a page becomes due. Each page thus takes part in two rankings
     * before it expires.
     */
    private static final double LEAD_SECONDS = 2 * RANKING_SECONDS;

    /** The delay that lets one ranking cover a whole burst of purges. */
    private static final double PURGE_DELAY_SECONDS = 1;

    /** The pause per page between two rankings, which keeps them below 1% of a CPU core. */
    private static final double RANKING_PAUSE_SECONDS = .001;

    private static final double SAVE_SECONDS = 1_800;
    private static final int MAX_ORIGINS = 1_024;

    /** The number of refreshes that may fail in a row before a page has to be requested again. */
    private static final int MAX_PAGE_FAILURES = 2;

    private static final double NEVER = Double.POSITIVE_INFINITY;

    private final Cache cache;
    private final PageTable pages;
    private final Map<String, Savings> origins = new TreeMap<>();

    private boolean isEnabled = true;
    private double now = Double.NEGATIVE_INFINITY;
    private double nextRanking = NEVER;
    private double earliestRanking = Double.NEGATIVE_INFINITY;
    private double nextSave = Double.NEGATIVE_INFINITY;
    private boolean isUnsaved;

    /** The cache in which pages are kept warm. It must not call back into the warmer. */
    public interface Cache {
        /** Returns the number of nodes in the cluster, which is at least 1. */
        int nodes();

        /** Returns whether this node fetches a page from the origin, rather than from a peer. */
        boolean owns(String key);

        /** Returns false while the node is too busy to prefetch or has lost its cluster. */
        boolean isReady();

        /** Returns the state of a page's {@linkplain Response#variant variant}. */
        State state(String key, long variant);

        /**
         * Starts refreshing a page in the background, unless its copy is still young. The cache
         * must later call {@link PageWarmer#fetched} exactly once, even if the refresh fails.
         *
         * @param chance the probability that a person visits the page before it expires again
         */
        void fetch(String key, long variant, Reason reason, double chance);

        /** Reports that a refresh has spared a client a wait. */
        void avoided(Reason reason);
    }

    /** The occasions on which a warmer is saved. */
    public enum Save {
        /** Part of the credit is left out, so that a node that crashes cannot spend it twice. */
        WHILE_RUNNING,
        /** The warmer will start no further refresh, so all its credit is saved. */
        FINAL
    }

    /** Creates a warmer that knows no pages. */
    public PageWarmer(Cache cache, Forecaster forecaster) {
        this.cache = cache;
        this.pages = new PageTable(forecaster);
    }

    /** Turns the refreshes on or off. The warmer keeps ranking and saving while they are off. */
    public void setEnabled(boolean isEnabled) {
        this.isEnabled = isEnabled;
    }

    private void setTime(double time) {
        now = Math.max(now, time);
    }

    /**
     * Reports that a client's request has missed the cache. Refreshes give way to a request for a
     * page, but not to one for a file, which does not occupy the application.
     */
    public void missed(Request request, double time) {
        setTime(time);
        Savings origin = origins.get(request.origin());
        if (origin != null && request.role() == Request.Role.PAGE) {
            origin.giveWay(now);
        }
    }

    /**
     * Reports that the origin responded to a client's request with a server error. Only the errors
     * of ranked pages pause the refreshes, because most sites have some URL that always fails.
     */
    public void failed(Request request, double time) {
        setTime(time);
        Page page = pages.find(request.key());
        if (page != null) {
            page.origin.failed(page.key, now);
        }
    }

    /** Reports that a client has loaded a file for a page, as only browsers do. */
    public void servedFile(Request request, double time) {
        setTime(time);
        if (!request.isCrawler()) {
            pages.browsedBy(request.client(), now);
        }
    }

    /**
     * Reports a response that is a long-lived page, or that may turn out to be one. The client may
     * be a visitor of this node or of a peer.
     *
     * @param response the response, whose lifetime must be 0 unless it is a stored page that may be
     *     refreshed
     */
    public void served(Request request, Response response, double time) {
        setTime(time);
        Savings origin = origin(request.origin());
        if (origin == null || !cache.owns(request.key())) {
            return;
        }
        Page page = pages.requested(request, origin, now);
        if (page == null) {
            return;
        }
        Reason helped = page.served(request.isCrawler(), response, now);
        if (helped != null && !request.isCrawler()) {
            origin.avoidedWait();
        }
        // The cache itself counts the waits that stale responses avoid.
        if (helped != null && response.source() != Source.STALE) {
            cache.avoided(helped);
        }
        if (pages.offer(page, now)) {
            nextRanking = Math.min(nextRanking, now + RANKING_SECONDS);
            isUnsaved = true;
        }
    }

    /** Finds or creates an origin's account. Returns null if there are too many origins. */
    private @Nullable Savings origin(String name) {
        return origins.size() < MAX_ORIGINS
                ? origins.computeIfAbsent(name, _ -> new Savings(name, cache.nodes()))
                : origins.get(name);
    }

    /** Reports that a purge or a route change may have expired or removed pages. */
    public void purged(double time) {
        setTime(time);
        if (!pages.isEmpty()) {
            pages.purged(now);
            double soon = Math.max(now + PURGE_DELAY_SECONDS, earliestRanking);
            nextRanking = Math.min(nextRanking, soon);
        }
    }

    /** Returns when {@link #advance} should next be called, or infinity if nothing is scheduled. */
    public double nextTimer() {
        double next = nextRanking;
        if (isEnabled) {
            for (Savings origin : origins.values()) {
                next = Math.min(next, origin.nextStart());
            }
        }
        return next;
    }

    /** Ranks the pages if that is due, and starts each origin's next refresh if it may start. */
    public void advance(double time) {
        setTime(time);
        if (!cache.isReady()) {
            return;
        }
        if (nextRanking <= now) {
            rank();
        }
        for (Savings origin : origins.values()) {
            while (isEnabled && origin.nextStart() <= now) {
                start(origin.takeNext());
            }
        }
    }

    private void rank() {
        origins.values().forEach(Savings::clearRanking);
        List<Page> ranked = pages.rank(now);
        for (Page page : ranked) {
            if (!cache.owns(page.key)) {
                // The page stays in the table, because it may return to this node after a restart.
                continue;
            }
            State state = cache.state(page.key, page.variant);
            page.observe(state, now);
            page.origin.addToRanking(page, state == State.FRESH, isDue(page, state));
        }
        nextRanking = ranked.isEmpty() ? NEVER : now + RANKING_SECONDS;
        earliestRanking = now + ranked.size() * RANKING_PAUSE_SECONDS;
    }

    private boolean isDue(Page page, State state) {
        boolean isOld = page.expires - now <= Math.min(LEAD_SECONDS, page.lifetime / 12);
        return page.failures < MAX_PAGE_FAILURES
                && switch (state) {
                    case FRESH -> isOld;
                    case STALE -> true;
                    // A page that the cache has evicted or rejected is not offered again and again.
                    case ABSENT -> isOld || pages.wasPurgedSince(page.fetchedAt);
                    case FORBIDDEN -> false;
                };
    }

    /** Refreshes a page, unless a visitor has caused that since the ranking. */
    private void start(Page page) {
        State state = cache.state(page.key, page.variant);
        if (isDue(page, state)) {
            page.origin.started(page);
            cache.fetch(page.key, page.variant, page.startFetch(state, now), page.chance);
        }
    }

    /**
     * Reports that a refresh has finished.
     *
     * @param response the result, whose lifetime must be 0 if the refresh failed or was not stored
     * @throws IllegalArgumentException if no refresh is running for the key
     */
    public void fetched(String key, Response response, double time) {
        setTime(time);
        Page page = refreshing(key).ended(response, Savings.TOLERATED_FAILURES, now);
        page.endFetch(response, now);
        // A page whose origin has begun to state a short lifetime belongs to the other warmer.
        if (response.source() != Source.CACHE && isShortLived(response.lifetimeSeconds())) {
            pages.remove(page);
        }
        isUnsaved = true;
    }

    /**
     * Reports that a refresh has found its page deleted or moved. Call this method instead of
     * {@link #fetched}. The page is left alone until a visitor has fetched it.
     *
     * @throws IllegalArgumentException if no refresh is running for the key
     */
    public void gone(String key, Response response, double time) {
        setTime(time);
        refreshing(key).ended(response, Savings.TOLERATED_GONE, now).failures = MAX_PAGE_FAILURES;
        isUnsaved = true;
    }

    private Savings refreshing(String key) {
        return origins.values().stream()
                .filter(each -> each.isRefreshing(key))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalArgumentException("no refresh is running for " + key));
    }

    private static boolean isShortLived(double lifetime) {
        return lifetime > 0 && lifetime <= PLAIN_SECONDS;
    }

    /** Returns the totals of all origins. The pages are counted at each ranking and refresh. */
    public PageStats stats() {
        return origins.values().stream()
                .map(Savings::stats)
                .reduce(PageStats.NONE, PageStats::plus);
    }

    /** Returns the forecast for a page, or null if the warmer does not rank it. */
    public @Nullable Forecast forecast(String key, double time) {
        setTime(time);
        Page page = pages.find(key);
        if (page == null || !cache.owns(key)) {
            return null;
        }
        pages.forecast(List.of(page), now);
        Decision decision;
        if (!isEnabled) {
            decision = Decision.OFF;
        } else if (page.failures >= MAX_PAGE_FAILURES) {
            decision = Decision.NOT_CACHEABLE;
        } else if (cache.state(key, page.variant) == State.FORBIDDEN) {
            decision = Decision.FORBIDDEN;
        } else {
            boolean isAffordable = page.origin.canAfford(page);
            decision = isAffordable ? Decision.KEPT_WARM : Decision.NO_SAVINGS;
        }
        return new Forecast(page.lifetime, page.chance, decision, List.of());
    }

    /**
     * Returns whether the caller should {@link #save} the warmer now, because that was last done
     * long ago or the saved state has more credit than is left.
     */
    public boolean needsSave() {
        return (isUnsaved && now >= nextSave)
                || origins.values().stream().anyMatch(Savings::isBelowSaved);
    }

    /**
     * Writes the ranked pages and the accounts, but nothing about any client.
     *
     * @throws IOException if the output fails
     */
    public void save(DataOutput out, Save kind) throws IOException {
        isUnsaved = false;
        nextSave = now + SAVE_SECONDS;
        out.writeDouble(now);
        out.writeInt(origins.size());
        for (Savings origin : origins.values()) {
            origin.write(out, kind);
        }
        pages.write(out);
    }

    /**
     * Reads what {@link #save} has written. The warmer must be new, and its clock must continue the
     * clock of the saved one.
     *
     * @return the warmer's time, which is the time of the save if the clock has been set back
     * @throws IOException if the input is incomplete, in which case the warmer must be discarded
     */
    public double restore(DataInput in, double time) throws IOException {
        Check.state(origins.isEmpty(), "only a new warmer can be restored");
        setTime(Math.max(time, in.readDouble()));
        for (int left = in.readInt(); left > 0; left--) {
            Savings origin = Savings.read(in);
            origins.put(origin.name, origin);
        }
        pages.read(in, origins, now);
        nextRanking = now;
        return now;
    }
}
