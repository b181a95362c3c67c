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
        name = "site list",
        header = "List the sites with their origins and certificates.",
        footer = {"neuroctl site list", "neuroctl site list --json"})
public final class SiteListCommand implements Action {
    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        io.list(
                "sites",
                edge.client(io).json("/admin/sites", AdminReply.Sites.class).sites(),
                List.of("HOST", "ORIGINS", "CERTIFICATE"),
                site -> List.of(site.host(), String.join(",", site.origins()), site.certificate()));
    }
}
