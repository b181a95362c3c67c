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
 * Stores the reports from which the {@link EventArchive} is built. The reports of all nodes are
 * kept in memory and saved to a file with one JSON object per line. Each kind of report has a
 * separate limit, so that a flood of one kind cannot displace the other kinds.
 *
 * <p>{@link #save} must be called from a single thread. The other methods are thread-safe and never
 * wait for the disk.
 */
public final class ReportStore {
    /**
     * The maximum number of reports of each kind. When the limit is exceeded, the store drops
     * whichever report in the older half has the shortest duration. This keeps clients from
     * displacing the record of a real outage by triggering many brief errors.
     */
    static final int MAX_PER_KIND = 4_000;

    /**
     * The maximum number of purge reports kept per day, so that a flood of purges does not displace
     * the reports from earlier days.
     */
    static final int MAX_PURGES_PER_DAY = 1_000;

    static final Duration KEPT = Duration.ofDays(90);

    /**
     * The maximum number of reports in one reply to a peer. This many reports fit into a frame
     * together with a batch of events.
     */
    private static final int BATCH = 16;

    /** The number of obsolete lines that the file may accumulate before it is rewritten. */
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

    /** Loads the saved reports, skipping any corrupt lines. */
    ReportStore(Path directory, int self, RetentionClock retention) throws IOException {
        this.file = Files.createDirectories(directory).resolve("archive.ndjson");
        this.self = self;
        this.retention = retention;
        String text = read(file);
        boolean isCorrupt = false;
        for (String line : text.lines().toList()) {
            try {
                put(JsonRecords.read(ByteString.utf8(line), Report.class));
                lines++;
            } catch (IOException | IllegalArgumentException _) {
                isCorrupt = true;
            }
        }
        if (isCorrupt) {
            LOG.warn("ignored corrupt lines in {}", file);
        }
        unsaved.clear();
        needsRewrite = isCorrupt || !text.endsWith("\n");
    }

    /** Returns the file's text, or an empty string if the file is missing or unreadable. */
    private static String read(Path file) {
        try {
            return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
        } catch (IOException e) {
            LOG.warn(
                    "cannot read {}, starting with an empty event archive: {}", file, e.toString());
            setAside(file);
            return "";
        }
    }

    /** Renames an unreadable file, so that the next save does not overwrite its reports. */
    private static void setAside(Path file) {
        Path aside = file.resolveSibling(file.getFileName() + ".unreadable");
        try {
            AtomicFiles.rename(file, aside);
            LOG.warn("kept the unreadable event archive as {}", aside);
        } catch (IOException e) {
            LOG.warn("cannot rename {}: {}", file, e.toString());
        }
    }

    synchronized void report(Archived entry, List<CountSeries.Point> series, long nowMillis) {
        // Base the revision on the clock, so that it keeps increasing even if this node loses its
        // disk. Peers only fetch revisions higher than those they already have.
        put(new Report(Math.max(revision(self) + 1, nowMillis), entry, series));
    }

    /**
     * Adds or replaces a report, unless the store already has the same or a later revision of it.
     */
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

    /**
     * Returns the highest revision received from the given node, or 0 if no report has been
     * received from it.
     */
    public synchronized long revision(int node) {
        return revisions.getOrDefault(node, 0L);
    }

    /**
     * Returns the next batch of this node's own reports for a peer that has all reports up to the
     * given revision.
     */
    public synchronized List<Report> ownAfter(long revision) {
        return revision >= revision(self)
                ? List.of()
                : all().stream()
                        .filter(each -> each.node() == self && each.revision() > revision)
                        .sorted(Comparator.comparingLong(Report::revision))
                        .limit(BATCH)
                        .toList();
    }

    /** Returns a counter that increases whenever a report is added or replaced. */
    synchronized long changes() {
        return changes;
    }

    /** Returns the reports of the given kind, oldest first. */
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

    /**
     * Returns the error from the last call to {@link #save}, or an empty string if that call
     * succeeded.
     */
    public String failure() {
        return failure;
    }

    /**
     * Writes the new and updated reports to the file. If the write fails, the next call rewrites
     * the entire file.
     */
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
