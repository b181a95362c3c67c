package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "cache stat",
        header = "Show the metadata of a cached object. Exits with 3 if it is not cached.",
        footer = {
            "neuroctl cache stat https://example.com/logo.png",
            "neuroctl cache stat logo --json"
        })
public final class CacheStatCommand implements Action {
    @Parameters(paramLabel = "KEY", description = "URL or path of a page, or key as in /cache/KEY.")
    String key = "";

    @Mixin final Catalog catalog = new Catalog();

    @Override
    public void run(Io io) throws IOException {
        Optional<CacheEntry> found = catalog.find(key, io);
        if (found.isEmpty()) {
            throw CommandException.notFound(
                    "no edge has reported the object",
                    "neuroctl explain says why a URL is not cached");
        }
        io.object(Catalog.Item.of(found.get()));
    }
}
