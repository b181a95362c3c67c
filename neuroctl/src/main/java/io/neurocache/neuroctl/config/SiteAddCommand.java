package io.neurocache.neuroctl.config;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "site add",
        header = "Serve a website on all nodes, on ports 80 and 443.",
        footer = "neuroctl site add example.com http://10.0.0.5:3000 --acme you@example.com")
@Action.Timeout("30s")
public final class SiteAddCommand implements Action {
    @Parameters(index = "0", paramLabel = "NAME", description = "Host name of the site.")
    String name = "";

    @Parameters(index = "1", paramLabel = "ORIGIN", description = "URL of its server.")
    String origin = "";

    @Option(
            names = "--acme",
            paramLabel = "EMAIL",
            description = "Accept the terms of Let's Encrypt, and get certificates for all sites.")
    String email = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        EdgeClient node = edge.client(io);
        new ClusterOrigins(node, io)
                .edit(
                        EdgeClient.query(
                                ClusterOrigins.PATH, "add", name, "origin", origin, "acme", email));
        for (AdminReply.Site site : node.json("/admin/sites", AdminReply.Sites.class).sites()) {
            if (site.host().equalsIgnoreCase(name)) {
                io.info("certificate: " + site.certificate());
            }
        }
        io.info(
                "next: point the DNS records of "
                        + name
                        + " to the nodes, and open their ports 80 (TCP) and 443 (TCP and UDP)");
        io.info("neuroctl site list shows the certificate, and neuroctl status any problem");
    }
}
