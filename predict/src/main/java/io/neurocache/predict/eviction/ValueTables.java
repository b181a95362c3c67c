package io.neurocache.predict.eviction;

import io.neurocache.base.Check;

/**
 * What a learned policy knows about requests in general, but not about single objects: the weights
 * of its value model and the state of their training. A policy can start from such a copy.
 *
 * <p>For the same {@link #LAYOUT}, a weight belongs to the same combination of features in every
 * policy, whatever the size of its cache. The constructor rejects NaN and what is out of range.
 *
 * @param numbers {@link #LENGTH} weights of at most 1,000 in absolute value, then for each
 *     AdaGrad's sum of squared gradients, 1 to 1,000. Must not be modified
 * @param requests from which they were learned, at least 0
 */
@SuppressWarnings("ArrayRecordComponent") // Neither modified nor compared.
public record ValueTables(float[] numbers, long requests) {
    /** Version of the layout; changes with every change of a bin, a table or a head. */
    public static final int LAYOUT = 2;

    public static final int LENGTH = SurvivalModel.LENGTH;
    private static final float MAX_WEIGHT = 1_000;

    public ValueTables {
        Check.argument(numbers.length == 2 * LENGTH, "wrong number of weights", numbers.length);
        Check.argument(areValid(numbers), "weights or squares out of range");
        Check.argument(requests >= 0, "requests must not be negative", requests);
    }

    static boolean areValid(float[] numbers) {
        for (int i = 0; i < LENGTH; i++) {
            float square = numbers[LENGTH + i];
            if (!(Math.abs(numbers[i]) <= MAX_WEIGHT
                    && square >= 1
                    && square <= SurvivalModel.MAX_SQUARES)) {
                return false;
            }
        }
        return true;
    }
}
