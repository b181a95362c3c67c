package io.neurocache.neuroctl.predict;

import com.fasterxml.jackson.annotation.JsonProperty;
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
import java.util.TreeMap;
import picocli.CommandLine.Command;

/**
 * The {@code predict status} command, which combines the nodes' metrics to show the benefit and
 * cost of prefetching.
 */
@Command(
        name = "predict status",
        header = "Show the time saved by prefetching and its cost in extra origin requests.",
        footer = {"neuroctl predict status", "neuroctl predict status --json"})
public final class PredictStatusCommand implements Action {

    /**
     * Counts how often clients have waited and how many requests the origins have received since
     * the nodes started, along with estimates of both numbers without prefetching.
     */
    private static final class Warming {
        @JsonProperty double savedSeconds;
        @JsonProperty long waits;
        @JsonProperty long waitsWithout;
        @JsonProperty long originRequests;
        @JsonProperty long originRequestsWithout;

        void add(JsonNode counters) {
            savedSeconds += counters.path("wait_seconds_without").asDouble();
            savedSeconds -= counters.path("wait_seconds").asDouble();
            waits += counters.path("waits").asLong();
            waitsWithout += counters.path("waits_without").asLong();
            originRequests += counters.path("origin_requests").asLong();
            originRequestsWithout += counters.path("origin_requests_without").asLong();
        }

        List<?> row(String origin) {
            double extra =
                    (double) (originRequests - originRequestsWithout)
                            / Math.max(1, originRequestsWithout);
            return List.of(
                    origin,
                    Output.number("%.1f s", savedSeconds),
                    waits,
                    waitsWithout,
                    originRequests,
                    originRequestsWithout,
                    Output.number("%.0f", 100 * extra));
        }
    }

    /**
     * The prediction status of one node. The hit ratios are NaN until the node has evicted an
     * object, because all eviction policies behave the same before then.
     *
     * @param modelProblem the reason why the node is not using the selected models, or an empty
     *     string
     * @param hitRatioLru the hit ratio that LRU eviction would have achieved
     */
    private record Node(
            String node,
            double budget,
            String model,
            String modelProblem,
            String eviction,
            double hitRatio,
            double hitRatioLru) {
        static Node of(String node, JsonNode metrics) {
            JsonNode predict = metrics.path("predict");
            boolean hasEvicted = Json.number(metrics, "/storage/evictions") > 0;
            return new Node(
                    node,
                    Json.number(predict, "/budget"),
                    predict.path("model").asText(""),
                    predict.path("model_problem").asText(""),
                    predict.path("policy").asText(""),
                    hasEvicted ? Json.number(predict, "/policy_hit_ratio") : Double.NaN,
                    hasEvicted ? Json.number(predict, "/policy_hit_ratio_lru") : Double.NaN);
        }

        List<?> row() {
            return List.of(
                    node,
                    Output.number("%.0f", 100 * budget),
                    model,
                    eviction,
                    Output.number("%.1f", 100 * hitRatio),
                    Output.number("%.1f", 100 * hitRatioLru));
        }
    }

    @Override
    public void run(Io io) throws IOException {
        Warming total = new Warming();
        Map<String, Warming> origins = new TreeMap<>();
        List<Node> nodes = new ArrayList<>();
        for (Reply.Member member : io.client().members()) {
            String name = "n" + member.id();
            try {
                JsonNode metrics = EdgeClient.of(member, io).metrics();
                nodes.add(Node.of(name, metrics));
                total.add(metrics.path("predict"));
                for (var each : metrics.at("/predict/origins").properties()) {
                    origins.computeIfAbsent(each.getKey(), _ -> new Warming()).add(each.getValue());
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
                    "run neuroctl status to see the state of each member");
        }
        if (io.format().isObject()) {
            io.object(new Status(total, origins, nodes));
        } else {
            print(new Status(total, origins, nodes), io.out());
        }
    }

    /** The complete report, with results for the cluster, each origin and each node. */
    private record Status(Warming total, Map<String, Warming> origins, List<Node> nodes) {}

    private static void print(Status status, Output out) throws IOException {
        out.line(summary(status));
        if (!status.origins().isEmpty()) {
            out.line("");
            out.table(
                    "ORIGIN,SAVED,WAITS,WITHOUT,REQUESTS,WITHOUT,EXTRA%",
                    List.copyOf(status.origins().entrySet()),
                    each -> each.getValue().row(each.getKey()));
        }
        out.line("");
        out.table("NODE,BUDGET%,MODELS,EVICTION,HIT%,LRU_HIT%", status.nodes(), Node::row);
        for (Node node : status.nodes()) {
            if (!node.modelProblem().isEmpty()) {
                out.line(node.node() + ": " + node.modelProblem());
            }
        }
    }

    private static String summary(Status status) {
        if (status.nodes().stream().allMatch(node -> node.budget() == 0)) {
            return "Prefetching is off. Turn it on with neuroctl predict on.";
        }
        Warming total = status.total();
        return String.format(
                Locale.ROOT,
                "Prefetching has saved %.1f s of waiting: visitors waited for an origin %d times"
                        + " instead of %d.",
                total.savedSeconds,
                total.waits,
                total.waitsWithout);
    }
}
