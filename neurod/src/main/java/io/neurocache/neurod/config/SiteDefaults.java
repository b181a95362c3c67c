package io.neurocache.neurod.config;

import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.FixedResponse;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The top-level {@code defaults} of origins.yaml, which hold the settings of all sites.
 *
 * <p>A setting with a single value acts as if it were written in each site that neither sets nor
 * lifts it, and so takes precedence over a preset. The settings that add up, such as {@code deny},
 * form one more rule after all of a site's others. The routes come after a site's own routes,
 * except for those that refuse requests.
 */
final class SiteDefaults {
    /// The top-level `defaults` holds settings and routes for every site. A site's own value
    /// replaces a default, but access settings and headers [add up](#how-rules-combine), so a site
    /// needs `lift` to be exempt from one. A `rate-limit` counts the requests to all sites
    /// together.
    ///
    /// The routes up to the last one that responds with an error come before each site's own
    /// routes, and the rest come after them. `lift: respond` exempts from such an error. An
    /// `origin` and its settings, a `redirect`, a `respond` and a `rewrite` can be defaults only
    /// inside a route.
    static final String KEY = "defaults";

    /** These keys describe one origin or one site, so they would have no effect here. */
    private static final List<String> OF_ONE_SITE =
            Stream.concat(
                            RouteKey.all().stream()
                                    .filter(key ->
                                            key.isDestination()
                                                    || key.scope() == RouteKey.Scope.BESIDE_ORIGIN)
                                    .map(RouteKey::name),
                            Stream.of("s3-credentials", "rewrite", "name", "lift"))
                    .toList();

    private static final List<String> KEYS =
            RuleReader.keys("preset", "http", "cert", "key", "client-ca", "observe", "routes");

    private final SiteFiles files;
    private final @Nullable YamlMapping mapping;
    private final Rule settings;
    private final List<Rule> routes = new ArrayList<>();

    /** The settings that lack a file which protects the sites, with "routes" for all routes. */
    private final Set<String> unprotected = new HashSet<>();

    /** Reads the defaults of a file, which need not have any. */
    SiteDefaults(YamlMapping file, RuleReader reader) {
        files = file.errors.files;
        files.startSite("every site that uses the defaults");
        mapping = file.mapping(KEY, KEYS);
        Rule empty = siteRule(file.line(KEY));
        if (mapping == null) {
            settings = empty;
        } else {
            rejectKeysOfOneSite(mapping);
            settings = mapping.isValid() ? reader.read(mapping, empty) : empty;
            unprotected.addAll(files.takeLackingKeys());
            routes.addAll(
                    reader.routes(mapping, route -> new Rule.Source(route.line(), "", false)));
            if (!files.takeLackingKeys().isEmpty()) {
                unprotected.add("routes");
            }
            if (mapping.isValid()) {
                // Every site has a destination, which its routes may inherit.
                Rule anySite = settings.with(RouteKey.RESPOND, new FixedResponse(200, ""));
                RuleReader.checkEffects(
                        Stream.concat(routes.stream(), Stream.of(anySite)).toList(), mapping);
            }
        }
    }

    private static void rejectKeysOfOneSite(YamlMapping defaults) {
        for (String key : defaults.names()) {
            if (OF_ONE_SITE.contains(key)) {
                defaults.addAtKey(
                        key,
                        "\"%s\" cannot be a default; set it on a site, or in a route of the defaults (with neuroctl site set --all, add --path '/**')"
                                .formatted(key));
            }
        }
    }

    /** Returns the rule into which a site's own settings are read. */
    Rule base(int line) {
        Rule empty = siteRule(line);
        return settings.has(RouteKey.COMPRESS) ? empty : empty.with(RouteKey.COMPRESS, true);
    }

    private static Rule siteRule(int line) {
        return new Rule(RuleReader.EVERYTHING, Conditions.NONE, new Rule.Source(line, "", true));
    }

    /** Returns the mapping that decides a site's {@code preset}, {@code http} or certificates. */
    YamlMapping sourceOf(String key, YamlMapping site) {
        return mapping == null || site.has(key) || !mapping.has(key) ? site : mapping;
    }

    /** Returns a site's own rule with the single values that it inherits. */
    Rule inherited(Rule site) {
        Rule merged = site;
        for (RouteKey<?> key : settings.keys()) {
            if (!addsUp(key) && !site.hides(settings, key) && !site.lifts(key)) {
                merged = copied(key, merged);
            }
        }
        return merged;
    }

    private boolean addsUp(RouteKey<?> key) {
        return !settings.hides(settings, key);
    }

    private <T> Rule copied(RouteKey<T> key, Rule into) {
        return into.with(key, Objects.requireNonNull(settings.find(key)));
    }

    /**
     * Adds the remaining rules to those of the current site, and checks that the site's own take
     * effect.
     *
     * @param ownRoutes how many of the first rules are the site's own routes
     */
    void complete(List<Rule> rules, int ownRoutes, YamlMapping site) {
        Optional<Rule> own = rules.stream().filter(rule -> rule.source().isSite()).findFirst();
        boolean isSite = own.isPresent();
        Rule last = siteRule(settings.source().line());
        for (RouteKey<?> key : settings.keys()) {
            last = addsUp(key) || !isSite ? copied(key, last) : last;
        }
        if (!last.keys().isEmpty()) {
            checkUploads(rules, site);
            rules.add(last);
        }
        // A site's route may override one of these routes, so they take no part in the check.
        RuleReader.checkEffects(rules, site);
        addRoutes(rules, ownRoutes, own.orElse(last));
        List<String> lifted = own.orElse(last).get(RouteKey.LIFT, List.of());
        if (!files.takeLackingKeys().isEmpty() || !lifted.containsAll(unprotected)) {
            rules.addFirst(SiteFiles.REFUSAL);
        }
    }

    /**
     * Adds the routes in their order. Those up to the last refusal go first, so that a site's route
     * opens what they refuse only if it says so with {@code lift}.
     */
    private void addRoutes(List<Rule> rules, int ownRoutes, Rule site) {
        List<Rule> added = new ArrayList<>(routes);
        if (site.lifts(RouteKey.RESPOND)) {
            added.removeIf(SiteDefaults::refuses);
        } else if (refuses(site)) {
            added.removeIf(route ->
                    route.lifts(RouteKey.RESPOND)
                            || route.keys().stream().anyMatch(RouteKey::isDestination));
        }
        int first = added.size();
        while (first > 0 && !refuses(added.get(first - 1))) {
            first--;
        }
        List<Rule> exemptions = first == 0 ? List.of() : exemptions(rules.subList(0, ownRoutes));
        rules.addAll(ownRoutes, added.subList(first, added.size()));
        rules.addAll(0, added.subList(0, first));
        rules.addAll(0, exemptions);
    }

    private static boolean refuses(Rule rule) {
        return rule.isRestriction(RouteKey.RESPOND);
    }

    /** Repeats each {@code lift: respond} that does not have to yield to the site's own routes. */
    private static List<Rule> exemptions(List<Rule> ownRoutes) {
        return ownRoutes.stream()
                .takeWhile(route -> !route.has(RouteKey.RESPOND))
                .filter(route -> route.lifts(RouteKey.RESPOND))
                .map(route ->
                        new Rule(route.pattern(), route.conditions(), route.source())
                                .with(RouteKey.LIFT, List.of(RouteKey.RESPOND.name())))
                .toList();
    }

    /** The lowest {@code max-upload} applies, which a site with a higher one does not expect. */
    private void checkUploads(List<Rule> rules, YamlMapping site) {
        long limit = settings.get(RouteKey.MAX_UPLOAD, Long.MAX_VALUE);
        for (Rule rule : rules) {
            if (rule.source().isSite()
                    && rule.get(RouteKey.MAX_UPLOAD, 0L) > limit
                    && !rule.lifts(RouteKey.MAX_UPLOAD)) {
                site.addAtRule(
                        rule,
                        "the site's max-upload is never reached because the defaults set a lower"
                                + " limit; add \"lift: max-upload\" to the site");
            }
        }
    }
}
