package io.neurocache.neurod.prediction;

import io.neurocache.predict.forecast.Calibration;
import io.neurocache.predict.warm.OriginStats;
import io.neurocache.predict.warm.PageStats;
import java.util.List;

/**
 * A snapshot of the prediction service's settings and statistics.
 *
 * @param budget the maximum fraction by which prefetching may increase the requests to each origin,
 *     or 0 if prefetching is off
 * @param origins the costs and savings of prefetching for each origin, sorted by name
 * @param pages the long-lived pages that are kept warm, and what that costs
 * @param calibration the model's forecasts, compared with the requests that followed
 * @param dropped the number of events dropped because the queue was full
 * @param failures the number of times that prediction has restarted after an internal error
 */
public record PredictionStatus(
        double budget,
        List<OriginStats> origins,
        PageStats pages,
        List<Calibration.Bin> calibration,
        long dropped,
        long failures) {
    public OriginStats total() {
        return OriginStats.sum(origins);
    }
}
