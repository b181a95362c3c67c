package io.neurocache.base;

/**
 * The cost of fetching from an origin: a fixed price per request plus a price per byte. Eviction
 * and replay both use this measure, so that neither can save requests by wasting traffic, or vice
 * versa.
 *
 * <p>Both prices must be finite and non-negative, and at least one must be positive.
 *
 * @param perGb the price per gigabyte (10^9 bytes) of response bodies
 * @param perMillionRequests the price per million requests
 */
public record FetchCost(double perGb, double perMillionRequests) {
    /**
     * The cost for an origin without configured prices. The price per gigabyte is typical of cloud
     * providers, in US dollars, and a request costs as much as 25 KB of traffic.
     */
    public static final FetchCost DEFAULT = new FetchCost(0.09, 2.25);

    public FetchCost {
        Check.argument(
                perGb >= 0
                        && perMillionRequests >= 0
                        && Double.isFinite(perGb + perMillionRequests),
                "a price must be finite and must not be negative");
        Check.argument(
                perGb + perMillionRequests > 0,
                "the prices gb and million-requests must not both be 0");
    }

    /** Returns the cost of the given number of requests that transfer {@code bytes} in total. */
    public double of(double requests, double bytes) {
        return requests * perMillionRequests * 1e-6 + bytes * perGb * 1e-9;
    }

    /**
     * Returns the cost of one fetch of the given size, as a multiple of its {@link #DEFAULT} cost.
     */
    public float priceFactor(long bytes) {
        return (float) (of(1, (double) bytes) / DEFAULT.of(1, (double) bytes));
    }
}
