package io.neurocache.edge.handler.write;

import io.neurocache.edge.handler.access.SiteGrant;
import io.neurocache.edge.handler.access.SiteLimit;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.model.coherence.Purge.Target;
import io.neurocache.edge.model.coherence.SiteTags;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import java.util.List;
import java.util.function.Function;

/** Keeps a purge within the site to which its token or its {@code site} field limits it. */
record SitePurges(SiteLimit limit, Routes routes) {
    /**
     * Returns the site's pages among everything that a name could refer to.
     *
     * @param parser returns the keys or prefixes for a name
     * @throws PurgeRefusedException if the name refers to none of the site's pages
     */
    List<String> resolve(String name, Function<String, List<String>> parser)
            throws PurgeRefusedException {
        List<String> own =
                limit.withHosts(routes, name).stream()
                        .flatMap(each -> parser.apply(each).stream())
                        .filter(key -> key.equals(CacheKey.ALL_PAGES) || limit.covers(routes, key))
                        .toList();
        if (own.isEmpty()) {
            throw refusal();
        }
        return own;
    }

    /**
     * Returns a purge that reaches everything on the site that the given one would reach, and
     * nothing else. Every purge that is limited to a site must pass through this method.
     *
     * @throws PurgeRefusedException if the purge names something that is not on the site
     */
    PurgeBody confine(PurgeBody purge) throws PurgeRefusedException {
        Site site = limit.siteIn(routes);
        if (site == null) {
            throw refusal();
        }
        List<String> hosts = site.hosts().stream().map(this::nameOfHost).toList();
        var wholeSite = new PurgeBody(Target.TAGS, hosts, purge.isSoft());
        return switch (purge.target()) {
            case ALL -> wholeSite;
            case TAGS ->
                    (long) hosts.size() * purge.names().size() > CacheTag.MAX_TAGS
                            ? wholeSite
                            : new PurgeBody(Target.TAGS, onHosts(hosts, purge), purge.isSoft());
            case KEYS, PREFIX -> staysOnSite(purge.names()) ? purge : wholeSite;
        };
    }

    /**
     * Returns the name that selects the site's pages on one of its hosts. A page's key is enough,
     * unless a host that matches the site's wildcard has a site of its own.
     */
    private String nameOfHost(String host) {
        if (host.equals(HostMap.ANY)) {
            return SiteTags.ofWildcard(host);
        }
        boolean isShared =
                host.startsWith("*")
                        && routes.sites().hosts().stream()
                                .filter(each -> each.endsWith(host.substring(1)))
                                .filter(each -> HostMap.covers(List.of(host), each))
                                .anyMatch(each -> !permits(each));
        return isShared ? SiteTags.ofWildcard(host) : SiteTags.ofHost(HostMap.normalized(host));
    }

    private static List<String> onHosts(List<String> hosts, PurgeBody tags) {
        return hosts.stream()
                .flatMap(host -> tags.names().stream().map(tag -> SiteTags.withTag(host, tag)))
                .toList();
    }

    /**
     * Returns whether URLs can be purged as they are. Each node expands a URL to the hosts with
     * which it has shared its keys, or would share them if its site were removed. Such a host may
     * belong to another site.
     */
    private boolean staysOnSite(List<String> urls) throws PurgeRefusedException {
        if (urls.contains(CacheKey.ALL_PAGES)) {
            return false;
        }
        if (!urls.stream().allMatch(url -> limit.covers(routes, url))) {
            throw refusal();
        }
        return urls.stream()
                .map(CacheKey::authority)
                .distinct()
                .flatMap(host -> routes.prefixesOf("//" + host + "/").stream())
                .map(CacheKey::authority)
                .noneMatch(this::belongsToOthers);
    }

    private boolean belongsToOthers(String host) {
        boolean isServed = routes.sites().find(host) != null || !routes.list().isEmpty();
        return isServed && !limit.coversHost(routes, host);
    }

    /** Returns whether a host belongs to the site. */
    boolean permits(String host) {
        return limit.coversHost(routes, host);
    }

    PurgeRefusedException refusal() {
        String reason = limit.refusal(routes);
        if (limit instanceof SiteGrant) {
            return new PurgeRefusedException(
                    403, reason, "Use a token that is valid for what you want to purge.");
        }
        return new PurgeRefusedException(
                400,
                reason,
                limit.siteIn(routes) == null
                        ? "Use a host name from \"neuroctl site list\"."
                        : "Enter a URL of that site, or a path that starts with a slash.");
    }
}
