package io.neurocache.cluster.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response from {@code /admin/prediction}, which {@code neuroctl predict status} and the
 * dashboard display.
 *
 * @param allowedSeconds the time that refreshes may take from each origin in a day
 * @param spentSeconds the time that they have taken from each origin during the last day
 * @param missingNodes the nodes that did not respond, which no figure includes
 */
public record PredictionReport(
        Totals total,
        double allowedSeconds,
        Map<String, Double> spentSeconds,
        List<Node> nodes,
        List<Integer> missingNodes) {
    /**
     * The sums over the nodes, since each of them started.
     *
     * @param all the sum of the mechanisms
     * @param forecasts the checked forecasts, from the lowest range of chances to the highest
     * @param received all requests that the origins received
     * @param receivedForOthers the part of {@code received} that no visitor, poll or mechanism
     *     caused
     */
    public record Totals(
            Map<String, Gain> mechanisms,
            Gain all,
            Map<String, Checked> forecasts,
            long pages,
            long warmPages,
            long received,
            long receivedForVisitors,
            long receivedForPolls,
            long receivedForOthers,
            long copiedBytes) {}

    /** The waits that a mechanism has avoided, and its requests. */
    public record Gain(long waitsAvoided, long originRequests) {}

    /**
     * A number of forecasts, how many of them should have come true, and how many did. The shares
     * are null if no forecast has been checked.
     */
    public record Checked(
            long checked,
            double expected,
            long visited,
            @Nullable Double expectedShare,
            @Nullable Double visitedShare) {}

    /**
     * The prediction status of one node. The hit ratios are null until the node has evicted an
     * object, because all eviction policies behave the same before then.
     *
     * @param modelProblem why the node is not using the selected models, or an empty string
     * @param hitRatioLru the hit ratio that LRU eviction would have achieved
     * @param updates the training steps that the eviction agent has taken, or null if there is none
     */
    public record Node(
            String node,
            boolean prefetching,
            String model,
            String modelProblem,
            String eviction,
            @Nullable Double hitRatio,
            @Nullable Double hitRatioLru,
            @Nullable Double updates) {}
}
