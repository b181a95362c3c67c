package io.neurocache.edge.handler.access;

import io.neurocache.base.HostNames;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import org.jspecify.annotations.Nullable;

/** The site that the {@code site} field of a purge names. It may be the default site. */
public record ChosenSite(String host) implements SiteLimit {
    public ChosenSite {
        host = HostMap.normalized(HostNames.toAscii(host.strip()));
    }

    /** Matches only a listed host, so that a typo cannot fall through to the default site. */
    @Override
    public @Nullable Site siteIn(Routes routes) {
        return routes.sites().byHost().get(host);
    }

    @Override
    public String refusal(Routes routes) {
        return siteIn(routes) == null
                ? "No site lists this host."
                : "This purge is limited to " + HostMap.inWords(host) + ".";
    }
}
