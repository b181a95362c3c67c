package io.neurocache.predict.replay;

import io.neurocache.base.FetchCost;
import io.neurocache.predict.agent.Agent;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.agent.OnlineAgent;
import io.neurocache.predict.eviction.Policy;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import io.neurocache.predict.eviction.ShadowCache;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.gpt.GptForecaster;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.warm.RefreshResult;
import io.neurocache.predict.warm.RefreshResult.Ending;
import io.neurocache.predict.warm.Response;
import io.neurocache.predict.warm.Visit;
import io.neurocache.predict.warm.WarmedCache;
import io.neurocache.predict.warm.Warmer;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Replays a trace against a single eviction policy and cache size. In the simulation, origin
 * fetches complete instantly, and an object changes just before the first request that saw its new
 * content.
 *
 * <p>If the size is given in bytes and is valid for a real node, the replay models the overhead and
 * limits of the node's object store (the slab). Smaller sizes and percentage sizes use an idealized
 * cache that wastes no space, as is customary in the research literature. This class is not
 * thread-safe.
 */
final class SiteReplay implements WarmedCache {
    /**
     * The largest slab that is simulated exactly. Larger slabs are approximated, because an exact
     * simulation would need gigabytes of memory.
     */
    private static final long MAX_SLAB_BYTES = 1L << 30;

    /**
     * The fraction of an approximated slab that is available for objects, as measured on a 1 GiB
     * slab.
     */
    private static final double USABLE = .9;

    private final Trace trace;
    private final ReplayOptions options;
    private final Lifetime lifetime;
    private final Prices prices;
    private final ReplayPolicy policy;
    private final CacheSize size;
    private final long capacity;
    private final boolean isNode;

    /** For each key, the miss reason to report if the object is not in the cache. */
    private final Miss[] absence;

    private final CachedCopies copies;
    private final Map<Miss, Long> misses = new EnumMap<>(Miss.class);
    private final Simulation cache;
    private final Warmer warmer;

    /** Maps the string keys that the {@link Warmer} uses to the trace's key numbers. */
    private final Map<String, Integer> keys = new HashMap<>();

    /** The keys that the warmer has asked to prefetch. */
    private final Queue<String> wanted = new ArrayDeque<>();

    private long prefetches;
    private long staleResponses;
    private long outdatedFresh;
    private long outdatedStale;
    private double originBytes;
    private double missedMillis;

    /** The simulated time, in seconds since the first request. */
    private double now;

    /**
     * Creates a replay that starts with an empty cache.
     *
     * @param isBySize whether the Belady policy uses {@link Belady.BySize} rather than {@link
     *     Belady.ByTime}
     */
    private SiteReplay(
            Trace trace,
            ReplayOptions options,
            Lifetime lifetime,
            ReplayPolicy policy,
            CacheSize size,
            Forecaster forecaster,
            boolean isBySize)
            throws IOException {
        this.trace = trace;
        this.options = options;
        this.lifetime = lifetime;
        this.prices = options.prices();
        this.policy = policy;
        this.size = size;
        this.capacity = size.capacity(trace);
        this.isNode =
                trace.sized()
                        && size instanceof CacheSize.Bytes
                        && capacity >= CacheSize.MIN_BYTES
                        && policy != ReplayPolicy.BELADY
                        && policy != ReplayPolicy.CAFFEINE;
        this.absence = new Miss[trace.keys()];
        this.copies = new CachedCopies(trace, lifetime);
        Arrays.fill(absence, Miss.FIRST);
        this.warmer = new Warmer(this, forecaster);
        warmer.setAllowance(lifetime.prefetchSeconds() * trace.sampling());
        this.cache = simulation(isBySize);
    }

    static ReplayRow run(
            Trace trace,
            ReplayOptions options,
            Lifetime lifetime,
            ReplayPolicy policy,
            CacheSize size)
            throws IOException {
        try (GptForecaster models = warms(lifetime, policy) ? load(options.model) : null) {
            Forecaster forecaster = models == null ? new RateForecaster() : models;
            ReplayRow row =
                    new SiteReplay(trace, options, lifetime, policy, size, forecaster, false).run();
            if (policy != ReplayPolicy.BELADY || !trace.sized()) {
                return row;
            }
            ReplayRow bySize =
                    new SiteReplay(trace, options, lifetime, policy, size, forecaster, true).run();
            return bySize.saved() > row.saved() ? bySize : row;
        }
    }

    private static @Nullable GptForecaster load(String model) throws IOException {
        if (model.equals(ReplayOptions.RATE)) {
            return null;
        }
        try {
            return model.equals(ReplayOptions.SHIPPED)
                    ? GptForecaster.shipped()
                    : GptForecaster.load(ModelFile.read(Path.of(model)));
        } catch (ModelException e) {
            throw new IOException(
                    e.getMessage() + "; use --model rate to replay without a model", e);
        }
    }

    /**
     * Returns whether the replay prefetches objects. The Belady policy never does, because it
     * cannot handle requests that are not in the trace.
     */
    private static boolean warms(Lifetime lifetime, ReplayPolicy policy) {
        return lifetime.prefetches() && policy != ReplayPolicy.BELADY;
    }

    private Simulation simulation(boolean isBySize) throws IOException {
        PolicyConfig config = new PolicyConfig(sampled(), options.seed, agent());
        return switch (policy) {
            case LRU, S3FIFO, GDSF, UNGUARDED ->
                    cache(PolicyKind.valueOf(policy.name()).create(config));
            case FROZEN, UNTRAINED -> cache(PolicyKind.UNGUARDED.create(config));
            case PPO -> cache(PolicyKind.LEARNED.create(config));
            case RATE -> cache(new RatePolicy(config, () -> now));
            case CAFFEINE -> new CaffeineSimulation(trace, sampled());
            case BELADY ->
                    isBySize
                            ? new Belady.BySize(trace, sampled(), options.seed)
                            : new Belady.ByTime(trace, sampled());
        };
    }

    private Agent agent() throws IOException {
        AgentWeights weights =
                policy == ReplayPolicy.UNTRAINED
                        ? AgentWeights.untrained(options.seed)
                        : options.evictionWeights();
        boolean learns = policy != ReplayPolicy.FROZEN && policy != ReplayPolicy.UNTRAINED;
        return learns ? new OnlineAgent(weights, Runnable::run) : () -> weights;
    }

    private Simulation cache(Policy eviction) throws IOException {
        FetchCost cost = prices.fetch();
        if (!isNode) {
            return new PolicySimulation(trace, new ShadowCache(eviction, sampled()), cost, 0);
        }
        if (trace.sampling() == 1 && capacity <= MAX_SLAB_BYTES) {
            return new SlabSimulation(trace, eviction, capacity, cost);
        }
        long usable = Math.max(1, (long) (sampled() * USABLE));
        eviction.setCapacity(usable);
        return new PolicySimulation(
                trace, new ShadowCache(eviction, usable), cost, SlabSimulation.OVERHEAD_BYTES);
    }

    /** Returns the cache capacity scaled down by the trace's sampling rate. */
    private long sampled() {
        return Math.max(1, (long) (capacity * trace.sampling()));
    }

    private ReplayRow run() throws IOException {
        try (cache) {
            long start = System.nanoTime();
            serveAll();
            return row(System.nanoTime() - start);
        }
    }

    private void serveAll() {
        boolean hasReferrers =
                IntStream.range(0, trace.requests())
                        .anyMatch(i -> trace.referrer(i) != Trace.NO_KEY);
        for (int i = 0; i < trace.requests(); i++) {
            double time = Math.max(now, (double) trace.second(i));

            if (warms(lifetime, policy)) {
                boolean hasReferrer = !hasReferrers || trace.referrer(i) != Trace.NO_KEY;
                serveWarmed(i, visit(i, hasReferrer), time);
            } else {
                now = time;
                serve(i);
            }
        }
    }

    private Visit visit(int i, boolean hasReferrer) {
        String name = trace.keyName(trace.key(i));
        keys.put(name, trace.key(i));
        return new Visit(
                name, "", client(i), Visit.Role.guess(name, hasReferrer), trace.isCrawler(i));
    }

    /**
     * Returns the ID of the client that made a request. If the trace does not identify clients,
     * every request is treated as coming from a different client.
     */
    private long client(int request) {
        return trace.client(request) == Trace.NO_CLIENT ? ~request : trace.client(request);
    }

    private void serveWarmed(int i, Visit visit, double time) {
        while (warmer.nextTimer() <= time) {
            now = Math.max(now, warmer.nextTimer());
            warmer.advance(now);
            prefetch();
        }
        now = time;
        serve(i);
        // Like a node, the replay refreshes no URL with a query.
        double seconds = visit.key().contains("?") ? 0 : servedSeconds(trace.key(i));
        boolean isPage = visit.role() == Visit.Role.PAGE && seconds > 0;
        warmer.served(visit, new Response(isPage, secondsLeft(trace.key(i)), seconds, ""), now);
    }

    private void prefetch() {
        for (String name = wanted.poll(); name != null; name = wanted.poll()) {
            int key = key(name);
            prefetches++;
            boolean isCached = cache.holds(key);
            if (!isCached) {
                lookUp(key);
            }
            long bytes = isCached ? copies.revalidate(key, now) : copies.fetch(key, now);
            originBytes += bytes;
            warmer.refreshed(
                    name,
                    new RefreshResult(Ending.ANSWERED, 0, secondsLeft(key), servedSeconds(key)),
                    now);
        }
    }

    /** Returns how long a new copy is served without waiting, or 0 if the cache has no copy. */
    private double servedSeconds(int key) {
        return cache.holds(key) ? lifetime.seconds() + lifetime.staleSeconds() : 0;
    }

    private double secondsLeft(int key) {
        double left = copies.expiresAt(key) + lifetime.staleSeconds() - now;
        return cache.holds(key) ? Math.max(0, left) : 0;
    }

    /** Serves and counts a request, including the revalidation that follows a stale response. */
    private void serve(int request) {
        int key = trace.key(request);
        if (trace.isChange(request)) {
            copies.changedAtOrigin(key);
        }
        Miss miss = lookUp(key);
        if (miss == null) {
            outdatedFresh += copies.isOutdated(key) ? 1 : 0;
            return;
        }

        boolean isStale = miss == Miss.EXPIRED && copies.allowsStale(key, now);
        long bytes;
        if (isStale) {
            staleResponses++;
            outdatedStale += copies.isOutdated(key) ? 1 : 0;
            bytes = copies.revalidate(key, now);
        } else {
            misses.merge(miss, 1L, Long::sum);
            missedMillis += trace.millis(key);
            bytes = miss == Miss.EXPIRED ? copies.revalidate(key, now) : copies.fetch(key, now);
        }
        originBytes += bytes;
    }

    /**
     * Looks up an object, and offers it to the eviction policy if it is absent. Returns the reason
     * for the miss, or null if the cache has a fresh copy.
     */
    private @Nullable Miss lookUp(int key) {
        if (isNode && trace.size(key) > SlabConfig.maxBodyBytes(capacity)) {
            return Miss.TOO_LARGE;
        }
        if (cache.request(key)) {
            return now < copies.expiresAt(key) ? null : Miss.EXPIRED;
        }
        Miss miss = absence[key];
        absence[key] = cache.holds(key) ? Miss.EVICTED : Miss.NOT_ADMITTED;
        return miss;
    }

    @Override
    public int nodes() {
        return 1;
    }

    @Override
    public boolean owns(String name, String variant) {
        return true;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public Copy inspect(String name, String variant) {
        int key = key(name);
        return new Copy(
                cache.holds(key) ? State.STORED : State.ABSENT,
                secondsLeft(key),
                /* warmFromSeconds= */ Double.POSITIVE_INFINITY,
                /* isOriginBusy= */ false);
    }

    @Override
    public void refresh(String name, String variant, Reason reason, double chance) {
        wanted.add(name);
    }

    private int key(String name) {
        return Objects.requireNonNull(keys.get(name), name);
    }

    private ReplayRow row(long nanos) {
        // Extrapolate from the sample's misses rather than its hits, because the number of hits
        // depends heavily on whether a very popular key happened to be sampled.
        double allRequests = (double) trace.allRequests();
        double allBytes = trace.allBytes();
        Map<Miss, Double> shares = new EnumMap<>(Miss.class);
        double missed = 0;
        for (Miss miss : Miss.values()) {
            double count = misses.getOrDefault(miss, 0L) / trace.sampling();
            shares.put(miss, count / Math.max(1, allRequests));
            missed += count;
        }
        double fetches = missed + (prefetches + staleResponses) / trace.sampling();
        double fetchedBytes = originBytes / trace.sampling();

        double charge = prices.fetch().of(fetches, fetchedBytes);
        double saved = share(charge, prices.fetch().of(allRequests, allBytes));
        return new ReplayRow(
                trace.name(),
                policy,
                trace.sized(),
                size.fraction(trace),
                capacity,
                share(missed, allRequests),
                share(fetchedBytes, allBytes),
                saved,
                share(missedMillis, trace.total(trace::millis)),
                charge * Answer.months(trace) + prices.cacheOf(capacity),
                shares,
                Math.round(fetches),
                fetchedBytes,
                staleResponses / trace.sampling() / Math.max(1, allRequests),
                (double) (outdatedFresh + outdatedStale) / Math.max(1, trace.requests()),
                (double) outdatedStale / Math.max(1, staleResponses),
                (double) nanos / Math.max(1, trace.requests()));
    }

    private static double share(double missed, double all) {
        return all == 0 ? 0 : Math.max(0, (all - missed) / all);
    }
}
