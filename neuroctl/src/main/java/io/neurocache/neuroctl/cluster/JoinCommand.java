package io.neurocache.neuroctl.cluster;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/**
 * The commands that invite other nodes to a cluster, or make the local node join or leave a
 * cluster.
 */
public sealed interface JoinCommand extends Action.OnEdge {
    /**
     * The {@code invite} command, which creates an invitation and prints the matching {@code join}
     * command.
     */
    @Command(
            name = "invite",
            header = "Print a command that other hosts can run to join this cluster.",
            footer = {"neuroctl invite", "neuroctl invite --uses 4 --address a.example.com"})
    @Action.Timeout("2m")
    final class Invite implements JoinCommand {
        @Option(
                names = "--uses",
                paramLabel = "N",
                description = "Number of nodes that can use the invitation. Default: 2.")
        int uses = 2;

        @Option(
                names = "--ttl",
                paramLabel = "TIME",
                description = "How long the invitation is valid. Default: 1h.")
        String ttl = "1h";

        @Option(
                names = "--address",
                paramLabel = "HOST",
                description = "Address that other hosts can use to reach this node.")
        String address = "";

        @Override
        public void run(Io io) throws IOException {
            Map<String, ?> request = Map.of("uses", uses, "ttl", ttl, "address", address);
            // Never relay a request that has --address, because the address applies only to this
            // node.
            EdgeClient node = address.isEmpty() ? io.edgeForWrites() : io.edge();
            String invitation =
                    post(io, node, "/admin/invite", request).path("invitation").asString("");
            String hosts = uses + (uses == 1 ? " host" : " hosts");
            io.info(
                    "run this on up to %s within %s; the invitation grants full access to the cluster:"
                            .formatted(hosts, ttl));
            io.data(Map.of("invitation", invitation), List.of("sudo neuroctl join " + invitation));
        }
    }

    /**
     * The {@code invitation list} command, which shows each invitation and the nodes that have used
     * it.
     */
    @Command(
            name = "invitation list",
            header = "List the invitations and the nodes that have used them.",
            footer = {"neuroctl invitation list", "neuroctl invitation list --json"})
    final class ListInvitations implements JoinCommand {
        @Override
        public void run(Io io) throws IOException {
            io.list(
                    "invitations",
                    io.edge()
                            .json("/admin/invitations", AdminReply.Invitations.class)
                            .invitations(),
                    "ID,EXPIRES,USED,BY",
                    each ->
                            List.of(
                                    each.id(),
                                    each.expires(),
                                    each.usedBy().size() + " of " + each.uses(),
                                    String.join(" ", each.usedBy())));
        }
    }

    /** The {@code invitation revoke} command, which prevents further use of an invitation. */
    @Command(
            name = "invitation revoke",
            header =
                    "Revoke an invitation. Nodes that have already used it keep the cluster"
                            + " secret.",
            footer = {"neuroctl invitation list", "neuroctl invitation revoke 5f0c1a9e"})
    @Action.Timeout("30s")
    final class RevokeInvitation implements JoinCommand {
        @Parameters(
                paramLabel = "ID",
                description = "Invitation ID, as shown by \"invitation list\".")
        String id = "";

        @Override
        public void run(Io io) throws IOException {
            post(io, io.edgeForWrites(), "/admin/invitations/revoke", Map.of("id", id));
            io.result(Map.of("id", id), "revoked invitation " + id);
        }
    }

    /**
     * The {@code join} command, which passes an invitation to the local node and waits until the
     * node is ready.
     */
    @Command(
            name = "join",
            header = "Use an invitation to add the node on this host to a cluster.",
            footer = "neuroctl join nc1-TOKEN@a.example.com:7000")
    @Action.Timeout("2m")
    final class Join implements JoinCommand {
        private static final long POLL_MILLIS = 200;

        @Parameters(
                paramLabel = "INVITATION",
                description = "Invitation printed by \"neuroctl invite\".")
        String invitation = "";

        @Option(
                names = "--address",
                paramLabel = "HOST",
                description = "Address that the other nodes can use to reach this node.")
        String address = "";

        @Option(
                names = "--zone",
                paramLabel = "NAME",
                description = "Zone that this node belongs to, such as its data center.")
        String zone = "";

        @Option(
                names = "--force",
                description = "Join even if this node already has sites, keys or peers.")
        boolean isForced;

        /** The request body for {@code /admin/join}. */
        private record Request(String invitation, String address, String zone, boolean force) {}

        @Override
        public void run(Io io) throws IOException {
            EdgeClient node = io.localEdge();

            Request request = new Request(invitation, address, zone, isForced);
            int id = post(io, node, "/admin/join", request).path("node").asInt(0);
            awaitReady(node, io, "the node has switched clusters");
            io.result(
                    Map.of("node", id),
                    "this node has joined the cluster as n" + id + " and is ready");
        }
    }

    /** The {@code leave} command, which turns the local node into an empty single-node cluster. */
    @Command(
            name = "leave",
            header = "Remove the node on this host from its cluster. Asks for confirmation.",
            footer = {"neuroctl leave", "neuroctl leave --yes"})
    @Action.Timeout("2m")
    final class Leave implements JoinCommand {
        @Option(names = "--force", description = "Leave without notifying the cluster.")
        boolean isForced;

        @Override
        public void run(Io io) throws IOException {
            EdgeClient node = io.localEdge();
            io.confirm("the node at " + node.address() + " would drop its sites, keys and cache");
            int id =
                    post(io, node, "/admin/leave", Map.of("force", isForced)).path("node").asInt(0);
            awaitReady(node, io, "the node has switched clusters");
            io.result(Map.of("node", id), "n" + id + " has left and is now a single-node cluster");
        }
    }

    /**
     * Sends a POST request. If the node must first restart to listen on all addresses, waits for
     * the restart and sends the request again.
     */
    private static JsonNode post(Io io, EdgeClient node, String path, Object request)
            throws IOException {
        String body = AdminJson.write(request);
        EdgeClient.Response response = node.post(path, body);
        if (response.status() == 503 && !response.field(AdminReply.RESTARTS, "").isEmpty()) {
            io.info("the node is restarting to listen on all addresses");
            awaitReady(node, io, "the node has opened its ports");
            response = node.post(path, body);
        }
        if (response.require(200, 409).status() == 409) {
            throw CommandException.failed(response.text().strip(), "nothing was changed");
        }
        return Json.parse(response.text());
    }

    /**
     * Waits until the node is ready after a restart. A node that has left its cluster counts as
     * ready, although it fails its health check.
     *
     * @param change a description of what has already happened, for the error message on timeout
     */
    private static void awaitReady(EdgeClient node, Io io, String change) throws IOException {
        long end = System.nanoTime() + io.config().timeout().toNanos();
        String reason = "";
        while (System.nanoTime() - end < 0) {
            try {
                EdgeClient.Response health = node.get("/health/ready");
                JsonNode body = Json.parse(health.text());
                reason = body.path("reason").asString("");
                if (health.status() == 200
                        || body.path("status").asString("").equals(AdminReply.LEFT)) {
                    return;
                }
            } catch (IOException e) {
                reason = String.valueOf(e.getMessage());
            }
            Io.sleep(Join.POLL_MILLIS);
        }
        throw CommandException.tryLater(
                change + " but is not ready yet (" + reason + ")",
                "the node will keep trying in the background; check its log for progress");
    }
}
