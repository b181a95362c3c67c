package io.neurocache.predict.warm;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.warm.Forecast.Decision;
import io.neurocache.predict.warm.PageFiles.View;
import io.neurocache.predict.warm.Response.Source;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.predict.warm.WarmedCache.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Prefetches objects so that clients do not have to wait for the origin. This class is not
 * thread-safe, and all times are in seconds.
 *
 * <h2>What is prefetched</h2>
 *
 * On a typical site, most misses are caused by expiration. The warmer therefore sets a timer for
 * shortly before each object expires. When the timer fires, the {@link Forecaster} estimates the
 * chance of a visit during the object's next lifetime. The object is refreshed if that chance
 * reaches {@link #MIN_CHANCE}, and if the origin's {@link TrackRecord} shows that such forecasts
 * come true. Otherwise, the object expires and is not considered again until its next request. A
 * purged object is treated as if it had just expired. In addition, a request for a page prefetches
 * the page's stale {@linkplain PageFiles assets} by the same rule.
 *
 * <p>Because a GET request can have side effects on a poorly built site, an object is prefetched
 * only if its response was cacheable and at least two different clients have requested it.
 *
 * <h2>The budget</h2>
 *
 * A refresh that a client later uses merely replaces a miss, so it does not count as an extra
 * request. {@link OriginBudget} compares the requests and bytes that the origin actually handles
 * with those that it provably would have handled without prefetching, as determined by each {@link
 * KnownObject}. The budget is a hard limit on the difference. Unspent budget never makes a prefetch
 * more likely.
 *
 * <p>Nodes do not need to coordinate. Each node earns credit for the origin requests that its own
 * clients would have caused and pays for the requests that it actually causes, so the cluster as a
 * whole stays within the budget. A refresh that is served from another node's cache neither costs
 * nor earns anything.
 *
 * <h2>Resource usage</h2>
 *
 * A hit costs two table lookups, and setting a timer takes O(log n) time. Tracked objects use at
 * most {@value #MAX_BYTES} bytes, and the least recently requested objects are dropped at that
 * limit. To prevent one client from flushing the table, objects that only one client has requested
 * are dropped first whenever they make up more than a quarter of the total. If there are many such
 * objects, they are also dropped after 15 minutes without a request, leaving only their {@link
 * History}.
 */
public final class Warmer {
    /**
     * The longest time by which the caller may delay events and timers without causing refreshes to
     * be late.
     */
    public static final double MAX_DELAY_SECONDS = .25;

    /**
     * The lowest chance of a request that justifies a prefetch. If visits are random, refreshing at
     * this chance costs two extra origin requests for each wait that it avoids.
     */
    public static final double MIN_CHANCE = .4;

    /**
     * The memory limit for tracked objects, which is enough for about 20,000 objects with typical
     * keys.
     */
    private static final int MAX_BYTES = 8 << 20;

    /**
     * The number of single-client objects that are kept regardless of their age. Beyond this
     * number, such objects are dropped after {@link #UNSHARED_SECONDS} without a request.
     */
    private static final int KEPT_UNSHARED = 2_048;

    private static final double UNSHARED_SECONDS = 900;

    private static final int MAX_ORIGINS = 1_024;

    /**
     * The maximum number of concurrent prefetches per origin. The limit leaves the origin enough
     * capacity to handle real misses.
     */
    private static final int MAX_RUNNING = 16;

    private static final int MAX_QUEUED = 1_024;

    /**
     * The maximum number of times that an object is refreshed without being requested, regardless
     * of its forecast.
     */
    private static final int MAX_UNUSED_FETCHES = 100;

    private static final double MIN_LIFETIME_SECONDS = 1;

    /**
     * Two expiration times that differ by less than this tolerance are assumed to belong to the
     * same response.
     */
    static final double TOLERANCE_SECONDS = .05;

    /**
     * How long after a page request the same client's asset requests are attributed to that page.
     */
    private static final double VIEW_SECONDS = 10;

    /**
     * How long after a page view a client counts as returning, which implies that its browser still
     * has the site's common assets.
     */
    private static final double RETURN_SECONDS = 1_800;

    private static final int VIEW_SLOTS = 1 << 12;

    /**
     * The delay between a purge and the search for objects to refetch. Waiting lets one search
     * cover the whole burst of purges from a deployment.
     */
    private static final double SEARCH_DELAY_SECONDS = 1;

    /**
     * The minimum interval between searches, per tracked object. A search looks up every object,
     * and this interval keeps the cost below 1% of a CPU core.
     */
    private static final double SEARCH_PAUSE_SECONDS = .0005;

    private static final double NEVER = Double.POSITIVE_INFINITY;

    /** The placeholder response for a queued prefetch that is canceled before it starts. */
    private static final Response CANCELED = new Response(Source.CACHE, 0, 0, 0);

    private final WarmedCache cache;
    private final Histories histories;
    private final Forecaster forecaster;
    private final Map<String, OriginBudget> origins = new TreeMap<>();

    /** All tracked objects, ordered from least to most recently requested. */
    private final SequencedMap<String, KnownObject> objects = new LinkedHashMap<>();

    /**
     * The tracked objects that only one client has requested, ordered from least to most recently
     * requested.
     */
    private final SequencedSet<KnownObject> unshared = new LinkedHashSet<>();

    private final NavigableSet<KnownObject> timers =
            new TreeSet<>(
                    Comparator.<KnownObject>comparingDouble(object -> object.timer)
                            .thenComparingLong(object -> object.number));

    /**
     * The objects that are currently being prefetched, including any that have since been dropped
     * from {@code objects}.
     */
    private final Map<String, KnownObject> running = new LinkedHashMap<>();

    /**
     * Each client's most recent page view, in a direct-mapped table where colliding clients
     * overwrite each other.
     */
    private final @Nullable View[] views = new View[VIEW_SLOTS];

    private double budget;
    private double now = Double.NEGATIVE_INFINITY;
    private long bytes;
    private long lastNumber;
    private int queued;
    private double nextSearch = NEVER;
    private double earliestSearch = Double.NEGATIVE_INFINITY;

    /**
     * Creates a warmer that is not yet tracking any objects.
     *
     * @param histories the table in which {@link #served} records visits
     * @param budget the initial budget, as described in {@link #setBudget}
     */
    public Warmer(WarmedCache cache, Histories histories, Forecaster forecaster, double budget) {
        this.cache = cache;
        this.histories = histories;
        this.forecaster = forecaster;
        setBudget(budget);
    }

    /**
     * Sets how much prefetching may increase the number and cost of requests to each origin.
     *
     * @param share the limit as a fraction of the load that the origin would have without
     *     prefetching. A value of 0 disables prefetching.
     * @throws IllegalArgumentException if the value is negative or not finite
     */
    public void setBudget(double share) {
        Check.argument(share >= 0 && share < NEVER, "the budget must be finite and not negative");
        budget = share;
    }

    /**
     * Reports that a client request has arrived. If the request is for a page, the warmer may
     * prefetch the page's stale assets. Other requests are ignored.
     */
    public void requested(Request request, double time) {
        setTime(time);
        if (request.role() != Request.Role.PAGE
                || request.isCrawler()
                || request.key().length() > Request.MAX_KEY_CHARS) {
            return;
        }
        int slot = slot(request.client());
        View last = views[slot];
        boolean isReturning =
                last != null
                        && last.client() == request.client()
                        && now - last.time() < RETURN_SECONDS;
        View view = new View(request.key(), request.client(), isReturning, now, ++lastNumber);
        KnownObject page = objects.get(request.key());
        PageFiles files = page == null ? null : page.files;
        if (files != null) {
            fetchFiles(files, view);
            watch(view.page(), files);
            bytes -= files.bytes();
            if (!files.add(view)) {
                view = new View("", view.client(), isReturning, now, view.number());
            }
            bytes += files.bytes();
        }
        views[slot] = view;
    }

    private void setTime(double time) {
        now = Math.max(now, time);
    }

    private static int slot(long client) {
        return (int) Hashes.mix(client) & (VIEW_SLOTS - 1);
    }

    private void fetchFiles(PageFiles files, View view) {
        for (PageFiles.File file : files.all) {
            double chance = files.chance(file, view);
            KnownObject object = chance < MIN_CHANCE ? null : objects.get(file.key);
            if (object != null && object.expires <= now && object.fetch == null) {
                consider(object, Reason.PAGE, chance);
            }
        }
    }

    private void watch(String page, PageFiles files) {
        double from = NEVER;
        for (String key : files.likely(MIN_CHANCE)) {
            KnownObject object = objects.get(key);
            // Skip files that were refreshed the last time they expired, because they will probably
            // be refreshed again.
            if (object != null
                    && obstacle(object) == null
                    && !(object.isWarmed() && object.due != null)) {
                // If this view left the file stale, wait briefly before watching again so that the
                // warmer is not woken up for every view.
                from = Math.min(from, Math.max(object.expires, now + MAX_DELAY_SECONDS));
            }
        }
        cache.watch(page, from);
    }

    /**
     * Reports a response that was sent to a client, and schedules a refresh if appropriate. Report
     * only responses that have content and a status below 400.
     */
    public void served(Request request, Response response, double time) {
        setTime(time);
        if (response.lifetimeSeconds() >= 0) {
            recordServed(request, response);
            return;
        }
        // A soft purge hides the original lifetime of a response, so use the lifetime that was
        // recorded before the purge.
        KnownObject known = objects.get(request.key());
        if (known != null) {
            recordServed(request, response.withLifetime(known.lifetime));
        }
    }

    private void recordServed(Request request, Response response) {
        KnownObject object = track(request);
        if (object == null) {
            return;
        }
        if (response.source() != Source.UNCACHEABLE) {
            History history = histories.of(object.hash);
            if (response.lifetimeSeconds() > 0) {
                history.setLifetime(response.lifetimeSeconds());
            }
            history.request(now, request.client(), request.isCrawler());
        }
        double expired = object.expires;
        boolean wasShared = object.isShared();
        long avoided = object.origin.waitsAvoided();
        object.served(request.client(), response, budget, now);
        // The cache itself counts the waits that stale responses avoid.
        if (response.source() != Source.STALE) {
            cache.avoided(object.lastReason, object.origin.waitsAvoided() - avoided);
        }
        if (object.bodyBytes < 0 && obstacle(object) == null) {
            // The object came from a peer or was stored before it was tracked. Look up its size
            // now, because a purge would make that impossible.
            object.bodyBytes = cache.bodyBytes(object.key, object.variant);
        }
        if (Math.abs(object.expires - expired) > TOLERANCE_SECONDS
                || wasShared != object.isShared()
                || object.timer == NEVER) {
            scheduleRefresh(object, now);
        }
        if (request.role() == Request.Role.FILE && !request.isCrawler()) {
            learnFile(object, request.client());
        }
        if (object.isShared()) {
            unshared.remove(object);
        } else {
            unshared.addLast(object);
        }
        dropSurplusObjects();
    }

    /**
     * Drops idle single-client objects, and then drops further objects until the table is within
     * its memory limit.
     */
    private void dropSurplusObjects() {
        while (unshared.size() > KEPT_UNSHARED
                && now - unshared.getFirst().requestedAt > UNSHARED_SECONDS) {
            drop(unshared.getFirst());
        }
        while (bytes > MAX_BYTES) {
            drop(
                    unshared.size() > objects.size() / 4
                            ? unshared.getFirst()
                            : objects.firstEntry().getValue());
        }
    }

    /**
     * Reports an origin request that the cache sent to fetch or revalidate a response. The cache
     * must report every such request except prefetches, and must do so before it calls {@link
     * #served} for the clients that waited for the response.
     *
     * @param isCacheable whether the response may be stored
     * @param sentAt when the request was sent
     */
    public void forwarded(String key, String originName, boolean isCacheable, double sentAt) {
        setTime(sentAt);
        KnownObject object = objects.get(key);
        if (object != null && object.origin.name.equals(originName)) {
            object.forwarded(sentAt, isCacheable, budget, now);
        } else if (isCacheable) {
            OriginBudget origin = origin(originName);
            if (origin != null) {
                origin.earn(budget, now);
                origin.spend();
            }
        }
    }

    /**
     * Reports the size of the body that the origin sent for a cacheable {@linkplain #forwarded
     * forwarded} request. The size is reported separately because it may be unknown until long
     * after {@link #served}. A response without a body, such as a 304, does not have to be
     * reported.
     */
    public void transferred(String key, String originName, long bodyBytes) {
        KnownObject object = objects.get(key);
        OriginBudget origin = origins.get(originName);
        if (object != null && object.origin.equals(origin)) {
            object.transferred(bodyBytes);
        } else if (origin != null) {
            origin.earnBytes(bodyBytes);
            origin.spendBytes(bodyBytes);
        }
    }

    /**
     * Reports an origin request that was sent on behalf of another node's client. The credit for
     * that request goes to the other node.
     */
    public void forwardedForPeer(String key, double time) {
        setTime(time);
        KnownObject object = objects.get(key);
        if (object != null && now >= object.staleAt() - TOLERANCE_SECONDS) {
            // Hits on the new response must not be credited to an earlier refresh.
            object.abandon(now);
        }
    }

    /**
     * Reports that a call to {@link #forwarded} was lost. Because the affected object is unknown,
     * the warmer conservatively stops claiming credit for all earlier prefetches.
     */
    public void lostCount(double time) {
        setTime(time);
        objects.values().forEach(object -> object.abandon(now));
    }

    /** Reports that the origin responded to a client request with a server error. */
    public void failed(Request request) {
        OriginBudget origin = origins.get(request.origin());
        if (origin != null) {
            origin.failed(request.key());
        }
    }

    /**
     * Finds or creates the entry for a request and marks it as most recently used. Returns null if
     * the key is too long or there are too many origins.
     */
    private @Nullable KnownObject track(Request request) {
        KnownObject object = objects.get(request.key());
        if (object == null || !object.origin.name.equals(request.origin())) {
            OriginBudget origin = origin(request.origin());
            if (origin == null || request.key().length() > Request.MAX_KEY_CHARS) {
                return null;
            }
            // Making room for the new origin may already have dropped the object.
            if (object != null && objects.containsKey(object.key)) {
                drop(object);
            }
            long hash = cache.hash(request.key());
            // If the key has moved to a different origin, ignore its earlier requests.
            History earlier = object == null ? histories.find(hash) : null;
            boolean isShared =
                    earlier != null && earlier.wasLastVisitedByOtherThan(request.client());
            object = new KnownObject(request, origin, hash, ++lastNumber, isShared);
            bytes += object.bytes();
        }
        object.requestedAt = now;
        object.origin.requestedAt = now;
        object.cost = request.cost();
        objects.putLast(object.key, object);
        return object;
    }

    /**
     * Finds or creates the budget for an origin. Returns null if the origin is new and no room can
     * be made for it.
     */
    @Nullable OriginBudget origin(String name) {
        if (origins.size() >= MAX_ORIGINS && !origins.containsKey(name) && !dropIdleOrigin()) {
            return null;
        }
        OriginBudget origin = origins.computeIfAbsent(name, OriginBudget::new);
        origin.requestedAt = now;
        return origin;
    }

    /**
     * Drops the least recently requested origin that has no prefetch in progress, along with its
     * objects. Returns false if there is no such origin. The linear search is rare, because a
     * configuration has fewer than {@link #MAX_ORIGINS} routes.
     */
    private boolean dropIdleOrigin() {
        OriginBudget idle =
                origins.values().stream()
                        .filter(origin -> origin.running == 0 && origin.queue.isEmpty())
                        .min(Comparator.comparingDouble(origin -> origin.requestedAt))
                        .orElse(null);
        if (idle == null) {
            return false;
        }
        objects.values().stream()
                .filter(object -> object.origin.equals(idle))
                .toList()
                .forEach(this::drop);
        origins.remove(idle.name);
        return true;
    }

    private void drop(KnownObject object) {
        objects.remove(object.key);
        unshared.remove(object);
        bytes -= object.bytes();
        object.abandon(now);
        object.lost(now);
        setTimer(object, NEVER, null);
    }

    private void learnFile(KnownObject file, long client) {
        View view = views[slot(client)];
        if (view == null || view.client() != client || now - view.time() >= VIEW_SECONDS) {
            return;
        }
        KnownObject page = objects.get(view.page());
        if (page == null) {
            return;
        }
        bytes -= page.bytes();
        PageFiles files = page.files == null ? new PageFiles(view) : page.files;
        page.files = files;
        if (files.follow(view, file.key)) {
            cache.watch(page.key, now);
        }
        bytes += page.bytes();
    }

    /**
     * Schedules a refresh early enough to finish before the object expires, but no sooner than
     * {@code earliest}.
     */
    private void scheduleRefresh(KnownObject object, double earliest) {
        if (object.fetch != null || object.expires <= now || obstacle(object) != null) {
            setTimer(object, object.reserveEnd(), null);
            return;
        }
        double lead =
                Math.min(
                        MAX_DELAY_SECONDS + 1.5 * object.waitSeconds(),
                        maxLeadSeconds(object.lifetime));
        setTimer(object, Math.max(earliest, object.expires - lead), Reason.EXPIRY);
    }

    /**
     * Returns the maximum time by which a refresh may precede expiration. The result must stay
     * within the window allowed by {@code Refresher.isYoung} in the edge module, which skips
     * refreshes that come too early.
     */
    private static double maxLeadSeconds(double lifetimeSeconds) {
        return Math.max(lifetimeSeconds * .08, Math.min(lifetimeSeconds * .4, .8));
    }

    private void setTimer(KnownObject object, double time, @Nullable Reason due) {
        if (object.timer != NEVER) {
            timers.remove(object);
        }
        object.timer = time;
        object.due = due;
        if (time != NEVER) {
            timers.add(object);
        }
    }

    /**
     * Returns the time at which {@link #advance} should next be called, or infinity if nothing is
     * scheduled.
     */
    public double nextTimer() {
        return Math.min(nextSearch, timers.isEmpty() ? NEVER : timers.getFirst().timer);
    }

    /**
     * Returns whether any prefetches are queued behind running prefetches. If so, the caller should
     * report completions promptly.
     */
    public boolean hasBacklog() {
        return queued > 0;
    }

    /**
     * Processes all timers that are due. The objects are evaluated in a single batch, and the most
     * popular objects are prefetched first.
     */
    public void advance(double time) {
        setTime(time);
        if (nextSearch <= now) {
            search();
        }
        List<KnownObject> due = new ArrayList<>();
        List<Reason> reasons = new ArrayList<>();
        List<Forecaster.Expiry> batch = new ArrayList<>();
        while (!timers.isEmpty() && timers.getFirst().timer <= now) {
            KnownObject object = timers.getFirst();
            Reason reason = object.due;
            object.reserve(now);
            setTimer(object, object.reserveEnd(), null);
            History history = histories.find(object.hash);
            if (reason != null && history != null && mayFetch(object) && budget > 0) {
                due.add(object);
                reasons.add(reason);
                batch.add(new Forecaster.Expiry(history, object.lifetime, object.key));
            }
        }
        if (batch.isEmpty()) {
            return;
        }
        float[] chances = forecaster.chances(batch, now);

        // With a long lifetime, many chances round to 1, so the visit rate breaks ties.
        IntStream.range(0, chances.length)
                .boxed()
                .sorted(
                        Comparator.<Integer>comparingDouble(i -> -chances[i])
                                .thenComparingDouble(
                                        i -> -RateForecaster.visits(batch.get(i), now)))
                .forEach(i -> consider(due.get(i), reasons.get(i), chances[i]));
    }

    private boolean mayFetch(KnownObject object) {
        return object.fetch == null && obstacle(object) == null && !running.containsKey(object.key);
    }

    /**
     * Returns the reason why the object must not be prefetched regardless of its forecast, or null
     * if it is eligible.
     */
    private @Nullable Decision obstacle(KnownObject object) {
        if (object.lifetime < MIN_LIFETIME_SECONDS) {
            return Decision.NOT_CACHEABLE;
        }
        if (!object.isShared()) {
            return Decision.ONE_CLIENT;
        }
        return object.unusedFetches >= MAX_UNUSED_FETCHES ? Decision.UNUSED : null;
    }

    private Decision decide(KnownObject object, Reason reason, double chance) {
        Decision obstacle = budget == 0 ? Decision.OFF : obstacle(object);
        if (obstacle != null) {
            return obstacle;
        }
        if (chance < MIN_CHANCE) {
            return Decision.UNLIKELY;
        }
        if (!object.trackRecord(reason, chance).isGood(now)) {
            return Decision.UNPROVEN;
        }
        if (!object.isAffordable() || object.origin.queue.size() >= MAX_QUEUED) {
            return Decision.NO_BUDGET;
        }
        return object.origin.isFailing() ? Decision.FORBIDDEN : Decision.REFRESH;
    }

    private void consider(KnownObject object, Reason reason, double chance) {
        if (!mayFetch(object) || budget == 0 || chance < MIN_CHANCE) {
            return;
        }
        State state = cache.state(object.key, object.variant);
        // Do not refresh an object that has been evicted, because it would only displace a more
        // valuable object.
        if (state == State.FORBIDDEN || (state == State.ABSENT && reason == Reason.EXPIRY)) {

            return;
        }
        if (state == State.ABSENT) {
            object.lost(now);
        }
        object.expectRequest(reason, chance, now);
        if (decide(object, reason, chance) != Decision.REFRESH) {
            return;
        }
        object.startFetch(reason, chance, now);
        setTimer(object, object.reserveEnd(), null);
        queued++;
        if (reason == Reason.PAGE) {
            object.origin.queue.addFirst(object);
        } else {
            object.origin.queue.addLast(object);
        }
        startQueued(object.origin);
    }

    private void startQueued(OriginBudget origin) {
        while (origin.running < MAX_RUNNING && !origin.queue.isEmpty()) {
            KnownObject object = origin.queue.removeFirst();
            queued--;
            KnownObject.Fetch fetch = object.fetch();
            // Earlier prefetches may have used more credit than was set aside for them.
            boolean isOverdrawn = !origin.canAfford(object.cost, -1, -fetch.expectedBytes());
            if (budget == 0
                    || origin.isFailing()
                    || isOverdrawn
                    || running.containsKey(object.key)) {
                object.endFetch(CANCELED, 0, now);
            } else {
                running.put(object.key, object);
                origin.running++;
                cache.fetch(object.key, object.variant, fetch.reason(), fetch.chance());
            }
        }
    }

    /**
     * Reports that a prefetch has finished, and starts the origin's next queued prefetch.
     *
     * @param response the result, whose lifetime must be 0 if the fetch failed or nothing was
     *     stored
     * @param bodyBytes the number of body bytes that the origin sent, which is 0 for a 304
     * @throws IllegalArgumentException if no prefetch is running for the key
     */
    public void fetched(String key, Response response, long bodyBytes, double time) {
        setTime(time);
        KnownObject object = running.remove(key);
        if (object == null) {
            throw new IllegalArgumentException("no fetch is running for " + key);
        }
        OriginBudget origin = object.origin;
        origin.running--;
        boolean hasFailed = response.lifetimeSeconds() == 0 && response.source() != Source.CACHE;
        if (hasFailed) {
            origin.failed(key);
        } else if (response.source() == Source.ORIGIN) {
            origin.succeeded();
        }
        object.endFetch(response, bodyBytes, now);
        if (object.equals(objects.get(key))) {
            // Enforce a minimum delay before the next refresh, because a copy that came from a peer
            // may also be about to expire.
            scheduleRefresh(object, now + maxLeadSeconds(object.lifetime) / 2);
        } else {
            object.lost(now);
        }
        startQueued(origin);
    }

    /**
     * Reports that another node requested an object as a prefetch. That request may have refreshed
     * this node's copy.
     */
    public void fetchedByPeer(String key) {
        KnownObject object = objects.get(key);
        if (object != null) {
            object.fetchedByPeer();
        }
    }

    /** Reports that an object was purged, so that the warmer can consider refetching it. */
    public void purged(String key, double time) {
        setTime(time);
        KnownObject object = objects.get(key);
        if (object != null && object.expires > now) {
            object.lost(now);
            setTimer(object, now + SEARCH_DELAY_SECONDS, Reason.PURGE);
        }
    }

    /**
     * Reports that a purge or a route change may have removed many objects. The warmer will search
     * for the affected objects and consider refetching them.
     */
    public void purgedMany(double time) {
        setTime(time);
        nextSearch = Math.min(nextSearch, Math.max(now + SEARCH_DELAY_SECONDS, earliestSearch));
    }

    private void search() {
        nextSearch = NEVER;
        earliestSearch = now + objects.size() * SEARCH_PAUSE_SECONDS;
        for (KnownObject object : objects.values()) {
            if (object.expires > now && object.isShared()) {
                State state = cache.state(object.key, object.variant);
                if (state == State.ABSENT || state == State.STALE) {
                    object.lost(now);
                    setTimer(object, now, Reason.PURGE);
                }
            }
        }
    }

    /** Returns the statistics of each origin, ordered by name. */
    public List<OriginStats> stats() {
        return origins.values().stream().map(OriginBudget::stats).toList();
    }

    /** Returns the current forecast for an object, or null if the object is not being tracked. */
    public @Nullable Forecast forecast(String key, double time) {
        setTime(time);
        KnownObject object = objects.get(key);
        if (object == null) {
            return null;
        }
        History history = histories.find(object.hash);
        double chance = 0;

        if (history != null && object.lifetime > 0) {
            chance = forecaster.chance(history, now, object.lifetime);
        }
        Decision decision =
                switch (cache.state(key, object.variant)) {
                    case FORBIDDEN -> Decision.FORBIDDEN;

                    case FRESH, STALE, ABSENT -> decide(object, Reason.EXPIRY, chance);
                };
        List<String> files = object.files == null ? List.of() : object.files.likely(MIN_CHANCE);
        return new Forecast(object.lifetime, chance, decision, files);
    }
}
