package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import io.neurocache.base.FetchCost;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The prices that are used to estimate the cost of a cache and its misses. Any currency may be
 * used.
 *
 * @param cache the monthly price per GiB of cache. The first GiB is treated as free because every
 *     node has that much by default.
 * @param fetch the cost of fetching from the origins
 */
record Prices(double cache, FetchCost fetch) {
    /**
     * The default prices, which combine a typical cloud price for memory, in US dollars, with
     * {@link FetchCost#DEFAULT}.
     */
    static final Prices DEFAULT = new Prices(3, FetchCost.DEFAULT);

    private static final double FREE_GIB = 1;
    private static final List<String> NAMES = List.of("cache", "gb", "million-requests");
    private static final Pattern PRICE =
            Pattern.compile(" *([a-z-]+) *= *((\\d{1,9}\\.?\\d*|\\.\\d+)([eE]-?\\d{1,2})?) *");

    /**
     * Parses a list such as {@code cache=3,gb=0.09,million-requests=0.40}. Omitted prices keep
     * their default values.
     *
     * @throws IllegalArgumentException if the list is malformed
     */
    static Prices parse(String text) {
        double[] prices = {
            DEFAULT.cache, DEFAULT.fetch.perGb(), DEFAULT.fetch.perMillionRequests()
        };
        for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            Matcher price = PRICE.matcher(part);
            Check.argument(
                    price.matches() && NAMES.contains(price.group(1)),
                    "--price must be a list such as cache=3,gb=0.09,million-requests=0.40, not \"%s\""
                            .formatted(part));
            prices[NAMES.indexOf(price.group(1))] = Double.parseDouble(price.group(2));
        }
        return new Prices(prices[0], new FetchCost(prices[1], prices[2]));
    }

    /** Returns the monthly price of a cache with the given capacity. */
    double cacheOf(long bytes) {
        return Math.max(0, bytes / (double) (1 << 30) - FREE_GIB) * cache;
    }
}
