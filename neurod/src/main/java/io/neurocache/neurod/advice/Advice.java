package io.neurocache.neurod.advice;

import io.neurocache.cluster.admin.AdminReply.Fix;
import io.neurocache.edge.http.reasons.Remedy;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.neurod.advice.Change.Target;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An obstacle, and the remedy that fits its page and site. This class turns them into words,
 * commands and buttons.
 *
 * @param site the site's name in a command, which is empty if it can be omitted. It is null if the
 *     settings have to be written into a route instead.
 * @param path the pattern for the page's path, or an empty string if there is none
 */
public record Advice(Obstacle obstacle, Remedy remedy, @Nullable String site, String path) {

    /** Returns the remedy as {@code explain} shows it. */
    public Change change() {
        String lines = String.join("\n", remedy.lines());
        return switch (remedy.place()) {
            case NOWHERE, BY_HAND -> change("", Target.NOTHING);
            case RESPONSE -> change(lines, Target.RESPONSE);
            case OPTIONS -> change(lines, Target.OPTIONS);
            case SHELL -> change(lines, Target.SHELL);
            case SITE -> settings(List.of());
            case PAGE ->
                    site != null && path.isEmpty()
                            ? change("", Target.NOTHING)
                            : settings(List.of(path));
        };
    }

    private Change settings(List<String> paths) {
        if (site == null || remedy.lines().isEmpty()) {
            return change(asYaml(remedy.lines()), Target.ROUTE);
        }
        return change(command(site, remedy.lines(), paths), Target.SHELL);
    }

    private Change change(String line, Target place) {
        Target target = line.isEmpty() ? Target.NOTHING : place;
        return new Change(
                sentences(remedy.text(), remedy.risk(), target.introduction), line, target);
    }

    /** Returns the button that applies the remedy, if it has one. */
    List<Fix> fixes() {
        if (site == null || remedy.button().isEmpty() || change().line().isEmpty()) {
            return List.of();
        }
        return List.of(
                new Fix(
                        remedy.button(),
                        remedy.text(),
                        remedy.risk(),
                        remedy.place() == Remedy.Place.PAGE ? List.of(path) : List.of(),
                        remedy.lines(),
                        change().line()));
    }

    /** Joins the parts that are not empty. */
    static String sentences(String... parts) {
        return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining(" "));
    }

    /** Returns the command that applies settings to a site, whose name may be empty. */
    static String command(String site, List<String> settings, List<String> paths) {
        List<String> words = new ArrayList<>(List.of("neuroctl", "site", "set", site));
        words.remove("");
        words.addAll(settings);
        paths.forEach(path -> words.add("--path=" + path));
        return words.stream().map(Advice::quoted).collect(Collectors.joining(" "));
    }

    /** Quotes a word for a shell if it needs that. */
    static String quoted(String word) {
        return word.matches("[\\w/.%=+:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }

    private static String asYaml(List<String> settings) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            values.merge(parts[0], parts[1], (earlier, next) -> earlier + ", " + next);
        }
        return values.entrySet().stream()
                .map(each ->
                        each.getKey().endsWith("+")
                                ? each.getKey().replace("+", ": [") + each.getValue() + "]"
                                : each.getKey() + ": " + each.getValue())
                .collect(Collectors.joining("\n"));
    }
}
