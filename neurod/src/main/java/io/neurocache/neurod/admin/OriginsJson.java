package io.neurocache.neurod.admin;

import io.neurocache.edge.config.OriginAddress;
import io.neurocache.edge.config.RouteKey;
import io.neurocache.edge.config.Routes;
import io.neurocache.edge.config.Rule;
import io.neurocache.neurod.json.JsonFields;
import java.util.List;

/** Renders routes for {@code /admin/origins}. */
final class OriginsJson {
    private OriginsJson() {}

    static byte[] render(Routes routes) {
        return new JsonFields()
                .objects("routes", routes.all().stream().map(OriginsJson::route).toList())
                .bytes();
    }

    /** Renders a rule, with the origins that its requests have. */
    private static JsonFields route(Routes.Listed listed) {
        return rule(listed.rule(), listed.rule().keys())
                .text("host", listed.hosts())
                .texts(
                        "origins",
                        listed.route().origins().stream().map(OriginAddress::toString).toList());
    }

    /** Renders a rule with some of its keys, without secrets. */
    static JsonFields rule(Rule rule, List<RouteKey<?>> keys) {
        JsonFields values = new JsonFields();
        keys.forEach(key -> values.text(key.name(), rule.show(key)));
        return new JsonFields()
                .text("pattern", rule.pattern().pattern())
                .text("conditions", rule.conditions().toString())
                .number("line", rule.source().line())
                .text("preset", rule.source().preset())
                .object("keys", values);
    }
}
