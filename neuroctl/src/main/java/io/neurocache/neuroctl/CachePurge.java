package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.protocol.EdgeRequest.Purge.Target;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Purges cached objects on all edges. An edge submits the purge, because only the routes say under
 * which keys the responses for a URL are stored. Safe from any thread.
 */
final class CachePurge {
    static final Command COMMAND =
            new Command(
                    """
                    Purge cached objects on all edges. Exits with 8 if some may still serve them.

                    Usage: neuroctl cache purge KEY... | --tag T... | --prefix P | --all [--soft] [--wait] [--dry-run]

                    Examples:
                      neuroctl cache purge https://example.com/logo.png
                      neuroctl cache purge --tag release-7 --tag release-8
                      neuroctl cache purge --prefix https://example.com/img/ --dry-run

                    Arguments:
                      [KEY...]               URL or path of a page, or key as in /cache/KEY.

                    Options:
                      --tag T...             All objects with this tag. Repeatable.
                      --prefix P             All objects whose key has this prefix. Asks for confirmation.
                      --all                  All objects. Asks for confirmation.
                      --soft                 Mark the objects stale instead of removing them. Does not ask.
                      --wait                 Wait for nodes that are cut off, at most until their time is over.
                      --dry-run              Count the objects, but purge none.
                      --edge HOST:PORT       HTTP address of an edge. Default: the first to respond.
                    """,
                    // Edges respond earlier, and then say what went wrong.
                    "15s",
                    false,
                    CachePurge::run);

    private static final int MAX_REPLY_BYTES = 64 << 10;

    private CachePurge() {}

    private static int run(Arguments arguments, Io io) throws IOException {
        Map<Target, List<String>> targets = new EnumMap<>(Target.class);
        targets.put(Target.KEYS, arguments.all());
        targets.put(Target.TAGS, arguments.values("--tag"));
        targets.put(Target.PREFIX, arguments.values("--prefix"));
        targets.put(Target.ALL, arguments.values("--all"));
        targets.values().removeIf(List::isEmpty);
        Target target = targets.isEmpty() ? Target.ALL : targets.keySet().iterator().next();
        List<String> texts = targets.getOrDefault(target, List.of());
        if (targets.size() != 1 || (target == Target.PREFIX && texts.size() > 1)) {
            throw arguments.usage(
                    "cache purge takes exactly one of KEY..., --tag T, --prefix P and --all");
        }
        List<String> names = target == Target.ALL ? List.of() : texts;
        String named = arguments.value("--edge");
        if (arguments.has("--dry-run")) {
            io.out().line(count(target, names, named, io) + " would be purged");
            return ExitCode.OK;
        }
        boolean isBroad = target == Target.PREFIX || target == Target.ALL;
        Count count = isBroad ? count(target, names, named, io) : new Count(0, true);
        if (count.objects() > 0 && !arguments.has("--soft")) {
            io.confirm(count + " would be purged on all edges");
        }
        Json reply = purge(target, names, arguments, io);
        String found = reply.text("/found");
        boolean isFound = !found.equals("false");
        if (io.format().isObject()) {
            long index = Long.parseLong(reply.text("/index"));
            JsonObject json = new JsonObject().put("index", index);
            io.object(found.isEmpty() ? json : json.put("found", isFound));
        } else if (io.format() == Format.TABLE && isFound) {
            io.info(
                    "purged on all edges"
                            + switch (target) {
                                case KEYS -> "";
                                case TAGS -> "; objects with a tag are not counted";
                                case PREFIX, ALL -> ": " + count;
                            });
        }
        if (!isFound) {
            throw CommandException.notFound(
                    "no edge had the object", "neuroctl cache ls lists the cached objects");
        }
        return ExitCode.OK;
    }

    /**
     * The number of objects that edges have reported.
     *
     * @param isComplete whether there are no more
     */
    private record Count(long objects, boolean isComplete) {
        @Override
        public String toString() {
            return (isComplete ? "" : "more than ")
                    + (objects == 1 ? "1 object" : objects + " objects");
        }
    }

    private static Json purge(Target target, List<String> names, Arguments arguments, Io io)
            throws IOException {
        String field = target.name().toLowerCase(Locale.ROOT);
        JsonObject body = new JsonObject().put("soft", arguments.has("--soft"));
        switch (target) {
            case KEYS, TAGS -> body.putTexts(field, names);
            case PREFIX -> body.put(field, names.getFirst());
            case ALL -> body.put(field, true);
        }
        try (EdgeClient edge = EdgeClient.connect(arguments.value("--edge"), io)) {
            EdgeClient.Response response = edge.post("/purge", body.toString());
            if (response.status() == PendingWrite.ACCEPTED) {
                return PendingWrite.follow(response, arguments, io);
            } else if (response.status() != 200) {
                throw edge.failure(response);
            }
            byte[] reply = response.body().readNBytes(MAX_REPLY_BYTES);
            return Json.parse(new String(reply, UTF_8));
        }
    }

    private static Count count(Target target, List<String> names, String named, Io io)
            throws IOException {
        if (target == Target.TAGS) {
            throw CommandException.usage(
                    "objects cannot be counted by tag", "purge them without --dry-run");
        }
        String parameter = target == Target.KEYS ? "key=" : "prefix=";
        List<String> queries =
                target == Target.ALL
                        ? List.of("all=true")
                        : names.stream()
                                .map(name -> parameter + URLEncoder.encode(name, UTF_8))
                                .toList();
        long objects = 0;
        boolean isComplete = true;
        try (EdgeClient edge = EdgeClient.connect(named, io)) {
            for (String query : queries) {
                Json reply = Json.parse(edge.text("/admin/purge?" + query, MAX_REPLY_BYTES));
                objects += (long) reply.number("/objects");
                isComplete &= reply.text("/complete").equals("true");
            }
        }
        return new Count(objects, isComplete);
    }
}
