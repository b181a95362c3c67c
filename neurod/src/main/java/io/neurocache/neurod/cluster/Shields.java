package io.neurocache.neurod.cluster;

import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Zones;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the routes' {@code shield} settings against the cluster's zones. A route's shield is the
 * zone that fetches from the origin on behalf of all other zones.
 */
public final class Shields {
    private Shields() {}

    /**
     * Returns why each zone fetches its own copy from some origin although the operator did not ask
     * for that, or an empty string if there is no such origin.
     *
     * @param zones the zones that have a node in service
     */
    public static String problem(Set<String> zones, Routes routes) {
        if (zones.isEmpty()) {
            return ""; // No node has announced itself yet.
        }
        List<Route> all = routes.all().stream().map(Routes.Listed::route).toList();
        String missing =
                all.stream()
                        .map(route -> route.get(RouteKey.SHIELD))
                        .filter(shield -> Zones.isName(shield) && !zones.contains(shield))
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            return "no node is in service in " + missing;
        }
        if (zones.size() == 1) {
            return "";
        }
        return all.stream()
                .filter(route -> route.isCached() && route.find(RouteKey.SHIELD) == null)
                .flatMap(route -> route.origins().stream())
                // A loopback address or a Unix socket refers to a different origin on each node.
                .filter(origin -> !new HostPort(origin.host(), origin.port()).isLoopback())
                .findFirst()
                .map(origin ->
                        "the cluster has several zones, but no shield is set for "
                                + origin.hostAndPort())
                .orElse("");
    }
}
