package io.neurocache.predict.warm;

import java.util.List;

/**
 * What warming has cost and saved at one origin. Only cacheable responses count. All numbers but
 * the price grow from the start.
 *
 * @param with what has happened
 * @param without what would have happened to the same requests without warming
 * @param refreshes fetches of objects that were about to expire
 * @param pageFetches fetches of files whose page was requested
 * @param purgeFetches fetches after a purge or a change of the configuration
 * @param usedFetches fetches that a visitor's request has used
 * @param price the visits during its next lifetime from which an object is refreshed
 */
public record OriginStats(
        String origin,
        Load with,
        Load without,
        long refreshes,
        long pageFetches,
        long purgeFetches,
        long usedFetches,
        double price) {
    /**
     * The load on visitors and on an origin.
     *
     * @param waits the number of requests that waited for the origin
     * @param waitedSeconds for how long they waited together
     * @param originRequests the number of requests that the origin got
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

    /** Returns the sum over some origins, with an empty name and their highest price. */
    public static OriginStats sum(List<OriginStats> origins) {
        return origins.stream()
                .reduce(
                        new OriginStats("", Load.NONE, Load.NONE, 0, 0, 0, 0, 0),
                        OriginStats::plus);
    }

    private OriginStats plus(OriginStats other) {
        return new OriginStats(
                origin,
                with.plus(other.with),
                without.plus(other.without),
                refreshes + other.refreshes,
                pageFetches + other.pageFetches,
                purgeFetches + other.purgeFetches,
                usedFetches + other.usedFetches,
                Math.max(price, other.price));
    }
}
