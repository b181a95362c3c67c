package io.neurocache.edge.traffic;

import io.netty.util.concurrent.FastThreadLocal;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.exchange.FinishedResponse;
import io.neurocache.edge.exchange.ResponseListener;
import io.neurocache.edge.insight.Latencies;
import io.neurocache.edge.insight.MissReason;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Counts how the requests of clients were served.
 *
 * <p>Each event loop has counters of its own, which it changes without atomic operations. A route
 * knows the number of its counters, so that a request needs no lookup. Reading is safe from any
 * thread; numbers of a response that ends at the same time may be incomplete.
 */
public final class TrafficRecorder implements ResponseListener {
    /** The maximum number of routes with their own numbers. The others share those of "other". */
    public static final int MAX_ROUTES = 200;

    /** The name of the numbers of all other routes, and of requests without a route. */
    public static final String OTHER = "other";

    private final ResponseListener next;
    private final List<LoopTraffic> loops = new CopyOnWriteArrayList<>();

    /** The names by number. Numbers are never reused, so counters never decrease. */
    private final List<String> names = new ArrayList<>(List.of(OTHER));

    private final FastThreadLocal<LoopTraffic> ofLoop =
            new FastThreadLocal<>() {
                @Override
                protected LoopTraffic initialValue() {
                    LoopTraffic traffic = new LoopTraffic();
                    loops.add(traffic);
                    return traffic;
                }
            };

    /** The numbers of one event loop. */
    private static final class LoopTraffic {
        private final AtomicReferenceArray<@Nullable RouteTraffic> routes =
                new AtomicReferenceArray<>(MAX_ROUTES + 1);
        private final Map<MissReason, LongAdder> misses = new EnumMap<>(MissReason.class);
        private final Latencies[] firstBytes = new Latencies[Outcome.values().length];

        LoopTraffic() {
            for (int i = 0; i < firstBytes.length; i++) {
                firstBytes[i] = new Latencies();
            }
            for (MissReason reason : MissReason.values()) {
                misses.put(reason, new LongAdder());
            }
        }

        LongAdder misses(MissReason reason) {
            return Objects.requireNonNull(misses.get(reason));
        }

        void count(FinishedResponse response, Outcome outcome) {
            Route route = response.route();
            int series = route == null ? 0 : route.series();
            RouteTraffic counted = routes.getPlain(series);
            if (counted == null) {
                counted = new RouteTraffic();
                routes.setRelease(series, counted);
            }
            int status = response.status();
            counted.count(outcome, status, response.bodyBytes(), response.nanos());
            if (status != 0) {
                firstBytes[outcome.index()].record(response.firstByteNanos());
            }
            MissReason reason = response.missReason();
            if (reason != null && outcome == Outcome.ORIGIN) {
                misses(reason).increment();
            }
        }
    }

    /**
     * Creates a recorder without numbers.
     *
     * @param next gets all responses after they were counted
     */
    public TrafficRecorder(ResponseListener next) {
        this.next = next;
    }

    @Override
    public void responseEnded(FinishedResponse response) {
        Outcome outcome = Outcome.of(response);
        if (outcome != null) {
            ofLoop.get().count(response, outcome);
        }
        next.responseEnded(response);
    }

    /** Returns the same routes, each with the number of its counters. */
    public Routes register(Routes routes) {
        return routes.withSeries(this::series);
    }

    private int series(String name) {
        synchronized (names) {
            int known = names.indexOf(name);
            if (known >= 0 || names.size() > MAX_ROUTES) {
                return Math.max(0, known);
            }
            names.add(name);
            return names.size() - 1;
        }
    }

    /**
     * The numbers of a route since the start.
     *
     * @param name that of {@link Route#name}, or {@link #OTHER}
     */
    public record Total(String name, RouteTraffic traffic) {}

    /** Returns the numbers of each route, also of those without requests. */
    public List<Total> routes() {
        List<String> known;
        synchronized (names) {
            known = List.copyOf(names);
        }
        List<Total> totals = new ArrayList<>();
        for (int series = 0; series < known.size(); series++) {
            RouteTraffic sum = new RouteTraffic();
            for (LoopTraffic loop : loops) {
                RouteTraffic each = loop.routes.getAcquire(series);
                if (each != null) {
                    sum.add(each);
                }
            }
            totals.add(new Total(known.get(series), sum));
        }
        return totals;
    }

    /** Returns the sum of the numbers of routes. */
    public static RouteTraffic sum(List<Total> totals) {
        RouteTraffic sum = new RouteTraffic();
        totals.forEach(total -> sum.add(total.traffic()));
        return sum;
    }

    /** Returns how many requests reached an origin, by reason. */
    public Map<MissReason, Long> misses() {
        Map<MissReason, Long> sums = new EnumMap<>(MissReason.class);
        for (MissReason reason : MissReason.values()) {
            long sum = 0;
            for (LoopTraffic loop : loops) {
                sum += loop.misses(reason).sum();
            }
            sums.put(reason, sum);
        }
        return sums;
    }

    /** Returns the times to the first byte with these outcomes. */
    public Latencies.Snapshot firstBytes(Outcome... outcomes) {
        Latencies.Snapshot sum = Latencies.Snapshot.EMPTY;
        for (LoopTraffic loop : loops) {
            for (Outcome outcome : outcomes) {
                sum = sum.plus(loop.firstBytes[outcome.index()].snapshot());
            }
        }
        return sum;
    }
}
