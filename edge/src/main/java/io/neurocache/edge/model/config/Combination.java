package io.neurocache.edge.model.config;

import io.neurocache.edge.http.FirstLanguage;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.KeyFields;
import io.neurocache.edge.http.rules.StorePolicy.SetCookie;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Combines the rules that match a request into a single set of settings. Each setting is called a
 * {@linkplain RouteKey key}. All precedence logic lives in this class:
 *
 * <ul>
 *   <li>Each key is resolved independently. A rule takes part if it sets the key and matches with
 *       the {@linkplain Match certainty} that its value requires.
 *   <li>The first such rule wins, unless the key is cumulative, in which case all of their values
 *       apply.
 *   <li>If a rule matches with certainty and lists the key under {@code lift}, all later rules are
 *       ignored for that key. A preset cannot lift the operator's values.
 * </ul>
 *
 * <p>As a result, adding a rule cannot remove a restriction unless the rule names it explicitly.
 */
final class Combination {
    /**
     * The settings that apply only between the client and the cache, and therefore cannot affect
     * the origin's response.
     */
    private static final List<RouteKey<?>> BEFORE_CACHE =
            List.of(
                    RouteKey.ALLOW,
                    RouteKey.DENY,
                    RouteKey.RATE_LIMIT,
                    RouteKey.BASIC_AUTH,
                    RouteKey.SIGNED_URLS,
                    RouteKey.MAX_UPLOAD,
                    RouteKey.BUFFER_UPLOAD,
                    RouteKey.ERROR_PAGE,
                    RouteKey.INTERCEPT_ERRORS,
                    RouteKey.PURGE_AFTER,
                    RouteKey.HEADERS,
                    RouteKey.NAME);

    private final List<Matched> matched;
    private final List<String> identityFields;
    private final boolean isForFiles;

    /**
     * The rule that rejects the request with an error status and overrides all other rules, or null
     * if the request is not rejected.
     */
    private final @Nullable Matched refusal;

    /** The rule that selects the origins, or null if no matching rule has an origin. */
    private final @Nullable Rule ofOrigin;

    /** A rule together with the certainty with which it matches the request. */
    record Matched(Rule rule, Match match) {}

    /**
     * Combines the given rules, which must be in order of precedence.
     *
     * @param identityFields the headers that only an authorization service may set. They are
     *     removed from client requests.
     */
    Combination(List<Matched> matched, List<String> identityFields) {
        this(matched, identityFields, /* isForFiles= */ false);
    }

    private Combination(List<Matched> matched, List<String> identityFields, boolean isForFiles) {
        this.isForFiles = isForFiles;
        this.identityFields = identityFields;
        this.matched = List.copyOf(matched);
        this.refusal = findRefusal(matched);
        this.ofOrigin =
                deciders(RouteKey.ORIGIN).stream().map(Matched::rule).findFirst().orElse(null);
    }

    /**
     * Combines the given rules like the constructor, but leaves out the rules for a recognized
     * application if the request goes to an origin other than the site's own. No preset applies to
     * a directory.
     */
    static Combination of(List<Matched> matched, List<String> identityFields) {
        Combination all = new Combination(matched, identityFields);
        if (all.isForDirectory()) {
            return new Combination(
                    matched.stream().filter(each -> each.rule.source().preset().isEmpty()).toList(),
                    identityFields);
        }
        List<Matched> configured =
                matched.stream().filter(each -> !each.rule.source().isRecognized()).toList();
        return all.hasOriginOfSite() ? all : new Combination(configured, identityFields);
    }

    boolean hasOriginOfSite() {
        return Site.origins(matched.stream().map(Matched::rule).toList())
                .equals(find(RouteKey.ORIGIN));
    }

    boolean isForDirectory() {
        return ofOrigin != null && ofOrigin.directory() != null;
    }

    /**
     * Finds the first rule that responds with an error. An earlier rule can override the error only
     * if it matches with certainty, because overriding the error grants access.
     */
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

    /**
     * Returns the host condition of the rule that selects the origins, or an empty list if it has
     * no host condition.
     */
    List<String> hostOfOrigin() {
        String host = ofOrigin == null ? "" : ofOrigin.conditions().host();
        return host.isEmpty() ? List.of() : List.of(host);
    }

    /**
     * Returns the rules that match the request as it is written ({@link Match#LITERAL} or higher).
     */
    List<Rule> literal() {
        return matched.stream()
                .filter(each -> each.match.isAtLeast(Match.LITERAL))
                .map(Matched::rule)
                .toList();
    }

    /**
     * Describes the matched conditions that distinguish this request from other requests with the
     * same cache key, including the certainty of each match. The origin may respond differently
     * depending on these conditions.
     */
    List<String> distinctions() {
        return distinguishing()
                .map(each -> each.rule.conditions().withValues() + " " + each.match)
                .toList();
    }

    /**
     * Returns the names of the headers that the {@link #distinctions} examine, apart from Cookie.
     */
    List<String> distinguishingHeaders() {
        return distinguishing()
                .flatMap(each -> examinedHeaders(each.rule).stream())
                .filter(name -> !name.equalsIgnoreCase("Cookie"))
                .toList();
    }

    private static List<String> examinedHeaders(Rule rule) {
        List<String> names = new ArrayList<>();
        for (Conditions.Condition condition : rule.conditions().list()) {
            if (condition instanceof NamedPattern named
                    && named.place() == NamedPattern.Place.HEADER) {
                names.add(named.name().pattern());
            }
        }
        return names;
    }

    private Stream<Matched> distinguishing() {
        boolean sharesHosts = find(RouteKey.SHARE_HOSTS) != null;
        return matched.stream()
                .filter(each -> {
                    Conditions conditions = each.rule.conditions();
                    return (sharesHosts ? !conditions.isEmpty() : conditions.dependOnRequest())
                            && !appliesOnlyBeforeCache(each.rule);
                });
    }

    /** Returns whether all the keys that a rule sets or lifts are in {@link #BEFORE_CACHE}. */
    private static boolean appliesOnlyBeforeCache(Rule rule) {
        List<String> names = BEFORE_CACHE.stream().map(RouteKey::name).toList();
        return !rule.keys().isEmpty()
                && names.containsAll(rule.get(RouteKey.LIFT, List.of()))
                && rule.keys().stream()
                        .allMatch(key -> key.equals(RouteKey.LIFT) || BEFORE_CACHE.contains(key));
    }

    /**
     * Returns the effective values of a key in rule order. Duplicates are removed, because a
     * request can match several paths of the same route.
     */
    <T> List<T> all(RouteKey<T> key) {
        List<Matched> deciders = deciders(key);
        if (deciders.isEmpty()) {
            return List.of();
        }
        return deciders.stream()
                .map(each -> Objects.requireNonNull(each.rule.find(key)))
                .distinct()
                .toList();
    }

    <T> @Nullable T find(RouteKey<T> key) {
        List<Matched> deciders = deciders(key);
        if (deciders.isEmpty()) {
            return isForDirectory() ? DirectorySettings.find(key) : null;
        }
        return deciders.getFirst().rule.find(key);
    }

    /**
     * Returns the rules that match literally or contribute a value, together with the keys that
     * each rule contributes.
     */
    List<Route.Applied> applied() {
        List<Route.Applied> applied = new ArrayList<>();
        Map<RouteKey<?>, Set<Matched>> byKey = new HashMap<>();
        for (Matched each : matched) {
            List<RouteKey<?>> keys = new ArrayList<>();
            for (RouteKey<?> key : each.rule.keys()) {
                if (byKey.computeIfAbsent(key, _ -> new HashSet<>(deciders(key))).contains(each)) {
                    keys.add(key);
                }
            }
            if (!keys.isEmpty() || each.match.isAtLeast(Match.LITERAL)) {
                applied.add(new Route.Applied(each.rule, List.copyOf(keys)));
            }
        }
        return List.copyOf(applied);
    }

    /**
     * Returns these rules as they apply to the URL of a static file, where a preset's key cookies
     * are harmless. As part of the key, they would keep signed-in visitors from getting the stored
     * file. A preset does not store a copy of a file for each language either.
     */
    Combination forFiles() {
        List<Matched> kept =
                matched.stream().filter(each -> !isPresetForLanguages(each.rule)).toList();
        return new Combination(kept, identityFields, /* isForFiles= */ true);
    }

    private static boolean isPresetForLanguages(Rule rule) {
        return !rule.source().preset().isEmpty()
                && rule.get(RouteKey.KEY_HEADERS, List.of()).contains(FirstLanguage.SOURCE);
    }

    CookieFilter cookieFilter() {
        List<Glob> logins = joined(RouteKey.LOGIN_COOKIES);
        var byDefault =
                logins.isEmpty() ? CookieFilter.Others.ALL : CookieFilter.Others.LIKELY_LOGINS;
        return new CookieFilter(
                keyCookies(),
                joined(RouteKey.PASS_COOKIES).stream()
                        .filter(name -> !name.pattern().equals("none"))
                        .toList(),
                logins,
                harmlessCookies(),
                ofOperator(RouteKey.PASS_COOKIES).isEmpty() ? byDefault : CookieFilter.Others.NONE);
    }

    /** Returns the cookies that do not count on this route even if they are not in its key. */
    private List<Glob> harmlessCookies() {
        if (find(RouteKey.SET_COOKIE) == SetCookie.STORE_LANGUAGE) {
            return KeyFields.ALL_LANGUAGE_COOKIES;
        }
        return isForFiles ? joined(RouteKey.KEY_COOKIES) : List.of();
    }

    KeyFields keyFields() {
        List<Rule> languages =
                matched.stream().map(Matched::rule).filter(Combination::dependsOnLanguage).toList();
        // An operator who names the header gets its whole value.
        boolean isPrecaution =
                !languages.isEmpty()
                        && languages.stream().allMatch(Combination::isPresetForLanguages);
        return new KeyFields(joined(RouteKey.KEY_HEADERS), keyCookies(), isPrecaution);
    }

    private static boolean dependsOnLanguage(Rule rule) {
        return Tokens.isAmong(FirstLanguage.SOURCE, rule.get(RouteKey.KEY_HEADERS, List.of()))
                || Tokens.isAmong(FirstLanguage.SOURCE, examinedHeaders(rule));
    }

    private List<Glob> keyCookies() {
        return isForFiles ? ofOperator(RouteKey.KEY_COOKIES) : joined(RouteKey.KEY_COOKIES);
    }

    /** Returns the entries of a cumulative list that do not come from a preset. */
    private <T> List<T> ofOperator(RouteKey<List<T>> key) {
        return deciders(key).stream()
                .filter(each -> each.rule.source().preset().isEmpty())
                .flatMap(each -> each.rule.get(key, List.of()).stream())
                .distinct()
                .toList();
    }

    private <T> List<T> joined(RouteKey<List<T>> key) {
        return all(key).stream().flatMap(List::stream).toList();
    }

    /**
     * Returns the header changes for responses with the given status. If several rules set the same
     * header, the first rule wins.
     */
    FieldChanges responseFields(int status) {
        return all(RouteKey.HEADERS).reversed().stream()
                .map(values -> FieldChanges.of(values, status))
                .reduce(FieldChanges.NONE, FieldChanges::and);
    }

    /**
     * Returns the changes to make to request headers. A configured value may be a credential, so it
     * is added only if its rule matches with certainty, and is never sent to another route's
     * origin. A value sent by the client is removed even if the rule is only a possible match,
     * because removal is the more restrictive choice.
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
        if (!isSetByAnyRule(key)) {
            return List.of();
        }
        List<Matched> deciders = new ArrayList<>();
        boolean skipsPresets = false;
        for (Matched each : matched) {
            boolean isPreset = !each.rule.source().preset().isEmpty();
            if (isPreset && skipsPresets) {
                continue;
            }
            if (sets(each, key)) {
                deciders.add(each);
            }
            boolean lifts = each.match == Match.CERTAIN && each.rule.lifts(key);
            skipsPresets |= lifts;
            if ((lifts && !isPreset) || hides(each, key)) {
                break;
            }
        }
        return deciders;
    }

    private boolean isSetByAnyRule(RouteKey<?> key) {
        for (Matched each : matched) {
            if (each.rule.has(key)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a rule keeps all later rules from setting a key. */
    private boolean hides(Matched each, RouteKey<?> key) {
        if (each.rule.equals(matched.getLast().rule)) {
            return false;
        }
        for (RouteKey<?> own : each.rule.keys()) {
            if (own.hides(key) && sets(each, own)) {
                return true;
            }
        }
        return false;
    }

    private boolean sets(Matched each, RouteKey<?> key) {
        return each.rule.has(key)
                && !(isForDirectory() && DirectorySettings.ignores(key))
                && each.match.isAtLeast(each.rule.needs(key))
                && (!key.isDestination() || mayRespond(each, key))
                && switch (key.scope()) {
                    case ANY -> true;
                    case OWN_ORIGIN ->
                            !isForOtherOrigin(each.rule) || each.rule.find(key) == SetCookie.REFUSE;
                    case OWN_ORIGIN_EVEN_FOR_SITE -> !namesOtherOrigin(each.rule);
                    case BESIDE_ORIGIN -> each.rule.equals(ofOrigin);
                };
    }

    /**
     * Returns whether a rule's destination is neither overridden by a refusal nor lifted. A lifted
     * response or redirect must not hide the origin of a later rule.
     */
    private boolean mayRespond(Matched rule, RouteKey<?> destination) {
        return refusal != null
                ? rule.equals(refusal)
                : matched.subList(0, matched.indexOf(rule)).stream()
                        .noneMatch(each ->
                                each.match == Match.CERTAIN && each.rule.lifts(destination));
    }

    /**
     * Returns whether a rule belongs to a route whose origins differ from the origins that will
     * receive this request. Settings from a preset belong to the route that uses the preset.
     */
    private boolean isForOtherOrigin(Rule rule) {
        return !rule.source().isSite() && namesOtherOrigin(rule);
    }

    private boolean namesOtherOrigin(Rule rule) {
        List<OriginAddress> own = owner(rule).find(RouteKey.ORIGIN);
        return own != null && (ofOrigin == null || !own.equals(ofOrigin.find(RouteKey.ORIGIN)));
    }

    /**
     * If the rule comes from a preset, returns the earlier rule that selected the preset.
     * Otherwise, returns the rule itself.
     */
    private Rule owner(Rule rule) {
        for (int index = 1; index < matched.size() && !rule.source().preset().isEmpty(); index++) {
            if (matched.get(index).rule.equals(rule)) {
                return matched.get(index - 1).rule;
            }
        }
        return rule;
    }
}
