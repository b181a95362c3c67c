package io.neurocache.predict.replay;

import io.neurocache.predict.trace.Trace;

/**
 * Synthetic workloads that change at known times. The last seven are adversarial: they try to
 * mislead a policy that learns. Their time scales suit caches of 100 to 1,000 objects. All but one
 * have objects of equal size.
 */
public enum SyntheticLoad {
    /** Constant popularity, with an occasional scan of unknown keys. */
    SCANS("scans"),
    /** Alternates between constant popularity and a loop over 2,000 keys. */
    LOOPS("loops"),
    /** A few new keys get most requests for a while. */
    FLASH_CROWDS("flash-crowds"),
    /** Popularity moves through the keys, and three of ten requests are for keys requested once. */
    DRIFT("drift"),
    /** Six of ten requests are for keys that are never requested again. */
    ONE_HIT_WONDERS("one-hit-wonders"),
    /**
     * Quick repeats that do not indicate popularity, then constant popularity, then repeats again.
     */
    SWITCHES("switches"),

    /** Objects requested three times in a row and never again, among popular ones. */
    QUICK_REPEATS("quick-repeats"),
    /** The popularity ranking is reversed at varying intervals. */
    REVERSALS("reversals"),
    /** Alternating loops that are slightly too long for a cache of 100, 300 or 1,000 objects. */
    TIGHT_LOOPS("tight-loops"),
    /** New keys are requested again soon in one phase, and never in the next. */
    BROKEN_PROMISES("broken-promises"),
    /**
     * Some keys are requested often for a short time, while others recur at long, regular
     * intervals.
     */
    DECOYS("decoys"),
    /** At first, a key's second request is always its last. Later, many more requests follow it. */
    TURNCOATS("turncoats"),
    /** Alternates between popular small objects and popular large ones. */
    SIZE_FLIPS("size-flips");

    private final String label;

    SyntheticLoad(String label) {
        this.label = label;
    }

    /** Returns the name used in reports. */
    public String label() {
        return label;
    }

    /**
     * Generates the requests, in a fraction of a second for 100,000 of them.
     *
     * @param seed equal seeds give equal requests
     */
    public Trace trace(int requests, long seed) {
        SyntheticRequests made = new SyntheticRequests(label, requests, seed);
        for (int i = 0; i < requests; i++) {
            made.request(this, i);
        }
        return made.trace();
    }
}
