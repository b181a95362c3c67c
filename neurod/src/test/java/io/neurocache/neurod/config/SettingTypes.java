package io.neurocache.neurod.config;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives the type and range of a setting from its parser, so that the reference cannot differ from
 * it. Like {@link FileSchema}, this class offers wrong values and reads the error messages.
 */
final class SettingTypes {
    /** The places where a key may stand: a site, the top level, a route and the acme mapping. */
    private static final List<String> PLACES =
            List.of(
                    "sites: { a: { origin: https://a, %s } }",
                    "{ sites: { a: https://a }, %s }",
                    "sites: { a: { origin: https://a, routes: [{ path: /a, %s }] } }",
                    "{ sites: { a: https://a }, acme: { email: a@a.example, %s } }");

    private static final String RANGE = "(?:a number )?between (\\w+) and (\\w+)$";

    private static final List<Probe> PROBES =
            List.of(
                    listOf("10.0.0.1"),
                    listOf("1"),
                    listOf("a"),
                    new Probe(
                            "zzzz",
                            "must be (?:one of )?((?:[\\w-]+, )*[\\w-]+ or [\\w-]+)$",
                            found -> found.group(1).replaceAll("\\b(?!or\\b)\\w[\\w-]*", "`$0`")),
                    new Probe("9999d", "must be " + RANGE, range("a duration")),
                    new Probe("1TiB", "must be between (\\w+B) and (\\w+)$", range("a size")));

    /** A wrong value, the error that it may cause, and the type that this error reveals. */
    private record Probe(String value, String error, Function<MatchResult, String> type) {}

    private SettingTypes() {}

    /** Returns a setting's type in Markdown, or an empty string if it has a form of its own. */
    static String of(String key) {
        String place =
                PLACES.stream()
                        .filter(each ->
                                errors(each, key, "a").noneMatch(it -> it.contains("unknown key")))
                        .findFirst()
                        .orElse(PLACES.getFirst());
        return PROBES.stream()
                .flatMap(probe ->
                        errors(place, key, probe.value)
                                .map(Pattern.compile(probe.error)::matcher)
                                .flatMap(matcher -> matcher.results().map(probe.type)))
                .findFirst()
                .orElse("");
    }

    /** Returns a probe with too many entries, which works if the setting accepts this entry. */
    private static Probe listOf(String entry) {
        return new Probe(
                Collections.nCopies(1001, entry).toString(),
                "must contain at most (\\d+) entries",
                found ->
                        String.format(
                                Locale.ROOT,
                                "a list of up to %,d entries",
                                Integer.parseInt(found.group(1))));
    }

    private static Function<MatchResult, String> range(String unit) {
        return found ->
                "%s from %s to %s"
                        .formatted(
                                found.group().contains("a number") ? "a number" : unit,
                                found.group(1),
                                found.group(2));
    }

    private static Stream<String> errors(String place, String key, String value) {
        ConfigErrors errors = new ConfigErrors();
        OriginsFile.parse(Path.of("origins.yaml"), place.formatted(key + ": " + value), errors);
        try {
            errors.throwIfAny();
            return Stream.empty();
        } catch (ConfigException e) {
            return e.errors().stream();
        }
    }
}
