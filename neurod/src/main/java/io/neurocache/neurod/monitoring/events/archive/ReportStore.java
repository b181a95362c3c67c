package io.neurocache.neurod.monitoring.events.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.AtomicFiles;
import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.JsonRecords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reports of all nodes, in memory and in a file with one line of JSON for each. Every kind has
 * its own limit, so that a flood of one kind displaces no other.
 *
 * <p>{@link #save} is for one thread. The rest is safe from any thread, and never waits for the
 * disk.
 */
public final class ReportStore {
    /**
     * Above this number of reports of one kind, the shortest of the older half is dropped, so that
     * visitors who provoke errors displace no outage.
     */
    static final int MAX_PER_KIND = 4_000;

    /**
     * Only this many purges are kept per day, so that a flood does not displace those of earlier
     * days.
     */
    static final int MAX_PURGES_PER_DAY = 1_000;

    static final Duration KEPT = Duration.ofDays(90);

    /** As many fit into a frame beside the events of the journal. */
    private static final int BATCH = 16;

    /**
     * The file is written again rather than extended if it has this many more lines than needed.
     */
    private static final int MAX_SPARE_LINES = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ReportStore.class);

    private final Path file;
    private final int self;
    private final RetentionClock retention;
    private final Map<String, NavigableSet<Report>> byKind = new HashMap<>();
    private final Map<Integer, Long> revisions = new HashMap<>();
    private final List<Report> unsaved = new ArrayList<>();
    private long changes;
    private int lines;
    private boolean needsRewrite;
    private volatile String failure = "";

    /** Reads the reports of earlier processes, except for damaged ones. */
    ReportStore(Path directory, int self, RetentionClock retention) throws IOException {
        this.file = Files.createDirectories(directory).resolve("archive.ndjson");
        this.self = self;
        this.retention = retention;
        String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
        boolean isDamaged = false;
        for (String line : text.lines().toList()) {
            try {
                put(JsonRecords.read(ByteString.utf8(line), Report.class));
                lines++;
            } catch (IOException | IllegalArgumentException _) {
                isDamaged = true;
            }
        }
        if (isDamaged) {
            LOG.warn("ignored damaged lines of {}", file);
        }
        unsaved.clear();
        needsRewrite = isDamaged || !text.endsWith("\n");
    }

    synchronized void report(Archived entry, long nowMillis) {
        // From the clock, so that the others also fetch the reports of a node that lost its disk.
        put(new Report(Math.max(revision(self) + 1, nowMillis), entry));
    }

    /** Adds or replaces a report, unless a later revision is known. */
    public synchronized void put(Report report) {
        revisions.merge(report.node(), report.revision(), Math::max);
        NavigableSet<Report> reports =
                byKind.computeIfAbsent(report.entry().kind(), _ -> new TreeSet<>(Report.ORDER));
        Report near = reports.floor(report);
        if (near != null
                && Report.ORDER.compare(near, report) == 0
                && near.revision() >= report.revision()) {
            return;
        }
        reports.remove(report);
        reports.add(report);
        if (report.entry().kind().equals(EventArchive.Kind.PURGE.text())) {
            long dayBefore = reports.getLast().entry().since() - Duration.ofDays(1).toMillis();
            reports.reversed().stream()
                    .skip(MAX_PURGES_PER_DAY)
                    .findFirst()
                    .filter(each -> each.entry().since() > dayBefore)
                    .ifPresent(reports::remove);
        }
        if (reports.size() > MAX_PER_KIND) {
            reports.stream()
                    .limit(MAX_PER_KIND / 2)
                    .min(
                            Comparator.comparingLong(
                                    each -> each.entry().until() - each.entry().since()))
                    .ifPresent(reports::remove);
        }
        changes++;
        if (unsaved.size() < MAX_SPARE_LINES) {
            unsaved.add(report);
        } else {
            needsRewrite = true;
        }
    }

    /** Returns the latest revision of a node that has arrived here; 0 if there is none. */
    public synchronized long revision(int node) {
        return revisions.getOrDefault(node, 0L);
    }

    /** Returns the next reports of this node for another one. */
    public synchronized List<Report> ownAfter(long revision) {
        return revision >= revision(self)
                ? List.of()
                : all().stream()
                        .filter(each -> each.node() == self && each.revision() > revision)
                        .sorted(Comparator.comparingLong(Report::revision))
                        .limit(BATCH)
                        .toList();
    }

    /** Returns a number that changes with the reports. */
    synchronized long changes() {
        return changes;
    }

    /** Returns the reports of a kind, the oldest first. */
    synchronized List<Report> of(String kind) {
        return List.copyOf(byKind.getOrDefault(kind, Collections.emptyNavigableSet()));
    }

    private List<Report> all() {
        return byKind.values().stream().flatMap(Collection::stream).toList();
    }

    synchronized void expire(long nowMillis) {
        long oldest = retention.advance(nowMillis) - KEPT.toMillis();
        byKind.values().forEach(reports -> reports.removeIf(each -> each.entry().until() < oldest));
    }

    /** Returns why the last {@link #save} failed, or "" if it succeeded. */
    public String failure() {
        return failure;
    }

    /** Writes what has changed. After a failure, the next call writes everything. */
    public void save() {
        List<Report> due;
        boolean isAll;
        synchronized (this) {
            int needed = byKind.values().stream().mapToInt(Collection::size).sum();
            isAll = needsRewrite || lines > needed + MAX_SPARE_LINES;
            due = isAll ? all() : List.copyOf(unsaved);
            unsaved.clear();
            needsRewrite = false;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Report report : due) {
            out.writeBytes(JsonRecords.bytes(report));
            out.write('\n');
        }
        try {
            if (isAll) {
                AtomicFiles.writePublic(file, out.toByteArray());
            } else if (!due.isEmpty()) {
                Files.write(file, out.toByteArray(), StandardOpenOption.APPEND);
            }
            lines = (isAll ? 0 : lines) + due.size();
            retention.save();
            failure = "";
        } catch (IOException e) {
            if (failure.isEmpty()) {
                LOG.warn("cannot write the event archive, keeping it in memory: {}", e.toString());
            }
            failure = e.toString();
            synchronized (this) {
                needsRewrite = true;
            }
        }
    }
}
