package io.neurocache.neuroctl.cache;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CacheName;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.OutputFiles;
import io.neurocache.neuroctl.command.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cache get",
        header = "Download an object through an edge, which fetches it first if it is not cached.",
        footer = {
            "neuroctl cache get logo",
            "neuroctl cache get https://example.com/logo.png --out logo.png",
            "neuroctl cache get logo --edge 127.0.0.1:8081"
        })
public final class CacheGetCommand implements Action {
    @Parameters(paramLabel = "KEY", description = "URL of a page, or key as in /cache/KEY.")
    String key = "";

    @Option(names = "--out", paramLabel = "FILE", description = "Write to a file, atomically.")
    @Nullable Path file;

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        EdgeClient.Response response = edge.client(io).get(CacheName.of(key)).require(200);
        try (InputStream body = response.body();
                Progress progress = new Progress(io)) {
            if (file != null) {
                OutputFiles.write(file, progress.of(body)::transferTo);
            } else {
                io.out().bytes(body);
                io.out().text(io.terminals().out() ? "\n" : "");
            }
        }
        io.info(response.field("Cache-Status", "no Cache-Status"));
    }
}
