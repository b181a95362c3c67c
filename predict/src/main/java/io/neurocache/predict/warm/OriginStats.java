package io.neurocache.predict.warm;

import java.util.List;

/**
 * The costs and benefits of prefetching for one origin. Only cacheable responses are counted. All
 * values are cumulative since startup.
 *
 * @param with the load that was actually observed
 * @param without the load that the same client requests would have caused without prefetching
 */
public record OriginStats(String origin, Load with, Load without) {
    /**
     * How much clients had to wait and how many requests the origin received.
     *
     * @param waits the number of client requests that waited for the origin
     * @param waitedSeconds the total time that those requests waited
     * @param originRequests the number of requests that the origin received
     */
    public record Load(long waits, double waitedSeconds, long originRequests) {
        static final Load NONE = new Load(0, 0, 0);

        Load plus(long moreWaits, double seconds, long requests) {
            return new Load(waits + moreWaits, waitedSeconds + seconds, originRequests + requests);
        }

        private Load plus(Load other) {
            return plus(other.waits, other.waitedSeconds, other.originRequests);
        }
    }

    /** Adds up the statistics of several origins. The result has an empty name. */
    public static OriginStats sum(List<OriginStats> origins) {
        return origins.stream()
                .reduce(new OriginStats("", Load.NONE, Load.NONE), OriginStats::plus);
    }

    private OriginStats plus(OriginStats other) {
        return new OriginStats(origin, with.plus(other.with), without.plus(other.without));
    }
}
