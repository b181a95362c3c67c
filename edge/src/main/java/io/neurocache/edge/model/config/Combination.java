package io.neurocache.edge.model.config;

import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.KeyFields;
import io.neurocache.edge.http.rules.StorePolicy.SetCookie;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rules that match a request, and which of them decide each key. This is the only place where
 * rules combine:
 *
 * <ul>
 *   <li>Each key is decided on its own, by the rules that set it and match surely enough for their
 *       value (see {@link Match}).
 *   <li>The first of them counts, or all of them if the key adds up.
 *   <li>A rule that certainly matches and lifts a key is the last one that may set it.
 * </ul>
 *
 * <p>So a further rule can only remove a restriction by naming it.
 */
final class Combination {
    /** Keys that only act between the client and the cache. */
    private static final List<RouteKey<?>> BEFORE_CACHE =
            List.of(
                    RouteKey.ALLOW,
                    RouteKey.DENY,
                    RouteKey.RATE_LIMIT,
                    RouteKey.BASIC_AUTH,
                    RouteKey.SIGNED_URLS,
                    RouteKey.MAX_UPLOAD,
                    RouteKey.ERROR_PAGE,
                    RouteKey.INTERCEPT_ERRORS,
                    RouteKey.HEADERS,
                    RouteKey.NAME);

    private final List<Matched> matched;
    private final List<String> identityFields;

    /** The rule that responds with an error, whatever others say; null if there is none. */
    private final @Nullable Matched refusal;

    /** The rule that names the origins; null if no rule does. */
    private final @Nullable Rule ofOrigin;

    record Matched(Rule rule, Match match) {}

    /** Combines rules in their order. No client may send the identity fields. */
    Combination(List<Matched> matched, List<String> identityFields) {
        this.identityFields = identityFields;
        this.matched = List.copyOf(matched);
        this.refusal = findRefusal(matched);
        this.ofOrigin =
                deciders(RouteKey.ORIGIN).stream().map(Matched::rule).findFirst().orElse(null);
    }

    /** An exception from such a rule opens something, so it needs a certain match. */
    private static @Nullable Matched findRefusal(List<Matched> matched) {
        for (Matched each : matched) {
            if (each.rule.refuses()) {
                return each;
            }
            if (each.match == Match.CERTAIN
                    && (each.rule.lifts(RouteKey.RESPOND)
                            || each.rule.keys().stream().anyMatch(RouteKey::isDestination))) {
                break;
            }
        }
        return null;
    }

    @Nullable Rule refusal() {
        return refusal == null ? null : refusal.rule;
    }

    /** Returns the host in the conditions of the rule that names the origins, if it has one. */
    List<String> hostOfOrigin() {
        String host = ofOrigin == null ? "" : ofOrigin.conditions().host();
        return host.isEmpty() ? List.of() : List.of(host);
    }

    /** Returns the rules that match at least literally. */
    List<Rule> literal() {
        return matched.stream()
                .filter(each -> each.match.isAtLeast(Match.LITERAL))
                .map(Matched::rule)
                .toList();
    }

    /**
     * Returns the conditions that set these requests apart from others with the same cache key, and
     * how surely they meet them. The origin may respond differently to them.
     */
    List<String> distinctions() {
        boolean sharesHosts = find(RouteKey.SHARE_HOSTS) != null;
        List<String> distinctions = new ArrayList<>();
        for (Matched each : matched) {
            Conditions conditions = each.rule.conditions();
            List<RouteKey<?>> keys = each.rule.keys();
            if ((sharesHosts ? !conditions.isEmpty() : conditions.dependOnRequest())
                    && (keys.isEmpty() || !BEFORE_CACHE.containsAll(keys))) {
                distinctions.add(conditions.withValues() + " " + each.match);
            }
        }
        return distinctions;
    }

    /**
     * Returns the values of a key that count, in the order of their rules. Each is there once, also
     * if a request matches several paths of one route.
     */
    <T> List<T> all(RouteKey<T> key) {
        return deciders(key).stream()
                .map(each -> Objects.requireNonNull(each.rule.find(key)))
                .distinct()
                .toList();
    }

    <T> @Nullable T find(RouteKey<T> key) {
        List<T> values = all(key);
        return values.isEmpty() ? null : values.getFirst();
    }

    /** Returns the rules that match literally or decide a key, each with the keys it decides. */
    List<Route.Applied> applied() {
        List<Route.Applied> applied = new ArrayList<>();
        for (Matched each : matched) {
            List<RouteKey<?>> keys =
                    each.rule.keys().stream().filter(key -> deciders(key).contains(each)).toList();
            if (!keys.isEmpty() || each.match.isAtLeast(Match.LITERAL)) {
                applied.add(new Route.Applied(each.rule, keys));
            }
        }
        return List.copyOf(applied);
    }

    /** Returns the filter for the cookies that any rule names; null if no rule names any. */
    @Nullable CookieFilter cookieFilter() {
        List<Glob> passed = joined(RouteKey.PASS_COOKIES);
        List<Glob> keyed = joined(RouteKey.KEY_COOKIES);
        Stream<Glob> named = passed.stream().filter(name -> !name.pattern().equals("none"));
        return passed.isEmpty() && keyed.isEmpty()
                ? null
                : new CookieFilter(Stream.concat(named, keyed.stream()).toList(), !keyed.isEmpty());
    }

    KeyFields keyFields() {
        return new KeyFields(joined(RouteKey.KEY_HEADERS), joined(RouteKey.KEY_COOKIES));
    }

    private <T> List<T> joined(RouteKey<List<T>> key) {
        return all(key).stream().flatMap(List::stream).toList();
    }

    /** Returns the changes to responses with a status. The first rule that sets a field counts. */
    FieldChanges responseFields(int status) {
        return all(RouteKey.HEADERS).reversed().stream()
                .map(values -> FieldChanges.of(values, status))
                .reduce(FieldChanges.NONE, FieldChanges::and);
    }

    /**
     * Returns the changes to requests. A value may be a credential, so it needs a certain match and
     * never goes to another origin than its route's. Removing the client's value is a restriction.
     */
    FieldChanges requestFields() {
        FieldChanges changes = FieldChanges.removing(identityFields);
        for (ForwardAuth service : all(RouteKey.FORWARD_AUTH)) {
            changes = changes.and(FieldChanges.removing(service.copied()));
        }
        for (Matched each : deciders(RouteKey.REQUEST_HEADERS).reversed()) {
            Map<FieldChanges.Target, List<String>> values =
                    Objects.requireNonNull(each.rule.find(RouteKey.REQUEST_HEADERS));
            FieldChanges own = FieldChanges.of(values, (_, _) -> true);
            if (isForOtherOrigin(each.rule)) {
                changes = changes.and(FieldChanges.of(values, (_, lines) -> lines.isEmpty()));
            } else if (each.match == Match.CERTAIN) {
                changes = changes.and(own);
            } else {
                changes = FieldChanges.removing(own.names()).and(changes);
            }
        }
        return changes;
    }

    private List<Matched> deciders(RouteKey<?> key) {
        List<Matched> deciders = new ArrayList<>();
        for (Matched each : matched) {
            if (sets(each, key)) {
                deciders.add(each);
            }
            if ((each.match == Match.CERTAIN && each.rule.lifts(key))
                    || each.rule.keys().stream()
                            .anyMatch(own -> own.hides(key) && sets(each, own))) {
                break;
            }
        }
        return deciders;
    }

    private boolean sets(Matched each, RouteKey<?> key) {
        return each.rule.has(key)
                && each.match.isAtLeast(each.rule.needs(key))
                && (refusal == null || !key.isDestination() || each.equals(refusal))
                && switch (key.scope()) {
                    case ANY -> true;
                    case OWN_ORIGIN ->
                            !isForOtherOrigin(each.rule) || each.rule.find(key) == SetCookie.REFUSE;
                    case BESIDE_ORIGIN -> each.rule.equals(ofOrigin);
                };
    }

    /**
     * Returns whether a rule is a route with other origins than those that get the request, or the
     * preset of an application that has other origins.
     */
    private boolean isForOtherOrigin(Rule rule) {
        List<OriginAddress> own = owner(rule).find(RouteKey.ORIGIN);
        return own != null
                && !rule.source().isSite()
                && (ofOrigin == null || !own.equals(ofOrigin.find(RouteKey.ORIGIN)));
    }

    /** Returns a rule itself, or for the keys of a preset the rule before them, which names it. */
    private Rule owner(Rule rule) {
        for (int index = 1; index < matched.size() && !rule.source().preset().isEmpty(); index++) {
            if (matched.get(index).rule.equals(rule)) {
                return matched.get(index - 1).rule;
            }
        }
        return rule;
    }
}
