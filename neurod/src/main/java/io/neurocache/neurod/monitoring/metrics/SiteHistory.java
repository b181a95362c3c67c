package io.neurocache.neurod.monitoring.metrics;

import io.neurocache.edge.model.config.Routes;
import io.neurocache.neurod.monitoring.metrics.HistoryRows.Resolution;
import io.neurocache.neurod.monitoring.traffic.SiteCounts;
import io.neurocache.neurod.monitoring.traffic.TrafficSampler.Window;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * Records the last 30 days of each site's traffic on this node, and preserves this history across
 * restarts. A site takes about 16 KB of memory once all of its rows are in use. Intervals without
 * traffic are not stored, so an idle node never writes the file.
 *
 * <p>This class is thread-safe. All times are in seconds since the epoch.
 */
public final class SiteHistory {
    /**
     * The maximum number of sites. Beyond this limit, a new site replaces the site that has been
     * idle longest.
     */
    static final int MAX_SITES = Routes.MAX_SITES;

    private static final int VERSION = 2;
    private static final int MIN_SAVE_SECONDS = 5;
    private static final int MAX_SAVE_SECONDS = 60;
    private static final List<Resolution> RESOLUTIONS =
            Stream.of(Period.values()).map(each -> new Resolution(each.step, each.rows)).toList();

    private final HistoryFile file;

    /** The rows of each site, with the most recently active site last. */
    private final SequencedMap<String, HistoryRows> sites = new LinkedHashMap<>();

    private boolean hasChanged;

    /**
     * The periods for which the history can be read. Each period consists of equal intervals, the
     * last of which is still in progress.
     */
    public enum Period {
        MINUTES("5m", 10, 30, Window.MINUTES),
        HOUR("1h", 60, 60, Window.HOUR),
        DAY("24h", 1_800, 48, Window.DAY),
        WEEK("7d", 10_800, 56, Window.DAY),
        MONTH("30d", 43_200, 60, Window.DAY);

        /** The period's name in the API. */
        public final String text;

        /** The length of an interval, in seconds. */
        public final int step;

        /** The number of intervals. */
        public final int rows;

        /** The longest window of sampled requests that fits in this period. */
        public final Window sampled;

        Period(String text, int step, int rows, Window sampled) {
            this.text = text;
            this.step = step;
            this.rows = rows;
            this.sampled = sampled;
        }

        /** Returns the start of the first interval, if the period ends at {@code now}. */
        public long start(long now) {
            return (now / step - rows + 1) * step;
        }
    }

    /** The traffic of one site during the interval that begins at {@code start}. */
    public record Interval(String site, long start, SiteCounts counts) {}

    /**
     * Loads the saved history, or starts with an empty history if the file is missing or corrupt.
     */
    SiteHistory(Path path) {
        file = new HistoryFile(path, VERSION);
        if (!file.load(this::read)) {
            sites.clear();
        }
    }

    synchronized void add(String site, long now, SiteCounts counts) {
        rows(site).add(now, counts.columns());
        hasChanged = true;
    }

    /** Returns a site's rows, creating them if necessary, and marks the site as active. */
    private HistoryRows rows(String site) {
        var rows =
                sites.computeIfAbsent(site, _ -> new HistoryRows(RESOLUTIONS, SiteCounts.COLUMNS));
        sites.putLast(site, rows);
        if (sites.size() > MAX_SITES) {
            sites.pollFirstEntry();
        }
        return rows;
    }

    /** Returns the names of the sites that have a history. */
    public synchronized List<String> sites() {
        return List.copyOf(sites.keySet());
    }

    /** Returns the intervals of a period in which a site had traffic, oldest first. */
    public synchronized List<Interval> intervals(String site, Period period, long now) {
        HistoryRows rows = sites.get(site);
        if (rows == null) {
            return List.of();
        }
        return rows.between(period.step, period.step, period.start(now), now).stream()
                .map(row -> new Interval(site, row[0], countsOf(row)))
                .toList();
    }

    private static SiteCounts countsOf(long[] row) {
        return SiteCounts.ofColumns(Arrays.copyOfRange(row, 1, row.length));
    }

    /** Returns a site's traffic during a whole period as a single interval. */
    public Interval total(String site, Period period, long now) {
        var counts = intervals(site, period, now).stream().map(Interval::counts);
        return new Interval(
                site, period.start(now), counts.reduce(SiteCounts.NONE, SiteCounts::plus));
    }

    /**
     * Returns how many seconds should pass between saves, which is how much history a crash can
     * lose. The time grows with the number of sites, because each save rewrites the whole file.
     */
    public synchronized int saveSeconds() {
        return Math.clamp(sites.size(), MIN_SAVE_SECONDS, MAX_SAVE_SECONDS);
    }

    /** Writes the file unless it is up to date. If that fails, the next call tries again. */
    public void save() {
        if (hasChanged() || !failure().isEmpty()) {
            file.save(this::write);
        }
    }

    private synchronized boolean hasChanged() {
        return hasChanged;
    }

    /** Returns the error from the last save, or an empty string if that save succeeded. */
    String failure() {
        return file.failure();
    }

    private synchronized void write(DataOutputStream out) throws IOException {
        hasChanged = false;
        out.writeInt(sites.size());
        for (Map.Entry<String, HistoryRows> site : sites.entrySet()) {
            out.writeUTF(site.getKey());
            site.getValue().write(out);
        }
    }

    private void read(DataInputStream in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            rows(in.readUTF()).read(in);
        }
    }
}
