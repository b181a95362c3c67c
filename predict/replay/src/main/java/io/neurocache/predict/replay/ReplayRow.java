package io.neurocache.predict.replay;

/**
 * The result of one policy with one size on one trace.
 *
 * @param trace name of the trace
 * @param policy label of the policy
 * @param sized whether sizes are bytes, not objects
 * @param fraction cache size as a share of the footprint
 * @param capacity cache size in bytes, or in objects if the trace has no sizes
 * @param objectHit share of requests that were hits
 * @param byteHit share of requested bytes that were hits
 * @param saved share of the goal that was reached; for time, of the time that visitors waited
 * @param monthlyCost of the cache and its misses; NaN if the trace has no clock or no sizes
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
        double nanosPerRequest) {}
