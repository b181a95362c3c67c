package io.neurocache.neuroctl.cache;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "explain",
        header = "Say why a URL is cached or not, and what to change.",
        footer = {
            "neuroctl explain https://example.com/cart",
            "neuroctl explain /cart",
            "neuroctl explain /cart --json"
        })
public final class ExplainCommand implements Action {
    @Parameters(paramLabel = "URL", description = "URL as in a browser, its path, or /cache/KEY.")
    String url = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        String as = io.format().isObject() ? "" : "&as=text"; // JSON is valid YAML.
        io.out()
                .line(
                        edge.client(io)
                                .text(EdgeClient.query("/admin/explain", "url", url) + as)
                                .strip());
    }
}
