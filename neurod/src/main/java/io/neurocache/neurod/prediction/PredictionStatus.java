package io.neurocache.neurod.prediction;

import io.neurocache.predict.forecast.Calibration;
import io.neurocache.predict.warm.WarmerStats;
import java.util.List;

/**
 * A snapshot of the prediction service's settings and statistics.
 *
 * @param isPrefetching whether prefetching is on
 * @param warmer the pages that are kept warm, and the time that refreshes have taken
 * @param calibration the model's forecasts, compared with the requests that followed
 * @param dropped the number of events dropped because the queue was full
 * @param failures the number of times that prediction has restarted after an internal error
 */
public record PredictionStatus(
        boolean isPrefetching,
        WarmerStats warmer,
        List<Calibration.Bin> calibration,
        long dropped,
        long failures) {}
