package io.neurocache.predict.pipeline;

import io.neurocache.predict.prefetch.PrefetchStats;

/**
 * Statistics of a {@link PredictionPipeline}.
 *
 * @param steps number of requests that the ranker learned from
 * @param responses number of responses sent to clients
 * @param misses number of misses of the sampled clients
 * @param sampledClients share of clients that are currently sampled, above 0 and at most 1
 * @param gain increase of the hit ratio by prefetching, measured on a sample of keys; NaN while
 *     unknown
 * @param hitRatioWithout hit ratio of that sample without prefetching; NaN while unknown
 * @param links number of links found in pages and style sheets
 * @param recorded number of responses added to the access record since the start
 * @param notRecorded number of responses missing from it
 */
public record PredictionPipelineStats(
        long steps,
        PrefetchStats prefetches,
        long responses,
        long misses,
        double sampledClients,
        double gain,
        double hitRatioWithout,
        long links,
        long recorded,
        long notRecorded) {}
