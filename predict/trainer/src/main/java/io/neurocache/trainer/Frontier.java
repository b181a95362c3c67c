package io.neurocache.trainer;

import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Measures a forecaster's trade-off between the misses that its refreshes prevent and the extra
 * origin requests that they cause. The simulation assumes an unlimited cache, the same lifetime for
 * all objects, and instant fetches.
 *
 * <p>An object is refreshed if the forecaster's estimate exceeds a threshold, called the price. A
 * real node adjusts the price dynamically and never spends exactly its budget, which would obscure
 * small differences between forecasters. This class instead replays the log at many fixed prices
 * and interpolates between the results. All prices are simulated in a single pass so that they can
 * share the forecaster's estimates, and a set of prices is represented as a bit mask.
 */
final class Frontier {
    /**
     * The number of prices to simulate. The first price is infinite and provides the baseline
     * without refreshes, while the remaining prices decrease geometrically from 20.
     */
    private static final int PRICES = 48;

    private static final double[] PRICE =
            IntStream.range(0, PRICES)
                    .mapToDouble(
                            i -> i == 0 ? Double.POSITIVE_INFINITY : 20 * Math.exp((1 - i) / 4.0))
                    .toArray();

    /**
     * A price is dropped from the simulation once it has caused this many times as many fetches as
     * the baseline.
     */
    private static final double MAX_FETCH_RATIO = 3;

    /**
     * The number of fetches that are allowed on top of {@link #MAX_FETCH_RATIO}, because the ratio
     * is unreliable early in the replay.
     */
    private static final int SPARE_FETCHES = 1_000;

    private final Forecaster forecaster;
    private final double lifetime;
    private final long[] misses = new long[PRICES];
    private final long[] fetches = new long[PRICES];

    /**
     * For each price, the number of baseline misses that occurred while that price was still being
     * simulated.
     */
    private final long[] baseline = new long[PRICES];

    /** For each key, a bit mask of the prices at which the object is currently fresh. */
    private final long[] fresh;

    private final Deque<Timer> timers = new ArrayDeque<>();
    private long activePrices = (1L << PRICES) - 1;
    private boolean isCounting;

    /** A scheduled expiration of an object, which applies to the prices in the given bit mask. */
    private record Timer(double time, int key, History history, long prices) {}

    /**
     * Replays a log with the given forecaster.
     *
     * @param from the index of the first request to measure. Earlier requests only warm up the
     *     histories and the cache.
     */
    Frontier(Forecaster forecaster, Requests requests, int from, double lifetime) {
        this.forecaster = forecaster;
        this.lifetime = lifetime;
        this.fresh = new long[requests.keys()];
        Histories histories = new Histories(requests.keys());
        // Timers refer to History objects, so each key must always map to the same instance. The
        // table alone would not ensure that, because it packs old histories and returns copies.
        Map<Integer, History> byKey = new HashMap<>();
        for (int request = 0; request < requests.size(); request++) {
            double now = requests.time(request);
            while (!timers.isEmpty() && timers.getFirst().time() <= now) {
                expire(timers.getFirst().time());
            }
            isCounting = request >= from;
            int key = requests.key(request);
            History history = byKey.computeIfAbsent(key, histories::of);
            history.request(now, requests.client(request), requests.isCrawler(request));
            history.setLifetime(lifetime);
            long stale = activePrices & ~fresh[key];
            count(misses, stale);
            count(baseline, (stale & 1) == 0 ? 0 : activePrices);
            fetch(new Timer(now + lifetime, key, history, stale));
        }
    }

    private void expire(double now) {
        List<Timer> due = new ArrayList<>();
        while (!timers.isEmpty() && timers.getFirst().time() <= now) {
            due.add(timers.removeFirst());
        }
        List<Forecaster.Expiry> batch =
                due.stream()
                        .map(timer -> new Forecaster.Expiry(timer.history(), lifetime))
                        .toList();
        float[] worth = isCounting ? forecaster.chances(batch, now) : new float[due.size()];
        for (int i = 0; i < worth.length; i++) {
            Timer timer = due.get(i);
            int highest = 0;
            while (highest < PRICES && PRICE[highest] >= -Math.log1p(-worth[i])) {
                highest++;
            }
            long refreshed = timer.prices() & activePrices & (-1L << highest);
            fresh[timer.key()] &= ~timer.prices();
            fetch(new Timer(now + lifetime, timer.key(), timer.history(), refreshed));
        }
    }

    private void fetch(Timer timer) {
        if (timer.prices() != 0) {
            fresh[timer.key()] |= timer.prices();
            timers.addLast(timer);
            count(fetches, timer.prices());
            int lowest = Long.SIZE - 1 - Long.numberOfLeadingZeros(activePrices);
            if (fetches[lowest] > MAX_FETCH_RATIO * fetches[0] + SPARE_FETCHES) {
                activePrices &= ~(1L << lowest);
            }
        }
    }

    private void count(long[] counters, long prices) {
        for (long rest = isCounting ? prices : 0; rest != 0; rest &= rest - 1) {
            counters[Long.numberOfTrailingZeros(rest)]++;
        }
    }

    /**
     * Returns the fraction of misses that refreshing prevents within the given budget.
     *
     * @param budget the allowed extra origin requests as a fraction of the baseline, at most 1
     */
    double removed(double budget) {
        if (misses() == 0) {
            return 0;
        }
        int price = 0;
        while (price + 1 < PRICES && ratio(fetches, price + 1) <= 1 + budget) {
            price++;
        }
        double left = ratio(misses, price);
        if (price + 1 < PRICES) {
            double spent = ratio(fetches, price);
            double share = (1 + budget - spent) / (ratio(fetches, price + 1) - spent);
            left += share * (ratio(misses, price + 1) - left);
        }
        return 1 - left;
    }

    /** Returns the number of misses that occur if nothing is refreshed. */
    long misses() {
        return misses[0];
    }

    private double ratio(long[] counters, int price) {
        return (double) counters[price] / Math.max(1, baseline[price]);
    }
}
