package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.base.FetchCost;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.OriginAddress;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group of interchangeable origin servers, together with the settings for connecting to them.
 *
 * @param addresses one or more server addresses, in the order in which to try them
 * @param connectTimeout the total time allowed for the DNS lookup, TCP connection and TLS handshake
 *     with one server
 * @param responseTimeout the time allowed between the end of the request and the response headers,
 *     and between two reads of the response body
 * @param healthPath the path to request for periodic health checks, or an empty string to disable
 *     them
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

    /**
     * Returns the directory that is this group's only origin, or null if it consists of servers.
     */
    public @Nullable Directory directory() {
        return addresses.getFirst().directory();
    }

    /**
     * Returns a group for an external server that is not one of a site's origins. The site's
     * credentials are not sent to that server.
     */
    public static OriginGroup ofService(
            OriginAddress address,
            Duration connectTimeout,
            Duration responseTimeout,
            TlsSettings tls) {
        var rules =
                new OriginRules(
                        OriginRules.Balance.FIRST,
                        List.of(),
                        0,
                        responseTimeout,
                        null,
                        StaticSite.OFF,
                        OriginRules.Http2.AUTO,
                        FetchCost.DEFAULT,
                        /* showsMaintenance= */ false);
        var site = new OriginSite("", List.of(), "", Fields.EMPTY, tls);
        return new OriginGroup(List.of(address), connectTimeout, responseTimeout, "", rules, site);
    }
}
