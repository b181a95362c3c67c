package io.neurocache.neuroctl.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code status} command, which prints how many page views came from the cache, a table of the
 * nodes, and a summary of the cluster's health.
 */
@Command(
        name = "status",
        aliases = {"info", "endpoint status", "endpoint health"},
        header = "Show the cluster's nodes, sites and overall health.",
        footer = {
            "neuroctl status",
            "neuroctl status --check > /dev/null && echo healthy",
            "neuroctl status -w"
        })
public final class StatusCommand implements Action {
    private static final String HEADER = "ADDR,ROLE,LAG,HIT%,RPS,SLAB,UPTIME,VERSION";

    @Option(
            names = "--check",
            description =
                    "Exit with 7 if the cluster is unhealthy, or 4 or 5 if a node cannot be"
                            + " checked.")
    boolean isCheck;

    @Option(
            names = {"-w", "--watch"},
            description = "Refresh every second until interrupted.")
    boolean isWatching;

    /** The command's JSON or YAML output. */
    private record Report(
            List<?> nodes,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> zones,
            List<EdgeMetrics.Problem> problems,
            boolean healthy,
            String health) {}

    @Override
    public void run(Io io) throws IOException {
        if (isCheck && isWatching) {
            throw CommandException.usage(
                    "--check and --watch cannot be combined", "use either --check or --watch");
        }
        Health health;
        try {
            health = Health.query(io);
        } catch (RaftClientException e) {
            printWithoutMembers(e, io);
            return;
        }
        print(health, new Health(List.of()), io);
        while (isWatching) {
            io.nextScreen(1);
            Health earlier = health;
            health = Health.query(io);
            print(health, earlier, io);
        }
        if (health.reachable() == 0) {
            throw CommandException.silent(ExitCode.TRY_LATER);
        }
        if (isCheck && health.isUnknown()) {
            boolean isDenied = health.nodes().stream().anyMatch(node -> node.edge().isDenied());
            throw CommandException.silent(isDenied ? ExitCode.UNAUTHORIZED : ExitCode.TRY_LATER);
        }
        if (isCheck && !health.isHealthy()) {
            throw CommandException.silent(ExitCode.UNHEALTHY);
        }
    }

    /**
     * Prints a single node's status if the client is not authorized to list the members. With
     * {@code --check}, {@code --watch} or structured output, the failure is rethrown instead,
     * because one node's status says little about the cluster's health.
     */
    private void printWithoutMembers(RaftClientException failure, Io io) throws IOException {
        boolean isDenied = failure.reason() == RaftClientException.Reason.UNAUTHORIZED;
        if (!isDenied || isCheck || isWatching || io.format().isObject()) {
            throw failure;
        }
        Health.Node node = Health.query(io.config().endpoints().getFirst(), io);
        long commit = node.status().orElseThrow(() -> failure).commit();
        io.out().table("NODE," + HEADER, List.of(node), each -> each.row(commit, EdgeMetrics.NONE));
        io.info(
                "a token is required to show the other nodes and the cluster's health: "
                        + CommandException.CREDENTIAL_HINT);
    }

    private static void print(Health health, Health earlier, Io io) throws IOException {
        String summary = health.summary();
        boolean isHealthy = health.isHealthy();
        if (io.format().isObject()) {
            List<?> nodes =
                    health.nodes().stream()
                            .map(node -> node.json(earlier.edgeOf(node.address())))
                            .toList();
            io.object(new Report(nodes, health.zones(), health.problems(), isHealthy, summary));
            return;
        }
        String header = (health.zones().isEmpty() ? "NODE," : "NODE,ZONE,") + HEADER;
        List<List<String>> rows = new ArrayList<>();
        for (Health.Node node : health.nodes()) {
            rows.add(new ArrayList<>(node.row(health.commit(), earlier.edgeOf(node.address()))));
        }
        if (!health.zones().isEmpty()) {
            rows.forEach(row -> row.add(1, health.zones().getOrDefault(row.getFirst(), "-")));
            rows.sort(Comparator.comparing(row -> row.get(1)));
        }
        io.out().text(siteLines(health, io));
        io.out().table(header, rows, row -> row);
        io.out().line(isHealthy ? io.color().green(summary) : io.color().red(summary));
        for (EdgeMetrics.Problem problem : health.problems()) {
            io.out().line(problem.severity() + ": " + problem.message() + " " + problem.hint());
        }
    }

    private static String siteLines(Health health, Io io) {
        if (health.nodes().stream().allMatch(node -> Double.isNaN(node.edge().requests()))) {
            return "";
        }
        try {
            return SiteSummary.of(io.edge().lastDay());
        } catch (IOException e) {
            // Do not fail the command, because the nodes' health matters more than the list of
            // sites.
            return "Sites: unknown (" + e.getMessage() + ")\n\n";
        }
    }
}
