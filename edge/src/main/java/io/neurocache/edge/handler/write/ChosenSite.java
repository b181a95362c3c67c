package io.neurocache.edge.handler.write;

import io.neurocache.base.HostNames;
import io.neurocache.edge.handler.access.SiteLimit;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Site;
import org.jspecify.annotations.Nullable;

/** The site that the {@code site} field of a purge names. It may be the default site. */
record ChosenSite(String host) implements SiteLimit {
    ChosenSite {
        host = HostMap.normalized(HostNames.toAscii(host.strip()));
    }

    /** Requires the host as it is listed, so that a typing error cannot purge the default site. */
    @Override
    public @Nullable Site siteIn(Routes routes) {
        return routes.sites().byHost().get(host);
    }
}
