package io.neurocache.edge.handler.access;

import io.neurocache.base.Check;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rights of a token that is limited to one site. The token has no {@link Scope} of its own in
 * {@link AccessTokens}, so it is rejected wherever {@link AccessControl#siteGrant} is not called.
 *
 * @param host one of the site's hosts as the configuration lists it, in normalized form
 * @param scope {@code READ} for the site's figures and explanations, or {@code PURGE} to add purges
 */
public record SiteGrant(String host, Scope scope) {
    /**
     * Returns the site that lists the host, or null if there is none. The token never falls back on
     * a wildcard, which may belong to someone else. The default site is excluded, because it also
     * serves the objects under {@code /cache/}.
     */
    public @Nullable Site siteIn(Routes routes) {
        Site site = routes.sites().hosts().contains(host) ? routes.sites().find(host) : null;
        return site == null || site.hosts().contains(HostMap.ANY) ? null : site;
    }

    /** Returns whether the token's site serves a host, which may have a port. */
    public boolean coversHost(Routes routes, String authority) {
        Site own = siteIn(routes);
        Site found = routes.sites().find(authority);
        return own != null && found != null && own.hosts().equals(found.hosts());
    }

    /** Returns whether a cache key or a prefix of keys belongs to the token's site. */
    public boolean covers(Routes routes, String key) {
        return CacheKey.isPage(key) && coversHost(routes, CacheKey.authority(key));
    }

    /**
     * Puts each of the site's hosts in front of a name that is only a path, and returns any other
     * name unchanged. The result is empty if the site does not exist.
     *
     * @throws IllegalArgumentException if the name is a path and the site has a wildcard host
     */
    public List<String> withHosts(Routes routes, String name) {
        Site site = siteIn(routes);
        String text = name.strip();
        if (site == null) {
            return List.of();
        } else if (!text.startsWith("/") || CacheKey.isPage(text)) {
            return List.of(text);
        }
        List<String> hosts = site.namedHosts();
        Check.argument(
                hosts.size() == site.hosts().size(),
                "this path could belong to more than one host; enter the full URL");
        return hosts.stream().map(each -> each + text).toList();
    }

    /** Returns the sentence that rejects a request for something other than the token's site. */
    public String refusal(Routes routes) {
        return siteIn(routes) != null
                ? "This token is valid only for the site " + host + "."
                : "This token is for %s, which is no longer a site or is part of the default site."
                        .formatted(host);
    }
}
