package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.OriginAddress;
import java.time.Duration;
import java.util.List;

/**
 * The addresses of an origin, with timeouts.
 *
 * @param addresses in the order to try them; at least one
 * @param connectTimeout for DNS, TCP and TLS of one address together
 * @param responseTimeout from the last byte of the request to the response head, and between two
 *     reads of the body
 * @param healthPath the path for periodic health checks, or empty
 */
public record OriginGroup(
        List<OriginAddress> addresses,
        Duration connectTimeout,
        Duration responseTimeout,
        String healthPath,
        OriginRules rules,
        OriginSite site) {
    public OriginGroup {
        addresses = List.copyOf(addresses);
        Check.argument(!addresses.isEmpty(), "a group must have at least one address");
        Check.argument(connectTimeout.isPositive(), "connectTimeout must be positive");
        Check.argument(responseTimeout.isPositive(), "responseTimeout must be positive");
        boolean path = healthPath.startsWith("/") && Tokens.isTarget(healthPath);
        Check.argument(path || healthPath.isEmpty(), "healthPath must be a path or empty");
        Check.argument(
                rules.weights().isEmpty() || rules.weights().size() == addresses.size(),
                "there must be one weight for each address");
    }
}
