package io.neurocache.neurod.monitoring.metrics;

import io.neurocache.edge.model.config.Routes;
import io.neurocache.neurod.monitoring.metrics.HistoryRows.Resolution;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * A time series of counts for each site, and the file that preserves them. Beyond {@link
 * Routes#MAX_SITES} sites, a new site replaces the site that has been idle longest. This class is
 * thread-safe.
 */
final class SiteRows {
    private final HistoryFile file;
    private final List<Resolution> resolutions;
    private final int width;

    /** The rows of each site, with the most recently active site last. */
    private final SequencedMap<String, HistoryRows> sites = new LinkedHashMap<>();

    private boolean hasChanged;

    /** Loads rows of {@code width} counts, or starts empty if the file is missing or corrupt. */
    SiteRows(HistoryFile file, List<Resolution> resolutions, int width) {
        this.file = file;
        this.resolutions = resolutions;
        this.width = width;
        if (!file.load(this::read)) {
            sites.clear();
        }
    }

    synchronized void add(String site, long second, long[] counts) {
        rows(site).add(second, counts);
        hasChanged = true;
    }

    /** Returns a site's rows, creating them if necessary, and marks the site as active. */
    private HistoryRows rows(String site) {
        var rows = sites.computeIfAbsent(site, _ -> new HistoryRows(resolutions, width));
        sites.putLast(site, rows);
        if (sites.size() > Routes.MAX_SITES) {
            sites.pollFirstEntry();
        }
        return rows;
    }

    synchronized List<String> sites() {
        return List.copyOf(sites.keySet());
    }

    synchronized int siteCount() {
        return sites.size();
    }

    /** Returns a site's rows of one resolution in a time range, oldest first. */
    synchronized List<long[]> between(String site, int step, long fromSecond, long toSecond) {
        HistoryRows rows = sites.get(site);
        return rows == null ? List.of() : rows.between(step, step, fromSecond, toSecond);
    }

    /** Writes the file unless it is up to date. If that fails, the next call tries again. */
    void save() {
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
