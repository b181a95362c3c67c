package io.neurocache.neuroctl.cluster;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "leave",
        header = "Remove the node on this host from its cluster. Asks for confirmation.",
        footer = {"neuroctl leave", "neuroctl leave --yes"})
@Action.Timeout("2m")
public final class LeaveCommand implements Action {
    @Option(names = "--force", description = "Leave without notifying the cluster.")
    boolean isForced;

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        EdgeClient node = edge.localClient(io);
        io.confirm("the node at " + node.address() + " would drop its sites, keys and cache");
        int id =
                JoinCommand.post(node, "/admin/leave", Map.of("force", isForced))
                        .path("node")
                        .asInt();
        JoinCommand.awaitReady(node, io);
        io.result(Map.of("node", id), "n" + id + " has left, and is now a cluster of one");
    }
}
