package io.neurocache.neuroctl.predict;

import com.fasterxml.jackson.databind.JsonNode;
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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "predict report",
        header = "Show how many hits prefetching and learned eviction have added.",
        footer = {"neuroctl predict report", "neuroctl predict report --json"})
public final class PredictReportCommand implements Action {
    private static final List<String> HEADER =
            List.of(
                    "NODE",
                    "PREFETCHING",
                    "FETCHED",
                    "USEFUL",
                    "UNUSED",
                    "ADDED_HIT%",
                    "EVICTION",
                    "HIT%",
                    "LRU_HIT%");

    /**
     * What prediction has done on a node since its start. Ratios are NaN if unknown.
     *
     * @param prefetching the mode of prefetching, and whether it has paused itself
     * @param useful prefetched objects that a client requested
     * @param hitRatioGain what prefetching adds to the hit ratio
     * @param eviction the policy of eviction
     * @param hitRatioLru what LRU would reach instead of the policy's hit ratio
     * @param modelProblem why the node does not use the active model, or ""
     */
    private record Report(
            String node,
            String prefetching,
            double prefetched,
            double useful,
            double unusedBytes,
            double hitRatioGain,
            String eviction,
            double hitRatio,
            double hitRatioLru,
            String modelProblem) {
        static Report of(String node, JsonNode predict) {
            boolean isPaused = Json.number(predict, "/paused") == 1;
            return new Report(
                    node,
                    predict.path("prefetching").asText("") + (isPaused ? ", paused" : ""),
                    Json.number(predict, "/prefetches"),
                    Json.number(predict, "/prefetch_hits") + Json.number(predict, "/prefetch_late"),
                    Json.number(predict, "/wasted_bytes"),
                    Json.number(predict, "/hit_ratio_gain"),
                    predict.path("policy").asText(""),
                    Json.number(predict, "/policy_hit_ratio"),
                    Json.number(predict, "/policy_hit_ratio_lru"),
                    predict.path("model_problem").asText(""));
        }

        List<String> row() {
            return List.of(
                    node,
                    prefetching,
                    Output.number("%.0f", prefetched),
                    Output.number("%.0f", useful),
                    Output.number("%.1f MiB", unusedBytes / (1 << 20)),
                    Output.number("%+.1f", 100 * hitRatioGain),
                    eviction,
                    Output.number("%.1f", 100 * hitRatio),
                    Output.number("%.1f", 100 * hitRatioLru));
        }
    }

    @Override
    public void run(Io io) throws IOException {
        List<Report> nodes = new ArrayList<>();
        for (Reply.Member member : io.client().members()) {
            String name = "n" + member.id();
            try {
                nodes.add(Report.of(name, EdgeClient.of(member, io).metrics().path("predict")));
            } catch (CommandException e) {
                if (e.exitCode() != ExitCode.TRY_LATER) {
                    throw e;
                }
                io.info(name + " is missing: " + e.getMessage());
            }
        }
        if (io.format().isObject()) {
            io.object(Map.of("nodes", nodes));
            return;
        }
        io.out().table(HEADER, nodes, Report::row);
        io.out().line(summary(nodes));
        for (Report node : nodes) {
            if (!node.modelProblem().isEmpty()) {
                io.out().line(node.node() + ": " + node.modelProblem());
            }
        }
    }

    private static String summary(List<Report> nodes) {
        double prefetched = nodes.stream().mapToDouble(Report::prefetched).sum();
        double useful = nodes.stream().mapToDouble(Report::useful).sum();
        if (nodes.stream().allMatch(node -> node.prefetching().equals("off"))) {
            return "Prefetching is off. Turn it on with neuroctl predict on.";
        }
        if (prefetched == 0) {
            return "Nothing was prefetched yet. That takes a few hundred requests.";
        }
        return String.format(
                Locale.ROOT,
                "Since the nodes started, %.0f of %.0f prefetched objects were requested.",
                useful,
                prefetched);
    }
}
