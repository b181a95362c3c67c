package io.neurocache.neurod.common.config;

import io.neurocache.base.Check;

/**
 * The limit on the extra requests that prefetching may send to each origin.
 *
 * @param percent the limit as a percentage of the requests that the origin would receive without
 *     prefetching. The same percentage limits the extra fetch cost. A value of 0 disables
 *     prefetching.
 */
public record PrefetchBudget(int percent) {
    static final PrefetchBudget DEFAULT = new PrefetchBudget(25);

    private static final int MAX_PERCENT = 1_000;

    static PrefetchBudget parse(String text) {
        int percent = text.matches("0|\\d{1,4}%") ? Integer.parseInt(text.replace("%", "")) : -1;
        Check.argument(
                percent >= 0 && percent <= MAX_PERCENT,
                "must be between 0% and " + MAX_PERCENT + "%");
        return new PrefetchBudget(percent);
    }

    /** Returns the budget as a fraction, where 1 means 100%. */
    public double share() {
        return percent / 100.0;
    }

    /**
     * Returns the effective budget after applying the cluster-wide prefetching switch to this
     * budget. Switching prefetching on replaces a zero budget with the default.
     *
     * @param state {@code on}, {@code off}, or an empty string if the switch has never been set
     */
    public PrefetchBudget switched(String state) {
        return switch (state) {
            case "off" -> new PrefetchBudget(0);
            case "on" -> percent == 0 ? DEFAULT : this;
            default -> this;
        };
    }

    @Override
    public String toString() {
        return percent + "%";
    }
}
