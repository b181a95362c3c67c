package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.base.FetchCost;
import java.util.List;

/** Reads and displays a route's {@code price} setting, which adjusts its {@link FetchCost}. */
final class PriceSetting {
    private PriceSetting() {}

    /**
     * Reads either a price per gigabyte or a mapping with both prices. An omitted price keeps its
     * default.
     */
    static FetchCost read(Mapping from, String key) {
        FetchCost usual = FetchCost.DEFAULT;
        Mapping both =
                from.isMapping(key) ? from.mapping(key, List.of("gb", "million-requests")) : null;
        double perGb =
                both == null
                        ? from.string(key, PriceSetting::parse, usual.perGb())
                        : both.string("gb", PriceSetting::parse, usual.perGb());
        FetchCost cost = new FetchCost(perGb, usual.perMillionRequests());
        return both == null
                ? cost
                : both.string("million-requests", text -> new FetchCost(perGb, parse(text)), cost);
    }

    private static double parse(String text) {
        Check.argument(
                text.matches("\\d{1,6}(\\.\\d{1,6})?|\\.\\d{1,6}"),
                "must be a price between 0 and 999999, such as 0.09");
        return Double.parseDouble(text);
    }

    static String describe(FetchCost cost) {
        return cost.perGb() + " per GB, " + cost.perMillionRequests() + " per million requests";
    }
}
