package io.neurocache.neurod.prediction;

import io.neurocache.predict.warm.OriginStats;
import java.util.List;

/**
 * The status of prediction.
 *
 * @param budget the extra requests that each origin may get, as a share; 0 while prefetching is off
 * @param origins what warming has cost and saved, ordered by name
 * @param dropped events dropped because the queue was full
 * @param failures how often prediction has failed and started again
 */
public record PredictionStatus(
        double budget, List<OriginStats> origins, long dropped, long failures) {
    public OriginStats total() {
        return OriginStats.sum(origins);
    }
}
