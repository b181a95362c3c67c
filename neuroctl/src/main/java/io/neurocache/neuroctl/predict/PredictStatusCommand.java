package io.neurocache.neuroctl.predict;

import io.neurocache.cluster.admin.PredictionReport;
import io.neurocache.cluster.admin.PredictionReport.Checked;
import io.neurocache.cluster.admin.PredictionReport.Node;
import io.neurocache.cluster.admin.PredictionReport.Totals;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Output;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** The {@code predict status} command, which shows the benefit and cost of prefetching. */
@Command(
        name = "predict status",
        header = "Show what prediction saves and costs, and how well its models do.",
        footer = {"neuroctl predict status", "neuroctl predict status --json"})
public final class PredictStatusCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        PredictionReport report = io.edge().prediction();
        for (int node : report.missingNodes()) {
            io.info("n" + node + " is missing from this report, because it did not respond");
        }
        if (io.format().isObject()) {
            io.object(report);
        } else {
            print(report, io.out());
        }
    }

    private static void print(PredictionReport report, Output out) throws IOException {
        if (report.nodes().stream().noneMatch(Node::prefetching)) {
            out.line("Prefetching is off. Turn it on with neuroctl predict on.");
        }
        Totals total = report.total();
        if (total.pages() > 0) {
            out.line("Warm pages: " + total.warmPages() + " of " + total.pages());
            out.line("");
        }
        out.line("Since the nodes started:");
        out.table("MECHANISM,WAITS_AVOIDED,ORIGIN_REQUESTS", rows(total), row -> row);
        if (total.copiedBytes() > 0) {
            out.line(
                    "Zones have copied " + Output.size(total.copiedBytes()) + " from other nodes.");
        }
        var forecasts =
                total.forecasts().entrySet().stream()
                        .filter(each -> each.getValue().checked() > 0)
                        .toList();
        if (!forecasts.isEmpty()) {
            out.line("");
            out.line("Forecasts of a visit, compared with what happened:");
            out.table(
                    "CHANCE%,CHECKED,FORECAST%,VISITED%",
                    forecasts, each -> row(each.getKey(), each.getValue()));
        }
        if (!report.spentSeconds().isEmpty()) {
            out.line("");
            out.line("The time that refreshes have taken during the last day, in minutes:");
            out.table(
                    "ORIGIN,SPENT,ALLOWED",
                    List.copyOf(new TreeMap<>(report.spentSeconds()).entrySet()),
                    each ->
                            List.of(
                                    each.getKey(),
                                    Output.number("%.1f", each.getValue() / 60),
                                    Output.number("%.1f", report.allowedSeconds() / 60)));
        }
        out.line("");
        out.table(
                "NODE,PREFETCHING,MODELS,EVICTION,HIT%,LRU_HIT%,UPDATES",
                report.nodes(), PredictStatusCommand::row);
        for (Node node : report.nodes()) {
            if (!node.modelProblem().isEmpty()) {
                out.line(node.node() + ": " + node.modelProblem());
            }
        }
    }

    private static List<List<?>> rows(Totals total) {
        List<List<?>> rows = new ArrayList<>();
        total.mechanisms()
                .forEach((name, gain) ->
                        rows.add(List.of(name, gain.waitsAvoided(), gain.originRequests())));
        rows.add(List.of("(visitors)", "-", total.receivedForVisitors()));
        rows.add(List.of("(polls)", "-", total.receivedForPolls()));
        rows.add(List.of("(other)", "-", total.receivedForOthers()));
        rows.add(List.of("total", total.all().waitsAvoided(), total.received()));
        return rows;
    }

    private static List<?> row(String range, Checked forecasts) {
        return List.of(
                range,
                forecasts.checked(),
                number("%.0f", 100, forecasts.expectedShare()),
                number("%.0f", 100, forecasts.visitedShare()));
    }

    private static List<?> row(Node node) {
        return List.of(
                node.node(),
                node.prefetching() ? "on" : "off",
                node.model(),
                node.eviction(),
                number("%.1f", 100, node.hitRatio()),
                number("%.1f", 100, node.hitRatioLru()),
                number("%.0f", 1, node.updates()));
    }

    private static String number(String format, int factor, @Nullable Double value) {
        return Output.number(format, value == null ? Double.NaN : factor * value);
    }
}
