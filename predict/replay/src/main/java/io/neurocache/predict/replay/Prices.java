package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a cache and its misses cost, in any currency.
 *
 * @param cache a GiB of cache for a month; the first one is free, because nodes have that by
 *     default
 * @param gb a gigabyte from origins
 * @param millionRequests a million requests to origins
 */
record Prices(double cache, double gb, double millionRequests) {
    /** What clouds charge in US dollars: memory, traffic, and requests to object storage. */
    static final Prices DEFAULT = new Prices(3, 0.09, 0.40);

    private static final double FREE_GIB = 1;
    private static final List<String> NAMES = List.of("cache", "gb", "million-requests");
    private static final Pattern PRICE =
            Pattern.compile(" *([a-z-]+) *= *((\\d{1,9}\\.?\\d*|\\.\\d+)([eE]-?\\d{1,2})?) *");

    /**
     * Parses {@code cache=3,gb=0.09,million-requests=0.40}; the default applies to what is missing.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    static Prices parse(String text) {
        double[] prices = {DEFAULT.cache, DEFAULT.gb, DEFAULT.millionRequests};
        for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            Matcher price = PRICE.matcher(part);
            Check.argument(
                    price.matches() && NAMES.contains(price.group(1)),
                    "--price must be like cache=3,gb=0.09,million-requests=0.40, not \"%s\""
                            .formatted(part));
            prices[NAMES.indexOf(price.group(1))] = Double.parseDouble(price.group(2));
        }
        return new Prices(prices[0], prices[1], prices[2]);
    }

    double fetches(double requests, double bytes) {
        return requests / 1e6 * millionRequests + bytes / 1e9 * gb;
    }

    /** Returns the monthly price of a cache. */
    double cacheOf(long bytes) {
        return Math.max(0, bytes / (double) (1 << 30) - FREE_GIB) * cache;
    }
}
