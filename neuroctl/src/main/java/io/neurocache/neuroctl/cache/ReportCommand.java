package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Json;
import io.neurocache.neuroctl.command.Output;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The commands that print a report from a single node, or a link to its dashboard. */
public sealed interface ReportCommand extends Action.OnEdge {
    /** The {@code explain} command, which shows why a URL is or is not cached. */
    @Command(
            name = "explain",
            header = "Explain why a URL is or is not cached and suggest what to change.",
            footer = {
                "neuroctl explain https://example.com/cart",
                "neuroctl explain /cart",
                "neuroctl explain /cart --json"
            })
    final class Explain implements ReportCommand {
        @Parameters(paramLabel = "URL", description = "Full URL, path or /cache/KEY to explain.")
        String url = "";

        @Override
        public void run(Io io) throws IOException {
            String as = io.format().isObject() ? "" : "&as=text"; // JSON is valid YAML.
            String path = EdgeClient.query("/admin/explain", "url", url) + as;
            io.out().line(io.edge().text(path).strip());
        }
    }

    /**
     * The {@code cache origins} command, which shows the latency and health of each route's
     * origins.
     */
    @Command(
            name = "cache origins",
            header = "Show each route's origins with their response times and health.",
            footer = {
                "neuroctl cache origins",
                "neuroctl cache origins --edge 127.0.0.1:8081",
                "neuroctl cache origins --json"
            })
    final class Origins implements ReportCommand {

        @Override
        public void run(Io io) throws IOException {
            EdgeClient client = io.edge();
            AdminReply.Routes routes = client.json("/admin/origins", AdminReply.Routes.class);
            if (io.format().isObject()) {
                io.object(routes);
                return;
            }
            Map<String, List<String>> states = new HashMap<>();
            for (JsonNode origin : client.metrics().path("origins")) {
                String reason = origin.path("reason").asString("");
                String health =
                        origin.path("health").asString("")
                                + (reason.isEmpty() ? "" : ": " + reason);
                states.put(
                        origin.path("origin").asString(""),
                        List.of(millis(origin, "/ms/p50"), millis(origin, "/ms/p95"), health));
            }
            List<List<?>> rows = new ArrayList<>();
            rows.add(List.of("PATTERN", "HOST", "ORIGIN", "P50", "P95", "HEALTH"));
            for (AdminReply.Route route : routes.routes()) {
                String host = route.host().isEmpty() ? "*" : route.host();
                for (String origin : route.origins()) {
                    List<String> row =
                            new ArrayList<>(List.of(route.rule().pattern(), host, origin));
                    row.addAll(states.getOrDefault(origin, List.of("-", "-", "unknown")));
                    rows.add(row);
                }
            }
            io.table(routes, rows);
        }

        private static String millis(JsonNode origin, String path) {
            return Output.number("%.0f ms", Json.number(origin, path));
        }
    }

    /** The {@code cache slabs} command, which shows storage usage by size class. */
    @Command(
            name = "cache slabs",
            header = "Show how a node divides its storage among objects of different sizes.",
            footer = {"neuroctl cache slabs", "neuroctl cache slabs --edge 127.0.0.1:8081 --json"})
    final class Slabs implements ReportCommand {

        @Override
        public void run(Io io) throws IOException {
            AdminReply.Slab slab = io.edge().json("/admin/slab", AdminReply.Slab.class);
            List<List<?>> rows = new ArrayList<>();
            rows.add(List.of("OBJECTS_UP_TO", "PAGES", "SLOTS", "USED"));
            for (AdminReply.SizeClass each : slab.classes()) {
                String size = Output.size(each.classBytes());
                rows.add(List.of(size, each.pages(), each.slots(), each.usedSlots()));
            }
            io.table(slab, rows);
        }
    }

    /** The {@code ui} command, which prints a one-time sign-in link for the dashboard. */
    @Command(
            name = "ui",
            header = "Print a one-time dashboard sign-in link that is valid for 15 minutes.",
            footer = {"neuroctl ui", "neuroctl ui --edge 127.0.0.1:8081"})
    final class Ui implements ReportCommand {

        @Override
        public void run(Io io) throws IOException {
            EdgeClient edge = io.edge();
            String reply = edge.post("/admin/link", "").require(200).text();
            AdminReply.Link link = AdminJson.read(reply, AdminReply.Link.class);
            if (link.needsOwnHost()) {
                Endpoint node = Endpoint.parse(edge.address());
                String address = InetAddress.getByName(node.host()).getHostAddress();
                io.info(AdminReply.Link.ownHostAdvice(address));
                io.out().line(link.underOwnHost(address, node.port()));
            } else {
                io.out().line(edge.url() + link.path());
            }
        }
    }
}
