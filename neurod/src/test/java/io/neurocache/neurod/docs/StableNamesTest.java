package io.neurocache.neurod.docs;

import static io.neurocache.neurod.docs.MarkdownFiles.PROJECT;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.neurod.config.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Checks that stability.md promises exactly the recorded names, and that all of them still exist.
 * Any other name is experimental, so adding one to the product does not affect this test.
 *
 * <p>Most names are read from generated files (the schemas, the metrics reference and neuroctl's
 * help), which other tests compare with the code. {@code -Dupdate=true} records the names that were
 * added to the page but does not remove any, so that it cannot hide an incompatible change.
 */
class StableNamesTest {
    private static final Path RECORDED = Path.of("src/test/resources/recorded/stable-names.txt");
    private static final Path REFERENCE = PROJECT.resolve("docs/reference");

    /**
     * For each column heading in stability.md, the format that makes a recorded name from a name in
     * the row's first cell and a name in that column.
     */
    private static final Map<String, String> COLUMNS =
            Map.ofEntries(
                    Map.entry("Command", "%s"),
                    Map.entry("Options", "%s %s"),
                    Map.entry("File", "%s"),
                    Map.entry("Keys", "%s .%s"),
                    Map.entry("Request", "%s"),
                    Map.entry("Status codes", "%s %s"),
                    Map.entry("Request fields", "%s request .%s"),
                    Map.entry("Response fields", "%s response .%s"),
                    Map.entry("Protocol", "%s"),
                    Map.entry("Operations", "%s %s"),
                    Map.entry("Section", "metrics.json %s"),
                    Map.entry("Fields", "metrics.json %s.%s"));

    /** The names that exist, whether they are stable or not. */
    private final Set<String> names = new TreeSet<>();

    @BeforeAll
    static void recordNewPromisesIfAsked() throws IOException {
        if (Boolean.getBoolean("update")) {
            Set<String> recorded = new TreeSet<>(Files.readAllLines(RECORDED));
            recorded.addAll(promisedNames());
            Files.write(RECORDED, recorded);
        }
    }

    @Test
    void recordedNamesStillExist() throws IOException {
        addSettings();
        addCommands();
        addEndpoints();
        addKeyValueOperations();
        addMetrics();

        List<String> recorded = Files.readAllLines(RECORDED);
        assertThat(recorded).isNotEmpty();
        assertThat(recorded.stream().filter(name -> !names.contains(name)))
                .as(
                        "missing stable names; read stability.md before deleting them from %s",
                        RECORDED)
                .isEmpty();
    }

    @Test
    void thePagePromisesExactlyTheRecordedNames() throws IOException {
        Set<String> promised = promisedNames();
        List<String> recorded = Files.readAllLines(RECORDED);

        assertThat(recorded.stream().filter(name -> !promised.contains(name)))
                .as("recorded names that stability.md no longer lists")
                .isEmpty();
        assertThat(promised.stream().filter(name -> !recorded.contains(name)))
                .as("names in stability.md that are not recorded; run with -Dupdate=true")
                .isEmpty();
    }

    /** Returns the names that are formatted as code in the tables of stability.md. */
    private static Set<String> promisedNames() throws IOException {
        Set<String> promised = new TreeSet<>();
        // The tables of formats, which FormatsIT checks, promise nothing.
        String page = Files.readString(REFERENCE.resolve("stability.md")).split("\n## Formats\n", 2)[0];
        for (String table : find("(?m)((?:^\\|.*\n)+)", page)) {
            List<List<String>> rows = table.lines().map(row -> find("\\|([^|]+)", row)).toList();
            for (List<String> row : rows) {
                for (int i = 0; i < row.size(); i++) {
                    String column = rows.getFirst().get(i).strip();
                    promised.addAll(namesInCell(column, row.getFirst(), row.get(i)));
                }
            }
        }
        return promised;
    }

    private static List<String> namesInCell(String column, String firstCell, String cell) {
        List<String> found = new ArrayList<>();
        for (String name : find("`([^`]+)`", cell)) {
            assertThat(COLUMNS).containsKey(column);
            for (String owner : find("`([^`]+)`", firstCell)) {
                found.add(String.format(COLUMNS.get(column), owner, name));
            }
        }
        return found;
    }

    private void addSettings() throws IOException {
        for (String file : List.of("nodes", "origins")) {
            JsonNode schema = readJson(file + ".schema.json");
            names.add(file + ".yaml");
            addProperties(file + ".yaml ", schema, schema);
        }
    }

    /** Adds the path of each property in a JSON Schema, and the keywords that it accepts. */
    private void addProperties(String path, JsonNode schema, JsonNode document) {
        if (!schema.isObject()) {
            return;
        }
        if (schema.has("$ref")) {
            addProperties(path, document.at(schema.path("$ref").asString().substring(1)), document);
        }
        for (Map.Entry<String, JsonNode> property : schema.path("properties").properties()) {
            String name = path + "." + property.getKey();
            names.add(name);
            addProperties(name, property.getValue(), document);
        }
        schema.path("examples").forEach(value -> names.add(path + ": " + value.asString()));
        schema.path("anyOf").forEach(form -> addProperties(path, form, document));
        addProperties(path, schema.path("items"), document);
        addProperties(path, schema.path("additionalProperties"), document);
    }

    private void addCommands() throws IOException {
        var daemon = Options.parse(List.of(), Map.of()).line().getCommandSpec();
        names.add("neurod");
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
        for (Map.Entry<String, JsonNode> path : api.path("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                if (method.getValue().has("responses")) {
                    String name = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                    addOperation(name, method.getValue(), api);
                }
            }
        }
    }

    private void addOperation(String name, JsonNode operation, JsonNode api) {
        names.add(name);
        addProperties(name + " request ", operation.path("requestBody").findPath("schema"), api);
        for (Map.Entry<String, JsonNode> response : operation.path("responses").properties()) {
            names.add(name + " " + response.getKey());
            addProperties(name + " response ", response.getValue().findPath("schema"), api);
        }
    }

    /** Adds the operations in the examples that {@code ProtocolDocumentTest} sends to a node. */
    private void addKeyValueOperations() throws IOException {
        names.add("Raft port");
        for (List<String> example : MarkdownFiles.blocks(REFERENCE.resolve("protocol.md"), "kv")) {
            find("(?m)^> .*\"op\":\"(\\w+)\".*\n< .*\"ok\":true", String.join("\n", example))
                    .forEach(operation -> names.add("Raft port " + operation));
        }
    }

    private void addMetrics() throws IOException {
        String page = Files.readString(REFERENCE.resolve("metrics.md"));
        String tables = page.substring(page.indexOf("<!-- Generated"), page.indexOf("<!-- End"));
        for (String table : tables.split("\n### ", -1)) {
            String section = "metrics.json " + table.lines().findFirst().orElseThrow();
            names.add(section);
            find("(?m)^\\| `(\\w+)", table).forEach(field -> names.add(section + "." + field));
        }
    }

    private static JsonNode readJson(String name) throws IOException {
        return new ObjectMapper().readTree(REFERENCE.resolve(name).toFile());
    }

    private static List<String> find(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }
}
