package io.neurocache.edge.handler.access;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Routes;

/**
 * Determines the host names on which a browser may use the node's API.
 *
 * <p>Browsers do not isolate pages that share a host and port. A page can send requests on behalf
 * of any other such page, open that page in a window, read its storage or replace it using a
 * service worker. The dashboard is therefore safe only on a host where the node serves no content
 * from an origin.
 *
 * <p>Instances are immutable.
 */
public final class DashboardHosts {
    /**
     * The prefix of the host names reserved for the dashboard. A route applies to such a host only
     * if it names the host explicitly.
     */
    public static final String PREFIX = "neurocache-ui.";

    private final Routes routes;
    private final boolean servesAnyHost;

    /** Determines the hosts for a node that uses the given routes. */
    public DashboardHosts(Routes routes) {
        this.routes = routes;
        this.servesAnyHost =
                routes.sites().hosts().contains(HostMap.ANY)
                        || routes.all().stream().anyMatch(listed -> listed.hosts().isEmpty());
    }

    /**
     * Returns whether a host is reserved for the dashboard, so that no site pages or objects are
     * served on it.
     */
    public boolean isReserved(String authority) {
        return authority.startsWith(PREFIX) && !isNamed(authority);
    }

    /** Returns whether the node may serve an origin's content on a host. */
    public boolean isShared(String authority) {
        return isNamed(authority) || (servesAnyHost && !authority.startsWith(PREFIX));
    }

    private boolean isNamed(String authority) {
        return routes.names(authority) || routes.sites().findNamed(authority) != null;
    }
}
