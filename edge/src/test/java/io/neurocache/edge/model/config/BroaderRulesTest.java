package io.neurocache.edge.model.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.glob.Glob;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BroaderRulesTest {
    @Test
    void findsTheSameRulesAsAComparisonWithEachOfThem() {
        Conditions host = Conditions.ofHost("a.example");
        Conditions post = Conditions.ofMethods(List.of("POST"));
        Conditions query = Conditions.of(NamedPattern.Place.QUERY, "p=1");
        List<Rule> rules = new ArrayList<>();
        for (String path : "/a/b a/b/** /a/** a/** a/ /a/*/** /a/*/c /ab / ** /**".split(" ", -1)) {
            for (Conditions conditions :
                    List.of(
                            query.and(post).and(host),
                            post.and(query),
                            host.and(post),
                            host,
                            post,
                            query,
                            Conditions.NONE)) {
                rules.add(new Rule(Glob.of(path), conditions, Rule.Source.NONE));
            }
        }
        var broader = new BroaderRules(rules);

        for (Rule rule : rules) {
            assertThat(broader.of(rule))
                    .as(rule.toString())
                    .isEqualTo(rules.stream().filter(other -> other.covers(rule)).toList());
        }
    }
}
