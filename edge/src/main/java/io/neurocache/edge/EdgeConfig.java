package io.neurocache.edge;

import io.neurocache.edge.access.AccessToken;
import io.neurocache.edge.address.HostPort;
import io.neurocache.edge.config.Limits;
import io.neurocache.edge.tls.CertificateSource;
import java.nio.file.Path;

/**
 * The settings an edge starts with. Routes and certificates can be replaced while it runs; the rest
 * needs a restart.
 *
 * @param listen the address of the TCP and UDP port; port 0 picks any free one
 * @param certificates where the TLS certificate comes from
 * @param token authorizes remote clients to write and to use the operator pages
 * @param dataDirectory the node's data directory; it exists, and no other process uses it
 * @param limits the limits on requests, connections and storage
 */
public record EdgeConfig(
        HostPort listen,
        CertificateSource certificates,
        AccessToken token,
        Path dataDirectory,
        Limits limits) {}
