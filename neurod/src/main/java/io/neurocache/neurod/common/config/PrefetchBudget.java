package io.neurocache.neurod.common.config;

import io.neurocache.base.Check;

/**
 * The extra requests that prefetching may send to each origin.
 *
 * @param percent of the requests that the origin would get without prefetching; 0 turns it off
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

    /** Returns it as a share, in which 1 is 100 %. */
    public double share() {
        return percent / 100.0;
    }

    /**
     * Returns the budget of a node that was started with this one after an operator has switched
     * prefetching in the cluster.
     *
     * @param state {@code on}, {@code off}, or empty if it was never set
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
