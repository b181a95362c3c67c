package io.neurocache.neurod.admin;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.config.Route;
import io.neurocache.edge.config.RouteKey;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.config.Rule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Renders routes for {@code /admin/origins}. */
final class OriginsJson {
    private OriginsJson() {}

    static AdminReply.Routes routes(Routes routes) {
        return new AdminReply.Routes(routes.all().stream().map(OriginsJson::route).toList());
    }

    private static AdminReply.Route route(Routes.Listed listed) {
        return new AdminReply.Route(
                rule(listed.rule(), listed.rule().keys()), listed.hosts(), origins(listed.route()));
    }

    static List<String> origins(Route route) {
        return route.origins().stream().map(OriginAddress::toString).toList();
    }

    /** Describes a rule with some of its keys, without secrets. */
    static AdminReply.Rule rule(Rule rule, List<RouteKey<?>> keys) {
        Map<String, String> values = new LinkedHashMap<>();
        keys.forEach(key -> values.put(key.name(), rule.show(key)));
        return new AdminReply.Rule(
                rule.pattern().pattern(),
                rule.conditions().toString(),
                rule.source().line(),
                rule.source().preset(),
                values);
    }
}
