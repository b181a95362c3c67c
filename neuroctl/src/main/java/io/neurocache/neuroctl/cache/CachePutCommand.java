package io.neurocache.neuroctl.cache;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CacheName;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cache put",
        header = "Store an object in the cache, and purge its old version from all edges.",
        customSynopsis = "KEY VALUE|-|@FILE [--content-type T] [--cache-control C] [--tag T]...",
        footer = {
            "neuroctl cache put motd hello --content-type text/plain",
            "neuroctl cache put img/logo.png @logo.png --tag release-7",
            "neuroctl cache put feed - --cache-control max-age=60 < feed.xml"
        })
public final class CachePutCommand implements Action {
    @Parameters(paramLabel = "KEY", description = "Key, as in /cache/KEY.")
    String key = "";

    @Parameters(paramLabel = "VALUE", description = "Body. Reads stdin for -, a file for @FILE.")
    String value = "";

    @Option(
            names = "--content-type",
            paramLabel = "T",
            description = "Media type, such as image/png.")
    String contentType = "";

    @Option(
            names = "--cache-control",
            paramLabel = "C",
            description = "Such as max-age=60. Default: the object never becomes stale.")
    String cacheControl = "";

    @Option(
            names = "--tag",
            paramLabel = "T",
            description = "Tag to purge the object by. Repeatable.")
    List<String> tags = List.of();

    @Mixin final PendingWrite pending = new PendingWrite();
    @Mixin final EdgeOption edge = new EdgeOption();

    private record Stored(boolean created, String etag) {}

    @Override
    public void run(Io io) throws IOException {
        Map<String, String> fields = fields();
        CacheName name = CacheName.of(key);
        if (name.isPage()) {
            throw CommandException.usage(
                    "the pages of a site come from its origin and cannot be put");
        }
        String path = name.path();
        EdgeClient.Response response;
        try (Progress progress = new Progress(io);
                InputStream body = progress.of(io.content(value))) {
            response = edge.client(io).put(path, fields, body).require(201, 202, 204);
        }
        if (response.status() == 202) {
            pending.finish(response, edge, io);
            io.info("stored");
        } else {
            Stored stored = new Stored(response.status() == 201, response.field("ETag", ""));
            io.result(
                    stored,
                    (stored.created() ? "created " : "replaced, new ETag ") + stored.etag());
        }
    }

    private Map<String, String> fields() throws CommandException {
        Map<String, String> fields =
                new TreeMap<>(
                        Map.of(
                                "Content-Type",
                                contentType,
                                "Cache-Control",
                                cacheControl,
                                "Cache-Tag",
                                String.join(", ", tags)));
        fields.values().removeIf(String::isEmpty);
        for (Map.Entry<String, String> field : fields.entrySet()) {
            if (!field.getValue().chars().allMatch(c -> c >= ' ' && c < 0x7f)) {
                throw CommandException.usage(
                        field.getKey() + " must be ASCII without control characters");
            }
        }
        return fields;
    }
}
