package io.neurocache.predict.replay;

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

    /**
     * Parses {@code cache=3,gb=0.09,million-requests=0.40}; the default applies to what is missing.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    static Prices parse(String text) {
        Prices prices = DEFAULT;
        for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            int equals = part.indexOf('=');
            double price = equals < 0 ? -1 : number(part.substring(equals + 1));
            if (!(price >= 0 && price < Double.POSITIVE_INFINITY)) {
                throw invalid(part);
            }
            prices =
                    switch (part.substring(0, equals).strip()) {
                        case "cache" -> new Prices(price, prices.gb, prices.millionRequests);
                        case "gb" -> new Prices(prices.cache, price, prices.millionRequests);
                        case "million-requests" -> new Prices(prices.cache, prices.gb, price);
                        default -> throw invalid(part);
                    };
        }
        return prices;
    }

    /** Returns what origins charge for requests with some bytes in total. */
    double fetches(double requests, double bytes) {
        return requests / 1e6 * millionRequests + bytes / 1e9 * gb;
    }

    /** Returns the monthly price of a cache. */
    double cacheOf(long bytes) {
        return Math.max(0, bytes / (double) (1 << 30) - FREE_GIB) * cache;
    }

    private static double number(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    private static IllegalArgumentException invalid(String part) {
        return new IllegalArgumentException(
                "--price must be like cache=3,gb=0.09,million-requests=0.40, not \"" + part + '"');
    }
}
