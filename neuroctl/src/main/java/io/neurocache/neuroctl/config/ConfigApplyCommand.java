package io.neurocache.neuroctl.config;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "config apply",
        header = "Check an origins.yaml, show what changes, and use it on all nodes.",
        footer = {
            "neuroctl config apply origins.yaml",
            "neuroctl config apply origins.yaml --dry-run"
        })
@Action.Timeout("30s")
public final class ConfigApplyCommand implements Action {
    @Parameters(paramLabel = "FILE", description = "The sites and routes of the cluster.")
    Path file = Path.of("");

    @Option(names = "--dry-run", description = "Only check the file and show what changes.")
    boolean isDryRun;

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        new ClusterOrigins(edge.client(io), io).submit(file, isDryRun);
    }
}
