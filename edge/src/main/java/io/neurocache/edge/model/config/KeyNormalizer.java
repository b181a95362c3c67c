package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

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
     * @param names the pattern, which may match a parameter name either as it was sent or after
     *     percent-decoding. A space and a plus sign match each other.
     */
    public record Parameters(Glob names, boolean areIgnored) {
        /**
         * Parses a pattern for parameter names. A leading {@code !} means that matching parameters
         * are kept.
         */
        public static Parameters parse(String text) {
            boolean areIgnored = !text.startsWith("!");
            return new Parameters(Glob.ofText(areIgnored ? text : text.substring(1)), areIgnored);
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
            if (start < end && !isIgnored(target, start, end)) {
                kept.add(target.substring(start, end));
            }
        }
        if (sortsQuery) {
            kept = sortedByName(kept);
        }
        String path = target.substring(0, mark);
        return kept.isEmpty() ? path : path + '?' + String.join("&", kept);
    }

    private boolean isIgnored(String target, int start, int end) {
        String name = target.substring(start, Tokens.indexOf(target, '=', start, end));
        List<String> spellings = spellings(name);
        for (int index = parameters.size() - 1; index >= 0; index--) {
            Parameters entry = parameters.get(index);
            for (String spelling : spellings) {
                if (entry.names().matches(spelling)) {
                    return entry.areIgnored();
                }
            }
        }
        return false;
    }

    /**
     * Returns the spellings of a parameter name that a pattern may match. Purges treat a space and
     * a plus sign as the same character, so patterns must do so too.
     */
    private static List<String> spellings(String name) {
        if (name.indexOf('%') < 0 && name.indexOf('+') < 0 && name.indexOf(' ') < 0) {
            return List.of(name);
        }
        String decoded = UrlPath.decoded(name);
        return Stream.of(name, decoded, decoded.replace('+', ' '), decoded.replace(' ', '+'))
                .distinct()
                .toList();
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
     * Returns the name by which a parameter is sorted. All encodings of a URL must end up in the
     * same order, or a purge of one would miss the others.
     */
    private static String decodedName(String parameter) {
        return UrlPath.decoded(name(parameter)).replace(' ', '+');
    }

    static String name(String parameter) {
        return parameter.substring(0, Tokens.indexOf(parameter, '=', 0, parameter.length()));
    }
}
