package io.neurocache.edge.model.config;

import io.neurocache.edge.http.Fields;
import java.util.List;

/**
 * The site-specific settings that the node needs to connect to a site's origins and check their
 * health.
 *
 * @param name the {@linkplain Route#site site} whose statistics include the requests to these
 *     origins, or an empty string if there is no such site
 * @param hosts the host names and wildcards that these origins serve
 * @param healthHost the {@code Host} header for health checks, or an empty string to use the
 *     origin's own host name
 * @param fixedFields the headers from {@code request-headers} that have fixed values, and are
 *     therefore also sent with health checks and to buckets. They may contain secrets.
 */
public record OriginSite(
        String name, List<String> hosts, String healthHost, Fields fixedFields, TlsSettings tls) {
    /** The settings for requests that do not belong to a site. */
    public static final OriginSite NONE =
            new OriginSite("", List.of(), "", Fields.EMPTY, TlsSettings.DEFAULT);

    public OriginSite {
        hosts = List.copyOf(hosts);
    }
}
