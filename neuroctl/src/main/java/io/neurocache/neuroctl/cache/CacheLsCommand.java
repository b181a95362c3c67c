package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Listing;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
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
@Action.Timeout("30s") // Each node goes through all its objects.
public final class CacheLsCommand implements Action {
    private static final int MAX_LIMIT = 10_000;

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only keys with this prefix.")
    String prefix = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of objects, up to 10000. Default: 1000.")
    int limit = 1000;

    @Option(names = "--after", paramLabel = "KEY", description = "Start after this key.")
    String after = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        CommandException.requireRange("--limit", limit, MAX_LIMIT);
        String path =
                EdgeClient.query(
                        "/admin/objects",
                        "prefix",
                        prefix,
                        "after",
                        after,
                        "limit",
                        Integer.toString(limit),
                        "timeout",
                        CachedObjects.timeout(io));
        Listing listing = edge.client(io).json(path, Listing.class);
        switch (io.format()) {
            case JSON, YAML -> io.object(listing);
            case NAME, RAW ->
                    io.out().lines(listing.objects().stream().map(CachedObjects::key).toList());
            case TABLE ->
                    io.out().lines(listing.objects().stream().map(CacheLsCommand::row).toList());
        }
        CachedObjects.warnOfMissing(listing.missingNodes(), io);
        if (listing.more() && !io.format().isObject()) {
            String last = CachedObjects.key(listing.objects().getLast());
            io.info("more keys follow; continue with --after \"" + last + "\"");
        }
    }

    private static String row(CachedObject object) {
        return "%s\t%d\t%s\t%d\t%s"
                .formatted(
                        CachedObjects.key(object),
                        object.size(),
                        CachedObjects.names(object.edges()),
                        object.requests(),
                        object.hash());
    }
}
