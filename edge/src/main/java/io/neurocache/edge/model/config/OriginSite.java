package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;
import java.util.List;

/**
 * The site as its origins know it.
 *
 * @param hosts the names and wildcards for which the configuration uses the origins
 * @param healthHost the {@code Host} of health checks; empty for the origin's own
 * @param healthFields those of {@code request-headers} that health checks have; may be secret
 */
public record OriginSite(
        List<String> hosts, String healthHost, Fields healthFields, TlsSettings tls) {
    /** For requests that belong to no site. */
    public static final OriginSite NONE =
            new OriginSite(List.of(), "", Fields.EMPTY, TlsSettings.DEFAULT);

    public OriginSite {
        hosts = List.copyOf(hosts);
    }
}
