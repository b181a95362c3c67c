package io.neurocache.predict.eviction;

import io.neurocache.base.Check;

/**
 * What a learned policy knows about requests in general, but not about single objects: the weights
 * of its value model and the state of their training. A policy can start from such a copy.
 *
 * <p>For the same {@link #LAYOUT}, a weight belongs to the same combination of features in every
 * policy, whatever the size of its cache. Immutable, so safe from any thread.
 */
public final class ValueTables {
    /** Version of the layout; changes with every change of a bin, a table or a head. */
    public static final int LAYOUT = 2;

    /** Number of weights, and of sums of squares. */
    public static final int LENGTH = SurvivalModel.LENGTH;

    /** Maximum absolute value of a weight. */
    public static final float MAX_WEIGHT = 1_000;

    private final float[] weights;
    private final float[] squares;
    private final long requests;

    /**
     * Copies the tables.
     *
     * @param weights {@link #LENGTH} of them, at most {@link #MAX_WEIGHT} in absolute value
     * @param squares AdaGrad's sums of squared gradients, one per weight: 1 to 1,000
     * @param requests number of requests they were learned from, at least 0
     * @throws IllegalArgumentException if an array has another length, or a number is NaN or out of
     *     range
     */
    public ValueTables(float[] weights, float[] squares, long requests) {
        Check.argument(weights.length == LENGTH, "wrong number of weights", weights.length);
        Check.argument(squares.length == LENGTH, "wrong number of squares", squares.length);
        this.weights = weights.clone();
        this.squares = squares.clone();
        this.requests = requests;
        Check.argument(areValid(this.weights, this.squares), "weights or squares out of range");
        Check.argument(requests >= 0, "requests must not be negative", requests);
    }

    /** Returns whether all numbers are within their bounds; NaN is not. */
    static boolean areValid(float[] weights, float[] squares) {
        for (float weight : weights) {
            if (!(Math.abs(weight) <= MAX_WEIGHT)) {
                return false;
            }
        }
        for (float square : squares) {
            if (!(square >= 1 && square <= SurvivalModel.MAX_SQUARES)) {
                return false;
            }
        }
        return true;
    }

    /** Returns a copy of the weights. */
    public float[] weights() {
        return weights.clone();
    }

    /** Returns a copy of the sums of squares; the larger a sum, the smaller the learning steps. */
    public float[] squares() {
        return squares.clone();
    }

    /** Returns the number of requests the tables were learned from. */
    public long requests() {
        return requests;
    }
}
