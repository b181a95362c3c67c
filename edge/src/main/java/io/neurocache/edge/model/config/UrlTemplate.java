package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.glob.GlobParts;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The target of a rewrite or redirect that is assembled from parts of the requested path. {@code
 * $1} to {@code $9} stand for the wildcards of the route's path, in order. If the path contains
 * exactly one {@code **}, the target may also refer to that wildcard as {@code **}.
 *
 * <p>The client chooses the parts, so this class ensures that they cannot change the host, escape
 * from a directory or set a query parameter. Instances are immutable.
 */
public final class UrlTemplate {
    /**
     * Matches a placeholder, or an escaped dollar sign so that it is not mistaken for the start of
     * a placeholder.
     */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\$|\\$[1-9]|\\*\\*");

    private static final Pattern SERVER = Pattern.compile("https?://[^/?#]*+");
    private static final Pattern QUERY_SYNTAX = Pattern.compile("[&;=+]");

    private final Glob path;
    private final GlobParts wildcards;

    /** The scheme and authority, or an empty string if the target is a path. */
    private final String server;

    /** The text before, between and after the placeholders. */
    private final List<String> literals = new ArrayList<>();

    /** The index of the wildcard that each placeholder refers to. */
    private final List<Integer> indexes = new ArrayList<>();

    UrlTemplate(Glob path, String to) {
        this.path = path;
        this.wildcards = new GlobParts(path);
        Matcher absolute = SERVER.matcher(to);
        this.server = absolute.lookingAt() ? absolute.group() : "";
        Check.argument(
                to.startsWith("/", server.length()) && !server.matches(".*[$*].*"),
                "the host must be fixed and followed by a slash, as in https://example.com/$1");
        int at = server.length();
        for (MatchResult placeholder : placeholders(to)) {
            literals.add(Template.literal(to.substring(at, placeholder.start())));
            indexes.add(indexOf(placeholder.group()));
            at = placeholder.end();
        }
        literals.add(Template.literal(to.substring(at)));
    }

    static List<MatchResult> placeholders(String to) {
        return PLACEHOLDER
                .matcher(to)
                .results()
                .filter(found -> !found.group().equals("$$"))
                .toList();
    }

    private int indexOf(String placeholder) {
        int index =
                placeholder.equals("**")
                        ? wildcards.indexOfDoubleStar()
                        : placeholder.charAt(1) - '1';
        Check.argument(
                index >= 0,
                "the target uses **, so the path "
                        + path
                        + " must have exactly one ** outside braces; use $1 to $9 for other"
                        + " wildcards");
        Check.argument(
                index < wildcards.count(),
                "the target uses "
                        + placeholder
                        + ", but the path "
                        + path
                        + " does not have that many wildcards");
        return index;
    }

    Glob path() {
        return path;
    }

    /**
     * Returns the new URL including the request's query, or null if the request's path cannot be
     * used safely.
     */
    @Nullable String expand(String target) {
        List<String> parts = wildcards.find(UrlPath.of(target));
        if (parts == null) {
            return null;
        }
        StringBuilder url = new StringBuilder(literals.getFirst());
        for (int i = 0; i < indexes.size(); i++) {
            String part = parts.get(indexes.get(i));
            if (url.indexOf("?") < 0) {
                appendToPath(url, part);
                appendToPath(url, literals.get(i + 1));
            } else {
                url.append(
                        QUERY_SYNTAX
                                .matcher(part)
                                .replaceAll(found ->
                                        UrlPath.escaped(found.group(), '%', found.group())));
                url.append(literals.get(i + 1));
            }
        }
        int fragment = url.indexOf("#");
        String own = fragment < 0 ? url.toString() : url.substring(0, fragment);
        // Check the assembled path, because harmless parts can combine to form a dot segment.
        return UrlPath.of(own).isAmbiguous()
                ? null
                : server + withQuery(own, target) + url.substring(own.length());
    }

    /**
     * Appends text without creating an empty segment, which could be mistaken for the start of a
     * host name.
     */
    private static void appendToPath(StringBuilder url, String text) {
        int start = 0;
        while (url.charAt(url.length() - 1) == '/' && text.startsWith("/", start)) {
            start++;
        }
        url.append(text, start, text.length());
    }

    /**
     * Appends the request's query parameters, except for any that could override a parameter of the
     * new URL.
     */
    private static String withQuery(String url, String target) {
        int mark = target.indexOf('?');
        if (mark < 0 || url.indexOf('?') < 0) {
            return mark < 0 ? url : url + target.substring(mark);
        }
        List<String> fixed = UrlMap.parameters(url).stream().map(UrlTemplate::looseName).toList();
        return UrlMap.parameters(target).stream()
                .filter(each ->
                        Stream.of(each.split(";", -1))
                                .map(UrlTemplate::looseName)
                                .noneMatch(fixed::contains))
                .map(each -> "&" + each)
                .collect(Collectors.joining("", url, ""));
    }

    /**
     * Returns a parameter's name in normalized form, so that names that servers such as PHP treat
     * as equivalent compare equal.
     */
    private static String looseName(String parameter) {
        String name = Tokens.lower(UrlPath.decoded(KeyNormalizer.name(parameter)));
        int end = Tokens.indexOf(name, '\0', 0, name.length());
        end = name.indexOf(']') < 0 ? end : Tokens.indexOf(name, '[', 0, end);
        return name.substring(0, end).replaceAll("[\\s_.+\\[]", "");
    }
}
