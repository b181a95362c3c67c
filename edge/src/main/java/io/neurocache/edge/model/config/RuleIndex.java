package io.neurocache.edge.model.config;

import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.GlobIndex;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The facts about a list of rules that a request needs, computed once so that no request has to
 * read the whole list. They do not depend on the node that uses the rules. Instances are immutable.
 */
final class RuleIndex {
    final List<Rule> rules;
    final GlobIndex patterns;

    /** The {@linkplain Routes#revision revision} of the rules. */
    final int revision;

    final boolean namesHosts;

    /**
     * The origins that receive some requests without a rewrite. For these origins, the rules'
     * patterns refer directly to the origin's own paths.
     */
    final List<OriginAddress> directOrigins;

    /**
     * The headers that any {@code forward-auth} setting copies to the origin. They are removed from
     * client requests on all paths, because the origin trusts them everywhere. Authorization and
     * Cookie are excluded, because the origin verifies those headers itself.
     */
    final List<String> identityFields;

    /** The distinct values of {@code signed-urls}. */
    final List<SignedUrls> signers;

    /** The number of rules that {@linkplain Rule#onlyRedirects only redirect}. */
    final long redirectCount;

    private final Map<Rule, Integer> positionsOfRestrictions = new HashMap<>();

    RuleIndex(List<Rule> rules) {
        this.rules = rules;
        patterns =
                new GlobIndex(
                        rules.stream().map(Rule::pattern).toList(),
                        position -> rules.get(position).restricts());
        revision = rules.stream().map(Rule::revision).toList().hashCode();
        namesHosts = rules.stream().anyMatch(rule -> !rule.conditions().host().isEmpty());
        directOrigins =
                rules.stream()
                        .filter(rule -> !rule.has(RouteKey.REWRITE))
                        .flatMap(rule -> rule.get(RouteKey.ORIGIN, List.of()).stream())
                        .distinct()
                        .toList();
        identityFields =
                values(RouteKey.FORWARD_AUTH)
                        .flatMap(service -> service.copied().stream())
                        .filter(name -> !name.matches("(?i)Authorization|Cookie"))
                        .distinct()
                        .toList();
        signers = values(RouteKey.SIGNED_URLS).distinct().toList();
        redirectCount = rules.stream().filter(Rule::onlyRedirects).count();
        for (int position = 0; position < rules.size(); position++) {
            if (rules.get(position).restricts()) {
                positionsOfRestrictions.put(rules.get(position), position);
            }
        }
    }

    private <T> Stream<T> values(RouteKey<T> key) {
        return rules.stream().flatMap(rule -> Stream.ofNullable(rule.find(key)));
    }

    /** Returns the ascending positions of those restricting rules that are in the list. */
    int[] positionsOf(List<Rule> restrictions) {
        return restrictions.stream()
                .map(positionsOfRestrictions::get)
                .filter(Objects::nonNull)
                .mapToInt(Integer::intValue)
                .sorted()
                .distinct()
                .toArray();
    }

    /** Returns the rules whose host condition and pattern match a URL as it is written. */
    List<Rule> matchingLiterally(String host, UrlPath path) {
        return Arrays.stream(GlobIndex.union(patterns.unindexed(), patterns.find(path)))
                .mapToObj(rules::get)
                .filter(rule ->
                        rule.conditions().allowHost(host) && rule.pattern().matches(path.literal()))
                .toList();
    }
}
