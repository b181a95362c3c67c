package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.glob.Glob;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides which parts of a URL select the stored response. The origin gets the same URL without the
 * other parts, so that they cannot change what others get (cache poisoning).
 *
 * @param parameters which parameters of the query are ignored: the last match counts. At most
 *     {@link #MAX_PARAMETERS}
 * @param sortsQuery whether the order of parameters with different names is ignored
 * @param host the host whose pages requests for all hosts of a site share; empty if each host has
 *     its own
 */
public record KeyNormalizer(List<Parameters> parameters, boolean sortsQuery, String host) {
    public static final int MAX_PARAMETERS = 64;

    /** The whole URL counts. */
    public static final KeyNormalizer NONE = new KeyNormalizer(List.of(), false, "");

    public KeyNormalizer {
        parameters = List.copyOf(parameters);
        Check.argument(
                parameters.size() <= MAX_PARAMETERS,
                "ignore-query may have at most " + MAX_PARAMETERS + " entries");
    }

    /**
     * Parameters that are ignored, or are exceptions from that.
     *
     * @param names matches their names as in the URL, without decoding them
     */
    public record Parameters(Glob names, boolean areIgnored) {
        /** Parses a pattern of names; an exclamation mark before it makes it an exception. */
        public static Parameters parse(String text) {
            boolean areIgnored = !text.startsWith("!");
            return new Parameters(Glob.ofText(areIgnored ? text : text.substring(1)), areIgnored);
        }

        @Override
        public String toString() {
            return areIgnored ? names.toString() : "!" + names;
        }
    }

    /** Returns the host that selects the stored response. */
    String host(String authority) {
        return host.isEmpty() ? authority : host;
    }

    boolean changesQuery() {
        return sortsQuery || !parameters.isEmpty();
    }

    /** Returns the path and query that select the stored response. */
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
            kept.sort(Comparator.comparing(KeyNormalizer::name));
        }
        String path = target.substring(0, mark);
        return kept.isEmpty() ? path : path + '?' + String.join("&", kept);
    }

    private boolean isIgnored(String target, int start, int end) {
        int nameEnd = Tokens.indexOf(target, '=', start, end);
        for (int index = parameters.size() - 1; index >= 0; index--) {
            Parameters entry = parameters.get(index);
            if (entry.names().matches(target, start, nameEnd)) {
                return entry.areIgnored();
            }
        }
        return false;
    }

    static String name(String parameter) {
        return parameter.substring(0, Tokens.indexOf(parameter, '=', 0, parameter.length()));
    }
}
