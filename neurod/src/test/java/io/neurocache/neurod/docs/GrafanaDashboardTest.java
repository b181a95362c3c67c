package io.neurocache.neurod.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.neurocache.neurod.common.json.JsonReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Checks what Grafana expects of the dashboard in {@code docs/monitoring}, without Grafana. {@code
 * MetricsIT} checks that its metrics exist on a running node.
 */
class GrafanaDashboardTest {
    private static final Path FILE =
            MarkdownFiles.PROJECT.resolve("docs/monitoring/dashboard.json");
    private static final Set<String> PANELS =
            Set.of(
                    "row",
                    "timeseries",
                    "stat",
                    "gauge",
                    "bargauge",
                    "barchart",
                    "table",
                    "heatmap",
                    "state-timeline",
                    "text");
    private static final Set<String> UNITS =
            Set.of("short", "none", "percentunit", "s", "bytes", "Bps", "reqps", "ops", "bool");
    private static final Set<String> VARIABLES =
            Set.of("query", "datasource", "custom", "interval");

    /**
     * The last schema that all supported versions of Grafana can read, and the first with these
     * panels.
     */
    private static final long MIN_SCHEMA = 36;

    private static final long MAX_SCHEMA = 41;
    private static final int COLUMNS = 24;
    private static final Pattern VARIABLE = Pattern.compile("\\$\\{?([a-z_]+)");

    private final List<String> problems = new ArrayList<>();

    private void check(boolean isValid, String problem) {
        if (!isValid) {
            problems.add(problem);
        }
    }

    private List<String> check(String text) throws IOException {
        problems.clear();
        Map<String, Object> dashboard = JsonReader.object(text);
        check(!JsonReader.text(dashboard, "title").isEmpty(), "no title");
        check(JsonReader.text(dashboard, "uid").matches("[A-Za-z0-9_-]{1,40}"), "invalid uid");
        long schema = JsonReader.number(dashboard, "schemaVersion", 0);
        check(schema >= MIN_SCHEMA && schema <= MAX_SCHEMA, "schemaVersion " + schema);
        check(!dashboard.containsKey("id"), "the id belongs to one installation of Grafana");

        Set<String> variables = new HashSet<>();
        for (Map<String, Object> each :
                JsonReader.objects(JsonReader.child(dashboard, "templating"), "list")) {
            String name = JsonReader.text(each, "name");
            check(variables.add(name), "variable " + name + " exists twice");
            check(VARIABLES.contains(JsonReader.text(each, "type")), "type of variable " + name);
            if (JsonReader.text(each, "type").equals("query")) {
                datasource(each, variables, "variable " + name);
            }
        }
        panels(JsonReader.objects(dashboard, "panels"), variables);
        return List.copyOf(problems);
    }

    private void panels(List<Map<String, Object>> panels, Set<String> variables) {
        check(!panels.isEmpty(), "no panels");
        Set<Long> ids = new HashSet<>();
        Set<Long> cells = new HashSet<>();
        for (Map<String, Object> panel : panels) {
            long id = JsonReader.number(panel, "id", 0);
            String name = "panel " + id;
            String type = JsonReader.text(panel, "type");
            check(id > 0 && ids.add(id), name + ": the id is missing or not unique");
            check(PANELS.contains(type), name + ": unknown type " + type);
            check(!JsonReader.text(panel, "title").isEmpty(), name + ": no title");
            check(
                    isPlaced(JsonReader.child(panel, "gridPos"), cells),
                    name + ": overlaps or sticks out");
            if (!type.equals("row") && !type.equals("text")) {
                datasource(panel, variables, name);
                String unit =
                        JsonReader.text(
                                JsonReader.child(
                                        JsonReader.child(panel, "fieldConfig"), "defaults"),
                                "unit");
                check(unit.isEmpty() || UNITS.contains(unit), name + ": unknown unit " + unit);
                targets(JsonReader.objects(panel, "targets"), variables, name);
            }
        }
    }

    /**
     * Marks a panel's grid cells as occupied, and returns whether they were free and within the
     * grid.
     */
    private static boolean isPlaced(Map<String, Object> at, Set<Long> cells) {
        long x = JsonReader.number(at, "x", -1);
        long y = JsonReader.number(at, "y", -1);
        long width = JsonReader.number(at, "w", 0);
        long height = JsonReader.number(at, "h", 0);
        boolean isFree = x >= 0 && y >= 0 && width > 0 && height > 0 && x + width <= COLUMNS;
        for (long row = y; isFree && row < y + height; row++) {
            for (long column = x; column < x + width; column++) {
                isFree &= cells.add(row * COLUMNS + column);
            }
        }
        return isFree;
    }

    private void datasource(Map<String, Object> of, Set<String> variables, String name) {
        Map<String, Object> source = JsonReader.child(of, "datasource");
        check(JsonReader.text(source, "type").equals("prometheus"), name + ": no data source");
        String uid = JsonReader.text(source, "uid");
        // A hard-coded uid would work in only one Grafana installation.
        check(
                uid.equals("${datasource}") && variables.contains("datasource"),
                name + ": the data source must be a variable, not \"" + uid + "\"");
    }

    private void targets(List<Map<String, Object>> targets, Set<String> variables, String panel) {
        check(!targets.isEmpty(), panel + ": no queries");
        Set<String> ids = new HashSet<>();
        for (Map<String, Object> target : targets) {
            String id = JsonReader.text(target, "refId");
            String name = panel + id;
            check(!id.isEmpty() && ids.add(id), name + ": the refId is missing or not unique");
            datasource(target, variables, name);
            String query = JsonReader.text(target, "expr");
            check(!query.isEmpty(), name + ": no expr");
            check(isBalanced(query), name + ": unbalanced brackets");
            Set<String> unknown =
                    VARIABLE.matcher(query)
                            .results()
                            .map((MatchResult found) -> found.group(1))
                            .filter(each -> !each.startsWith("__") && !variables.contains(each))
                            .collect(Collectors.toSet());
            check(unknown.isEmpty(), name + ": unknown variables " + unknown);
        }
    }

    private static boolean isBalanced(String query) {
        String left = query.replaceAll("\"[^\"]*\"|[^()\\[\\]{}]", "");
        for (int before = left.length() + 1; left.length() < before; ) {
            before = left.length();
            left = left.replace("()", "").replace("[]", "").replace("{}", "");
        }
        return left.isEmpty();
    }

    @Test
    void grafanaCanLoadTheDashboard() throws IOException {
        assertEquals(List.of(), check(Files.readString(FILE)));
    }

    @Test
    void aMistakeInTheDashboardIsFound() throws IOException {
        String text = Files.readString(FILE);
        Map<String, String> mistakes =
                Map.of(
                        "\"id\": 3,", "\"id\": 2,",
                        "\"type\": \"timeseries\"", "\"type\": \"graph\"",
                        "\"uid\": \"${datasource}\"", "\"uid\": \"P1809F7CD0C75ACF3\"",
                        "\"refId\": \"B\"", "\"refId\": \"A\"",
                        "$instance", "$node",
                        "[$__rate_interval]", "[$__rate_interval",
                        "\"w\": 8", "\"w\": 9",
                        "\"unit\": \"reqps\"", "\"unit\": \"requests/s\"");
        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            String wrong = text.replace(mistake.getKey(), mistake.getValue());
            assertFalse(check(wrong).isEmpty(), mistake::toString);
        }
    }
}
