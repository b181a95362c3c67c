package io.neurocache.predict.replay;

import io.neurocache.predict.eviction.Objective;
import io.neurocache.predict.trace.Trace;

/** What a cache should save, with the names of the daemon's {@code --objective}. */
enum Goal {
    HITS(Objective.HITS, "served", "of the requests"),
    BYTES(Objective.BYTES, "served", "of the traffic"),
    TIME(Objective.COST, "saved", "of the time that visitors waited"),
    MONEY(Objective.COST, "saved", "of what origins charge");

    /** Brings prices into the range of a policy, like the daemon. */
    private static final double PRICE_SCALE = 1e6 / 64;

    final Objective objective;

    /** What a cache does with a share of the {@link #unit}. */
    final String verb;

    /** What shares refer to, for people. */
    final String unit;

    Goal(Objective objective, String verb, String unit) {
        this.objective = objective;
        this.verb = verb;
        this.unit = unit;
    }

    /** Returns what a miss costs, see {@link io.neurocache.predict.eviction.Policy#admit}. */
    float missCost(Trace trace, int key, Prices prices) {
        return switch (this) {
            case HITS, BYTES -> 1;
            case TIME -> (float) trace.millis(key);
            case MONEY -> (float) (prices.fetches(1, (double) trace.size(key)) * PRICE_SCALE);
        };
    }
}
