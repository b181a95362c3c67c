package io.neurocache.neuroctl.config;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "config check",
        header = "Check an origins.yaml as the nodes would, and show what it changes.",
        footer = {
            "neuroctl config check origins.yaml",
            "neuroctl config check origins.yaml -q && echo valid"
        })
@Action.Timeout("30s") // Nodes load the certificates of the file.
public final class ConfigCheckCommand implements Action {
    @Parameters(paramLabel = "FILE", description = "The sites and routes of the cluster.")
    Path file = Path.of("");

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        new ClusterOrigins(edge.client(io), io).submit(file, true);
    }
}
