package io.neurocache.edge.model.config;

import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One entry of origins.yaml, or of a preset: which requests it is for, and the keys that it sets.
 * The rules that match a request combine to its {@link Route}.
 */
public final class Rule {
    private final Glob pattern;
    private final Conditions conditions;
    private final Source source;
    private final Map<RouteKey<?>, Object> values;

    /** Whether its restrictions end at its path, instead of covering everything below it. */
    private final boolean isExact;

    /** Whether it has a key that also counts for other spellings of the path. */
    private final boolean restricts;

    /** Whether it has a key that only counts if all readings of the path match. */
    private final boolean opens;

    /**
     * Where a rule is defined.
     *
     * @param line in origins.yaml, counted from 1; 0 if it is unknown
     * @param preset the name of the preset that this line selects; empty for a rule of the file
     * @param isSite whether the rule has the keys of a whole site
     */
    public record Source(int line, String preset, boolean isSite) {
        /** Not in a file. */
        public static final Source NONE = new Source(0, "", false);
    }

    /**
     * Creates a rule without keys.
     *
     * @param pattern for the path, or for the {@code {key}} of {@code /cache/{key}}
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
        this.restricts = keys().stream().anyMatch(this::isRestriction);
        this.opens =
                has(RouteKey.REQUEST_HEADERS)
                        || has(RouteKey.ORIGIN)
                        || keys().stream().anyMatch(key -> needs(key) == Match.CERTAIN);
    }

    /** Returns a copy that sets a key. The value must be in the range of the key. */
    public <T> Rule with(RouteKey<T> key, T value) {
        Map<RouteKey<?>, Object> more = new LinkedHashMap<>(values);
        more.put(key, value);
        return new Rule(pattern, conditions, source, more, isExact);
    }

    /** Returns a copy that only applies to requests that also meet these conditions. */
    public Rule when(Conditions more) {
        return new Rule(pattern, conditions.and(more), source, values, isExact);
    }

    /** Returns a copy whose restrictions do not cover the paths below its own. */
    public Rule exact() {
        return new Rule(pattern, conditions, source, values, true);
    }

    public boolean isExact() {
        return isExact;
    }

    /** Returns a copy with the keys of a mapping, to which it adds the errors of their values. */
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

    public Glob pattern() {
        return pattern;
    }

    public Conditions conditions() {
        return conditions;
    }

    public Source source() {
        return source;
    }

    /** Returns the keys that it sets, in the order of the file. */
    public List<RouteKey<?>> keys() {
        return List.copyOf(values.keySet());
    }

    public boolean has(RouteKey<?> key) {
        return values.containsKey(key);
    }

    @SuppressWarnings("unchecked") // Each value was stored under the key of its type.
    public <T> @Nullable T find(RouteKey<T> key) {
        return (T) values.get(key);
    }

    public <T> T get(RouteKey<T> key, T otherwise) {
        return Objects.requireNonNullElse(find(key), otherwise);
    }

    /** Returns which requests it is for, and some of its keys, as one line without secrets. */
    public String describe(Collection<RouteKey<?>> keys) {
        return this
                + (source.preset.isEmpty() ? "" : " (preset " + source.preset + ")")
                + (keys.isEmpty() ? "" : ": ")
                + keys.stream()
                        .map(key -> key.name() + " " + show(key))
                        .collect(Collectors.joining("; "));
    }

    /** Returns the value of a key that it sets, as text without secrets. */
    public <T> String show(RouteKey<T> key) {
        return key.show(Objects.requireNonNull(find(key)));
    }

    /**
     * Returns whether it sets a key to a value that restricts something. Such a value also applies
     * to other spellings of the path and, unless the rule is exact, to the paths below it.
     */
    public boolean isRestriction(RouteKey<?> key) {
        return needs(key) == Match.POSSIBLE;
    }

    /** Returns how surely it must match for a key that it sets to count. */
    <T> Match needs(RouteKey<T> key) {
        T value = find(key);
        return value == null ? Match.NONE : key.needs(value);
    }

    /**
     * Returns how surely it matches a request. Only examines the readings that its keys depend on.
     *
     * @param host normalized; empty for an object under /cache/
     */
    Match match(String host, UrlPath path, RequestHead request) {
        Match ofPath = matchPath(path);
        if (ofPath == Match.NONE) {
            return Match.NONE;
        }
        Match match = ofPath.and(conditions.match(host, request));
        return match == Match.POSSIBLE && !restricts ? Match.NONE : match;
    }

    /** Returns whether it restricts something in a folder, but not the folder itself. */
    boolean isBelow(String host, UrlPath folder, RequestHead request) {
        return restricts
                && matchPath(folder) == Match.NONE
                && pattern.matchesAsFolder(folder)
                && conditions.match(host, request) != Match.NONE;
    }

    private Match matchPath(UrlPath path) {
        boolean isPossible =
                restricts
                        && (isExact
                                ? pattern.matchesAnyReading(path)
                                : pattern.coversAnyReading(path));
        // Without escapes, the loose match includes the literal one. That saves most hits a pass.
        boolean isExcluded = restricts && !isPossible && path.target().indexOf('%') < 0;
        if (isExcluded || !pattern.matches(path.literal())) {
            return isPossible ? Match.POSSIBLE : Match.NONE;
        }
        return !opens || pattern.matchesEveryReading(path) ? Match.CERTAIN : Match.LITERAL;
    }

    /** Returns whether it surely matches every request that another rule matches. */
    public boolean covers(Rule other) {
        return conditions.covers(other.conditions) && pattern.covers(other.pattern);
    }

    /**
     * Returns whether a key of a later rule has no effect on what this one sets: this one has
     * decided the same already, or the key tries to lift it.
     */
    public boolean hides(Rule later, RouteKey<?> key) {
        return values.keySet().stream()
                .anyMatch(own -> key.equals(RouteKey.LIFT) ? later.lifts(own) : own.hides(key));
    }

    /** Returns whether it responds with an error. */
    boolean refuses() {
        return needs(RouteKey.RESPOND) == Match.POSSIBLE;
    }

    /** Returns whether it keeps later rules from setting a key. */
    public boolean lifts(RouteKey<?> key) {
        return get(RouteKey.LIFT, List.of()).contains(key.name());
    }

    /** Returns its pattern and conditions, without secrets. */
    @Override
    public String toString() {
        return pattern
                + (isExact ? ", exact" : "")
                + (conditions.isEmpty() ? "" : ", " + conditions);
    }
}
