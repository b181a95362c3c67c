package io.neurocache.edge.testing;

import io.neurocache.edge.address.OriginAddress;
import io.neurocache.edge.config.Conditions;
import io.neurocache.edge.config.RouteKey;
import io.neurocache.edge.config.Rule;
import io.neurocache.edge.glob.Glob;
import java.util.List;

/** Rules for tests, which have no origins.yaml. */
public final class Rules {
    private Rules() {}

    /** Creates a rule that only names the origins for a pattern. */
    public static Rule of(Glob pattern, List<OriginAddress> origins) {
        return new Rule(pattern, Conditions.NONE, Rule.Source.NONE)
                .with(RouteKey.ORIGIN, List.copyOf(origins));
    }
}
