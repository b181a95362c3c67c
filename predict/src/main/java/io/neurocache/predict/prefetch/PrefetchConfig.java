package io.neurocache.predict.prefetch;

import io.neurocache.base.Check;

/**
 * Limits of prefetching.
 *
 * @param rule selects the candidates to fetch
 * @param touchFloor minimum probability for protecting a cached candidate from eviction; above 1 to
 *     disable this
 * @param budget unused prefetched bytes allowed per byte sent to clients; 0 to disable prefetching,
 *     or {@link #NO_BUDGET}. Limits the cost of a series of wrong predictions
 * @param minPrecision minimum share of used prefetches, 0 to 1; below it, prefetching pauses
 */
public record PrefetchConfig(
        PrefetchRule rule, float touchFloor, double budget, double minPrecision) {
    /** No limit on bytes, except for the rule. */
    public static final double NO_BUDGET = Double.POSITIVE_INFINITY;

    /** Lower values help an LRU cache even more, but move more objects. */
    public static final float TOUCH_FLOOR = .02f;

    /** {@link PrefetchRule#THRIFTY}, with at most half a byte per byte sent. */
    public static final PrefetchConfig THRIFTY =
            new PrefetchConfig(PrefetchRule.THRIFTY, TOUCH_FLOOR, .5, .5);

    /** {@link PrefetchRule#NORMAL}, with at most half a byte per byte sent. */
    public static final PrefetchConfig NORMAL =
            new PrefetchConfig(PrefetchRule.NORMAL, TOUCH_FLOOR, .5, .4);

    public PrefetchConfig {
        Check.argument(touchFloor >= 0, "touchFloor must not be negative");
        Check.argument(budget >= 0, "budget must not be negative");
        Check.argument(minPrecision >= 0 && minPrecision <= 1, "precision must be 0 to 1");
    }
}
