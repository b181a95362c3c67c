package io.neurocache.predict.evaluation;

import java.util.ArrayList;
import java.util.List;

/**
 * Compares predicted probabilities with observed frequencies.
 *
 * @param tenths the tenths of the probability range that were used
 */
public record Calibration(List<Tenth> tenths) {
    private static final int TENTHS = 10;

    /** Copies the list. */
    public Calibration {
        tenths = List.copyOf(tenths);
    }

    /**
     * The predictions with a probability in one tenth of the range.
     *
     * @param count their number
     * @param mean their mean probability
     * @param hitShare the share that came true
     */
    public record Tenth(int count, double mean, double hitShare) {}

    /** Collects predictions. */
    static final class Builder {
        private final int[] counts = new int[TENTHS];
        private final int[] hits = new int[TENTHS];
        private final double[] sums = new double[TENTHS];

        void add(double probability, boolean isHit) {
            int tenth = Math.clamp((int) (probability * TENTHS), 0, TENTHS - 1);
            counts[tenth]++;
            sums[tenth] += probability;
            hits[tenth] += isHit ? 1 : 0;
        }

        Calibration build() {
            List<Tenth> tenths = new ArrayList<>();
            for (int i = 0; i < TENTHS; i++) {
                if (counts[i] > 0) {
                    double count = counts[i];
                    tenths.add(new Tenth(counts[i], sums[i] / count, hits[i] / count));
                }
            }
            return new Calibration(tenths);
        }
    }
}
