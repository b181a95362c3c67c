package io.neurocache.predict.replay;

import static io.neurocache.predict.replay.Answer.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The result of replaying one trace with one policy and one cache size.
 *
 * @param sized whether sizes are measured in bytes rather than in objects
 * @param fraction the cache size as a fraction of the total size of all objects in the trace
 * @param capacity the cache size in bytes, or in objects if the trace has no sizes
 * @param objectHit the fraction of requests that were hits
 * @param byteHit the fraction of requested bytes that were served from the cache
 * @param saved the fraction of the cost of fetching every response that the cache saved
 * @param savedTime the fraction of the origins' response time that the cache saved, or 0 if the
 *     trace has no response times
 * @param monthlyCost the monthly cost of the cache and its misses, or NaN if the trace has no sizes
 *     or spans less than an hour
 * @param misses the fraction of all requests that missed, broken down by cause
 * @param originRequests the number of requests sent to origins
 * @param originBytes the number of body bytes that origins sent
 * @param stale the fraction of requests that were served stale, which count as hits
 * @param outdated the fraction of all responses whose content the origin had already replaced
 * @param outdatedOfStale the fraction of the stale responses that were outdated
 * @param nanosPerRequest the average processing time per request, including the simulator's
 *     overhead
 */
record ReplayRow(
        String trace,
        ReplayPolicy policy,
        boolean sized,
        double fraction,
        long capacity,
        double objectHit,
        double byteHit,
        double saved,
        double savedTime,
        double monthlyCost,
        Map<Miss, Double> misses,
        long originRequests,
        double originBytes,
        double stale,
        double outdated,
        double outdatedOfStale,
        double nanosPerRequest) {
    static final List<String> HEADER =
            List.of(
                    "trace,policy,fraction,capacity,object_hit,byte_hit,saved,monthly_cost,%s,origin_requests,origin_bytes,stale,outdated,outdated_of_stale,ns_per_request"
                            .formatted(Miss.columns())
                            .split(","));

    /**
     * Formats this result for machine-readable output, with one cell for each column in {@link
     * #HEADER}.
     */
    List<String> cells() {
        List<String> cells = new ArrayList<>(List.of(trace, policy.label()));
        // Print up to six decimal places and strip trailing zeros, as in 0.001.
        cells.add(format("%.6f", fraction).replaceFirst("\\.?0+$", ""));
        cells.add(Long.toString(capacity));
        Stream.of(objectHit, byteHit, saved).forEach(share -> cells.add(format("%.6f", share)));
        cells.add(Double.isNaN(monthlyCost) ? "" : format("%.2f", monthlyCost));
        misses.values().forEach(share -> cells.add(format("%.6f", share)));
        cells.add(Long.toString(originRequests));
        cells.add(format("%.0f", originBytes));
        Stream.of(stale, outdated, outdatedOfStale)
                .forEach(share -> cells.add(format("%.6f", share)));
        cells.add(format("%.1f", nanosPerRequest));
        return cells;
    }
}
