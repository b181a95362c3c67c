package io.neurocache.neurod.docs;

import static io.neurocache.neurod.docs.MarkdownFiles.PROJECT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.neurocache.neurod.common.config.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the names that stability.md has declared stable still exist and are still stable.
 *
 * <p>Most names are read from generated files (the schemas, the metrics reference and neuroctl's
 * help), which other tests compare with the code. {@code -Dupdate=true} records new names but does
 * not remove any, so that regenerating those files cannot hide an incompatible change.
 */
class StableNamesTest {
    private static final Path RECORDED = Path.of("src/test/resources/recorded/stable-names.txt");
    private static final Path REFERENCE = PROJECT.resolve("docs/reference");

    private final Set<String> names = new TreeSet<>();

    @Test
    void recordedNamesAreStillStable() throws IOException {
        addSettings();
        addCommands();
        for (String experimental : namesInSection("Experimental features")) {
            String wholeName = "[ .]" + Pattern.quote(experimental) + "([ .:]|$)";
            Pattern pattern = Pattern.compile(wholeName);
            names.removeIf(name -> pattern.matcher(" " + name).find());
        }
        addEndpoints();
        addMetrics();

        Set<String> recorded = new TreeSet<>(Files.readAllLines(RECORDED));
        if (Boolean.getBoolean("update")) {
            recorded.addAll(names);
            Files.write(RECORDED, recorded);
        }
        assertThat(recorded).isNotEmpty();
        assertThat(recorded.stream().filter(name -> !names.contains(name)))
                .as(
                        "missing stable names; read stability.md before deleting them from %s",
                        RECORDED)
                .isEmpty();
    }

    @Test
    void alertsAndGrafanaUseOnlyStableMetrics() throws IOException {
        for (String file : List.of("alerts.yaml", "dashboard.json")) {
            String text = Files.readString(PROJECT.resolve("docs/monitoring").resolve(file));
            assertThat(find("\\b((?:neurocache|process)_\\w+?)(?:_bucket|_sum|_count)?\\b", text))
                    .as(file)
                    .isNotEmpty()
                    .isSubsetOf(namesInSection("Metrics"));
        }
    }

    private void addSettings() throws IOException {
        for (String file : List.of("nodes", "origins")) {
            JsonNode schema = readJson(file + ".schema.json");
            addProperties(file + ".yaml ", schema, schema);
        }
    }

    /** Adds the path of each property in a JSON Schema, and the keywords that it accepts. */
    private void addProperties(String path, JsonNode schema, JsonNode document) {
        if (!schema.isObject()) {
            return;
        }
        if (schema.has("$ref")) {
            addProperties(path, document.at(schema.path("$ref").asText().substring(1)), document);
        }
        for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
            String name = path + "." + property.getKey();
            names.add(name);
            addProperties(name, property.getValue(), document);
        }
        schema.path("examples").forEach(value -> names.add(path + ": " + value.asText()));
        schema.path("anyOf").forEach(form -> addProperties(path, form, document));
        addProperties(path, schema.path("items"), document);
        addProperties(path, schema.path("additionalProperties"), document);
    }

    private void addCommands() throws IOException {
        var daemon = Options.parse(List.of(), Map.of()).line().getCommandSpec();
        daemon.optionsMap().keySet().forEach(option -> names.add("neurod " + option));

        // The list of commands comes from the overview, because the help file of a removed command
        // may have been left behind.
        Path folder = PROJECT.resolve("neuroctl/src/test/resources/help");
        String overview = Files.readString(folder.resolve("neuroctl.txt"));
        String lists = overview.substring(overview.indexOf("Sites:"), overview.indexOf("\nRun "));
        for (String list : find("(?m)^  (\\S+(?: \\S+)*)", lists)) {
            for (String command : find("(\\w[^,]*)", list)) {
                String help = Files.readString(folder.resolve(command.replace(' ', '-') + ".txt"));
                int global = help.indexOf("Global options:");
                addCommand("neuroctl " + command, help.substring(0, global));
                addCommand("neuroctl", help.substring(global));
            }
        }
    }

    private void addCommand(String command, String help) {
        names.add(command);
        find("(?m)(?<=^  |^  -\\w, )(--?\\w[\\w-]*)", help)
                .forEach(option -> names.add(command + " " + option));
    }

    private void addEndpoints() throws IOException {
        JsonNode api = readJson("openapi.json");
        for (String path : namesInSection("HTTP API")) {
            for (Map.Entry<String, JsonNode> method : api.path("paths").path(path).properties()) {
                if (method.getValue().has("responses")) {
                    String name = method.getKey().toUpperCase(Locale.ROOT) + " " + path;
                    addOperation(name, method.getValue(), api);
                }
            }
        }
    }

    private void addOperation(String name, JsonNode operation, JsonNode api) {
        for (JsonNode parameter : operation.path("parameters")) {
            names.add(name + " parameter " + parameter.path("name").asText());
        }
        addProperties(name + " request ", operation.path("requestBody").findPath("schema"), api);
        for (Map.Entry<String, JsonNode> response : operation.path("responses").properties()) {
            String status = name + " " + response.getKey();
            names.add(status);
            addProperties(status + " ", response.getValue().findPath("schema"), api);
        }
    }

    private void addMetrics() throws IOException {
        List<String> stable = namesInSection("Metrics");
        String page = Files.readString(REFERENCE.resolve("metrics.md"));
        String tables = page.substring(page.indexOf("<!-- Generated"), page.indexOf("<!-- End"));
        for (String table : tables.split("\n### ", -1)) {
            String section = table.lines().findFirst().orElseThrow();
            Stream.concat(
                            find("(?m)^\\| `(\\w+)", table).stream()
                                    .map(field -> section + "." + field),
                            find("`((?:neurocache|process)_[^`]+)`", table).stream())
                    .filter(metric -> stable.contains(metric.replaceFirst("\\{.*", "")))
                    .forEach(this::addMetric);
        }
    }

    /** Adds a metric and each of its labels, given in the form {@code name{label,label}}. */
    private void addMetric(String metric) {
        String name = "metric " + metric.replaceFirst("\\{.*", "");
        names.add(name);
        find("[{,](\\w+)", metric).forEach(label -> names.add(name + " label " + label));
    }

    /** Returns the names that are formatted as code in a section of stability.md. */
    private static List<String> namesInSection(String heading) throws IOException {
        String page = Files.readString(REFERENCE.resolve("stability.md"));
        return find("`([^`]+)`", find("(?s)\n## " + heading + "\n(.*?)\n## ", page).getFirst());
    }

    private static JsonNode readJson(String name) throws IOException {
        return new ObjectMapper().readTree(REFERENCE.resolve(name).toFile());
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }
}
