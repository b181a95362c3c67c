package io.neurocache.predict.prefetch;

import io.neurocache.base.Check;

/**
 * Selects the candidates that are worth prefetching.
 *
 * <p>A candidate with probability p qualifies if p reaches the floor and its odds justify its size:
 * {@code p / (1 - p) >= size / (patience * mean size)}. So a small icon needs only a guess, a large
 * video near certainty. Of all criteria tried, the size had the greatest effect: without it, the
 * same predictions cost three to five times as many additional bytes.
 *
 * @param floor minimum probability, 0 to 1
 * @param patience size that odds of 1 justify, in multiples of the mean; infinite to ignore sizes
 */
public record PrefetchRule(float floor, float patience) {
    /** Adds hardly any bytes, for origins that charge by the byte. */
    public static final PrefetchRule THRIFTY = new PrefetchRule(.19f, 4.5f);

    /** More hits, at the cost of some additional bytes and requests. */
    public static final PrefetchRule NORMAL = new PrefetchRule(.12f, 8.5f);

    public PrefetchRule {
        Check.argument(floor >= 0 && floor <= 1, "floor must be 0 to 1");
        Check.argument(patience > 0, "patience must be positive");
    }

    /** Returns whether a candidate's probability justifies its size. */
    public boolean isWorth(float probability, long bytes, double meanBytes) {
        return probability >= floor
                && (Float.isInfinite(patience)
                        || probability * patience * meanBytes >= bytes * (1.0 - probability));
    }
}
