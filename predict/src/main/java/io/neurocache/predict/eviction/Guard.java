package io.neurocache.predict.eviction;

import java.util.Arrays;

/**
 * Decides which eviction strategy, or {@link Expert}, should control the cache by comparing the
 * hits that each expert would have achieved, weighted by the cost of the fetches that they avoid.
 * The expert that is currently in control is called the live expert.
 *
 * <p>For every other expert, the guard keeps a running total of that expert's lead over the live
 * expert. The total is reduced by a tolerance margin and never drops below 0 (the CUSUM test; Page,
 * "Continuous inspection schemes", Biometrika 1954). This detects a severe failure within two short
 * windows, while a slight disadvantage takes much longer to show. An expert takes over once its
 * lead exceeds a threshold at the end of two consecutive windows.
 *
 * <p>After the agent has lost control, it must wait for a backoff period that quadruples each time.
 * The cost of a workload that repeatedly fools the agent therefore grows only logarithmically with
 * time.
 */
@SuppressWarnings("EnumOrdinal") // Arrays indexed by ordinal avoid boxing.
final class Guard {
    /** The length of a comparison window, in sampled requests. */
    static final int WINDOW = 250;

    private static final int EXPERTS = Expert.values().length;

    /**
     * How far the live expert's hit ratio may trail another expert's without triggering a switch.
     */
    private static final double MARGIN = 0.003;

    /**
     * The minimum lead that an expert needs to take over, in hits beyond the margin. The lead must
     * also exceed the number of requests in one {@linkplain EvictionAge eviction age}, because the
     * live expert may need that long to adapt to a workload change and could miss every request
     * until it has adapted.
     */
    private static final double MIN_LEAD = 150;

    /**
     * The cap on an expert's accumulated lead, as a multiple of the lead that it needs to take
     * over. Without a cap, a large old lead would make the guard slow to react to changes.
     */
    private static final double MAX_LEAD = 2;

    private static final int STRIKES = 2;

    // The initial and maximum backoff before the agent may regain control, in windows.
    private static final int FIRST_WAIT = 16;
    private static final int MAX_WAIT = 1 << 16;

    /** The number of recent requests that the moving average of weights covers. */
    private static final double AVERAGED_REQUESTS = 16 * WINDOW;

    private static final double SMOOTHING = 1.0 / 16;

    private Expert live = Expert.LEARNED;
    private final double[] hits = new double[EXPERTS];
    private final double[] ratio = new double[EXPERTS];
    private final double[] lead = new double[EXPERTS];
    private final int[] strikes = new int[EXPERTS];
    private double requiredLead;
    private double liveHits;
    private double liveRatio;
    private double recentWeights;
    private double weights;
    private double meanWeight;
    private double meanSquare;
    private int requests;
    private long allRequests;
    private long windowsSinceChange;
    private int wait = FIRST_WAIT;
    private long fallbacks;
    private double requestedCost;
    private double savedCost;
    private double lruSavedCost;

    Expert live() {
        return live;
    }

    /**
     * Records a sampled request. Its weight is the cost of fetching the object, which must be
     * positive.
     */
    void request(double weight, boolean liveHit) {
        double averaged = Math.min(AVERAGED_REQUESTS, (double) ++allRequests);
        meanWeight += (weight - meanWeight) / averaged;
        meanSquare += (weight * weight - meanSquare) / averaged;
        requestedCost += weight;
        savedCost += liveHit ? weight : 0;
        requests++;
        weights += weight;
        liveHits += liveHit ? weight : 0;
    }

    /** Records that the most recent request would have been a hit under the given expert. */
    void hit(Expert expert, double weight) {
        lruSavedCost += expert == Expert.LRU ? weight : 0;
        hits[expert.ordinal()] += weight;
    }

    /**
     * Returns the expert that should control the cache from now on. This method must be called once
     * at the end of every request.
     *
     * @param evictionAge the current eviction age, measured in sampled requests
     */
    Expert decide(double evictionAge) {
        if (requests < WINDOW) {
            return live;
        }
        requiredLead = Math.max(MIN_LEAD, evictionAge);
        windowsSinceChange++;
        Expert best = live;
        for (Expert expert : Expert.values()) {
            if (expert != live && hasRequiredLead(expert) && lead(expert) > lead(best)) {
                best = expert;
            }
        }
        smooth();
        if (best != live) {
            change(best);
        }
        requests = 0;
        liveHits = 0;
        weights = 0;
        Arrays.fill(hits, 0);
        return live;
    }

    /**
     * Resets all accumulated leads. This is necessary when the live expert or the key sample
     * changes.
     */
    void restart() {
        Arrays.fill(lead, 0);
        Arrays.fill(strikes, 0);
    }

    GuardStats stats(long updates) {
        return new GuardStats(
                live,
                liveRatio,
                ratio[Expert.S3FIFO.ordinal()],
                ratio[Expert.LRU.ordinal()],
                fallbacks,
                allRequests,
                requestedCost,
                savedCost,
                lruSavedCost,
                updates);
    }

    private double lead(Expert expert) {
        return expert == live ? 0 : lead[expert.ordinal()];
    }

    private boolean hasRequiredLead(Expert expert) {
        int at = expert.ordinal();
        // Normalize the gain by the spread of the weights, because a lead is less significant when
        // the weights vary widely.
        double unit = meanSquare / meanWeight;
        double gain = (hits[at] - liveHits - MARGIN * weights) / unit;
        lead[at] = Math.max(0, Math.min(MAX_LEAD * requiredLead, lead[at] + gain));
        strikes[at] = lead[at] > requiredLead ? strikes[at] + 1 : 0;
        boolean mayTakeOver = expert != Expert.LEARNED || windowsSinceChange >= wait;
        return strikes[at] >= STRIKES && mayTakeOver;
    }

    private void change(Expert to) {
        if (live == Expert.LEARNED) {
            fallbacks++;
            // Reset the backoff if the agent stayed in control for a long time before this
            // fallback.
            wait = windowsSinceChange > 16L * wait ? FIRST_WAIT : wait;
        } else if (to == Expert.LEARNED) {
            wait = Math.min(MAX_WAIT, wait * 4);
        }
        live = to;
        windowsSinceChange = 0;
        restart();
    }

    /** Updates the hit ratios, in which each window counts in proportion to its cost. */
    private void smooth() {
        recentWeights = (1 - SMOOTHING) * recentWeights + weights;
        liveRatio += (liveHits - liveRatio * weights) / recentWeights;
        for (int i = 0; i < EXPERTS; i++) {
            ratio[i] += (hits[i] - ratio[i] * weights) / recentWeights;
        }
    }
}
