package io.neurocache.neuroctl.cache;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.ObjectStream;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cache ls",
        header = "List cached objects with their size, edges, request count and hash.",
        footer = {
            "neuroctl cache ls https://example.com/img/",
            "neuroctl cache ls --limit 20 --json",
            "neuroctl cache ls -o name"
        })
public final class CacheLsCommand implements Action {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only keys with this prefix.")
    String prefix = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of objects, up to 1000000000. Default: 1000.")
    int limit = 1000;

    @Option(names = "--after", paramLabel = "KEY", description = "Start after this key.")
    String after = "";

    @Mixin final Catalog catalog = new Catalog();

    @Override
    public void run(Io io) throws IOException {
        CommandException.requireRange("--limit", limit, ObjectStream.MAX_ITEMS);
        ObjectStream objects = new ObjectStream("objects", io);
        boolean hasMore = false;
        for (ByteString stored : catalog.prefixes(prefix, io)) {
            if (objects.isEmpty()) { // A page is usually cached for http or for https.
                hasMore =
                        catalog.forEach(stored, after, limit, io, item -> print(item, objects, io));
            }
        }
        objects.end(hasMore);
    }

    private static void print(Catalog.Item item, ObjectStream objects, Io io) throws IOException {
        String key = item.key();
        switch (io.format()) {
            case JSON, YAML -> objects.object(key, item);
            case NAME, RAW -> objects.line(key, key);
            case TABLE ->
                    objects.line(
                            key,
                            "%s\t%d\t%s\t%d\t%.12s"
                                    .formatted(
                                            key,
                                            item.size(),
                                            item.edgeNames(),
                                            item.accessCount(),
                                            item.hash()));
        }
    }
}
