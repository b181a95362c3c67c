package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Top;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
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
    private static final int MAX_COUNT = 1_000;
    private static final int REFRESH_SECONDS = 2;

    enum Measure {
        REQUESTS,
        BYTES
    }

    @Option(
            names = {"-w", "--watch"},
            description = "Refresh every 2 seconds, and rank by the requests since the start.")
    boolean isWatching;

    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            description = "Number of objects, up to 1000. Default: 20.")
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

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        CommandException.requireRange("--count", count, MAX_COUNT);
        EdgeClient client = edge.client(io);
        String path =
                EdgeClient.query(
                        "/admin/top",
                        "prefix",
                        prefix,
                        "by",
                        measure.name().toLowerCase(Locale.ROOT),
                        "limit",
                        Integer.toString(isWatching ? MAX_COUNT : count));
        List<CachedObject> top = client.json(path, Top.class).objects();
        print(top, "REQUESTS", CachedObject::requests, io);
        // Edges report too rarely for the rate of one refresh.
        Map<String, Long> first = new HashMap<>();
        for (long seconds = REFRESH_SECONDS; isWatching; seconds += REFRESH_SECONDS) {
            top.forEach(each -> first.putIfAbsent(each.key(), each.requests()));
            io.nextScreen(REFRESH_SECONDS);
            top = client.json(path, Top.class).objects();
            first.keySet()
                    .retainAll(top.stream().map(CachedObject::key).collect(Collectors.toSet()));
            double elapsed = (double) seconds;
            ToDoubleFunction<CachedObject> rate =
                    each ->
                            Math.max(
                                            0,
                                            each.requests()
                                                    - first.getOrDefault(
                                                            each.key(), each.requests()))
                                    / elapsed;
            Comparator<CachedObject> order =
                    Comparator.comparingDouble(each ->
                            -rate.applyAsDouble(each)
                                    * (measure == Measure.BYTES ? each.size() : 1));
            print(
                    top.stream().sorted(order).toList(),
                    "REQ/S",
                    each -> String.format(Locale.ROOT, "%.1f", rate.applyAsDouble(each)),
                    io);
        }
    }

    private void print(
            List<CachedObject> all, String title, Function<CachedObject, Object> requests, Io io)
            throws IOException {
        List<CachedObject> top = all.stream().limit(count).toList();
        switch (io.format()) {
            case JSON, YAML -> io.object(Map.of("objects", top));
            case NAME, RAW -> io.out().lines(top.stream().map(CachedObjects::key).toList());
            case TABLE ->
                    io.out()
                            .table(
                                    List.of(title, "SIZE", "EDGES", "KEY"),
                                    top,
                                    each ->
                                            List.of(
                                                    requests.apply(each),
                                                    each.size(),
                                                    CachedObjects.names(each.edges()),
                                                    CachedObjects.key(each)));
        }
    }
}
