package io.neurocache.edge.model.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the rules in a list that {@linkplain Rule#covers cover} a given rule, without comparing it
 * with each of them. A rule is filed under its pattern and one of its conditions, since it can
 * cover only rules that have that condition too. Instances are immutable.
 */
public final class BroaderRules {
    private static final String NO_CONDITION = "";

    private final List<Rule> rules;
    private final Map<Key, List<Integer>> positions = new HashMap<>();

    /**
     * The place where a rule is filed.
     *
     * @param condition a {@link Conditions.Condition}, a host or {@link #NO_CONDITION}
     */
    private record Key(String pattern, Object condition) {}

    /** Indexes a list, which must not change afterward. */
    public BroaderRules(List<Rule> rules) {
        this.rules = rules;
        for (int position = 0; position < rules.size(); position++) {
            Rule rule = rules.get(position);
            // The last condition is usually the rarest, because the host and method come first.
            var key = new Key(rule.pattern().coverKey(), conditionsOf(rule).getLast());
            positions.computeIfAbsent(key, _ -> new ArrayList<>()).add(position);
        }
    }

    /** Returns the rules that cover a rule of the list, including that rule, in their order. */
    public List<Rule> of(Rule rule) {
        List<Object> conditions = conditionsOf(rule);
        List<Integer> found = new ArrayList<>();
        for (String pattern : rule.pattern().keysOfCovering()) {
            for (Object condition : conditions) {
                found.addAll(positions.getOrDefault(new Key(pattern, condition), List.of()));
            }
        }
        found.sort(null);
        return found.stream().map(rules::get).filter(other -> other.covers(rule)).toList();
    }

    private static List<Object> conditionsOf(Rule rule) {
        List<Object> conditions = new ArrayList<>(List.of(NO_CONDITION));
        if (!rule.conditions().host().isEmpty()) {
            conditions.add(rule.conditions().host());
        }
        conditions.addAll(rule.conditions().list());
        return conditions;
    }
}
