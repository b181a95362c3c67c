package io.neurocache.edge.handler.access;

import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import org.jspecify.annotations.Nullable;

/**
 * The rights of a token that is limited to one site. The token has no {@link Scope} of its own in
 * {@link AccessTokens}, so it is rejected wherever {@link AccessControl#siteGrant} is not called.
 *
 * @param host one of the site's hosts as the configuration lists it, in normalized form
 * @param scope {@code READ} for the site's figures and explanations, or {@code PURGE} to add purges
 */
public record SiteGrant(String host, Scope scope) implements SiteLimit {
    /**
     * Returns the site that lists the host, or null if there is none. The token never falls back on
     * a wildcard, which may belong to someone else. The default site is excluded, because it also
     * serves the objects under {@code /cache/}.
     */
    @Override
    public @Nullable Site siteIn(Routes routes) {
        Site site = routes.sites().hosts().contains(host) ? routes.sites().find(host) : null;
        return site == null || site.hosts().contains(HostMap.ANY) ? null : site;
    }

    @Override
    public String refusal(Routes routes) {
        return siteIn(routes) != null
                ? "This token is valid only for the site " + host + "."
                : "This token is for %s, which is no longer a site or is part of the default site."
                        .formatted(host);
    }
}
