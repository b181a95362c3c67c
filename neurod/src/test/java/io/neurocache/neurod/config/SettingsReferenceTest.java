package io.neurocache.neurod.config;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.neurod.docs.Generated;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generates the reference of settings, options and limits from their definitions. {@code
 * -Dupdate=true} writes it. The headings in settings.md decide only where each setting stands.
 */
class SettingsReferenceTest {
    /** The classes that define the settings of origins.yaml. */
    private static final List<Class<?>> OWNERS =
            List.of(
                    RouteKey.class,
                    OriginsFile.class,
                    SitesReader.class,
                    SiteDefaults.class,
                    ListenersReader.class,
                    AcmeReader.class,
                    RuleReader.class,
                    Buckets.class);

    private static final Pattern ENTRY = Pattern.compile("(?ms)^### `([\\w-]+)`$.*?(?=\n^##|\\z)");

    @Test
    @Tag("long")
    void thePageOfSettingsMatchesTheDefinitions() throws IOException {
        Map<String, Definition> settings =
                OWNERS.stream()
                        .flatMap(Definition::in)
                        .collect(Collectors.toMap(Definition::name, Function.identity()));
        String page = DocumentedKeys.page("settings.md");

        assertThat(ENTRY.matcher(page).results().map(entry -> entry.group(1)))
                .as("the settings that have a heading in settings.md")
                .containsExactlyInAnyOrderElementsOf(settings.keySet());
        Generated.assertText(
                "settings.md",
                ENTRY.matcher(page)
                        .replaceAll(found ->
                                Matcher.quoteReplacement(
                                        entry(requireNonNull(settings.get(found.group(1)))))));
    }

    @Test
    void thePageOfTheServerMatchesTheDefinitions() throws IOException {
        String options =
                Stream.of(Flag.values()).map(SettingsReferenceTest::option).collect(joining());
        String limits =
                Definition.in(Limit.class).map(SettingsReferenceTest::limit).collect(joining());
        String page = DocumentedKeys.page("neurod.md");

        assertThat(Definition.in(Limit.class).map(Definition::name)).isEqualTo(Limit.KEYS);
        page = withTable(page, "Flag", "| flag | variable | meaning |\n|---|---|---|\n" + options);
        page = withTable(page, "Limit", "| key | values | meaning |\n|---|---|---|\n" + limits);
        Generated.assertText("neurod.md", page);
    }

    /** Returns a setting's heading and comment, with its values after the first paragraph. */
    private static String entry(Definition setting) {
        String[] parts = setting.comment().split("(?=\n\n)", 2);
        String type = SettingTypes.of(setting.name());
        // A default that depends on other settings is explained by the comment.
        String usual =
                setting.comment().replace('\n', ' ').contains("By default")
                        ? ""
                        : setting.shownDefault();
        String values;
        if (type.isEmpty()) {
            values = usual.isEmpty() ? "" : "\nThe default is " + usual + ".";
        } else {
            values =
                    "\nThe value is "
                            + type
                            + (usual.isEmpty() ? "." : " (default " + usual + ").");
        }
        String rest = parts.length > 1 ? parts[1] : "";
        return "### `" + setting.name() + "`\n\n" + parts[0] + values + rest + "\n";
    }

    private static String option(Flag flag) {
        // Markdown would take a placeholder such as <id> for a tag.
        String help = flag.help.replaceAll("[^\\s<]*<\\S*[^\\s.]", "`$0`");
        return "| `%s` | `NEURO_%s` | %s |\n".formatted(flag, flag.name(), help);
    }

    private static String limit(Definition definition) {
        Limit limit = (Limit) definition.constant();
        Limit.Unit unit = limit.unit();
        // The daemon derives the default of max-body from the size of the cache.
        String usual =
                limit == Limit.MAX_BODY
                        ? "the largest possible"
                        : unit.format(limit.defaultValue());
        return "| `%s` | %s to %s (default %s) | %s |\n"
                .formatted(
                        limit.key(),
                        unit.format(limit.min()),
                        unit.format(limit.max()),
                        usual,
                        definition.comment().replace('\n', ' '));
    }

    private static String withTable(String page, String source, String table) {
        String start = "<!-- Generated from " + source + ".java by SettingsReferenceTest. -->\n";
        assertThat(page).contains(start);
        int from = page.indexOf(start) + start.length();
        return page.substring(0, from)
                + "\n"
                + table
                + "\n"
                + page.substring(page.indexOf("<!-- End", from));
    }
}
