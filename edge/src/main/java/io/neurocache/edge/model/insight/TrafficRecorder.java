package io.neurocache.edge.model.insight;

import io.netty.util.concurrent.FastThreadLocal;
import io.neurocache.base.Histogram;
import io.neurocache.base.Tally;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.MissReason;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.RequestRecord;
import io.neurocache.edge.model.exchange.ResponseListener;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts how the requests of clients were served.
 *
 * <p>Each event loop has counters of its own, so that loops do not contend. A route knows the
 * number of its counters, so that a request needs no lookup. Reading is safe from any thread;
 * numbers of a response that ends at the same time may be incomplete.
 */
public final class TrafficRecorder implements ResponseListener {
    /** The maximum number of routes with their own numbers. The others share those of "other". */
    public static final int MAX_ROUTES = 200;

    /** The name of the numbers of all other routes, and of requests without a route. */
    public static final String OTHER = "other";

    private final Consumer<RequestRecord> starts;
    private final ResponseListener next;
    private final LongAdder bytesToPeers;
    private final Tally<MissReason> misses = new Tally<>(MissReason.class);
    private final List<LoopTraffic> loops = new CopyOnWriteArrayList<>();

    /** The names by number. Numbers are never reused, so counters never decrease. */
    private final List<String> names = new CopyOnWriteArrayList<>(List.of(OTHER));

    private final FastThreadLocal<LoopTraffic> ofLoop =
            new FastThreadLocal<>() {
                @Override
                protected LoopTraffic initialValue() {
                    LoopTraffic traffic = new LoopTraffic();
                    loops.add(traffic);
                    return traffic;
                }
            };

    private static final class LoopTraffic {
        private final AtomicReferenceArray<@Nullable RouteTraffic> routes =
                new AtomicReferenceArray<>(MAX_ROUTES + 1);
        private final Histogram[] firstBytes =
                Stream.generate(Histogram::new)
                        .limit(Outcome.values().length)
                        .toArray(Histogram[]::new);

        void count(RequestRecord response, Outcome outcome) {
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
                firstBytes[RouteTraffic.index(outcome)].record(response.firstByteNanos());
            }
        }
    }

    /**
     * Creates a recorder without numbers.
     *
     * @param starts gets all responses when they start
     * @param next gets all responses after they were counted
     * @param bytesToPeers counts the bodies of responses to other edges
     */
    public TrafficRecorder(
            Consumer<RequestRecord> starts, ResponseListener next, LongAdder bytesToPeers) {
        this.starts = starts;
        this.next = next;
        this.bytesToPeers = bytesToPeers;
    }

    @Override
    public void responseStarted(RequestRecord response) {
        starts.accept(response);
    }

    @Override
    public void responseEnded(RequestRecord response) {
        Outcome outcome = response.outcome();
        if (outcome.isOfVisitor()) {
            ofLoop.get().count(response, outcome);
        } else if (outcome == Outcome.TO_PEER) {
            bytesToPeers.add(response.bodyBytes());
        }
        MissReason reason = response.missReason();
        if (reason != null && outcome.group().equals(Outcome.MISS.group())) {
            misses.count(reason);
        }
        next.responseEnded(response);
    }

    /** Returns the same routes, each with the number of its counters. */
    public Routes register(Routes routes) {
        return routes.withSeries(this::series);
    }

    private synchronized int series(String name) {
        if (names.size() <= MAX_ROUTES && !names.contains(name)) {
            names.add(name);
        }
        return Math.max(0, names.indexOf(name));
    }

    /**
     * Returns the numbers of each route since the start, by {@link Route#name} or {@link #OTHER}.
     */
    public Map<String, RouteTraffic> routes() {
        List<String> known = List.copyOf(names);
        Map<String, RouteTraffic> totals = new LinkedHashMap<>();
        for (int series = 0; series < known.size(); series++) {
            RouteTraffic sum = new RouteTraffic();
            for (LoopTraffic loop : loops) {
                RouteTraffic each = loop.routes.getAcquire(series);
                if (each != null) {
                    sum.add(each);
                }
            }
            totals.put(known.get(series), sum);
        }
        return totals;
    }

    public RouteTraffic total() {
        return RouteTraffic.sum(routes().values());
    }

    /** Returns how many requests reached an origin, by reason. */
    public Tally<MissReason> misses() {
        return misses;
    }

    /** Returns the times to the first byte with these outcomes. */
    public Histogram firstBytes(List<Outcome> outcomes) {
        Histogram sum = new Histogram();
        for (LoopTraffic loop : loops) {
            for (Outcome outcome : outcomes) {
                sum.add(loop.firstBytes[RouteTraffic.index(outcome)]);
            }
        }
        return sum;
    }
}
