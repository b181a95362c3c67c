package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/** Simulates the event archives of a cluster in virtual time. */
final class Nodes {
    static final long START = 1_797_609_600_000L;
    static final String ORIGIN = "origin-failing:http://app";

    long now = START;

    /** The text of the problems that begin. */
    String text = "It fails.";

    /** How far the wall clocks are ahead of {@link #now}. */
    long wallErrorMillis;

    /** Runs for each node in each second. */
    IntConsumer everySecond = _ -> {};

    /** What n1 has published. */
    final List<Archived> published = new ArrayList<>();

    private final Path folder;
    private final Map<Integer, EventArchive> running = new TreeMap<>();
    private final Map<Integer, Map<String, EventBody.Alert>> problems = new TreeMap<>();

    Nodes(Path folder, int count) throws IOException {
        this.folder = folder;
        for (int id = 1; id <= count; id++) {
            start(id);
        }
    }

    void start(int id) throws IOException {
        running.put(
                id,
                new EventArchive(
                        folder.resolve("n" + id),
                        id,
                        () -> Instant.ofEpochMilli(now + wallErrorMillis),
                        () -> now * 1_000_000));
        problems.put(id, new LinkedHashMap<>());
    }

    void kill(int id) {
        running.remove(id);
    }

    EventArchive of(int id) {
        return running.computeIfAbsent(
                id,
                _ -> {
                    throw new AssertionError("n" + id + " is not running");
                });
    }

    void begin(String problem, long count, int... nodes) {
        for (int id : nodes) {
            problemsOf(id)
                    .put(
                            problem,
                            new EventBody.Alert(
                                    problem, "error", "", now, count, text, "Look.", ""));
        }
    }

    void end(String problem, int... nodes) {
        for (int id : nodes) {
            problemsOf(id).remove(problem);
        }
    }

    private Map<String, EventBody.Alert> problemsOf(int id) {
        return problems.getOrDefault(id, Map.of());
    }

    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += 1_000;
            running.forEach(
                    (id, archive) -> archive.problems(List.copyOf(problemsOf(id).values())));
            running.forEach((id, archive) -> {
                running.forEach((other, its) ->
                        its.store()
                                .ownAfter(archive.store().revision(other))
                                .forEach(archive.store()::put));
                archive.store().save();
                List<Archived> changed = archive.tick();
                published.addAll(id == 1 ? changed : List.of());
                everySecond.accept(id);
            });
        }
    }

    List<Archived> find(int id, String query) throws RequestException {
        return of(id).find(Query.of("/admin/events?" + query)).events();
    }
}
