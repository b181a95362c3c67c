package io.neurocache.edge.cache.purging;

import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheGroups;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the hosts that a change to a site affects. They are derived from a cache key instead of a
 * request's Host header. With {@code share-hosts}, a client could otherwise get a new rate limit
 * for the same pages by making up a port.
 */
final class SiteHosts {
    private SiteHosts() {}

    /**
     * Returns the hosts and ports under which the site of a URL key may be cached. Of the hosts
     * that match a wildcard, only the key's host is included, because the rest may belong to other
     * tenants.
     */
    static Set<String> authorities(Routes routes, String key) {
        // A host without a port matches all ports on which the cluster serves sites. The requested
        // port is added because a proxy may expose the site on yet another port.
        String requested = CacheKey.authority(key);
        Set<String> authorities =
                new LinkedHashSet<>(List.of(HostMap.normalized(requested), requested));
        Site site = routes.sites().find(requested);
        if (site != null) {
            authorities.addAll(site.namedHosts());
        }
        return authorities;
    }

    /** Returns the tags of the pages on those hosts, which their static files do not have. */
    static List<String> pageTags(Routes routes, String key) {
        return authorities(routes, key).stream()
                .map(authority -> CacheGroups.tag(authority, CacheGroups.PAGES))
                .distinct()
                .toList();
    }
}
