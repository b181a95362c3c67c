package io.neurocache.neuroctl.status;

import com.fasterxml.jackson.annotation.JsonInclude;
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

@Command(
        name = "status",
        aliases = {"info", "endpoint status", "endpoint health"},
        header = "Show the status of all members and the health of the cluster.",
        footer = {
            "neuroctl status",
            "neuroctl status --check > /dev/null && echo healthy",
            "neuroctl status -w"
        })
public final class StatusCommand implements Action {
    private static final List<String> HEADER =
            List.of(
                    "NODE", "ADDR", "ROLE", "TERM", "COMMIT", "APPLIED", "LAG", "HIT%", "RPS",
                    "SLAB", "UPTIME", "VERSION", "FORMATS");

    @Option(
            names = "--check",
            description = "Exit with 7 if a member fails or visitors get errors.")
    boolean isCheck;

    @Option(
            names = {"-w", "--watch"},
            description = "Refresh every second until interrupted.")
    boolean isWatching;

    private record Report(
            List<Record> nodes,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> zones,
            List<EdgeMetrics.Problem> problems,
            boolean healthy,
            String health) {}

    @Override
    public void run(Io io) throws IOException {
        if (isCheck && isWatching) {
            throw CommandException.usage(
                    "--check and --watch cannot be combined", "use one of them");
        }
        Health health = Health.query(io);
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
        if (isCheck && !health.isHealthy()) {
            throw CommandException.silent(ExitCode.UNHEALTHY);
        }
    }

    private static void print(Health health, Health earlier, Io io) throws IOException {
        if (io.format().isObject()) {
            List<Record> nodes =
                    health.nodes().stream()
                            .map(node -> node.json(earlier.edgeOf(node.address())))
                            .toList();
            io.object(
                    new Report(
                            nodes,
                            health.zones(),
                            health.problems(),
                            health.isHealthy(),
                            health.summary()));
            return;
        }
        List<String> header = new ArrayList<>(HEADER);
        List<List<String>> rows = new ArrayList<>();
        for (Health.Node node : health.nodes()) {
            rows.add(new ArrayList<>(node.row(health.commit(), earlier.edgeOf(node.address()))));
        }
        if (!health.zones().isEmpty()) {
            header.add(1, "ZONE");
            rows.forEach(row -> row.add(1, health.zones().getOrDefault(row.getFirst(), "-")));
            rows.sort(Comparator.comparing(row -> row.get(1)));
        }
        io.out().table(header, rows, row -> row);
        io.out().line(health.summary());
        for (EdgeMetrics.Problem problem : health.problems()) {
            io.out().line(problem.severity() + ": " + problem.message() + " " + problem.hint());
        }
    }
}
