package io.neurocache.neuroctl;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The commands for cached objects. Safe from any thread. */
final class CacheCommands {
    private static final int MAX_ROUTES_BYTES = 16 << 20;

    private CacheCommands() {}

    static List<Command> all() {
        return List.of(
                ExplainCommand.COMMAND,
                new Command(
                        """
                        Download an object through an edge, which fetches it first if it is not cached.

                        Usage: neuroctl cache get KEY [--out FILE] [--edge HOST:PORT]

                        Examples:
                          neuroctl cache get logo
                          neuroctl cache get https://example.com/logo.png --out logo.png
                          neuroctl cache get logo --edge 127.0.0.1:8081

                        Arguments:
                          KEY                    URL of a page, or key as in /cache/KEY.

                        Options:
                          --out FILE             Write to a file, atomically.
                          --edge HOST:PORT       HTTP address of an edge. Default: the first to respond.
                        """,
                        CacheCommands::get),
                new Command(
                        """
                        Store an object in the cache, and purge its old version from all edges.

                        Usage: neuroctl cache put KEY VALUE|-|@FILE [--content-type T] [--cache-control C] [--tag T]...

                        Examples:
                          neuroctl cache put motd hello --content-type text/plain
                          neuroctl cache put img/logo.png @logo.png --tag release-7
                          neuroctl cache put feed - --cache-control max-age=60 < feed.xml

                        Arguments:
                          KEY                    Key, as in /cache/KEY.
                          VALUE                  Body. Reads stdin for -, a file for @FILE.

                        Options:
                          --content-type T       Media type, such as image/png.
                          --cache-control C      Such as max-age=60. Default: the object never becomes stale.
                          --tag T...             Tag to purge the object by. Repeatable.
                          --wait                 Wait for nodes that are cut off, instead of exiting with 8.
                          --edge HOST:PORT       HTTP address of an edge. Default: the first to respond.
                        """,
                        CacheCommands::put),
                CachePurge.COMMAND,
                new Command(
                        """
                        Fetch objects into the edges' caches before clients request them.

                        Usage: neuroctl cache prefetch NAME... [--member ID]...

                        Examples:
                          neuroctl cache prefetch img/logo.png
                          neuroctl cache prefetch https://example.com/index.html --member 2

                        Arguments:
                          KEY...                 URL of a page, or key as in /cache/NAME.

                        Options:
                          --member ID...         Only on this member's edge. Repeatable.
                        """,
                        CacheCommands::prefetch),
                CacheWarm.COMMAND,
                CatalogCommands.LIST,
                CatalogCommands.STAT,
                CatalogCommands.TOP,
                new Command(
                        """
                        Show the origins of each route, how fast they respond, and which ones fail.

                        Usage: neuroctl cache origins [--edge HOST:PORT]

                        Examples:
                          neuroctl cache origins
                          neuroctl cache origins --edge 127.0.0.1:8081
                          neuroctl cache origins --json

                        Options:
                          --edge HOST:PORT       HTTP address of an edge. Default: the first to respond.
                        """,
                        CacheCommands::origins),
                ReportCommands.SLABS);
    }

    private static int get(Arguments arguments, Io io) throws IOException {
        CacheName name = CacheName.of(arguments.at(0));
        String path = name.path();
        try (EdgeClient edge = EdgeClient.connect(arguments.value("--edge"), name, io)) {
            EdgeClient.Response response = edge.get(path);
            if (response.status() != 200) {
                throw edge.failure(response);
            }
            if (arguments.has("--out")) {
                try (Progress progress = new Progress(io)) {
                    InputStream body = progress.of(response.body());
                    AtomicFiles.write(Path.of(arguments.value("--out")), body::transferTo);
                }
            } else {
                io.out().bytes(response.body());
                io.out().text(io.terminals().out() ? "\n" : "");
            }
            io.info(response.fields().getOrDefault("cache-status", "no Cache-Status"));
        }
        return ExitCode.OK;
    }

    private static int put(Arguments arguments, Io io) throws IOException {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("Content-Type", arguments.value("--content-type"));
        fields.put("Cache-Control", arguments.value("--cache-control"));
        fields.put("Cache-Tag", String.join(", ", arguments.values("--tag")));
        fields.values().removeIf(String::isEmpty);
        for (Map.Entry<String, String> field : fields.entrySet()) {
            if (!field.getValue().chars().allMatch(c -> c >= ' ' && c < 0x7f)) {
                throw arguments.usage(field.getKey() + " must be ASCII without control characters");
            }
        }
        CacheName name = CacheName.of(arguments.at(0));
        if (name.isPage()) {
            throw arguments.usage("the pages of a site come from its origin and cannot be put");
        }
        String path = name.path();
        try (Progress progress = new Progress(io);
                InputStream body = progress.of(io.content(arguments.at(1)));
                EdgeClient edge = EdgeClient.connect(arguments.value("--edge"), io)) {
            EdgeClient.Response response = edge.put(path, fields, body);
            if (response.status() == PendingWrite.ACCEPTED) {
                var _ = PendingWrite.follow(response, arguments, io);
                io.info("stored");
                return ExitCode.OK;
            } else if (response.status() != 201 && response.status() != 204) {
                throw edge.failure(response);
            }
            boolean isNew = response.status() == 201;
            String tag = response.fields().getOrDefault("etag", "");
            if (io.format().isObject()) {
                io.object(new JsonObject().put("created", isNew).put("etag", tag));
            } else {
                io.info(isNew ? "created " + tag : "replaced, new ETag " + tag);
            }
        }
        return ExitCode.OK;
    }

    private static int prefetch(Arguments arguments, Io io) throws IOException {
        List<Long> members = new ArrayList<>();
        for (String id : arguments.values("--member")) {
            members.add((long) arguments.number("--member", id, 1, Integer.MAX_VALUE));
        }
        long index = io.client().prefetch(arguments.names(arguments.all()), members);
        if (io.format().isObject()) {
            io.object(new JsonObject().put("index", index));
        } else if (io.format() == Format.TABLE) {
            io.info("prefetch requested: edges fetch the objects they do not have");
        }
        return ExitCode.OK;
    }

    private static int origins(Arguments arguments, Io io) throws IOException {
        String address;
        List<OriginRule> rules;
        try (EdgeClient edge = EdgeClient.connect(arguments.value("--edge"), io)) {
            address = edge.address();
            String json = edge.text("/admin/origins", MAX_ROUTES_BYTES).strip();
            if (io.format() == Format.JSON) {
                io.out().line(json);
                return ExitCode.OK;
            }
            rules = OriginRule.parse(json);
            if (io.format() == Format.YAML) {
                List<JsonObject> routes = rules.stream().map(OriginRule::json).toList();
                io.object(new JsonObject().put("routes", routes));
                return ExitCode.OK;
            }
        }
        Map<String, List<String>> states = new HashMap<>();
        try (EdgeClient edge = EdgeClient.connect(address, io)) {
            Json metrics = Json.parse(edge.text("/metrics.json", MAX_ROUTES_BYTES));
            for (String origin : metrics.objects("/origins", "origin")) {
                String reason = metrics.text(origin + "/reason");
                states.put(
                        metrics.text(origin + "/origin"),
                        List.of(
                                millis(metrics.number(origin + "/ms/p50")),
                                millis(metrics.number(origin + "/ms/p95")),
                                metrics.text(origin + "/health")
                                        + (reason.isEmpty() ? "" : ": " + reason)));
            }
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("PATTERN", "HOST", "ORIGIN", "P50", "P95", "HEALTH"));
        for (OriginRule rule : rules) {
            String host = rule.host().isEmpty() ? "*" : rule.host();
            for (String origin : rule.origins()) {
                List<String> row = new ArrayList<>(List.of(rule.pattern(), host, origin));
                row.addAll(states.getOrDefault(origin, List.of("-", "-", "unknown")));
                rows.add(row);
            }
        }
        io.out().table(rows);
        return ExitCode.OK;
    }

    private static String millis(double number) {
        return Double.isNaN(number) ? "-" : Math.round(number) + " ms";
    }
}
