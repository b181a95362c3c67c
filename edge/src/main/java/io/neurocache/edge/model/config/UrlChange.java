package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;

/**
 * Replaces the path of a request, or only its literal start.
 *
 * @param start the start of the path that is replaced, decoded and with its leading slash;
 *     everything if the rest is not kept
 * @param to the replacement: a path or, for redirects, a URL
 * @param keepsRest whether the rest of the path and the query follow the replacement
 */
public record UrlChange(String start, String to, boolean keepsRest) {
    private static final String REST = "**";

    /**
     * Creates the change for a route. {@code **} at the end of the new path is replaced by what the
     * {@code **} at the end of the route's path matched, and for the query.
     *
     * @throws IllegalArgumentException when either path has other wildcards
     */
    public static UrlChange of(Glob path, String to) {
        Check.argument(
                to.matches("[^*{}\\\\]*(\\*\\*)?"),
                "the only wildcard is ** at the end, as in /new/**");
        if (!to.endsWith(REST)) {
            return new UrlChange("", to, false);
        }
        String pattern = path.pattern();
        String literal = pattern.startsWith("/") ? pattern.substring(1) : pattern;
        boolean endsOpen = literal.endsWith(REST);
        literal = endsOpen ? literal.substring(0, literal.length() - REST.length()) : literal;
        Check.argument(
                endsOpen && literal.chars().noneMatch(c -> "*?[]{}\\".indexOf(c) >= 0),
                "** stands for what ** in the path matched, so the path must end in ** and have"
                        + " no other wildcards");
        String start = "/" + UrlPath.decoded(literal);
        String newStart = to.substring(0, to.length() - REST.length());
        // Otherwise clients could continue a host name, or make a dot segment of /old../x.
        if (newStart.matches("https?://[^/?]*")
                || (newStart.endsWith("/") && !start.endsWith("/"))) {
            throw new IllegalArgumentException("** must follow a slash both here and in the path");
        }
        return new UrlChange(start, newStart, true);
    }

    /** Creates the change of a path on its way to the origin, like {@link #of}. */
    static UrlChange ofRewrite(Glob path, String to) {
        Check.argument(
                to.startsWith("/") && Tokens.isTarget(to) && to.indexOf('#') < 0,
                "must be a path, such as /new/**");
        return of(path, to);
    }

    /** Returns the new path and query, or URL, for a request that the route matched. */
    public String apply(String target) {
        return keepsRest ? to + UrlPath.after(start, target) : to;
    }

    /** Returns whether a path has the start that is replaced. */
    boolean covers(String target) {
        return keepsRest && ("/" + UrlPath.of(target).literal()).startsWith(start);
    }

    /** Returns whether the old path follows from the new one. */
    boolean isReversible() {
        return keepsRest && to.indexOf('?') < 0;
    }

    /** Returns the start as it is written in URLs. */
    String encodedStart() {
        return UrlPath.escaped(start, '%', " \"#%<>?");
    }

    @Override
    public String toString() {
        return keepsRest ? to + REST : to;
    }
}
