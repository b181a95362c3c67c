package io.neurocache.edge.testing;

import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.FieldChanges.Target;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Rules for tests, which have no origins.yaml. */
public final class Rules {
    private Rules() {}

    /** Creates a rule that only names the origins for a pattern. */
    public static Rule of(Glob pattern, List<OriginAddress> origins) {
        return new Rule(pattern, Conditions.NONE, Rule.Source.NONE)
                .with(RouteKey.ORIGIN, List.copyOf(origins));
    }

    /**
     * Returns a header setting that is not limited to particular status codes. An empty value
     * removes the header.
     */
    public static Map<Target, List<String>> fields(Map<String, String> values) {
        Map<Target, List<String>> lines = new LinkedHashMap<>();
        values.forEach((key, value) -> lines.put(Target.parse("", key), value.lines().toList()));
        return lines;
    }
}
