package io.neurocache.edge.handler.access;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Routes;

/**
 * The hosts under which a browser may use the node's API. Browsers let a page do everything that
 * other pages of the same host and port may do: send their requests, open them in a window, read
 * their storage, replace them by a service worker. So the dashboard is only safe under a host for
 * which the node serves no content of an origin. Immutable.
 */
public final class DashboardHosts {
    /** The start of the hosts that only routes which name them apply to. */
    public static final String PREFIX = "neurocache-ui.";

    private final Routes routes;
    private final boolean servesAnyHost;

    DashboardHosts(Routes routes) {
        this.routes = routes;
        this.servesAnyHost =
                routes.sites().hosts().contains(HostMap.ANY)
                        || routes.all().stream().anyMatch(listed -> listed.hosts().isEmpty());
    }

    /** Returns whether a host is kept free of pages and objects, for the dashboard. */
    public boolean isReserved(String authority) {
        return authority.startsWith(PREFIX) && !isNamed(authority);
    }

    /** Returns whether the node may serve content of an origin under a host. */
    public boolean isShared(String authority) {
        return isNamed(authority) || (servesAnyHost && !authority.startsWith(PREFIX));
    }

    private boolean isNamed(String authority) {
        return routes.names(authority) || routes.sites().findNamed(authority) != null;
    }
}
