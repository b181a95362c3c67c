package io.neurocache.neuroctl.config;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "site set",
        header = "Change settings of a site on all nodes. config rollback undoes it.",
        footer = {
            "neuroctl site set example.com ttl=1h --path '/img/**'",
            "neuroctl site set example.com deny+=203.0.113.7"
        })
@Action.Timeout("30s")
public final class SiteSetCommand implements Action {
    @Parameters(index = "0", paramLabel = "NAME", description = "Host name of the site.")
    String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "SETTING",
            description = "KEY=VALUE, or KEY+=VALUE to extend a list.")
    List<String> settings = new ArrayList<>();

    @Option(names = "--path", paramLabel = "PATTERN", description = "Only for these paths.")
    List<String> paths = new ArrayList<>();

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        String path = String.join(" ", paths);
        String set = String.join(" ", settings);
        new ClusterOrigins(edge.client(io), io)
                .edit(
                        EdgeClient.query(
                                ClusterOrigins.PATH, "site", name, "path", path, "set", set));
    }
}
