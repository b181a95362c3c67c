package io.neurocache.trainer;

import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.warm.Warmer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Measures the waits that a forecaster's refreshes avoid and the extra origin requests that they
 * cause. An object is refreshed whenever its chance reaches {@link Warmer#MIN_CHANCE}. There is no
 * allowance, because that would hide the forecaster's mistakes. The simulation assumes an unlimited
 * cache, the same lifetime for all objects, and instant fetches.
 */
final class Evaluation {
    /** The waits that an extra request avoids at the minimum chance, if visits are random. */
    private static final double WAITS_PER_REQUEST = -Math.log1p(-Warmer.MIN_CHANCE);

    private final Forecaster forecaster;
    private final double lifetime;
    private final BitSet fresh = new BitSet();
    private final Deque<Timer> timers = new ArrayDeque<>();
    private long refreshes;

    /** The scheduled expiration of an object. */
    private record Timer(double time, int key, History history) {}

    /**
     * The effect of refreshing.
     *
     * @param baseline the number of waits if nothing is refreshed
     */
    record Result(long baseline, long avoidedWaits, long extraRequests) {
        Result plus(Result other) {
            return new Result(
                    baseline + other.baseline,
                    avoidedWaits + other.avoidedWaits,
                    extraRequests + other.extraRequests);
        }

        /** Returns the avoided waits, minus the waits that the extra requests are worth. */
        double netGain() {
            return avoidedWaits - WAITS_PER_REQUEST * extraRequests;
        }
    }

    private Evaluation(Forecaster forecaster, double lifetime) {
        this.forecaster = forecaster;
        this.lifetime = lifetime;
    }

    /**
     * Replays a log with the given forecaster.
     *
     * @param from the index of the first request to measure. Earlier requests only warm up the
     *     histories and the cache.
     */
    static Result of(Forecaster forecaster, Requests requests, int from, double lifetime) {
        Forecaster never = (batch, _) -> new float[batch.size()];
        long baseline = new Evaluation(never, lifetime).countWaits(requests, from);
        var evaluation = new Evaluation(forecaster, lifetime);
        long avoided = baseline - evaluation.countWaits(requests, from);
        return new Result(baseline, avoided, evaluation.refreshes - avoided);
    }

    private long countWaits(Requests requests, int from) {
        Histories histories = new Histories();
        Map<Integer, History> byKey = new HashMap<>();
        long waits = 0;
        for (int request = 0; request < requests.size(); request++) {
            double now = requests.time(request);
            while (!timers.isEmpty() && timers.getFirst().time() <= now) {
                Timer timer = timers.removeFirst();
                fresh.clear(timer.key());
                if (request >= from
                        && forecaster.chance(timer.history(), timer.time(), lifetime)
                                >= Warmer.MIN_CHANCE) {
                    refreshes++;
                    fetch(timer.key(), timer.history(), timer.time());
                }
            }
            int key = requests.key(request);
            History history = byKey.computeIfAbsent(key, _ -> histories.create());
            history.request(now, requests.client(request), requests.isCrawler(request));
            history.setLifetime(lifetime);
            if (!fresh.get(key)) {
                waits += request >= from ? 1 : 0;
                fetch(key, history, now);
            }
        }
        return waits;
    }

    private void fetch(int key, History history, double now) {
        fresh.set(key);
        timers.addLast(new Timer(now + lifetime, key, history));
    }
}
