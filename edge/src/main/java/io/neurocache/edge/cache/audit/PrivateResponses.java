package io.neurocache.edge.cache.audit;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.config.FieldChanges;
import io.neurocache.edge.model.config.RequestValues;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.exchange.Exchange;
import java.util.Set;
import java.util.StringJoiner;

/**
 * Rewrites the caching headers of a response that may be personalized, so that a CDN or proxy in
 * front of this node does not share it. The directives for browsers are kept.
 */
final class PrivateResponses {
    private static final String CACHE_CONTROL = "Cache-Control";

    /** The directives to drop. A {@code private} that lists header names still allows sharing. */
    private static final Set<String> REPLACED = Set.of("public", "s-maxage", "private");

    private PrivateResponses() {}

    /**
     * Returns a copy of the response that is marked as private, and prevents the route's header
     * rules from making it cacheable again.
     */
    static ResponseHead mark(Exchange exchange, Route route, ResponseHead response) {
        if (route.find(RouteKey.HEADERS) != null) {
            RequestValues values = exchange.visitor().values(exchange.request());
            exchange.changeResponse(
                    status -> restrict(route.responseFields(status).expand(values)));
        }
        return response.withFields(asPrivate(response.fields()));
    }

    private static FieldChanges restrict(FieldChanges rules) {
        boolean changesCacheControl =
                rules.added().contains(CACHE_CONTROL)
                        || rules.names().stream().anyMatch(CACHE_CONTROL::equalsIgnoreCase);
        return new FieldChanges(
                rules.names(),
                changesCacheControl
                        ? asPrivate(rules.added())
                        : withoutCdnLifetimes(rules.added()));
    }

    private static Fields asPrivate(Fields fields) {
        StringJoiner directives = new StringJoiner(", ").add("private");
        for (String directive : Tokens.list(fields, CACHE_CONTROL)) {
            if (!REPLACED.contains(Tokens.lower(Tokens.trim(directive.split("=", 2)[0])))) {
                directives.add(directive);
            }
        }
        return withoutCdnLifetimes(fields).toBuilder()
                .set(CACHE_CONTROL, directives.toString())
                .build();
    }

    /**
     * Puts a directive that forbids caching in each header that a shared cache may prefer to {@code
     * Cache-Control}.
     */
    private static Fields withoutCdnLifetimes(Fields fields) {
        return fields.map((name, value) ->
                switch (Tokens.lower(name)) {
                    case "surrogate-control", "edge-control" -> "no-store";
                    case "x-accel-expires" -> "0";
                    case String other -> other.endsWith("-cache-control") ? "no-store" : value;
                });
    }
}
