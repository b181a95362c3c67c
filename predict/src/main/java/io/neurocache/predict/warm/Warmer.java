package io.neurocache.predict.warm;

import io.neurocache.base.Check;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.warm.Forecast.Decision;
import io.neurocache.predict.warm.WarmedCache.Copy;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.predict.warm.WarmedCache.State;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Refreshes stored responses so that visitors do not have to wait for the origin. This class is not
 * thread-safe, and all times are in seconds.
 *
 * <ol>
 *   <li>A URL is a candidate once two clients have requested it. Every few minutes, the {@link
 *       Forecaster} ranks the candidates by the chance of a visit. See {@link UrlRanking}.
 *   <li>A URL becomes due shortly before its copy is too old to be served, and after an edit or a
 *       purge. It then waits in its origin's {@link RefreshQueue}, which sends one request at a
 *       time within a {@link DailyAllowance}.
 *   <li>When its turn comes, the URL is refreshed if its chance reaches {@link #MIN_CHANCE}. Under
 *       {@code prefetch: warm}, a page is refreshed whatever its chance. Most pages of a real site
 *       are opened a few times a month, so no single visit is likely, yet together those pages
 *       cause most of the waiting.
 * </ol>
 *
 * <p>In a cluster, a URL is ranked and refreshed only by the node that fetches it from the origin,
 * and each node has an equal share of the allowance. The nodes therefore do not have to coordinate.
 */
public final class Warmer {
    /** The longest time by which the caller may delay events and timers. */
    public static final double MAX_DELAY_SECONDS = .25;

    /**
     * The lowest chance of a visit that justifies a refresh. If visits are random, refreshing at
     * this chance costs two extra origin requests for each wait that it avoids.
     */
    public static final double MIN_CHANCE = .4;

    static final double DAY_SECONDS = 86_400;

    private static final double RANKING_SECONDS = 300;

    /** The delay that lets one ranking cover a whole burst of purges. */
    private static final double PURGE_DELAY_SECONDS = 1;

    /** The pause per URL between two rankings, each of which looks all URLs up in the cache. */
    private static final double LOOKUP_PAUSE_SECONDS = .001;

    /** The pause per forecast, which keeps the model below about 1% of a CPU core. */
    private static final double FORECAST_PAUSE_SECONDS = .02;

    /** The number of {@linkplain DailyAllowance deposits} that make up a day's allowance. */
    private static final int DEPOSITS = 60;

    private static final double SAVE_SECONDS = 1_800;
    private static final double NEVER = Double.POSITIVE_INFINITY;

    private final WarmedCache cache;
    private final UrlRanking urls;

    /** The queues by the names of their origins, which come from the configuration. */
    private final Map<String, RefreshQueue> origins = new TreeMap<>();

    private final NavigableSet<KnownUrl> timers =
            new TreeSet<>(
                    Comparator.<KnownUrl>comparingDouble(url -> url.timer)
                            .thenComparing(url -> url.key));

    private double dailySeconds;
    private double now = Double.NEGATIVE_INFINITY;
    private double nextRanking = NEVER;
    private double earliestRanking = Double.NEGATIVE_INFINITY;
    private double earliestForecasts = Double.NEGATIVE_INFINITY;
    private double purgedAt = Double.NEGATIVE_INFINITY;
    private double nextSave = Double.NEGATIVE_INFINITY;

    /** Whether there has been a purge since the last ranking. */
    private boolean hasPurged;

    /** Creates a warmer that knows no URLs, and refreshes none until it has an allowance. */
    public Warmer(WarmedCache cache, Forecaster forecaster) {
        this.cache = cache;
        this.urls = new UrlRanking(forecaster);
    }

    /**
     * Sets the time that all nodes together may take from each origin in a day. With 0, the warmer
     * refreshes nothing, but keeps learning.
     */
    public void setAllowance(double seconds) {
        dailySeconds = seconds;
    }

    private double allowedSeconds() {
        return dailySeconds / cache.nodes();
    }

    private void setTime(double time) {
        now = Math.max(now, time);
    }

    /**
     * Reports that a client's request has missed the cache. Refreshes give way to a request for a
     * page, but not to one for a file, which does not occupy the application.
     */
    public void missed(Visit visit, double time) {
        setTime(time);
        if (visit.role() == Visit.Role.PAGE) {
            queue(visit.origin()).giveWay(now);
        }
    }

    /**
     * Reports that the origin responded to a client's request with a server error. Only the first
     * errors of a ranked URL pause the refreshes, because most sites have some URL that always
     * fails.
     */
    public void failed(Visit visit, double time) {
        setTime(time);
        KnownUrl url = urls.find(visit.key());
        if (url != null && urls.contains(url) && url.isRefreshable()) {
            url.failedForVisitor();
            queue(url.origin).pause(now);
        }
    }

    /** Reports a response with a status below 400 to a visitor of this node or of a peer. */
    public void served(Visit visit, Response response, double time) {
        setTime(time);
        if (visit.role() == Visit.Role.FILE && !visit.isCrawler()) {
            urls.browsedBy(visit.client(), now);
        }
        boolean matters = response.isPage() || response.lifetimeSeconds() > 0;
        KnownUrl url =
                matters && cache.owns(visit.key(), response.variant())
                        ? urls.served(visit, response, now)
                        : null;
        if (urls.isFull()) {
            rankSoon();
        }
        if (url == null) {
            return;
        }
        nextRanking = Math.min(nextRanking, now + RANKING_SECONDS);
        RefreshQueue queue = queue(url.origin);
        if (url.rank < 0) {
            queue.addToRanking(url);
        }
        // A timer that fires too early does no harm, because the copy is looked up then.
        boolean isLate = url.timer > url.expires - url.earlySeconds() + MAX_DELAY_SECONDS;
        if (isLate && url.expires > now && !queue.holds(url)) {
            plan(url, now);
        }
    }

    private RefreshQueue queue(String origin) {
        return origins.computeIfAbsent(origin, _ -> new RefreshQueue());
    }

    /** Sets a URL's timer to shortly before its copy ends, but not before the given time. */
    private void plan(KnownUrl url, double earliest) {
        if (url.timer != NEVER) {
            timers.remove(url);
        }
        url.timer = Math.max(earliest, url.expires - url.earlySeconds());
        timers.add(url);
    }

    /** Reports that an edit, a purge or a new configuration may have ended copies early. */
    public void purged(double time) {
        setTime(time);
        purgedAt = now;
        hasPurged = true;
        rankSoon();
    }

    private void rankSoon() {
        nextRanking = Math.min(nextRanking, Math.max(now + PURGE_DELAY_SECONDS, earliestRanking));
    }

    /** Returns when {@link #advance} should next be called, or infinity if nothing is planned. */
    public double nextTimer() {
        double next = Math.min(nextRanking, timers.isEmpty() ? NEVER : timers.getFirst().timer);
        for (RefreshQueue queue : origins.values()) {
            next = Math.min(next, queue.nextStart(allowedSeconds(), now));
        }
        return next;
    }

    /** Ranks the URLs if that is due, and starts each origin's next refresh if it may start. */
    public void advance(double time) {
        setTime(time);
        if (!cache.isReady()) {
            return;
        }
        if (nextRanking <= now) {
            rank();
        }
        while (!timers.isEmpty() && timers.getFirst().timer <= now) {
            KnownUrl url = timers.removeFirst();
            url.timer = NEVER;
            queue(url.origin).add(url);
        }
        for (RefreshQueue queue : origins.values()) {
            while (queue.nextStart(allowedSeconds(), now) <= now) {
                considerFirst(queue);
            }
        }
    }

    /** Looks up all URLs in the cache, ranks those that may need a refresh, and plans them anew. */
    private void rank() {
        urls.trim(now);
        timers.clear();
        origins.values().forEach(RefreshQueue::clearRanking);
        List<KnownUrl> wanted = new ArrayList<>();
        nextRanking = NEVER;
        for (KnownUrl url : urls.all()) {
            url.timer = NEVER;
            url.rank = -1;
            Copy copy = cache.inspect(url.key, url.variant);
            url.observe(copy, hasPurged, now);
            // A page may return to this node, and its origin may recover, without any visit.
            nextRanking = url.isKeptWarm ? now + RANKING_SECONDS : nextRanking;
            if (!cache.owns(url.key, url.variant)) {
                url.isKeptWarm = false;
            } else if (url.wantsRefresh(copy, now)) {
                wanted.add(url);
            }
        }
        hasPurged = false;
        earliestRanking = now + urls.all().size() * LOOKUP_PAUSE_SECONDS;

        if (now >= earliestForecasts) {
            urls.forecast(wanted, now);
            earliestForecasts = now + wanted.size() * FORECAST_PAUSE_SECONDS;
        }
        UrlRanking.sort(wanted);
        for (KnownUrl url : wanted) {
            queue(url.origin).addToRanking(url);
            if (!queue(url.origin).isRefreshing(url.key)) {
                plan(url, now);
            }
        }
        origins.values().removeIf(queue -> queue.isUnused(now));
        if (now >= nextSave) {
            cache.save();
        }
    }

    /** Refreshes the first URL of a queue, unless that has turned out not to be worthwhile. */
    private void considerFirst(RefreshQueue queue) {
        KnownUrl url = queue.first();
        Copy copy = cache.inspect(url.key, url.variant);
        if (copy.isOriginBusy()) {
            queue.restUntil(now + RefreshQueue.GIVE_WAY_SECONDS);
            return;
        }
        queue.removeFirst();
        url.observe(copy, /* hasPurged= */ false, now);
        if (!mayRefresh(url, copy)) {
            return;
        }
        if (url.expires - url.earlySeconds() > now + MAX_DELAY_SECONDS) {
            plan(url, now);
            return;
        }
        if (!url.isKeptWarm) {
            urls.forecast(List.of(url), now);
            queue.restUntil(now + FORECAST_PAUSE_SECONDS);
        }
        Reason reason = url.wasPurged ? Reason.PURGE : Reason.EXPIRY;
        url.wasPurged = false;
        if (url.isKeptWarm || url.chance >= MIN_CHANCE) {
            if (queue.started(url, allowedSeconds() / DEPOSITS, now)) {
                cache.save();
            }
            url.started(now);
            cache.refresh(url.key, url.variant, reason, url.chance);
        }
    }

    private boolean mayRefresh(KnownUrl url, Copy copy) {
        // A file that the cache has evicted would only displace a more valuable one.
        boolean isEvicted = url.isAbsent && !url.wasPurged && !url.isKeptWarm;
        return copy.state() != State.FORBIDDEN
                && !isEvicted
                && url.isRefreshable()
                && urls.contains(url)
                && cache.owns(url.key, url.variant);
    }

    /**
     * Reports that a refresh has ended.
     *
     * @throws IllegalArgumentException if no refresh is running for the key
     */
    public void refreshed(String key, RefreshResult result, double time) {
        setTime(time);
        RefreshQueue queue =
                origins.values().stream()
                        .filter(each -> each.isRefreshing(key))
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalArgumentException("no refresh is running for " + key));
        KnownUrl url = queue.ended(result, purgedAt, cache.nodes(), now);
        if (url.ended(result, purgedAt, now) && urls.contains(url) && url.rank >= 0) {
            // The pause matters if the origin is itself a cache, whose copy is about to expire too.
            plan(url, url.wasPurged ? now + PURGE_DELAY_SECONDS : now + url.earlySeconds() / 2);
        }
    }

    /** Returns the figures as of the latest event or timer. */
    public WarmerStats stats() {
        long pages = 0;
        long warmPages = 0;
        for (KnownUrl url : urls.all()) {
            if (url.isKeptWarm && url.isRefreshable()) {
                pages++;
                warmPages += url.expires > now && !url.isAbsent ? 1 : 0;
            }
        }
        Map<String, Double> spent = new TreeMap<>();
        origins.forEach((name, queue) -> spent.put(name, queue.allowance.spent(now)));
        return new WarmerStats(pages, warmPages, allowedSeconds(), spent);
    }

    /** Returns the forecast for a URL, or null if this node knows nothing about it. */
    public @Nullable Forecast forecast(String key, double time) {
        setTime(time);
        KnownUrl url = urls.find(key);
        if (url == null || !cache.owns(key, url.variant)) {
            return null;
        }
        if (url.lifetime > 0) {
            urls.forecast(List.of(url), now);
        }
        return new Forecast(url.lifetime, url.chance, decision(url));
    }

    private Decision decision(KnownUrl url) {
        Copy copy = cache.inspect(url.key, url.variant);
        url.observe(copy, /* hasPurged= */ false, now);
        if (dailySeconds == 0) {
            return Decision.OFF;
        } else if (copy.state() == State.FORBIDDEN) {
            return Decision.FORBIDDEN;
        } else if (!url.isRefreshable()) {
            return Decision.NOT_CACHEABLE;
        } else if (!url.isShared()) {
            return Decision.ONE_CLIENT;
        } else if (!url.isKeptWarm && url.chance < MIN_CHANCE) {
            return Decision.UNLIKELY;
        } else if (!queue(url.origin).canAfford(url, allowedSeconds(), now)) {
            return Decision.NO_ALLOWANCE;
        }
        return url.isKeptWarm ? Decision.KEPT_WARM : Decision.REFRESH;
    }

    /** Saves the warmer for the last time, without the deposits that it will no longer need. */
    public void close() {
        origins.values().forEach(queue -> queue.stop(now));
        cache.save();
    }

    /**
     * Writes the ranked pages and the time that has been spent, but nothing about any client.
     *
     * @throws IOException if the output fails
     */
    public void write(DataOutput out) throws IOException {
        nextSave = now + SAVE_SECONDS;
        out.writeDouble(now);
        out.writeInt(origins.size());
        for (Map.Entry<String, RefreshQueue> origin : origins.entrySet()) {
            out.writeUTF(origin.getKey());
            origin.getValue().allowance.write(out);
        }
        urls.write(out);
    }

    /**
     * Reads what {@link #write} has written. The warmer must be new, and its clock must continue
     * the clock of the saved one.
     *
     * @return the warmer's time, which is the time of the save if the clock has been set back
     * @throws IOException if the input is incomplete, in which case the warmer must be discarded
     */
    public double read(DataInput in, double time) throws IOException {
        Check.state(origins.isEmpty(), "only a new warmer can be restored");
        setTime(Math.max(time, in.readDouble()));
        for (int left = in.readInt(); left > 0; left--) {
            queue(in.readUTF()).allowance.read(in, now);
        }
        urls.read(in);
        // The cache may have been purged or lost while the node was down.
        purged(now);
        return now;
    }
}
