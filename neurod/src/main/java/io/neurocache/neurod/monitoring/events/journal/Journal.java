package io.neurocache.neurod.monitoring.events.journal;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The latest events, in memory and with consecutive ids. It has a snapshot now and then, from which
 * the events after it can be replayed.
 *
 * <p>The ids start at the current time in milliseconds times 1000, above all ids of an earlier
 * process. Safe from any thread.
 */
final class Journal {
    private static final int IDS_PER_MILLISECOND = 1_000;

    /** The number of snapshots in a full journal. */
    private static final int SNAPSHOTS = 8;

    private final NavigableMap<Long, Line> lines = new TreeMap<>();
    private final int maxChars;
    private long nextId;
    private long chars;
    private long charsUntilSnapshot;

    Journal(int maxChars, long nowMillis) {
        this.maxChars = maxChars;
        this.nextId = nowMillis * IDS_PER_MILLISECOND;
    }

    /** Returns the id of the oldest event, above {@link #newest} if the journal is empty. */
    synchronized long oldest() {
        return nextId - lines.size();
    }

    synchronized long newest() {
        return nextId - 1;
    }

    /** Appends an event, after the state before it if that is due. */
    synchronized Line append(Event event, Supplier<Event> snapshot) {
        if (charsUntilSnapshot <= 0) {
            add(snapshot.get());
            charsUntilSnapshot = maxChars / SNAPSHOTS;
        }
        return add(event);
    }

    private Line add(Event event) {
        Line line = Line.of(nextId++, event);
        lines.put(line.id(), line);
        chars += line.text().length();
        charsUntilSnapshot -= line.text().length();
        while (chars > maxChars) {
            chars -= lines.pollFirstEntry().getValue().text().length();
        }
        return line;
    }

    synchronized List<Line> after(long id, int max) {
        return lines.tailMap(id, false).values().stream().limit(max).toList();
    }
}
