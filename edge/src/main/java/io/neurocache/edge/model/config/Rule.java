package io.neurocache.edge.model.config;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.Directory;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import java.net.InetAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A single entry in origins.yaml or in a preset. A rule specifies which requests it applies to and
 * which settings ({@linkplain RouteKey keys}) it sets. All rules that match a request are combined
 * into that request's {@link Route}. Rules are immutable.
 */
public final class Rule {
    private final Glob pattern;
    private final Conditions conditions;
    private final Source source;
    private final Map<RouteKey<?>, Object> values;
    private final List<RouteKey<?>> keys;

    /**
     * Whether this rule's restrictions apply only to its own path, and not to the paths below it.
     */
    private final boolean isExact;

    /** Whether this rule has a restriction, which also applies to equivalent forms of the path. */
    private final boolean restricts;

    /**
     * Whether this rule has a setting that applies only if every interpretation of the path
     * matches.
     */
    private final boolean opens;

    private final @Nullable Redirect redirect;

    /**
     * The place where a rule is defined.
     *
     * @param line the one-based line number in origins.yaml, or 0 if it is unknown
     * @param preset the name of the preset that the rule comes from, or an empty string if the rule
     *     is written directly in the file
     * @param isSite whether the rule holds the top-level settings of a site
     * @param isRecognized whether the node added the rule because it recognized the application.
     *     Such a rule applies only to the site's own origin.
     * @param marks the marks of the preset's application, or null if the preset provides none
     */
    public record Source(
            int line,
            String preset,
            boolean isSite,
            boolean isRecognized,
            @Nullable ApplicationMarks marks) {
        /** The source of a rule that was not read from a file. */
        public static final Source NONE = new Source(0, "", false);

        /** Creates the source of a rule that the operator has configured. */
        public Source(int line, String preset, boolean isSite) {
            this(line, preset, isSite, false, null);
        }

        /** Returns the source of the rules for a recognized application. */
        public static Source recognized(String preset) {
            return new Source(0, preset, false, true, null);
        }

        /** Returns a copy of this source with the marks that its preset provides. */
        public Source with(@Nullable ApplicationMarks provided) {
            return new Source(line, preset, isSite, isRecognized, provided);
        }
    }

    /**
     * Creates a rule that has no settings yet.
     *
     * @param pattern the pattern for the request path, or for the {@code {key}} in {@code
     *     /cache/{key}}
     */
    public Rule(Glob pattern, Conditions conditions, Source source) {
        this(pattern, conditions, source, Map.of(), false);
    }

    private Rule(
            Glob pattern,
            Conditions conditions,
            Source source,
            Map<RouteKey<?>, Object> values,
            boolean isExact) {
        this.isExact = isExact;
        this.pattern = pattern;
        this.conditions = conditions;
        this.source = source;
        this.values = values;
        this.keys = List.copyOf(values.keySet());
        this.redirect = find(RouteKey.REDIRECT);
        this.restricts = keys().stream().anyMatch(this::isRestriction);
        this.opens =
                has(RouteKey.REQUEST_HEADERS)
                        || has(RouteKey.ORIGIN)
                        || keys().stream().anyMatch(key -> needs(key) == Match.CERTAIN);
    }

    /**
     * Returns a copy of this rule with the given setting. The caller must ensure that the value is
     * within the setting's range.
     */
    public <T> Rule with(RouteKey<T> key, T value) {
        Map<RouteKey<?>, Object> more = new LinkedHashMap<>(values);
        more.put(key, value);
        return new Rule(pattern, conditions, source, more, isExact);
    }

    /** Returns a copy of this rule that also requires the given conditions. */
    public Rule when(Conditions more) {
        return new Rule(pattern, conditions.and(more), source, values, isExact);
    }

    /** Returns a copy of this rule whose restrictions do not extend to subpaths. */
    public Rule exact() {
        return new Rule(pattern, conditions, source, values, true);
    }

    /** Returns a copy of this rule that is defined in another place. */
    public Rule from(Source place) {
        return new Rule(pattern, conditions, place, values, isExact);
    }

    public boolean isExact() {
        return isExact;
    }

    /**
     * Returns a copy of this rule with the settings read from a configuration mapping. Invalid
     * values are reported as errors on the mapping.
     */
    public Rule withKeysOf(Mapping mapping) {
        Map<RouteKey<?>, Object> more = new LinkedHashMap<>(values);
        for (String name : mapping.names()) {
            for (RouteKey<?> key : RouteKey.all()) {
                Object value = key.name().equals(name) ? key.read(mapping, pattern) : null;
                if (value != null) {
                    more.put(key, value);
                }
            }
        }
        return new Rule(pattern, conditions, source, more, isExact);
    }

    /** Returns the directory that this rule names as its origin, or null if it names none. */
    public @Nullable Directory directory() {
        List<OriginAddress> origins = get(RouteKey.ORIGIN, List.of());
        return origins.isEmpty() ? null : origins.getFirst().directory();
    }

    /** Returns whether this rule names a bucket or a directory as its origin. */
    public boolean hasFileOrigin() {
        return has(RouteKey.S3) || directory() != null;
    }

    public Glob pattern() {
        return pattern;
    }

    public Conditions conditions() {
        return conditions;
    }

    public Source source() {
        return source;
    }

    /** Returns the keys that this rule sets, in the order in which they appear in the file. */
    public List<RouteKey<?>> keys() {
        return keys;
    }

    /** Returns whether this rule sets the given key. */
    public boolean has(RouteKey<?> key) {
        return values.containsKey(key);
    }

    /** Returns this rule's value for a key, or null if the rule does not set it. */
    @SuppressWarnings("unchecked") // The value stored for a key always has that key's type.
    public <T> @Nullable T find(RouteKey<T> key) {
        return (T) values.get(key);
    }

    /** Returns this rule's value for a key, or {@code otherwise} if the rule does not set it. */
    public <T> T get(RouteKey<T> key, T otherwise) {
        return Objects.requireNonNullElse(find(key), otherwise);
    }

    /**
     * Describes this rule's pattern, its conditions and the given settings on one line, with any
     * secrets hidden.
     */
    public String describe(Collection<RouteKey<?>> keys) {
        String kind = source.isRecognized ? " (recognized preset " : " (preset ";
        return this
                + (source.preset.isEmpty() ? "" : kind + source.preset + ")")
                + (keys.isEmpty() ? "" : ": ")
                + keys.stream()
                        .map(key -> key.name() + " " + show(key))
                        .collect(Collectors.joining("; "));
    }

    /** Formats this rule's value for a key, with any secrets hidden. The rule must set that key. */
    public <T> String show(RouteKey<T> key) {
        return key.show(Objects.requireNonNull(find(key)));
    }

    /**
     * Returns whether this rule's value for a key is a restriction. A restriction also applies to
     * equivalent forms of the path and, unless the rule is exact, to all subpaths.
     */
    public boolean isRestriction(RouteKey<?> key) {
        return needs(key) == Match.POSSIBLE;
    }

    /**
     * Returns the degree of certainty with which this rule must match for its value of the given
     * key to apply.
     */
    <T> Match needs(RouteKey<T> key) {
        T value = find(key);
        return value == null ? Match.NONE : key.needs(value);
    }

    /**
     * Returns the degree of certainty with which this rule matches a request. Alternative
     * interpretations of the path are examined only if one of the rule's settings depends on them.
     *
     * @param host the normalized host, or an empty string for an object under /cache/
     */
    Match match(String host, UrlPath path, RequestHead request, @Nullable InetAddress client) {
        Match ofPath = matchPath(path);
        if (ofPath == Match.NONE) {
            return Match.NONE;
        }
        Match match = ofPath.and(conditions.match(host, request, client));
        if (redirect != null && redirect.change().leadsBack(request.authority(), path.target())) {
            // Skip a redirect that would loop, but keep the rule's restrictions.
            match = match.and(Match.POSSIBLE);
        }
        return match == Match.POSSIBLE && !restricts ? Match.NONE : match;
    }

    /**
     * Returns whether this rule restricts a path inside the given directory without matching the
     * directory itself.
     */
    boolean isBelow(
            String host, UrlPath folder, RequestHead request, @Nullable InetAddress client) {
        return restricts
                && matchPath(folder) == Match.NONE
                && pattern.matchesAsFolder(folder)
                && conditions.match(host, request, client) != Match.NONE;
    }

    private Match matchPath(UrlPath path) {
        boolean isPossible =
                restricts
                        && (isExact
                                ? pattern.matchesAnyReading(path)
                                : pattern.coversAnyReading(path));
        // If the path has no percent-escapes and the loose match failed, the literal match would
        // fail too. Skipping the literal match saves a pass over the path on most requests.
        boolean isExcluded = restricts && !isPossible && path.target().indexOf('%') < 0;
        if (isExcluded || !pattern.matches(path.literal())) {
            return isPossible ? Match.POSSIBLE : Match.NONE;
        }
        return !opens || pattern.matchesEveryReading(path) ? Match.CERTAIN : Match.LITERAL;
    }

    /**
     * Returns whether this rule is guaranteed to match every request that the other rule matches.
     */
    public boolean covers(Rule other) {
        return conditions.covers(other.conditions) && pattern.covers(other.pattern);
    }

    /**
     * Returns whether this rule prevents a key in a later rule from taking effect. That happens if
     * this rule already determines the same setting, or if the key is a {@code lift} that tries to
     * remove one of this rule's settings.
     */
    public boolean hides(Rule later, RouteKey<?> key) {
        return values.keySet().stream()
                .anyMatch(own -> key.equals(RouteKey.LIFT) ? later.lifts(own) : own.hides(key));
    }

    /** Returns whether any of this rule's settings is a {@linkplain #isRestriction restriction}. */
    boolean restricts() {
        return restricts;
    }

    /** Returns whether this rule is one of a site's routes, and sets nothing but a redirect. */
    boolean onlyRedirects() {
        return redirect != null && keys.size() == 1 && !source.isSite;
    }

    /**
     * Returns a hash of this rule's pattern, conditions and settings. A preset's name stands for
     * its settings, except for the list that the operator can extend.
     */
    int revision() {
        List<RouteKey<?>> shown =
                source.preset.isEmpty()
                        ? keys
                        : keys.stream().filter(RouteKey.IGNORE_QUERY::equals).toList();
        return describe(shown).hashCode();
    }

    /** Returns whether this rule responds with an error status. */
    boolean refuses() {
        return needs(RouteKey.RESPOND) == Match.POSSIBLE;
    }

    /**
     * Returns whether this rule lists a key under {@code lift}, which prevents later rules from
     * setting that key.
     */
    public boolean lifts(RouteKey<?> key) {
        return get(RouteKey.LIFT, List.of()).contains(key.name());
    }

    /** Returns this rule's pattern and conditions, with any secrets hidden. */
    @Override
    public String toString() {
        return pattern
                + (isExact ? ", exact" : "")
                + (conditions.isEmpty() ? "" : ", " + conditions);
    }
}
