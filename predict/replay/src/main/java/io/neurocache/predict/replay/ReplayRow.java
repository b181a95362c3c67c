package io.neurocache.predict.replay;

import static io.neurocache.predict.replay.Answer.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The result of one policy with one size on one trace.
 *
 * @param sized whether sizes are bytes, not objects
 * @param fraction cache size as a share of the footprint
 * @param capacity cache size in bytes, or in objects if the trace has no sizes
 * @param objectHit share of requests that were hits
 * @param byteHit share of requested bytes that were hits
 * @param saved share of the goal that was reached; for time, of the time that visitors waited
 * @param monthlyCost of the cache and its misses; NaN if the trace has no clock or no sizes
 * @param misses share of the requests, for each cause
 * @param originRequests number of requests to origins
 * @param nanosPerRequest time per request, including the simulation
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
        double monthlyCost,
        Map<Miss, Double> misses,
        long originRequests,
        double nanosPerRequest) {
    static final List<String> HEADER =
            List.of(
                    "trace,policy,fraction,capacity,object_hit,byte_hit,saved,monthly_cost,%s,origin_requests,ns_per_request"
                            .formatted(Miss.columns())
                            .split(","));

    /** Returns the result as text, for programs. */
    List<String> cells() {
        List<String> cells = new ArrayList<>(List.of(trace, policy.label()));
        // Six digits without trailing zeros, such as 0.001.
        cells.add(format("%.6f", fraction).replaceFirst("\\.?0+$", ""));
        cells.add(Long.toString(capacity));
        Stream.of(objectHit, byteHit, saved).forEach(share -> cells.add(format("%.6f", share)));
        cells.add(Double.isNaN(monthlyCost) ? "" : format("%.2f", monthlyCost));
        misses.values().forEach(share -> cells.add(format("%.6f", share)));
        cells.add(Long.toString(originRequests));
        cells.add(format("%.1f", nanosPerRequest));
        return cells;
    }
}
