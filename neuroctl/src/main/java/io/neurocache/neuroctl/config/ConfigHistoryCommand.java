package io.neurocache.neuroctl.config;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "config history",
        header = "List the last versions of the cluster's origins.yaml.",
        footer = "neuroctl config history")
public final class ConfigHistoryCommand implements Action {
    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        String path = ClusterOrigins.PATH + "/history";
        io.list(
                "versions",
                edge.client(io).json(path, AdminReply.ConfigHistory.class).versions(),
                List.of("VERSION", "APPLIED"),
                each -> List.of(each.version(), each.applied()));
    }
}
