package io.neurocache.edge.handler.access;

import io.neurocache.base.Check;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Limits a request to one site, because its token requires that or its client has asked for it. */
public interface SiteLimit {
    /** Returns one of the site's hosts as the configuration lists it, in normalized form. */
    String host();

    /** Returns the site, or null if the routes do not have it. */
    @Nullable Site siteIn(Routes routes);

    /** Returns the sentence that rejects a request for something outside the site. */
    String refusal(Routes routes);

    /** Returns whether the site serves a host, which may have a port. */
    default boolean coversHost(Routes routes, String authority) {
        Site own = siteIn(routes);
        Site found = routes.sites().find(authority);
        return own != null && found != null && own.hosts().equals(found.hosts());
    }

    /** Returns whether a cache key or a prefix of keys belongs to the site. */
    default boolean covers(Routes routes, String key) {
        return CacheKey.isPage(key) && coversHost(routes, CacheKey.authority(key));
    }

    /**
     * Puts each of the site's hosts in front of a name that is only a path, and returns any other
     * name unchanged. The result is empty if the site does not exist.
     *
     * @throws IllegalArgumentException if the name is a path and the site has a wildcard host
     */
    default List<String> withHosts(Routes routes, String name) {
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
}
