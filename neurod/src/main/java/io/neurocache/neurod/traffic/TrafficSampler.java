package io.neurocache.neurod.traffic;

import io.neurocache.cluster.admin.BodySavings;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.ResponseListener;
import io.neurocache.edge.model.exchange.Saving;
import io.neurocache.neurod.traffic.SampledRequest.Kind;
import io.neurocache.neurod.traffic.Traffic.Part;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the client requests that this node has served in the last day, and keeps a random sample
 * of them for traffic reports.
 *
 * <p>Unlike counters per path and per client, a sample uses a fixed amount of memory no matter how
 * many paths and clients there are. It also shows which client requested which path. A new sample
 * is started every minute. Older minutes are merged into longer periods, each of which keeps up to
 * {@value #PERIOD_REQUESTS} requests.
 *
 * <p>This class is thread-safe, and reading the traffic never blocks an event loop. For a hit that
 * is not sampled, the only overhead is classifying it, updating up to four striped counters and
 * generating a random number.
 */
public final class TrafficSampler implements ResponseListener {
    static final int PERIOD_REQUESTS = 1_024;
    static final int RESERVOIR_REQUESTS = 512;
    private static final int MAX_FILLS = 256;
    private static final Kind[] KINDS = Kind.values();

    private final long startNanos;
    private final TruncatedUrls truncated = new TruncatedUrls();
    private volatile Minute current = new Minute(0);

    /**
     * The previous minute, which is not merged yet because event loops may still be adding to it.
     * This field, {@link #periods} and {@link #seconds} are guarded by {@code this}.
     */
    private Minute previous = new Minute(0);

    /** The completed periods, keyed by the number of their first minute. */
    private NavigableMap<Long, List<Part>> periods = new TreeMap<>();

    private long seconds;

    /** The counts of all sites, up to the last drain. This field is guarded by {@code this}. */
    private SiteCounts total = SiteCounts.NONE;

    /**
     * The time spans for which traffic can be read. Only periods that lie entirely within the
     * window are included, so the result may cover a slightly shorter span.
     */
    public enum Window {
        MINUTES("5m", 5, 1),
        HOUR("1h", 60, 10),
        DAY("24h", 24 * 60, 120);

        public final String text;
        private final int minutes;
        private final int periodMinutes;

        Window(String text, int minutes, int periodMinutes) {
            this.text = text;
            this.minutes = minutes;
            this.periodMinutes = periodMinutes;
        }
    }

    /** The samples for one minute, with a reservoir for each site and kind of request. */
    private record Minute(long number, Map<String, Reservoir[]> sites) {
        Minute(long number) {
            this(number, new ConcurrentHashMap<>());
        }

        Reservoir[] of(String site) {
            Reservoir[] known = sites.get(site);
            return known != null ? known : sites.computeIfAbsent(site, _ -> newReservoirs());
        }

        /**
         * Creates the reservoirs for a site. Each additional site gets smaller reservoirs, which
         * keeps memory use low even with a thousand sites. Busy sites tend to appear first and
         * therefore get the largest reservoirs.
         */
        private Reservoir[] newReservoirs() {
            int size = Math.ceilDiv(RESERVOIR_REQUESTS, sites.size() + 1);
            return Arrays.stream(KINDS)
                    .map(kind -> new Reservoir(kind, size))
                    .toArray(Reservoir[]::new);
        }

        List<Part> parts() {
            return sites.entrySet().stream()
                    .flatMap(site ->
                            Arrays.stream(site.getValue()).map(each -> each.read(site.getKey())))
                    .filter(part -> part.requests() > 0)
                    .toList();
        }
    }

    /** A uniform sample of a stream of requests (Vitter's algorithm R). */
    private static final class Reservoir {
        private final Kind kind;
        private final LongAdder requests = new LongAdder();
        private final LongAdder bytes = new LongAdder();
        private final LongAdder waitMicros = new LongAdder();
        private final LongAdder pagesByPrograms = new LongAdder();
        private final LongAdder viewsCached = new LongAdder();
        private final LongAdder viewsWaited = new LongAdder();
        private final LongAdder savedByCompression = new LongAdder();
        private final LongAdder savedByDeltas = new LongAdder();
        private final LongAdder savedByImages = new LongAdder();
        private final AtomicReferenceArray<@Nullable SampledRequest> slots;

        /**
         * The request count at the time a request was last sampled. It approximates the total well
         * enough, and avoids a contended write for every request.
         */
        private final AtomicLong seen = new AtomicLong();

        // These fields hold the totals as of the last drain, and are guarded by the sampler.
        private long drainedRequests;
        private long drainedBytes;
        private long drainedMicros;
        private PageCounts drainedPages = PageCounts.NONE;
        private BodySavings drainedSavings = BodySavings.NONE;

        Reservoir(Kind kind, int size) {
            this.kind = kind;
            this.slots = new AtomicReferenceArray<>(size);
        }

        void add(String site, RequestRecord request, TruncatedUrls truncated) {
            bytes.add(request.bodyBytes());
            addUnlessZero(savedByCompression, request.savedBytes(Saving.COMPRESSION));
            addUnlessZero(savedByDeltas, request.savedBytes(Saving.DELTA));
            addUnlessZero(savedByImages, request.savedBytes(Saving.IMAGE));
            if (request.source() != Outcome.HIT) {
                waitMicros.add(SampledRequest.waitMicros(request));
            }
            switch (PageView.of(request)) {
                case NONE, OUTDATED -> {}
                case BY_PROGRAM -> pagesByPrograms.increment();
                case CACHED -> viewsCached.increment();
                case WAITED -> viewsWaited.increment();
            }
            // Count the request last, so that a drain that sees it also sees the other counts.
            requests.increment();
            long before = seen.get();
            boolean isFull = before >= slots.length();
            long slot =
                    isFull
                            ? ThreadLocalRandom.current().nextLong(before + 1)
                            : seen.getAndIncrement();
            if (slot < slots.length()) {
                SampledRequest sampled = SampledRequest.of(site, request);
                if (sampled.isTruncated()) {
                    truncated.add(sampled.target(), SampledRequest.fullTarget(request));
                }
                slots.set((int) slot, sampled);
                if (isFull) {
                    seen.accumulateAndGet(requests.sum(), Math::max);
                }
            }
        }

        private static void addUnlessZero(LongAdder counter, long amount) {
            if (amount != 0) {
                counter.add(amount);
            }
        }

        void drain(String site, BiConsumer<String, SiteCounts> sink) {
            long newRequests = requests.sum() - drainedRequests;
            if (newRequests > 0) {
                long newBytes = bytes.sum() - drainedBytes;
                long newMicros = waitMicros.sum() - drainedMicros;
                PageCounts newPages = pages().minus(drainedPages);
                drainedPages = drainedPages.plus(newPages);
                BodySavings newSavings = savings().minus(drainedSavings);
                drainedSavings = drainedSavings.plus(newSavings);
                drainedRequests += newRequests;
                drainedBytes += newBytes;
                drainedMicros += newMicros;
                sink.accept(
                        site,
                        SiteCounts.of(
                                kind, newRequests, newBytes, newMicros, newPages, newSavings));
            }
        }

        private PageCounts pages() {
            long cached = viewsCached.sum();
            long views = cached + viewsWaited.sum();
            return new PageCounts(views + pagesByPrograms.sum(), views, cached);
        }

        private BodySavings savings() {
            return new BodySavings(
                    savedByCompression.sum(), savedByDeltas.sum(), savedByImages.sum());
        }

        Part read(String site) {
            List<SampledRequest> sample =
                    IntStream.range(0, slots.length())
                            .mapToObj(slots::get)
                            .filter(Objects::nonNull)
                            .toList();
            long count = requests.sum();
            double weight = (double) count / sample.size();
            return new Part(
                    site,
                    kind,
                    count,
                    bytes.sum(),
                    sample.stream().map(each -> each.withWeight(weight)).toList());
        }
    }

    /**
     * Creates an empty sampler.
     *
     * @param nowNanos the current time, from the same monotonic clock that is used for {@link
     *     #advance}
     */
    public TrafficSampler(long nowNanos) {
        this.startNanos = nowNanos;
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // The ordinals are never persisted.
    public void responseEnded(RequestRecord response) {
        Route route = response.route();
        Outcome source = SampledRequest.sourceOf(response);
        if (route != null && source.isFromEndClient()) {
            current.of(route.site())[Kind.of(source, response.status()).ordinal()].add(
                    route.site(), response, truncated);
        }
    }

    /**
     * Returns the latest URL that was truncated to the given {@linkplain SampledRequest#target
     * target}. Any other text is returned unchanged.
     */
    public String inFull(String target) {
        return truncated.inFull(target);
    }

    /**
     * Passes each site's name to {@code sink}, along with the totals for the requests that have
     * completed since the previous call. Call this method before each {@link #advance} so that no
     * request is missed.
     */
    public synchronized void drain(BiConsumer<String, SiteCounts> sink) {
        BiConsumer<String, SiteCounts> counting =
                sink.andThen((_, counts) -> total = total.plus(counts));
        for (Minute minute : List.of(previous, current)) {
            minute.sites.forEach((site, reservoirs) -> {
                for (Reservoir reservoir : reservoirs) {
                    reservoir.drain(site, counting);
                }
            });
        }
    }

    /** Returns the sum of the counts that {@link #drain} has reported since the node started. */
    public synchronized SiteCounts total() {
        return total;
    }

    /** Starts a new sample if the current minute has ended. Call this method once a second. */
    public synchronized void advance(long nowNanos) {
        seconds = TimeUnit.NANOSECONDS.toSeconds(nowNanos - startNanos);
        long now = seconds / 60;
        if (now == current.number) {
            return;
        }
        periods.put(previous.number, Traffic.merge(previous.parts(), PERIOD_REQUESTS));
        previous = current;
        current = new Minute(now);
        NavigableMap<Long, List<Part>> longer = new TreeMap<>();
        periods.forEach((start, parts) -> {
            for (Window window : Window.values()) {
                if (now - start < window.minutes) {
                    longer.merge(
                            start - start % window.periodMinutes, parts, TrafficSampler::merge);
                    break;
                }
            }
        });
        periods = longer;
    }

    private static List<Part> merge(List<Part> some, List<Part> others) {
        List<Part> all = new ArrayList<>(some);
        all.addAll(others);
        return Traffic.merge(all, PERIOD_REQUESTS);
    }

    /**
     * Returns the traffic within the given window.
     *
     * @param site the name of a {@linkplain Route#site site}, or an empty string for all sites
     * @param maxRequests the total number of requests to which the samples are shrunk
     */
    public Traffic read(String site, Window window, int maxRequests) {
        NavigableMap<Long, List<Part>> all;
        long now;
        synchronized (this) {
            now = seconds;
            all = new TreeMap<>(periods);
            // The order matters during the first minute, when the current and previous minutes both
            // have the number 0 and the current one must replace the empty previous one.
            all.put(previous.number, previous.parts());
            all.put(current.number, current.parts());
        }
        var recent = all.tailMap(now / 60 - window.minutes, false);
        List<Part> parts = Traffic.merge(of(site, recent), maxRequests);
        return new Traffic(now - recent.firstKey() * 60, parts, fills(of(site, all)));
    }

    /**
     * Returns a sample of the cacheable misses. Only the latest miss for each URL is considered, so
     * that a scraper's repeated misses count only once.
     */
    private static List<SampledRequest> fills(List<Part> parts) {
        Map<String, SampledRequest> byUrl = new HashMap<>();
        parts.stream()
                .flatMap(part -> part.sample().stream())
                .filter(each -> each.kind() == Kind.ORIGIN && each.source() == Outcome.MISS)
                .forEach(each -> byUrl.put(each.url(), each.withWeight(1)));
        return Traffic.shrink(List.copyOf(byUrl.values()), MAX_FILLS);
    }

    private static List<Part> of(String site, Map<Long, List<Part>> periods) {
        return periods.values().stream()
                .flatMap(List::stream)
                .filter(part -> site.isEmpty() || part.site().equals(site))
                .toList();
    }
}
