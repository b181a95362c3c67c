package io.neurocache.predict.warm;

import java.util.Map;

/**
 * What one node's {@link Warmer} achieves, and what that costs.
 *
 * @param pages the number of pages that the node tries to keep warm
 * @param warmPages the number of those pages that the next visitor gets without waiting
 * @param allowedSeconds the time that this node may take from each origin in a day
 * @param spentSeconds the time that it has taken from each origin during the last day
 */
public record WarmerStats(
        long pages, long warmPages, double allowedSeconds, Map<String, Double> spentSeconds) {

    /** The figures of a node that has not served a request. */
    public static final WarmerStats NONE = new WarmerStats(0, 0, 0, Map.of());
}
