package io.neurocache.neurod.monitoring.health;

import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.RouteTraffic;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The errors and the stale pages that visitors got because of a problem. */
record VisitorEffect(long errors, long stale) {
    static final VisitorEffect NONE = new VisitorEffect(0, 0);

    /**
     * Returns what the visitors of an origin's routes got between two readings of the counters. The
     * result is {@link #NONE} if those routes share a counter with the routes of other origins.
     */
    static VisitorEffect of(
            OriginAddress origin,
            Routes routes,
            Map<String, RouteTraffic> before,
            Map<String, RouteTraffic> after) {
        Set<String> own = new HashSet<>();
        Set<String> others = new HashSet<>();
        for (Routes.Listed listed : routes.all()) {
            Route route = listed.route();
            if (!route.origins().isEmpty()) {
                (route.origins().contains(origin) ? own : others).add(route.name());
            }
        }
        if (!after.keySet().containsAll(own) || own.stream().anyMatch(others::contains)) {
            return NONE;
        }
        return new VisitorEffect(
                sum(after, own, Outcome.ERROR) - sum(before, own, Outcome.ERROR),
                sum(after, own, Outcome.STALE) - sum(before, own, Outcome.STALE));
    }

    private static long sum(Map<String, RouteTraffic> all, Set<String> names, Outcome outcome) {
        return all.entrySet().stream()
                .filter(each -> names.contains(each.getKey()))
                .mapToLong(each -> each.getValue().requests(List.of(outcome)))
                .sum();
    }

    VisitorEffect plus(VisitorEffect other) {
        return new VisitorEffect(errors + other.errors, stale + other.stale);
    }
}
