package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.NamedPattern;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.StaleWindow;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reduces a preset to the parts that are safe to apply without the operator's consent. These parts
 * may cache additional responses for anonymous requests. They do not relax the rules for requests
 * with credentials, either for serving them from the cache or for sharing their responses. A
 * setting is left out unless this class lists it as safe.
 *
 * <p>The resulting rules go after all of the operator's rules, so that the operator's settings take
 * precedence.
 */
final class RecognizedRules {
    private static final Conditions ANY_COOKIE = Conditions.of(NamedPattern.Place.HEADER, "Cookie");

    private RecognizedRules() {}

    /**
     * Returns the safe parts of a preset's rules.
     *
     * @param own the rules that the operator has configured for the site
     */
    static List<Rule> of(List<Rule> preset, List<Rule> own) {
        // If the operator has configured cookie handling, omit any preset rule that bypasses the
        // cache for all cookies, because it would override those settings.
        boolean handlesCookies =
                setsAny(own, RouteKey.PASS_COOKIES, RouteKey.KEY_COOKIES, RouteKey.SHARING);
        return preset.stream()
                .filter(rule -> !handlesCookies || !rule.conditions().equals(ANY_COOKIE))
                .map(rule -> rule.retaining(key -> isSafe(rule, key, own)))
                .filter(rule -> !rule.keys().isEmpty())
                .toList();
    }

    private static boolean isSafe(Rule rule, RouteKey<?> key, List<Rule> own) {
        return switch (key.name()) {
            // Caching is on by default, so "on" only makes an exception to the preset's own "off".
            case "cache" -> true;
            // Purging cannot expose a private response.
            case "purge-after", "purge-on-build" -> true;
            // Headers in the cache key are not treated as credentials, so reject any header that is
            // a credential.
            case "key-headers" ->
                    rule.get(RouteKey.KEY_HEADERS, List.of()).stream()
                            .noneMatch(RecognizedRules::isCredential);
            case "sharing" -> rule.isRestriction(key);
            // A shorter lifetime does not change who may receive a response.
            case "max-ttl" -> true;

            case "stale-while-revalidate" ->
                    StaleWindow.OFF.equals(rule.find(RouteKey.STALE_WHILE_REVALIDATE));
            // A default lifetime applies only to anonymous requests. However, combined with the
            // operator's set-cookie or ignore-cache-control, it could make private pages cacheable.

            case "default-ttl" -> !setsAny(own, RouteKey.SET_COOKIE, RouteKey.IGNORE_CACHE_CONTROL);
            case "ignore-cache-control" ->
                    List.of(StorePolicy.Directive.ZERO_MAX_AGE)
                            .equals(rule.find(RouteKey.IGNORE_CACHE_CONTROL));
            case "request-headers" ->
                    rule.get(RouteKey.REQUEST_HEADERS, Map.of()).entrySet().stream()
                            .allMatch(change ->
                                    change.getValue().isEmpty()
                                            && !isCredential(change.getKey().name()));
            default -> false;
        };
    }

    private static boolean isCredential(String header) {
        return Credentials.find(Fields.of(header, "a=b"), Credentials.Scope.LIKELY) != null;
    }

    private static boolean setsAny(List<Rule> rules, RouteKey<?>... keys) {
        return rules.stream().anyMatch(rule -> Stream.of(keys).anyMatch(rule::has));
    }
}
