package io.neurocache.predict.eviction;

import java.util.Arrays;

/**
 * Selects the expert that chooses victims, by comparing the hits that each would have had.
 *
 * <p>For every expert that is not live, the guard sums up its lead over the live one, minus a
 * margin and never below 0 (CUSUM; Page, "Continuous inspection schemes", Biometrika 1954). So a
 * gross failure shows within two short windows, a small one after a long time. An expert takes over
 * when it is far enough ahead at the end of two consecutive windows.
 *
 * <p>After the value model has been replaced, it has to wait before it may return, four times as
 * long each time. So the cost of a workload that fools it repeatedly grows only with the logarithm
 * of time.
 */
@SuppressWarnings("EnumOrdinal") // The arrays by expert avoid boxing.
final class Guard {
    /** In sampled requests. */
    static final int WINDOW = 250;

    private static final int EXPERTS = Expert.values().length;

    /**
     * Hits per request, by objective, by which the live expert may trail indefinitely. It is larger
     * for bytes and costs: they vary so much that a few requests say little.
     */
    private static final double OBJECT_MARGIN = 0.003;

    private static final double WEIGHTED_MARGIN = 0.03;
    private static final double WEIGHTED_LEAD_FACTOR = 8;

    /**
     * Minimum lead, in hits beyond the margin, for a takeover. It must also reach one hit for each
     * request of an eviction age: an expert may need that long to adapt to a new phase, and could
     * lose every request in the meantime.
     */
    private static final double MIN_LEAD = 150;

    /** Maximum lead, in multiples of the required one; a larger one would delay the next change. */
    private static final double MAX_LEAD = 2;

    private static final int STRIKES = 2;

    // In windows.
    private static final int FIRST_WAIT = 16;
    private static final int MAX_WAIT = 1 << 16;

    /** Maximum weight of a request, in multiples of the mean. */
    private static final double MAX_WEIGHT = 16;

    /** Number of requests over which weights are averaged. */
    private static final double AVERAGED_REQUESTS = 4 * WINDOW;

    private static final double SMOOTHING = 1.0 / 16;

    private final double margin;
    private final double leadFactor;
    private Expert live = Expert.LEARNED;
    private final double[] hits = new double[EXPERTS];
    private final double[] ratio = new double[EXPERTS];
    private final double[] lead = new double[EXPERTS];
    private final int[] strikes = new int[EXPERTS];
    private double requiredLead;
    private double liveHits;
    private double liveRatio;
    private double weights;
    private double meanWeight;
    private double meanSquare;
    private int requests;
    private long allRequests;
    private long windowsSinceChange;
    private int wait = FIRST_WAIT;
    private long fallbacks;
    private long returns;

    Guard(Objective objective) {
        margin = objective == Objective.HITS ? OBJECT_MARGIN : WEIGHTED_MARGIN;
        leadFactor = objective == Objective.HITS ? 1 : WEIGHTED_LEAD_FACTOR;
    }

    Expert live() {
        return live;
    }

    /** Records a sampled request with its weight: 1, its bytes or its cost. */
    void request(double weight, boolean liveHit) {
        meanWeight =
                allRequests == 0 ? weight : meanWeight + (weight - meanWeight) / AVERAGED_REQUESTS;
        double counted = Math.min(weight, MAX_WEIGHT * meanWeight);
        meanSquare +=
                (counted * counted - meanSquare)
                        / Math.min(AVERAGED_REQUESTS, (double) (allRequests + 1));
        allRequests++;
        requests++;
        weights += counted;
        liveHits += liveHit ? counted : 0;
    }

    /** Records that an expert would have had a hit for the last recorded request. */
    void hit(Expert expert, double weight) {
        hits[expert.ordinal()] += Math.min(weight, MAX_WEIGHT * meanWeight);
    }

    /**
     * Returns the expert to put in charge. Must be called once at the end of each request.
     *
     * @param evictionAge in sampled requests
     */
    Expert decide(double evictionAge) {
        if (requests < WINDOW) {
            return live;
        }
        requiredLead = leadFactor * Math.max(MIN_LEAD, evictionAge);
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

    /** Resets all leads, after the shadow caches have changed. */
    void restart() {
        Arrays.fill(lead, 0);
        Arrays.fill(strikes, 0);
    }

    GuardStats stats(long modelResets) {
        return new GuardStats(
                live,
                liveRatio,
                ratio[Expert.S3FIFO.ordinal()],
                ratio[Expert.LRU.ordinal()],
                fallbacks,
                returns,
                modelResets,
                allRequests);
    }

    private double lead(Expert expert) {
        return expert == live ? 0 : lead[expert.ordinal()];
    }

    private boolean hasRequiredLead(Expert expert) {
        int at = expert.ordinal();
        // The more the weights vary, the less a lead means, so it is divided by their dispersion.
        double unit = meanSquare / meanWeight;
        double gain = (hits[at] - liveHits - margin * weights) / unit;
        lead[at] = Math.max(0, Math.min(MAX_LEAD * requiredLead, lead[at] + gain));
        strikes[at] = lead[at] > requiredLead ? strikes[at] + 1 : 0;
        boolean mayTakeOver = expert != Expert.LEARNED || windowsSinceChange >= wait;
        return strikes[at] >= STRIKES && mayTakeOver;
    }

    private void change(Expert to) {
        if (live == Expert.LEARNED) {
            fallbacks++;
            // A long successful period makes up for an earlier failure.
            wait = windowsSinceChange > 16L * wait ? FIRST_WAIT : wait;
        } else if (to == Expert.LEARNED) {
            returns++;
            wait = Math.min(MAX_WAIT, wait * 4);
        }
        live = to;
        windowsSinceChange = 0;
        restart();
    }

    private void smooth() {
        liveRatio = smoothed(liveRatio, liveHits);
        for (int i = 0; i < EXPERTS; i++) {
            ratio[i] = smoothed(ratio[i], hits[i]);
        }
    }

    private double smoothed(double before, double sum) {
        double now = weights == 0 ? 0 : sum / weights;
        return allRequests <= WINDOW ? now : before + SMOOTHING * (now - before);
    }
}
