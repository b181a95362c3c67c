package io.neurocache.neuroctl.cache;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Listing;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CacheName;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.neuroctl.command.OutputFiles;
import io.neurocache.neuroctl.command.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read, store and list cached objects. */
public sealed interface ObjectCommand extends Action.OnEdge {
    /** The {@code cache get} command, which streams an object to stdout or to a file. */
    @Command(
            name = "cache get",
            header = "Download an object through the cache, fetching it from the origin on a miss.",
            footer = {
                "neuroctl cache get logo",
                "neuroctl cache get https://example.com/logo.png --out logo.png",
                "neuroctl cache get logo --edge 127.0.0.1:8081"
            })
    final class Get implements ObjectCommand {
        @Parameters(
                paramLabel = "KEY",
                description = "Page URL or path, or the key of an object under /cache/.")
        String key = "";

        @Option(
                names = "--out",
                paramLabel = "FILE",
                description = "Write the output to this file atomically.")
        @Nullable Path file;

        @Override
        public void run(Io io) throws IOException {
            CacheName name = CacheName.of(new OnlySite(io).url(key));
            EdgeClient.Response response = io.edge().get(name).require(200);
            try (InputStream body = response.body();
                    Progress progress = new Progress(io)) {
                if (file != null) {
                    OutputFiles.write(file, progress.of(body)::transferTo);
                } else {
                    io.out().bytes(body);
                    io.out().text(io.terminals().out() ? "\n" : "");
                }
            }
            io.info(response.field("Cache-Status", "the response has no Cache-Status header"));
        }
    }

    /** The {@code cache put} command, which uploads an object with {@code PUT /cache/KEY}. */
    @Command(
            name = "cache put",
            header = "Store an object in the cache and purge its old version from all nodes.",
            customSynopsis =
                    "KEY VALUE|-|@FILE [--content-type T] [--cache-control C] [--tag T]...",
            footer = {
                "neuroctl cache put motd hello --content-type text/plain",
                "neuroctl cache put img/logo.png @logo.png --tag release-7",
                "neuroctl cache put feed - --cache-control max-age=60 < feed.xml"
            })
    final class Put implements ObjectCommand {
        @Parameters(
                paramLabel = "KEY",
                description = "Key of the object, which will be served at /cache/KEY.")
        String key = "";

        @Parameters(
                paramLabel = "VALUE",
                description = "Content to store. Use - to read stdin or @FILE to read a file.")
        String value = "";

        @Option(
                names = "--content-type",
                paramLabel = "T",
                description = "Media type, such as image/png.")
        String contentType = "";

        @Option(
                names = "--cache-control",
                paramLabel = "C",
                description =
                        "Cache-Control header, such as max-age=60. By default, the object never"
                                + " expires.")
        String cacheControl = "";

        @Option(
                names = "--tag",
                paramLabel = "T",
                description = "Tag that can later be used to purge the object. Can be repeated.")
        List<String> tags = List.of();

        @Mixin final PendingWrite pending = new PendingWrite();

        /** The JSON or YAML output for a confirmed upload. */
        private record Stored(boolean created, String etag) {}

        @Override
        public void run(Io io) throws IOException {
            Map<String, String> fields = fields();
            CacheName name = CacheName.of(key);
            if (name.isPage()) {
                throw CommandException.usage(
                        "a site's pages come from its origin and cannot be uploaded; use a key"
                                + " instead of a URL");
            }
            String path = name.path();
            EdgeClient.Response response;
            try (Progress progress = new Progress(io);
                    InputStream body = progress.of(io.content(value))) {
                response = io.edgeForWrites().put(path, fields, body).require(201, 202, 204);
            }
            if (response.status() == 202) {
                pending.finish(response, io);
                io.info("stored");
            } else {
                Stored stored = new Stored(response.status() == 201, response.field("ETag", ""));
                io.result(
                        stored,
                        (stored.created() ? "created " : "replaced, new ETag ") + stored.etag());
            }
        }

        private Map<String, String> fields() throws CommandException {
            Map<String, String> fields = new TreeMap<>();
            fields.put("Content-Type", contentType);
            fields.put("Cache-Control", cacheControl);
            fields.put("Cache-Tag", String.join(", ", tags));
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

    /** The {@code cache ls} command, which lists the objects cached anywhere in the cluster. */
    @Command(
            name = "cache ls",
            header = "List cached objects with their size, location, request count and hash.",
            footer = {
                "neuroctl cache ls https://example.com/img/",
                "neuroctl cache ls --limit 20 --json",
                "neuroctl cache ls -o name"
            })
    @Action.Timeout("30s") // Each node has to scan all of its objects.
    final class Ls implements ObjectCommand {
        private static final int MAX_LIMIT = 10_000;

        @Parameters(
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "List only the keys with this prefix.")
        String prefix = "";

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "Maximum number of objects, up to 10000. Default: 1000.")
        int limit = 1000;

        @Option(names = "--after", paramLabel = "KEY", description = "Start after this key.")
        String after = "";

        @Override
        public void run(Io io) throws IOException {
            CommandException.requireRange("--limit", limit, MAX_LIMIT);
            String path =
                    EdgeClient.query(
                            "/admin/objects",
                            "prefix",
                            new OnlySite(io).complete(prefix),
                            "after",
                            after);
            Listing listing = search(path + "&limit=" + limit, Listing.class, io);
            io.data(
                    listing,
                    listing.objects().stream().map(each -> line(each, io.format())).toList());
            io.warnOfMissing(listing.missingNodes());
            if (listing.more() && !io.format().isObject()) {
                String last = Output.printable(listing.objects().getLast().key());
                io.info("there are more keys; continue with --after \"" + last + "\"");
            }
        }

        private static String line(CachedObject object, Format format) {
            String key = Output.printable(object.key());
            String edges = Output.nodes(object.edges());
            return format != Format.TABLE
                    ? key
                    : "%s\t%d\t%s\t%d\t%s"
                            .formatted(key, object.size(), edges, object.requests(), object.hash());
        }
    }

    /** The {@code cache stat} command, which shows the metadata of one cached object. */
    @Command(
            name = "cache stat",
            header = "Show the metadata of a cached object. Exits with 3 if it is not cached.",
            footer = {
                "neuroctl cache stat https://example.com/logo.png",
                "neuroctl cache stat logo --json"
            })
    final class Stat implements ObjectCommand {
        @Parameters(
                paramLabel = "KEY",
                description = "Page URL or path, or the key of an object under /cache/.")
        String key = "";

        /** An object's metadata, together with the nodes that did not reply in time. */
        private record Found(@JsonUnwrapped CachedObject object, List<Integer> missingNodes) {}

        @Override
        public void run(Io io) throws IOException {
            String name = new OnlySite(io).complete(key);
            Found found = search(EdgeClient.query("/admin/object", "key", name), Found.class, io);
            io.object(found.object());
            io.warnOfMissing(found.missingNodes());
        }
    }

    /**
     * Runs a cluster-wide search. The nodes get a shorter timeout than this client, so that a
     * partial result can still arrive in time.
     */
    private static <T> T search(String query, Class<T> type, Io io) throws IOException {
        long millis = Math.clamp(io.settings().timeout().toMillis() * 2 / 3, 1, 600_000);
        return io.edge().json(query + "&timeout=" + millis, type);
    }
}
