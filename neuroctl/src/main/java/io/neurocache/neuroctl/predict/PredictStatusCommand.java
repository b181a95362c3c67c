package io.neurocache.neuroctl.predict;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Json;
import io.neurocache.neuroctl.command.Output;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/**
 * The {@code predict status} command, which combines the nodes' metrics to show the benefit and
 * cost of prefetching.
 */
@Command(
        name = "predict status",
        header = "Show what prediction saves and costs, and how well its models do.",
        footer = {"neuroctl predict status", "neuroctl predict status --json"})
public final class PredictStatusCommand implements Action {

    /** The sums over all nodes, since each of them started. */
    private static final class Totals {
        @JsonProperty final Map<String, Gain> mechanisms = new LinkedHashMap<>();
        @JsonProperty final Map<String, Checked> forecasts = new LinkedHashMap<>();
        @JsonProperty long pages;
        @JsonProperty long warmPages;
        @JsonProperty long received;
        @JsonProperty long receivedForVisitors;
        @JsonProperty long receivedForPolls;
        @JsonProperty long copiedBytes;

        void add(JsonNode predict) {
            pages += predict.path("pages").asLong(0);
            warmPages += predict.path("pages_warm").asLong(0);
            received += predict.path("received").asLong(0);
            receivedForVisitors += predict.path("received_for_visitors").asLong(0);
            receivedForPolls += predict.path("received_for_polls").asLong(0);
            copiedBytes += predict.path("copied_bytes").asLong(0);
            for (var each : predict.path("waits_avoided").properties()) {
                String name = each.getKey();
                mechanisms.merge(
                        name,
                        new Gain(
                                each.getValue().asLong(0),
                                predict.path("spent").path(name).asLong(0)),
                        Gain::plus);
            }
            for (var each : predict.path("forecasts_checked").properties()) {
                String range = each.getKey();
                var checked =
                        new Checked(
                                each.getValue().asLong(0),
                                predict.path("forecasts_expected").path(range).asDouble(0),
                                predict.path("forecasts_visited").path(range).asLong(0));
                forecasts.merge(range, checked, Checked::plus);
            }
        }

        List<List<?>> rows() {
            Gain all = mechanisms.values().stream().reduce(new Gain(0, 0), Gain::plus);
            List<List<?>> rows = new ArrayList<>();
            mechanisms.forEach((name, gain) ->
                    rows.add(List.of(name, gain.waitsAvoided, gain.originRequests)));
            rows.add(List.of("(visitors)", "-", receivedForVisitors));
            rows.add(List.of("(polls)", "-", receivedForPolls));
            long other = received - receivedForVisitors - receivedForPolls - all.originRequests;
            rows.add(List.of("(other)", "-", other));
            rows.add(List.of("total", all.waitsAvoided, received));
            return rows;
        }
    }

    /** The waits that a mechanism has avoided, and its requests. */
    private record Gain(long waitsAvoided, long originRequests) {
        Gain plus(Gain other) {
            return new Gain(
                    waitsAvoided + other.waitsAvoided, originRequests + other.originRequests);
        }
    }

    /** A number of forecasts, how many of them should have come true, and how many did. */
    private record Checked(long checked, double expected, long visited) {
        Checked plus(Checked other) {
            return new Checked(
                    checked + other.checked, expected + other.expected, visited + other.visited);
        }

        List<?> row(String range) {
            return List.of(
                    range,
                    checked,
                    Output.number("%.0f", 100 * expected / checked),
                    Output.number("%.0f", 100.0 * visited / checked));
        }
    }

    /**
     * The prediction status of one node. The hit ratios are NaN until the node has evicted an
     * object, because all eviction policies behave the same before then.
     *
     * @param modelProblem the reason why the node is not using the selected models, or an empty
     *     string
     * @param hitRatioLru the hit ratio that LRU eviction would have achieved
     * @param updates the training steps that the eviction agent has taken
     */
    private record Node(
            String node,
            boolean prefetching,
            String model,
            String modelProblem,
            String eviction,
            double hitRatio,
            double hitRatioLru,
            double updates) {
        static Node of(String node, JsonNode metrics) {
            JsonNode predict = metrics.path("predict");
            boolean hasEvicted = Json.number(metrics, "/storage/evictions") > 0;
            return new Node(
                    node,
                    predict.path("prefetching").asString("").equals("on"),
                    predict.path("model").asString(""),
                    predict.path("model_problem").asString(""),
                    predict.path("policy").asString(""),
                    hasEvicted ? Json.number(predict, "/policy_hit_ratio") : Double.NaN,
                    hasEvicted ? Json.number(predict, "/policy_hit_ratio_lru") : Double.NaN,
                    Json.number(predict, "/policy_updates"));
        }

        List<?> row() {
            return List.of(
                    node,
                    prefetching ? "on" : "off",
                    model,
                    eviction,
                    Output.number("%.1f", 100 * hitRatio),
                    Output.number("%.1f", 100 * hitRatioLru),
                    Output.number("%.0f", updates));
        }
    }

    @Override
    public void run(Io io) throws IOException {
        Totals total = new Totals();
        Map<String, Double> spent = new TreeMap<>();
        double allowed = 0;
        List<Node> nodes = new ArrayList<>();
        for (Reply.Member member : io.client().members()) {
            String name = "n" + member.id();
            try {
                JsonNode metrics = EdgeClient.of(member, io).metrics();
                nodes.add(Node.of(name, metrics));
                total.add(metrics.path("predict"));
                allowed += metrics.at("/predict/allowed_seconds").asDouble(0);
                for (var each : metrics.at("/predict/spent_seconds").properties()) {
                    spent.merge(each.getKey(), each.getValue().asDouble(0), Double::sum);
                }
            } catch (CommandException e) {
                if (e.exitCode() != ExitCode.TRY_LATER) {
                    throw e;
                }
                io.info(name + " is missing from this report: " + e.getMessage());
            }
        }
        if (nodes.isEmpty()) {
            throw CommandException.tryLater(
                    "cannot read the metrics of any node",
                    "run neuroctl status to see the state of each node");
        }
        if (io.format().isObject()) {
            io.object(new Status(total, allowed, spent, nodes));
        } else {
            print(new Status(total, allowed, spent, nodes), io.out());
        }
    }

    /**
     * The complete report.
     *
     * @param allowedSeconds the time that refreshes may take from each origin in a day
     * @param spentSeconds the time that they have taken from each origin during the last day
     */
    private record Status(
            Totals total,
            double allowedSeconds,
            Map<String, Double> spentSeconds,
            List<Node> nodes) {}

    private static void print(Status status, Output out) throws IOException {
        if (status.nodes().stream().noneMatch(Node::prefetching)) {
            out.line("Prefetching is off. Turn it on with neuroctl predict on.");
        }
        Totals total = status.total();
        if (total.pages > 0) {
            out.line("Warm pages: " + total.warmPages + " of " + total.pages);
            out.line("");
        }
        out.line("Since the nodes started:");
        out.table("MECHANISM,WAITS_AVOIDED,ORIGIN_REQUESTS", total.rows(), row -> row);
        if (total.copiedBytes > 0) {
            out.line("Zones have copied " + Output.size(total.copiedBytes) + " from other nodes.");
        }
        var forecasts =
                total.forecasts.entrySet().stream()
                        .filter(each -> each.getValue().checked > 0)
                        .toList();
        if (!forecasts.isEmpty()) {
            out.line("");
            out.line("Forecasts of a visit, compared with what happened:");
            out.table(
                    "CHANCE%,CHECKED,FORECAST%,VISITED%",
                    forecasts, each -> each.getValue().row(each.getKey()));
        }
        if (!status.spentSeconds().isEmpty()) {
            out.line("");
            out.line("The time that refreshes have taken during the last day, in minutes:");
            out.table(
                    "ORIGIN,SPENT,ALLOWED",
                    List.copyOf(status.spentSeconds().entrySet()),
                    each ->
                            List.of(
                                    each.getKey(),
                                    Output.number("%.1f", each.getValue() / 60),
                                    Output.number("%.1f", status.allowedSeconds() / 60)));
        }
        out.line("");
        out.table(
                "NODE,PREFETCHING,MODELS,EVICTION,HIT%,LRU_HIT%,UPDATES",
                status.nodes(), Node::row);
        for (Node node : status.nodes()) {
            if (!node.modelProblem().isEmpty()) {
                out.line(node.node() + ": " + node.modelProblem());
            }
        }
    }
}
