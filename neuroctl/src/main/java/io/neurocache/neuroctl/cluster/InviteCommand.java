package io.neurocache.neuroctl.cluster;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "invite",
        header = "Print the command with which other hosts join this cluster.",
        footer = {"neuroctl invite", "neuroctl invite --uses 4 --address a.example.com"})
@Action.Timeout("30s")
public final class InviteCommand implements Action {
    @Option(
            names = "--uses",
            paramLabel = "N",
            description = "How many nodes it admits. Default: 2.")
    int uses = 2;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long it is valid. Default: 1h.")
    String ttl = "1h";

    @Option(
            names = "--address",
            paramLabel = "HOST",
            description = "Where other hosts reach this node.")
    String address = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        Map<String, ?> request = Map.of("uses", uses, "ttl", ttl, "address", address);
        String invitation =
                JoinCommand.post(edge.client(io), "/admin/invite", request)
                        .path("invitation")
                        .asText();
        io.info(
                "run this on up to "
                        + uses
                        + (uses == 1 ? " host" : " hosts")
                        + " within "
                        + ttl
                        + "; it gives full access to the cluster:");
        io.data(Map.of("invitation", invitation), List.of("sudo neuroctl join " + invitation));
    }
}
