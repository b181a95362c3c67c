package io.neurocache.neurod.monitoring.events.journal;

import io.neurocache.neurod.monitoring.events.journal.EventBus.EventBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The latest events of this node, for the other nodes. Those that grow with the traffic go only to
 * a node that is watched. Each kind has its own limit, so that frequent events do not displace rare
 * ones. Confined to the event bus thread.
 */
final class Outbox {
    /** The maximum size of each kind of events. */
    static final int MAX_CHARS = 512 << 10;

    /** A batch of several lines fits into a frame, even if each character takes three bytes. */
    static final int BATCH_CHARS = 64 << 10;

    /** The interval of metrics for nodes that are not watched. An idle node has the same. */
    private static final long STATS_MILLIS = 10_000;

    private final Lines rare = new Lines();
    private final Lines periodic = new Lines();
    private final Lines traffic = new Lines();
    private long statsMillis;

    private static final class Lines {
        private final NavigableMap<Long, String> byId = new TreeMap<>();
        private long chars;

        void add(Line line) {
            byId.put(line.id(), line.text());
            chars += line.text().length();
            while (chars > MAX_CHARS) {
                chars -= byId.pollFirstEntry().getValue().length();
            }
        }
    }

    void add(Line line) {
        switch (line.type()) {
            case "hit", "miss", "fill", "evict", "prefetch", "slab" -> traffic.add(line);
            case "append", "commit" -> periodic.add(line);
            case "stats" -> {
                boolean isDue = Math.abs(line.millis() - statsMillis) >= STATS_MILLIS;
                statsMillis = isDue ? line.millis() : statsMillis;
                (isDue ? periodic : traffic).add(line);
            }
            default -> rare.add(line);
        }
    }

    /** Returns the events after an id, at least one if there is any, given the newest id. */
    EventBatch after(long id, boolean isWatched, long newest) {
        NavigableMap<Long, String> due = new TreeMap<>(rare.byId.tailMap(id, false));
        due.putAll(periodic.byId.tailMap(id, false));
        due.putAll(isWatched ? traffic.byId.tailMap(id, false) : Map.of());
        List<String> lines = new ArrayList<>();
        int chars = 0;
        for (Map.Entry<Long, String> line : due.entrySet()) {
            chars += line.getValue().length();
            if (chars > BATCH_CHARS && !lines.isEmpty()) {
                return new EventBatch(line.getKey() - 1, lines);
            }
            lines.add(line.getValue());
        }
        return new EventBatch(newest, lines);
    }
}
