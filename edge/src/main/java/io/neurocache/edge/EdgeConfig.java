package io.neurocache.edge;

import io.neurocache.edge.access.AccessToken;
import io.neurocache.edge.address.HostPort;
import io.neurocache.edge.config.Limits;

/**
 * The settings an edge starts with. A change needs a restart.
 *
 * @param listen the address of the TCP and UDP port; port 0 picks any free one
 * @param token authorizes remote clients to write and to use the operator pages
 */
public record EdgeConfig(HostPort listen, AccessToken token, Limits limits) {}
