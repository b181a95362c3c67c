package io.neurocache.neuroctl.config;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "config view",
        header = "Print the origins.yaml that all nodes use, or an earlier version.",
        footer = {"neuroctl config view > origins.yaml", "neuroctl config view 3"})
public final class ConfigViewCommand implements Action {
    @Parameters(
            arity = "0..1",
            paramLabel = "VERSION",
            description = "See config history. Default: the current one.")
    String number = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        ClusterOrigins.Version version = new ClusterOrigins(edge.client(io), io).get(number);
        if (version.number() == 0) {
            io.info("this is the node's own file; neuroctl config apply gives all nodes the same");
        }
        io.data(version, version.text().lines().toList());
    }
}
