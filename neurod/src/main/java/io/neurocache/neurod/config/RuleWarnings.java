package io.neurocache.neurod.config;

import io.neurocache.edge.model.config.NameKind;
import io.neurocache.edge.model.config.Redirect;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.UrlChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds rules whose settings probably do not cover the intended requests. Such rules are typically
 * copied from nginx or Caddy, where a path is a prefix. Mistakes within a single name or pattern
 * are found by {@link NameKind}.
 */
final class RuleWarnings {
    /** Keys that are commonly meant for a single page, such as {@code /health}. */
    private static final List<RouteKey<?>> FOR_ONE_PAGE =
            List.of(
                    RouteKey.REDIRECT,
                    RouteKey.RESPOND,
                    RouteKey.REWRITE,
                    RouteKey.LIFT,
                    RouteKey.DEFAULT_TTL,
                    RouteKey.TTL,
                    RouteKey.IGNORE_CACHE_CONTROL);

    /** The keys that deny access to some clients. */
    private static final List<RouteKey<?>> ACCESS =
            List.of(
                    RouteKey.ALLOW,
                    RouteKey.DENY,
                    RouteKey.BASIC_AUTH,
                    RouteKey.FORWARD_AUTH,
                    RouteKey.SIGNED_URLS,
                    RouteKey.RESPOND);

    /**
     * Matches the last segment of a path if it has no file extension, as in /api/, /.well-known or
     * /v1.0.
     */
    private static final Pattern DIRECTORY =
            Pattern.compile("([\\w-]*\\*?|\\.[\\w-]+|[\\w-]+(\\.\\d+)+)");

    private static final Pattern FILES_IN_DIRECTORY = Pattern.compile("(/[\\w.-]+)*/\\*\\.[^/]*");
    private static final Pattern START_OF_NAME = Pattern.compile(".*([_-]|/\\.|/\\.ht)");

    /** The number of warnings to list. An imported list of redirects can cause thousands. */
    private static final int MAX_LISTED = 50;

    private RuleWarnings() {}

    /** Returns a warning for each likely mistake in a rule. */
    static List<String> of(Rule rule) {
        List<String> warnings = new ArrayList<>();
        if (!rule.isExact() && !usesParts(rule)) {
            checkExtent(rule, warnings);
        }
        String access = names(ACCESS.stream().filter(rule::isRestriction).toList());
        if (!access.isEmpty()
                && rule.conditions().allowMethod("GET")
                && !rule.conditions().allowMethod("POST")) {
            warnings.add(
                    "the restriction (%s) covers GET but not POST; remove the \"method\" condition to cover all methods"
                            .formatted(access));
        }
        if (rule.get(RouteKey.HEADERS, Map.of()).entrySet().stream()
                .anyMatch(each ->
                        each.getKey().name().equalsIgnoreCase("Vary")
                                && each.getValue().isEmpty())) {
            warnings.add(
                    "the \"headers\" setting cannot remove Vary because other caches depend on it");
        }
        Directories.warning(rule).ifPresent(warnings::add);
        Directories.ignoredRules(rule).ifPresent(warnings::add);
        return warnings;
    }

    /** Returns the first of many warnings, followed by a line that counts the others. */
    static List<String> shortened(List<String> warnings) {
        if (warnings.size() <= MAX_LISTED + 1) {
            return warnings;
        }
        String rest = warnings.size() - MAX_LISTED + " more warnings";
        return Stream.concat(warnings.stream().limit(MAX_LISTED), Stream.of(rest)).toList();
    }

    /**
     * Returns whether a rule's target uses parts of the path, which shows that its wildcards are
     * deliberate.
     */
    private static boolean usesParts(Rule rule) {
        Redirect redirect = rule.find(RouteKey.REDIRECT);
        UrlChange change = redirect == null ? rule.find(RouteKey.REWRITE) : redirect.change();
        return change != null && change.template() != null;
    }

    private static void checkExtent(Rule rule, List<String> warnings) {
        String path = rule.pattern().pattern();
        String quoted = ConfigErrors.quoted(path);
        if (path.equals("/")) {
            String restrictions = names(rule.keys().stream().filter(rule::isRestriction).toList());
            if (!restrictions.isEmpty()) {
                warnings.add(
                        "the restriction (%s) covers the whole site; add \"exact: on\" if you mean only the home page"
                                .formatted(restrictions));
            }
        } else if (path.contains("/*.") && FILES_IN_DIRECTORY.matcher(path).matches()) {
            String wider =
                    path.startsWith("/*") ? path.substring(1) : path.replace("/*.", "/**/*.");
            warnings.add(
                    "%s matches no files in subdirectories; write %s to include them, or add \"exact: on\""
                            .formatted(quoted, ConfigErrors.quoted(wider)));
        } else if (START_OF_NAME.matcher(path).matches()) {
            warnings.add(
                    "%s matches only this exact name; write %s to match names that start with it, or add \"exact: on\""
                            .formatted(quoted, ConfigErrors.quoted(path + "**")));
        } else if (DIRECTORY.matcher(path.substring(path.lastIndexOf('/') + 1)).matches()
                && !path.endsWith("**")) {
            boolean isDirectory = path.endsWith("/") || path.endsWith("*");
            String narrow =
                    names(
                            rule.keys().stream()
                                    .filter(key -> !appliesToSubpaths(rule, key))
                                    .filter(key -> isDirectory || !FOR_ONE_PAGE.contains(key))
                                    .toList());
            if (!narrow.isEmpty()) {
                String wider = path + (path.endsWith("*") ? "*" : isDirectory ? "**" : "{,/**}");
                warnings.add(
                        "%s does not apply %s to subpaths; write %s to include them, or add \"exact: on\""
                                .formatted(quoted, narrow, ConfigErrors.quoted(wider)));
            }
        }
    }

    /**
     * Returns whether a key also applies in full to the subpaths of its route. For {@code
     * request-headers}, this is the case only if the setting does nothing but remove headers,
     * because new values are not set on subpaths.
     */
    private static boolean appliesToSubpaths(Rule rule, RouteKey<?> key) {
        return key.equals(RouteKey.REQUEST_HEADERS)
                ? rule.get(RouteKey.REQUEST_HEADERS, Map.of()).values().stream()
                        .allMatch(List::isEmpty)
                : rule.isRestriction(key);
    }

    private static String names(List<RouteKey<?>> keys) {
        return keys.stream().map(RouteKey::name).collect(Collectors.joining(", "));
    }
}
