package io.neurocache.neuroctl;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The commands that show what edges have reported about cached objects. Safe from any thread. */
final class CatalogCommands {
    static final Command LIST =
            new Command(
                    """
                    List cached objects with their size, edges, request count and hash.

                    Usage: neuroctl cache ls [PREFIX] [--limit N] [--after KEY] [--read HOW]

                    Examples:
                      neuroctl cache ls https://example.com/img/
                      neuroctl cache ls --limit 20 --json
                      neuroctl cache ls -o name

                    Arguments:
                      [PREFIX]               Only keys with this prefix.

                    Options:
                      --limit N              Maximum number of objects, up to 1000000000. Default: 1000.
                      --after KEY            Start after this key.
                      --read HOW             linearizable (default), or stale: may return old data.
                      --edge HOST:PORT       HTTP address of an edge. Default: the first to respond.
                    """,
                    CatalogCommands::list);

    static final Command STAT =
            new Command(
                    """
                    Show the metadata of a cached object. Exits with 3 if it is not cached.

                    Usage: neuroctl cache stat KEY [--read HOW]

                    Examples:
                      neuroctl cache stat https://example.com/logo.png
                      neuroctl cache stat logo --json

                    Arguments:
                      KEY                    URL or path of a page, or key as in /cache/KEY.

                    Options:
                      --read HOW             linearizable (default), or stale: may return old data.
                      --edge HOST:PORT       HTTP address of an edge. Default: the first to respond.
                    """,
                    CatalogCommands::stat);

    static final Command TOP =
            new Command(
                    """
                    List the most requested cached objects.

                    Usage: neuroctl cache top [-w] [-n N] [--by requests|bytes] [--prefix P] [--read HOW]

                    Examples:
                      neuroctl cache top
                      neuroctl cache top -w
                      neuroctl cache top -n 50 --prefix https://example.com/img/ --json

                    Options:
                      -w, --watch            Refresh every 2 seconds, and rank by recent requests.
                      -n, --count N          Number of objects, up to 10000. Default: 20.
                      --by WHAT              requests (default), or bytes: requests times size.
                      --prefix P             Only URLs or keys with this prefix.
                      --read HOW             linearizable (default), or stale: may return old data.
                      --edge HOST:PORT       HTTP address of an edge. Default: the first to respond.
                    """,
                    CatalogCommands::top);

    private static final int MAX_LIMIT = 1_000_000_000;
    private static final int MAX_NAMES_BYTES = 1 << 20;
    private static final int MAX_TOP = 10_000;
    private static final double TOP_SECONDS = 2;

    private CatalogCommands() {}

    /** Receives entries of the catalog. */
    @FunctionalInterface
    interface EntryConsumer {
        void accept(CacheEntry entry) throws IOException;
    }

    /**
     * Passes up to {@code limit} entries of cached objects to the consumer, in key order.
     *
     * @param after only keys after this one; empty for all
     * @return whether there are more
     */
    static boolean forEach(
            RaftClient client,
            ByteString prefix,
            ByteString after,
            int limit,
            Consistency read,
            EntryConsumer consumer)
            throws IOException {
        ByteString last = after;
        int left = limit;
        while (true) {
            int pageSize = Math.min(left, Limits.MAX_SCAN_ITEMS);
            Reply.Entries page = client.entries(prefix, last, pageSize, read);
            for (CacheEntry entry : page.entries()) {
                if (entry.edges().length > 0) {
                    consumer.accept(entry);
                    left--;
                }
            }
            if (!page.more() || left <= 0 || page.entries().isEmpty()) {
                return page.more();
            }
            last = page.entries().getLast().key();
        }
    }

    /**
     * Returns the keys or prefixes that a name stands for. Only an edge knows the sites and their
     * keys. It is not needed for a name that the catalog has as it is.
     *
     * @param kind "key" or "prefix"
     */
    private static List<ByteString> stored(String kind, String name, Arguments arguments, Io io)
            throws IOException {
        ByteString literal = ByteString.utf8(name);
        if (name.isEmpty()
                || io
                        .client()
                        .entries(literal, ByteString.EMPTY, 1, arguments.read())
                        .entries()
                        .stream()
                        .anyMatch(entry -> kind.equals("prefix") || entry.key().equals(literal))) {
            return List.of(literal);
        }
        try (EdgeClient edge = EdgeClient.connect(arguments.value("--edge"), io)) {
            String query = kind + "=" + URLEncoder.encode(name, StandardCharsets.UTF_8);
            return Json.parse(edge.text("/admin/names?" + query, MAX_NAMES_BYTES))
                    .texts("/names")
                    .stream()
                    .map(ByteString::utf8)
                    .toList();
        }
    }

    private static int list(Arguments arguments, Io io) throws IOException {
        ByteString after = ByteString.utf8(arguments.value("--after"));
        int limit = arguments.number("--limit", 1000, 1, MAX_LIMIT);
        ObjectStream objects = new ObjectStream("objects", io);
        ByteString[] last = {after};
        boolean hasMore = false;
        for (ByteString prefix : stored("prefix", arguments.at(0), arguments, io)) {
            hasMore =
                    forEach(
                            io.client(),
                            prefix,
                            after,
                            limit,
                            arguments.read(),
                            entry -> {
                                last[0] = entry.key();
                                switch (io.format()) {
                                    case JSON, YAML -> objects.add(json(entry));
                                    case NAME, RAW -> io.out().line(Output.printable(entry.key()));
                                    case TABLE -> io.out().line(line(entry));
                                }
                            });
            if (!last[0].equals(after)) {
                break; // A page is usually cached for http or for https.
            }
        }
        objects.end(hasMore, last[0]);
        return ExitCode.OK;
    }

    private static String line(CacheEntry entry) {
        return "%s\t%d\t%s\t%d\t%s"
                .formatted(
                        Output.printable(entry.key()),
                        entry.object().size(),
                        edges(entry),
                        entry.accessCount(),
                        hash(entry).substring(0, 12));
    }

    private static JsonObject json(CacheEntry entry) {
        return new JsonObject()
                .put("key", entry.key())
                .put("size", entry.object().size())
                .put("hash", hash(entry))
                .put("expires", entry.object().expires())
                .put("access_count", entry.accessCount())
                .putNumbers("edges", entry.edges());
    }

    private static String edges(CacheEntry entry) {
        return Arrays.stream(entry.edges())
                .mapToObj(edge -> "n" + edge)
                .collect(Collectors.joining(","));
    }

    private static String hash(CacheEntry entry) {
        return HexFormat.of().formatHex(entry.object().hash().array());
    }

    private static int stat(Arguments arguments, Io io) throws IOException {
        for (ByteString key : stored("key", arguments.at(0), arguments, io)) {
            List<CacheEntry> found =
                    io.client().entries(key, ByteString.EMPTY, 1, arguments.read()).entries();
            if (!found.isEmpty() && found.getFirst().key().equals(key)) {
                JsonObject json = json(found.getFirst());
                io.out().text(io.format() == Format.JSON ? json + "\n" : json.yaml());
                return ExitCode.OK;
            }
        }
        throw CommandException.notFound(
                "no edge has reported the object", "neuroctl explain says why a URL is not cached");
    }

    // ---- The most requested objects.

    /**
     * What the last refresh saw.
     *
     * @param rate of requests per second, as a moving average: edges report only every few seconds
     */
    private record Seen(long count, double rate) {
        private static final double WEIGHT = 0.3;

        static Seen of(CacheEntry entry, @Nullable Seen before) {
            long count = entry.accessCount();
            double recent = before == null ? 0 : Math.max(0, count - before.count()) / TOP_SECONDS;
            double rate = before == null ? 0 : before.rate() + WEIGHT * (recent - before.rate());
            return new Seen(count, rate);
        }
    }

    /** An entry with what it is ranked by. */
    private record Ranked(CacheEntry entry, double rate, double rank) {
        /** The highest rank first, then by key. */
        private static final Comparator<Ranked> ORDER =
                Comparator.comparingDouble(Ranked::rank)
                        .reversed()
                        .thenComparing(ranked -> Output.printable(ranked.entry().key()));

        List<String> row(boolean isRate) {
            String requests =
                    isRate
                            ? String.format(Locale.ROOT, "%.1f", rate)
                            : String.valueOf(entry.accessCount());
            String size = String.valueOf(entry.object().size());
            return List.of(requests, size, edges(entry), Output.printable(entry.key()));
        }
    }

    private static int top(Arguments arguments, Io io) throws IOException {
        String by = arguments.value("--by", "requests");
        if (!by.equals("requests") && !by.equals("bytes")) {
            throw arguments.usage("--by must be requests or bytes, not \"" + by + "\"");
        }
        int count = arguments.number("--count", 20, 1, MAX_TOP);
        boolean isWatching = arguments.has("--watch");
        Map<ByteString, Seen> earlier = new HashMap<>();
        print(top(arguments, count, earlier, io), false, io);
        while (isWatching) {
            io.nextScreen((int) TOP_SECONDS);
            print(top(arguments, count, earlier, io), true, io);
        }
        return ExitCode.OK;
    }

    /**
     * Reads all entries page by page, and keeps only as many as will be listed.
     *
     * @param earlier request counts of the last call; updated when watching
     */
    private static List<Ranked> top(
            Arguments arguments, int count, Map<ByteString, Seen> earlier, Io io)
            throws IOException {
        boolean isByBytes = arguments.value("--by").equals("bytes");
        boolean isWatching = arguments.has("--watch");
        boolean isFirst = earlier.isEmpty();
        Map<ByteString, Seen> current = new HashMap<>();
        PriorityQueue<Ranked> top = new PriorityQueue<>(Ranked.ORDER.reversed());
        for (ByteString prefix : stored("prefix", arguments.value("--prefix"), arguments, io)) {
            forEach(
                    io.client(),
                    prefix,
                    ByteString.EMPTY,
                    Integer.MAX_VALUE,
                    arguments.read(),
                    entry -> {
                        Seen now = Seen.of(entry, isWatching ? earlier.get(entry.key()) : null);
                        if (isWatching) {
                            current.put(entry.key(), now);
                        }
                        double requests = isFirst ? now.count() : now.rate();
                        top.add(
                                new Ranked(
                                        entry,
                                        now.rate(),
                                        requests * (isByBytes ? entry.object().size() : 1)));
                        if (top.size() > count) {
                            top.remove();
                        }
                    });
        }
        earlier.clear();
        earlier.putAll(current);
        return top.stream().sorted(Ranked.ORDER).toList();
    }

    private static void print(List<Ranked> top, boolean isRate, Io io) throws IOException {
        switch (io.format()) {
            case JSON, YAML ->
                    io.object(
                            new JsonObject()
                                    .put(
                                            "objects",
                                            top.stream().map(each -> json(each.entry())).toList()));
            case TABLE -> {
                List<List<String>> rows = new ArrayList<>();
                rows.add(List.of(isRate ? "REQ/S" : "REQUESTS", "SIZE", "EDGES", "KEY"));
                top.forEach(each -> rows.add(each.row(isRate)));
                io.out().table(rows);
            }
            case NAME, RAW ->
                    io.out()
                            .lines(
                                    top.stream()
                                            .map(each -> Output.printable(each.entry().key()))
                                            .toList());
        }
    }
}
