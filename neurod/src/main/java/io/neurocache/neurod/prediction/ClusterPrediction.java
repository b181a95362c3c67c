package io.neurocache.neurod.prediction;

import io.neurocache.cluster.admin.PredictionReport;
import io.neurocache.cluster.admin.PredictionReport.Checked;
import io.neurocache.cluster.admin.PredictionReport.Gain;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Adds up what prediction saves and costs on all nodes. */
public final class ClusterPrediction {
    private final List<JsonNode> sections;

    private ClusterPrediction(List<JsonNode> metrics) {
        sections = metrics.stream().map(each -> each.path("predict")).toList();
    }

    /**
     * Returns the report for the nodes that have responded.
     *
     * @param metrics the {@code /metrics.json} of each of them
     * @param missing the other nodes
     */
    public static PredictionReport of(List<JsonNode> metrics, List<Integer> missing) {
        var all = new ClusterPrediction(metrics);
        return new PredictionReport(
                all.totals(),
                all.sum(each -> each.path("allowed_seconds")),
                all.byLabel("spent_seconds", origin -> all.sum("spent_seconds", origin)),
                metrics.stream().map(ClusterPrediction::node).toList(),
                missing);
    }

    private PredictionReport.Totals totals() {
        Map<String, Gain> mechanisms =
                byLabel(
                        "waits_avoided",
                        name ->
                                new Gain(
                                        (long) sum("waits_avoided", name),
                                        (long) sum("spent", name)));
        var all =
                new Gain(
                        mechanisms.values().stream().mapToLong(Gain::waitsAvoided).sum(),
                        mechanisms.values().stream().mapToLong(Gain::originRequests).sum());
        long visitors = count("received_for_visitors");
        long polls = count("received_for_polls");
        return new PredictionReport.Totals(
                mechanisms,
                all,
                byLabel("forecasts_checked", this::checked),
                count("pages"),
                count("pages_warm"),
                count("received"),
                visitors,
                polls,
                count("received") - visitors - polls - all.originRequests(),
                count("copied_bytes"));
    }

    private Checked checked(String range) {
        double checked = sum("forecasts_checked", range);
        double expected = sum("forecasts_expected", range);
        double visited = sum("forecasts_visited", range);
        return checked == 0
                ? new Checked(0, 0, 0, null, null)
                : new Checked(
                        (long) checked,
                        expected,
                        (long) visited,
                        expected / checked,
                        visited / checked);
    }

    /** Computes a value for each label that a metric has on any node. */
    private <T> Map<String, T> byLabel(String metric, Function<String, T> value) {
        Map<String, T> values = new LinkedHashMap<>();
        sections.stream()
                .flatMap(each -> each.path(metric).propertyNames().stream())
                .forEach(label -> values.computeIfAbsent(label, value));
        return values;
    }

    private long count(String metric) {
        return (long) sum(each -> each.path(metric));
    }

    private double sum(String metric, String label) {
        return sum(each -> each.path(metric).path(label));
    }

    private double sum(Function<JsonNode, JsonNode> value) {
        return sections.stream().map(value).mapToDouble(each -> each.asDouble(0)).sum();
    }

    private static PredictionReport.Node node(JsonNode metrics) {
        JsonNode predict = metrics.path("predict");
        boolean hasEvicted = metrics.at("/storage/evictions").asLong(0) > 0;
        return new PredictionReport.Node(
                "n" + metrics.at("/node/id").asInt(0),
                predict.path("prefetching").asString("").equals("on"),
                predict.path("model").asString(""),
                predict.path("model_problem").asString(""),
                predict.path("policy").asString(""),
                hasEvicted ? number(predict.path("policy_hit_ratio")) : null,
                hasEvicted ? number(predict.path("policy_hit_ratio_lru")) : null,
                number(predict.path("policy_updates")));
    }

    private static @Nullable Double number(JsonNode value) {
        return value.isNumber() ? value.asDouble() : null;
    }
}
