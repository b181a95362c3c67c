package io.neurocache.predict.eviction;

/**
 * Statistics of the guard of a learned policy.
 *
 * <p>Hit ratios cover sampled keys and recent windows, by objects or bytes as the policy's
 * objective says. They are comparable with each other, but not with the hit ratio of all keys.
 *
 * @param live expert in charge
 * @param liveHitRatio hit ratio of the cache itself, 0 to 1
 * @param s3fifoHitRatio hit ratio of a shadow cache with S3-FIFO
 * @param lruHitRatio hit ratio of a shadow cache with LRU
 * @param fallbacks how often the value model was replaced
 * @param returns how often it returned
 * @param modelResets how often its weights became invalid and it was reset
 * @param sampledRequests number of requests compared
 */
public record GuardStats(
        Expert live,
        double liveHitRatio,
        double s3fifoHitRatio,
        double lruHitRatio,
        long fallbacks,
        long returns,
        long modelResets,
        long sampledRequests) {}
