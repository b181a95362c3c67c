package io.neurocache.neuroctl.cache;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "cache top",
        header = "List the most requested cached objects.",
        footer = {
            "neuroctl cache top",
            "neuroctl cache top -w",
            "neuroctl cache top -n 50 --prefix https://example.com/img/ --json"
        })
public final class CacheTopCommand implements Action {
    private static final int MAX_COUNT = 10_000;
    private static final int REFRESH_SECONDS = 2;

    /** The weight of the last refresh in a rate: edges report only every few seconds. */
    private static final double WEIGHT = 0.3;

    private static final Comparator<Ranked> HIGHEST_FIRST =
            Comparator.comparingDouble(Ranked::rank)
                    .reversed()
                    .thenComparing(ranked -> ranked.item().key());

    enum Measure {
        REQUESTS,
        BYTES
    }

    @Option(
            names = {"-w", "--watch"},
            description = "Refresh every 2 seconds, and rank by recent requests.")
    boolean isWatching;

    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            description = "Number of objects, up to 10000. Default: 20.")
    int count = 20;

    @Option(
            names = "--by",
            paramLabel = "WHAT",
            description = "requests (default), or bytes: requests times size.")
    Measure measure = Measure.REQUESTS;

    @Option(
            names = "--prefix",
            paramLabel = "P",
            description = "Only URLs or keys with this prefix.")
    String prefix = "";

    @Mixin final Catalog catalog = new Catalog();

    /** What the last refresh saw, by key. */
    private Map<String, Seen> earlier = Map.of();

    /** The requests for an object: their number, and their moving average per second. */
    private record Seen(long count, double rate) {
        Seen next(long newCount) {
            double recent = (double) Math.max(0, newCount - count) / REFRESH_SECONDS;
            return new Seen(newCount, rate + WEIGHT * (recent - rate));
        }
    }

    private record Ranked(Catalog.Item item, double rate, double rank) {}

    @Override
    public void run(Io io) throws IOException {
        CommandException.requireRange("--count", count, MAX_COUNT);
        print(top(io), "REQUESTS", each -> each.item().accessCount(), io);
        while (isWatching) {
            io.nextScreen(REFRESH_SECONDS);
            print(top(io), "REQ/S", each -> String.format(Locale.ROOT, "%.1f", each.rate()), io);
        }
    }

    /** Reads all entries page by page, and keeps only as many as will be listed. */
    private List<Ranked> top(Io io) throws IOException {
        Map<String, Seen> current = new HashMap<>();
        PriorityQueue<Ranked> top = new PriorityQueue<>(HIGHEST_FIRST.reversed());
        for (ByteString stored : catalog.prefixes(prefix, io)) {
            catalog.forEach(
                    stored,
                    "",
                    Integer.MAX_VALUE,
                    io,
                    item -> {
                        top.add(rank(item, current));
                        if (top.size() > count) {
                            top.remove();
                        }
                    });
        }
        earlier = current;
        return top.stream().sorted(HIGHEST_FIRST).toList();
    }

    private Ranked rank(Catalog.Item item, Map<String, Seen> current) {
        Seen now =
                earlier.getOrDefault(item.key(), new Seen(item.accessCount(), 0))
                        .next(item.accessCount());
        if (isWatching) {
            current.put(item.key(), now);
        }
        double requests = earlier.isEmpty() ? now.count() : now.rate();
        return new Ranked(
                item, now.rate(), requests * (measure == Measure.BYTES ? item.size() : 1));
    }

    private static void print(
            List<Ranked> top, String title, Function<Ranked, Object> requests, Io io)
            throws IOException {
        switch (io.format()) {
            case JSON, YAML ->
                    io.object(Map.of("objects", top.stream().map(Ranked::item).toList()));
            case NAME, RAW -> io.out().lines(top.stream().map(each -> each.item().key()).toList());
            case TABLE ->
                    io.out()
                            .table(
                                    List.of(title, "SIZE", "EDGES", "KEY"),
                                    top,
                                    each ->
                                            List.of(
                                                    requests.apply(each),
                                                    each.item().size(),
                                                    each.item().edgeNames(),
                                                    each.item().key()));
        }
    }
}
