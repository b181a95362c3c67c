package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.edge.model.config.Units;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The long-term history of the cluster's incidents and changes, which {@code /admin/events} serves.
 * It records this node's observations as reports, and merges the reports of all nodes into entries.
 *
 * <p>{@link #problems} and {@link #tick} must each be called from a single thread. The other
 * methods are thread-safe.
 */
public final class EventArchive {
    public static final int MAX_CHARS = 200;

    /** The interval at which a node updates its report to confirm that a problem persists. */
    static final long CONFIRM_MILLIS = 20_000;

    /**
     * The maximum age of an entry whose changes are published as events. Older entries change only
     * when a node catches up on missed reports.
     */
    private static final long MAX_PUBLISH_AGE_MILLIS = 600_000;

    private static final int DEFAULT_LIMIT = 100;
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}]");

    /** The categories of archive entries, by which clients can filter. */
    public enum Kind {
        INCIDENT,
        PURGE,
        DEPLOY,
        CONFIG,
        LEADER,
        CLUSTER;

        String text() {
            return Units.label(this);
        }
    }

    /** A current problem of this node, with the errors and stale pages that visitors have got. */
    public record Ongoing(EventBody.Alert alert, long errors, long stale) {}

    /** An incident that is open on this node. */
    private record Open(Archived entry, List<CountSeries.Point> series) {}

    private final int self;
    private final InstantSource clock;
    private final long startedMillis;
    private final ReportStore store;
    private final AtomicLong serial = new AtomicLong();

    /** The incidents that are currently open on this node, keyed by problem ID. */
    private final Map<String, Open> open = new HashMap<>();

    /** The merged entries of all nodes, newest first. */
    private volatile List<Archived> entries = List.of();

    private long mergedChanges = -1;
    private long mergedMillis;

    /**
     * Loads the archive from a directory, and closes any of this node's incidents that were still
     * open when it last stopped.
     *
     * @param self this node's ID
     * @throws IOException if the directory cannot be created
     */
    public EventArchive(Path directory, int self, InstantSource clock) throws IOException {
        this(directory, self, clock, System::nanoTime);
    }

    EventArchive(Path directory, int self, InstantSource clock, LongSupplier nanoClock)
            throws IOException {
        this.self = self;
        this.clock = clock;
        this.startedMillis = clock.millis();
        var retention =
                new RetentionClock(directory.resolve("retention"), nanoClock, clock.millis());
        this.store = new ReportStore(directory, self, retention);
        for (Report report : store.of(Kind.INCIDENT.text())) {
            if (report.node() == self && report.entry().open()) {
                store.report(report.entry().cutShort(), report.series(), clock.millis());
            }
        }
        merge(clock.millis());
    }

    public ReportStore store() {
        return store;
    }

    /**
     * Records an event under a unique ID, so that it is never merged with another node's report.
     *
     * @param text a summary, which is truncated to {@link #MAX_CHARS} characters
     * @param note additional details with the same length limit, or an empty string
     */
    public void add(Kind kind, String text, String note) {
        add(kind, uniqueId(), text, note);
    }

    /**
     * Records an event that has just happened. If other nodes report the same kind and ID at about
     * the same time, the reports are merged into one entry.
     */
    public void add(Kind kind, String id, String text, String note) {
        replace(kind, id, clock.millis(), text, note);
    }

    /** Records an event, or replaces the one that has the same kind, ID and time. */
    public void replace(Kind kind, String id, long millis, String text, String note) {
        put(kind.text(), kind.text() + ":" + id, millis, text, note);
    }

    /** Records that this node has started, running the given version. */
    public void started(String version) {
        add(Kind.CLUSTER, Past.STARTED + uniqueId(), "n" + self + " started", "version " + version);
    }

    public void stopped() {
        add(Kind.CLUSTER, Past.STOPPED + uniqueId(), "n" + self + " stopped", "");
    }

    private String uniqueId() {
        return "n" + self + "-" + clock.millis() + "-" + serial.incrementAndGet();
    }

    void put(String kind, String id, long millis, String text, String note) {
        List<Integer> nodes = List.of(self);
        var entry =
                new Archived(
                        id,
                        kind,
                        millis,
                        millis,
                        false,
                        "",
                        shown(text),
                        shown(note),
                        0,
                        0,
                        nodes,
                        false);
        store.report(entry, List.of(), clock.millis());
    }

    /**
     * Truncates a string and replaces its control characters, so that it is safe to print to a
     * terminal.
     */
    private static String shown(String text) {
        String plain = CONTROL.matcher(text).replaceAll(" ");
        return plain.length() <= MAX_CHARS ? plain : plain.substring(0, MAX_CHARS - 1) + "…";
    }

    /**
     * Records this node's current problems as open incidents, and closes the incidents whose
     * problems are no longer in the list.
     */
    public void problems(List<Ongoing> problems) {
        long now = clock.millis();
        Map<String, Open> over = new HashMap<>(open);
        for (Ongoing problem : problems) {
            Open last = over.remove(problem.alert.id());
            Open next = continued(last, problem, now);
            open.put(problem.alert.id(), next);
            if (last == null || now / CONFIRM_MILLIS != last.entry.until() / CONFIRM_MILLIS) {
                store.report(next.entry, next.series, now);
            }
        }
        for (Open last : over.values()) {
            Archived ended = last.entry.ended(Math.max(now, last.entry.until()));
            long stale = last.series.getLast().stale();
            var end = new CountSeries.Point(ended.until(), ended.count(), ended.errors(), stale);
            store.report(ended, CountSeries.extended(last.series, end), now);
        }
        open.keySet().removeAll(over.keySet());
    }

    private Open continued(@Nullable Open last, Ongoing problem, long now) {
        EventBody.Alert alert = problem.alert;
        var entry =
                new Archived(
                        alert.id(),
                        Kind.INCIDENT.text(),
                        last == null ? alert.since() : last.entry.since(),
                        now,
                        true,
                        alert.severity(),
                        shown(alert.message()),
                        shown(alert.hint()),
                        alert.count(),
                        problem.errors,
                        List.of(self),
                        false);
        var point = new CountSeries.Point(now, alert.count(), problem.errors, problem.stale);
        return last == null
                ? new Open(entry, List.of(point))
                : new Open(
                        Entries.union(last.entry.withCounts(0, 0), entry),
                        CountSeries.extended(last.series, point));
    }

    /**
     * Merges any new reports and returns the recent entries that have changed as a result, oldest
     * first.
     */
    public List<Archived> tick() {
        long now = clock.millis();

        // Merge periodically even without new reports, because old entries expire and the incidents
        // of a vanished node time out.
        if (store.changes() == mergedChanges
                && now / CONFIRM_MILLIS == mergedMillis / CONFIRM_MILLIS) {
            return List.of();
        }
        Set<Archived> known = new HashSet<>(since(now - MAX_PUBLISH_AGE_MILLIS));
        merge(now);
        return since(now - MAX_PUBLISH_AGE_MILLIS).stream()
                .filter(each -> !known.contains(each))
                .toList();
    }

    private void merge(long nowMillis) {
        store.expire(nowMillis);
        mergedChanges = store.changes();
        mergedMillis = nowMillis;
        List<Archived> all = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            all.addAll(Entries.merge(store.of(kind.text()), nowMillis));
        }
        all.sort(Comparator.comparingLong(Archived::since));
        entries = List.copyOf(all.reversed());
    }

    /**
     * Returns the entries that are still open or ended at or after the given time, oldest first.
     */
    List<Archived> since(long millis) {
        return entries.reversed().stream().filter(each -> Entries.reaches(each, millis)).toList();
    }

    /**
     * Returns whether the entry ended before this node started and was reported only by other
     * nodes.
     */
    boolean predatesThisNode(Archived entry) {
        return !entry.nodes().contains(self) && !Entries.reaches(entry, startedMillis);
    }

    /**
     * Returns the start time of the oldest entry in milliseconds since the epoch, or the current
     * time if the archive is empty.
     */
    public long oldestMillis() {
        List<Archived> all = entries;
        return all.isEmpty() ? clock.millis() : all.getLast().since();
    }

    /**
     * The response body of {@code /admin/events}.
     *
     * @param events the matching entries, by default newest first
     * @param more whether further matches were omitted because of the limit
     */
    public record Page(List<Archived> events, boolean more) {}

    /**
     * Returns the entries that match the query parameters {@code from}, {@code to}, {@code kinds}
     * and {@code q}, up to the requested {@code limit}, in the requested {@code order}.
     *
     * @throws RequestException if a parameter is invalid
     */
    public Page find(Query query) throws RequestException {
        long from = query.number("from", 0);
        long to = query.number("to", Long.MAX_VALUE);
        int limit = query.count("limit", DEFAULT_LIMIT, ReportStore.MAX_PER_KIND);
        String text = query.text("q").toLowerCase(Locale.ROOT);
        List<String> known = List.of(Kind.values()).stream().map(Kind::text).toList();
        List<String> kinds =
                query.text("kinds").isEmpty() ? known : List.of(query.text("kinds").split(",", -1));
        if (!known.containsAll(kinds)) {
            throw new RequestException(
                    "\"kinds\" must be a comma-separated list of these values: "
                            + String.join(", ", known)
                            + ".");
        }
        boolean isOldestFirst =
                query.choice("order", Map.of("newest", false, "oldest", true), "newest");
        List<Archived> found =
                (isOldestFirst ? entries.reversed() : entries)
                        .stream()
                                .filter(each -> each.since() <= to && Entries.reaches(each, from))
                                .filter(each -> kinds.contains(each.kind()))
                                .filter(each ->
                                        (each.text() + " " + each.note())
                                                .toLowerCase(Locale.ROOT)
                                                .contains(text))
                                .limit(limit + 1L)
                                .toList();
        return new Page(found.subList(0, Math.min(limit, found.size())), found.size() > limit);
    }

    /**
     * Returns what is known about the period between the query parameters {@code from} and {@code
     * to}.
     *
     * @param isOwn tells from its ID whether a problem concerns the reporting node itself
     * @throws RequestException if a parameter is invalid
     */
    public Past past(Query query, Predicate<String> isOwn) throws RequestException {
        return Past.between(
                query.number("from", 0), query.number("to", Long.MAX_VALUE), store, self, isOwn);
    }
}
