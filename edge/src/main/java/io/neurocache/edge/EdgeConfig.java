package io.neurocache.edge;

import io.neurocache.base.Check;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.handler.access.LoopbackRight;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Limits;

/**
 * The settings an edge starts with. A change needs a restart.
 *
 * @param listen the address of the TCP and UDP port; port 0 picks any free one
 * @param isLoopbackOnly whether all of the node's own ports listen only on loopback, so that their
 *     clients have the {@link LoopbackRight}s without a token
 * @param token authorizes clients to write and to use the operator pages
 */
public record EdgeConfig(
        HostPort listen, boolean isLoopbackOnly, AccessToken token, Limits limits) {
    public EdgeConfig {
        Check.argument(!isLoopbackOnly || listen.isLoopback(), "the edge listens beyond loopback");
    }
}
