package io.neurocache.trainer;

import io.neurocache.base.Check;
import java.time.Duration;

/**
 * Options for the training of a GPT-2.
 *
 * @param slots maximum number of keys that can be predicted
 * @param context number of requests the model sees
 * @param width of embeddings
 * @param heads number of attention heads
 * @param layers number of layers
 * @param steps maximum number of training steps
 * @param time maximum duration of the steps
 * @param rows number of sequences of {@code context} requests per step
 * @param learningRate maximum learning rate, reached after the first tenth of the steps
 * @param dropout share of values dropped in training
 * @param seed of all random choices
 */
public record TrainingOptions(
        int slots,
        int context,
        int width,
        int heads,
        int layers,
        int steps,
        Duration time,
        int rows,
        double learningRate,
        double dropout,
        long seed) {
    /** About 300,000 weights, trained in a minute on one core. */
    public static final TrainingOptions DEFAULT =
            new TrainingOptions(
                    2_048, 32, 64, 4, 2, 600, Duration.ofSeconds(60), 32, 2.5e-3, .3, 1);

    static final int BUCKETS = 256;
    static final int FEATURES = 1_024;

    /** Validates the ranges that the model's shape does not check. */
    public TrainingOptions {
        Check.argument(steps >= 1, "steps must be at least 1", steps);
        Check.argument(rows >= 1 && rows <= 1_024, "rows", rows);
        Check.argument(time.isPositive(), "time must be positive", time.toMillis());
        Check.argument(learningRate > 0 && learningRate < 1, "learning rate out of range");
        Check.argument(dropout >= 0 && dropout < 1, "dropout out of range");
    }
}
