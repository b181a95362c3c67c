package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.TrackingParameters;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines which parts of a URL go into the cache key. Any parts that are left out of the key are
 * also removed from the request to the origin, so that they cannot be used to poison the cache.
 *
 * @param parameters up to {@link #MAX_PARAMETERS} patterns that select the query parameters to
 *     ignore. The last matching pattern wins.
 * @param sortsQuery whether query parameters are sorted by name
 * @param host the host under which all hosts of a site share their cache entries, or an empty
 *     string if each host is cached separately
 */
public record KeyNormalizer(List<Parameters> parameters, boolean sortsQuery, String host) {
    public static final int MAX_PARAMETERS = 64;

    /** The parameters that presets and buckets ignore by default. */
    public static final List<Parameters> TRACKING =
            TrackingParameters.PATTERNS.stream().map(Parameters::parse).toList();

    /** The normalizer that leaves URLs unchanged. */
    public static final KeyNormalizer NONE = new KeyNormalizer(List.of(), false, "");

    public KeyNormalizer {
        parameters = List.copyOf(parameters);
        Check.argument(
                parameters.size() <= MAX_PARAMETERS,
                "ignore-query must not have more than " + MAX_PARAMETERS + " entries");
    }

    /**
     * A pattern that marks query parameters as ignored, or exempts them from being ignored.
     *
     * @param names the pattern, as compiled by {@link Glob#ofParameter}
     */
    public record Parameters(Glob names, boolean areIgnored) {
        /**
         * Parses a pattern for parameter names. A leading {@code !} means that matching parameters
         * are kept.
         */
        public static Parameters parse(String text) {
            boolean areIgnored = !text.startsWith("!");
            return new Parameters(
                    Glob.ofParameter(areIgnored ? text : text.substring(1)), areIgnored);
        }

        static Optional<Flaw> flaw(String text) {
            return NameKind.PARAMETER.find(parse(text).names.pattern());
        }

        @Override
        public String toString() {
            return areIgnored ? names.toString() : "!" + names;
        }
    }

    /** Returns the host to use in the cache key. */
    String host(String authority) {
        return host.isEmpty() ? authority : host;
    }

    boolean changesQuery() {
        return sortsQuery || !parameters.isEmpty();
    }

    /** Returns the path and query to use in the cache key. */
    String target(String target) {
        int mark = target.indexOf('?');
        if (mark < 0 || !changesQuery()) {
            return target;
        }
        List<String> kept = new ArrayList<>();
        int end;
        for (int start = mark + 1; start < target.length(); start = end + 1) {
            end = Tokens.indexOf(target, '&', start, target.length());
            String parameter = target.substring(start, end);
            if (!parameter.isEmpty() && !isIgnored(parameter)) {
                kept.add(parameter);
            }
        }
        if (sortsQuery) {
            kept = sortedByName(kept);
        }
        String path = target.substring(0, mark);
        return kept.isEmpty() ? path : path + '?' + String.join("&", kept);
    }

    private boolean isIgnored(String parameter) {
        String name = decodedName(parameter);
        for (Parameters entry : parameters.reversed()) {
            if (entry.names().matches(name)) {
                return entry.areIgnored();
            }
        }
        return false;
    }

    /** Sorts parameters by name. Parameters with the same name keep their order. */
    private static List<String> sortedByName(List<String> parameters) {
        return parameters.stream()
                .map(parameter -> Map.entry(decodedName(parameter), parameter))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * Returns the name by which a parameter is matched and sorted. All encodings of a URL must keep
     * the same parameters in the same order, or a purge of one would miss the others.
     */
    private static String decodedName(String parameter) {
        return UrlPath.decoded(name(parameter)).replace(' ', '+');
    }

    static String name(String parameter) {
        return parameter.substring(0, Tokens.indexOf(parameter, '=', 0, parameter.length()));
    }
}
