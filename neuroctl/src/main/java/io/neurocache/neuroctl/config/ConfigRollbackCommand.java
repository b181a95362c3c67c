package io.neurocache.neuroctl.config;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "config rollback",
        header = "Apply an earlier version of the cluster's origins.yaml again.",
        footer = {"neuroctl config history", "neuroctl config rollback 3"})
@Action.Timeout("30s")
public final class ConfigRollbackCommand implements Action {
    @Parameters(paramLabel = "VERSION", description = "A number from config history.")
    String number = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        new ClusterOrigins(edge.client(io), io).rollBack(number);
    }
}
