package io.neurocache.neuroctl.config;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "site remove",
        header = "Remove a site from all nodes. Asks for confirmation.",
        footer = "neuroctl site remove example.com")
@Action.Timeout("30s")
public final class SiteRemoveCommand implements Action {
    @Parameters(paramLabel = "NAME", description = "Host name of the site.")
    String name = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        io.confirm("no node would serve " + name);
        new ClusterOrigins(edge.client(io), io)
                .edit(EdgeClient.query(ClusterOrigins.PATH, "remove", name));
    }
}
