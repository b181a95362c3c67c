package io.neurocache.neurod.prediction;

import io.neurocache.base.Histogram;
import io.neurocache.predict.pipeline.PredictionPipelineStats;

/**
 * The status of prediction.
 *
 * @param prefetching the active prefetch mode
 * @param steps the time to learn from a response and rank the next objects
 * @param dropped events dropped because the queue was full
 */
public record PredictionStatus(
        String prefetching, PredictionPipelineStats stats, Histogram steps, long dropped) {}
