package io.neurocache.predict.eviction;

/**
 * Statistics from the {@link Guard}, which replaces the learned policy with a conventional policy
 * when the model performs poorly.
 *
 * <p>The hit ratios cover recent requests for a sample of the keys and are weighted according to
 * the cost of each fetch. They can be compared with each other, but not with the cache's overall
 * hit ratio.
 *
 * @param live the strategy that currently controls eviction
 * @param liveHitRatio the real cache's hit ratio, from 0 to 1
 * @param s3fifoHitRatio the hit ratio of a simulated S3-FIFO cache
 * @param lruHitRatio the hit ratio of a simulated LRU cache
 * @param fallbacks the number of times the agent lost control
 * @param sampledRequests the total number of requests that the guard has compared
 * @param requestedCost the total cost of the sampled requests if all of them had been misses
 * @param savedCost the part of that cost that the real cache has saved
 * @param lruSavedCost the part of that cost that a simulated LRU cache has saved
 * @param updates the number of updates that the agent has made to its weights, including before
 *     restarts
 */
public record GuardStats(
        Expert live,
        double liveHitRatio,
        double s3fifoHitRatio,
        double lruHitRatio,
        long fallbacks,
        long sampledRequests,
        double requestedCost,
        double savedCost,
        double lruSavedCost,
        long updates) {
    /**
     * Adds the totals of another shard that has the same agent. If either shard has fallen back to
     * a conventional policy, the result has that shard's strategy and hit ratios.
     */
    public GuardStats plus(GuardStats other) {
        GuardStats shown = other.live == Expert.LEARNED ? this : other;
        return new GuardStats(
                shown.live,
                shown.liveHitRatio,
                shown.s3fifoHitRatio,
                shown.lruHitRatio,
                fallbacks + other.fallbacks,
                sampledRequests + other.sampledRequests,
                requestedCost + other.requestedCost,
                savedCost + other.savedCost,
                lruSavedCost + other.lruSavedCost,
                Math.max(updates, other.updates));
    }
}
