package io.neurocache.neurod.prediction;

import io.neurocache.base.Histogram;
import io.neurocache.predict.pipeline.ModelStats;
import io.neurocache.predict.pipeline.PredictionPipelineStats;

/**
 * The status of prediction.
 *
 * @param prefetching the active prefetch mode
 * @param model the name of the model in use, or ""
 * @param modelProblem why the active model is not used, or ""
 * @param steps the time to learn from a response and rank the next objects
 * @param gpt the status of the GPT-2 model
 * @param dropped events dropped because the queue was full
 */
public record PredictionStatus(
        String prefetching,
        String model,
        String modelProblem,
        PredictionPipelineStats stats,
        Histogram steps,
        ModelStats gpt,
        long dropped) {}
