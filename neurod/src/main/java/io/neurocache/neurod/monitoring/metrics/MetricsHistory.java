package io.neurocache.neurod.monitoring.metrics;

import io.neurocache.base.Histogram;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.monitoring.metrics.HistoryPeriod.NodePoints;
import io.neurocache.neurod.monitoring.metrics.HistoryPeriod.OriginPoints;
import io.neurocache.neurod.monitoring.metrics.HistoryRows.Resolution;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records the last seven days of traffic for this node, its peers and their origins, and provides
 * the data for {@code /metrics/history}. The history is saved to a file so that it survives
 * restarts. It uses at most 5 MB of memory for this node and 2 MB for each peer.
 */
public final class MetricsHistory {
    /**
     * The columns recorded for each node. All but the last two are named after their paths in
     * {@code /metrics.json}. A metric with labels is recorded as its sum.
     */
    static final List<String> COLUMNS =
            List.of(
                    "outcomes.hit",
                    "outcomes.peer",
                    "outcomes.stale",
                    "outcomes.origin",
                    "outcomes.error",
                    "status.2xx",
                    "status.3xx",
                    "status.4xx",
                    "status.5xx",
                    "predict.prefetches",
                    "predict.waits_avoided",
                    "predict.spent",
                    "predict.policy_cost",
                    "predict.policy_saved",
                    "predict.policy_saved_lru",
                    "storage.evictions",
                    "cache_kib",
                    "fetched_kib");

    /**
     * The number of leading columns that count requests by outcome. The first {@link #FROM_CACHE}
     * of them count requests that were served from a cache.
     */
    private static final int OUTCOMES = 5;

    private static final int FROM_CACHE = 3;
    private static final int RECENT_SECONDS = 300;

    /**
     * The columns recorded for each origin. The columns after "errors" are histogram buckets for
     * the time until the response headers arrived.
     */
    static final List<String> ORIGIN_COLUMNS =
            List.of("requests", "errors", "4ms", "16ms", "66ms", "262ms", "1s", "more");

    /**
     * The number of origin columns that peers report. Peers do not report the histogram buckets.
     */
    private static final int REPORTED_ORIGIN_COLUMNS = 2;

    static final int MAX_ORIGINS = 8;

    /**
     * The counts in a node's sample are spread evenly over the time since its previous sample, up
     * to this many seconds.
     */
    private static final int MAX_SAMPLE_GAP_SECONDS = 25;

    private static final int MAX_OTHER_NODES = 8;
    private static final int VERSION = 4;
    private static final int MAX_STEP_SECONDS = 86_400;

    private static final long DEFAULT_MILLIS = 900_000;
    private static final long KIB = 1024;

    /**
     * The history has one row per second for 15 minutes, one per 10 seconds for 6 hours, and one
     * per minute for 7 days. Idle intervals also get a row, so a missing row means that the node
     * was not running.
     */
    private static final List<Resolution> RESOLUTIONS =
            List.of(new Resolution(1, 900), new Resolution(10, 2_160), new Resolution(60, 10_080));

    private final HistoryFile file;
    private final int self;
    private final SortedMap<Integer, HistoryRows> nodes = new TreeMap<>();

    /** The cumulative counters of each node as of its last sample. */
    private final Map<Integer, Totals> totals = new TreeMap<>();

    private final Map<Integer, ObjectNode> lastStats = new TreeMap<>();

    /**
     * The origin that is assigned to each group of columns, or an empty string if the group is
     * unused.
     */
    private final List<String> origins = new ArrayList<>(Collections.nCopies(MAX_ORIGINS, ""));

    /** The cumulative counters of a node and its origins at a given second. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    private record Totals(long second, long[] ofNode, Map<String, long[]> byOrigin) {}

    /**
     * Loads the saved history, or starts with an empty history if the file is missing or corrupt.
     *
     * @param self this node's ID
     */
    public MetricsHistory(Path file, int self) {
        this.file = new HistoryFile(file, VERSION);
        this.self = self;

        if (!this.file.load(this::read)) {
            Collections.fill(origins, "");
            nodes.clear();
        }
    }

    /** Returns an origin's cumulative counters in the order of {@link #ORIGIN_COLUMNS}. */
    static long[] columns(OriginStats origin) {
        long[] times = origin.latencies().cumulative();
        long[] numbers = new long[ORIGIN_COLUMNS.size()];
        numbers[0] = origin.calls();
        numbers[1] = origin.errors();
        long before = 0;
        for (int i = 2; i < numbers.length; i++) {
            int limit = i == numbers.length - 1 ? Histogram.LIMITS : 2 * i;
            numbers[i] = times[limit] - before;
            before = times[limit];
        }
        return numbers;
    }

    /**
     * Records the counts since the previous sample. This method must be called from a single
     * thread.
     *
     * @param now this node's cumulative counters
     * @param byOrigin this node's cumulative counters for each origin
     */
    void sample(long[] now, Map<String, long[]> byOrigin, long nowMillis) {
        add(self, nowMillis / 1_000, now, byOrigin);
    }

    /**
     * Records the reports that have arrived from peers. Call this method once a second, on the
     * thread that calls {@link #sample}, because a report is dated by the time of the call.
     *
     * @param statsOfOthers the most recent {@code /metrics.json} of each peer
     */
    void samplePeers(Map<Integer, ObjectNode> statsOfOthers, long nowMillis) {
        long second = nowMillis / 1_000;
        statsOfOthers.forEach((other, stats) -> {
            // Skip a peer whose metrics are unchanged, because no new report has arrived from it.
            if (!stats.equals(lastStats.put(other, stats))) {
                Map<String, long[]> calls = new TreeMap<>();
                for (JsonNode row : stats.path("origins")) {
                    long[] numbers = {row.path("requests").asLong(0), row.path("errors").asLong(0)};
                    calls.put(row.path("origin").asString(""), numbers);
                }
                add(other, second, columns(stats), calls);
            }
        });
    }

    /**
     * Extracts the counters from a node's {@code /metrics.json} in the order of {@link #COLUMNS}.
     */
    static long[] columns(ObjectNode stats) {
        JsonNode cache = stats.path("cache");
        long[] now = new long[COLUMNS.size()];
        for (int i = 0; i < now.length - 2; i++) {
            JsonNode value = stats.at("/" + COLUMNS.get(i).replace('.', '/'));
            now[i] =
                    value.isObject()
                            ? value.valueStream().mapToLong(each -> each.asLong(0)).sum()
                            : value.asLong(0);
        }
        long fetched =
                cache.path("bytes_from_origin").asLong(0)
                        + cache.path("bytes_from_peers").asLong(0);
        now[now.length - 2] = cache.path("bytes_from_cache").asLong(0) / KIB;
        now[now.length - 1] = fetched / KIB;
        return now;
    }

    /**
     * Records how much a node's counters have increased since its previous sample.
     *
     * @param second the time of the sample, in seconds since the epoch
     * @param now the node's cumulative counters, in the order of {@link #COLUMNS}
     * @param byOrigin the node's cumulative counters for each origin
     */
    synchronized void add(int node, long second, long[] now, Map<String, long[]> byOrigin) {
        if (node != self
                && !nodes.containsKey(node)
                && nodes.size() > MAX_OTHER_NODES
                && !dropSilent(second)) {
            return;
        }
        if (node == self) {
            byOrigin.keySet().forEach(origin -> place(origin, byOrigin));
        }
        HistoryRows rows = rows(node);
        Totals last = totals.put(node, new Totals(second, now.clone(), byOrigin));
        if (last == null) {
            return;
        }
        long[] grown = new long[firstColumn(node, MAX_ORIGINS)];
        subtract(now, last.ofNode, grown, 0);
        for (int i = 0; i < MAX_ORIGINS; i++) {
            long[] numbers = byOrigin.get(origins.get(i));
            if (numbers != null) {
                long[] before = last.byOrigin.getOrDefault(origins.get(i), numbers);
                subtract(numbers, before, grown, firstColumn(node, i));
            }
        }
        long gap = second - last.second;
        // A longer gap between this node's own samples means that the process was paused, so the
        // gap is left unfilled.
        boolean wasPaused = node == self && gap > MAX_SAMPLE_GAP_SECONDS;
        int parts = wasPaused ? 1 : Math.clamp(gap, 1, MAX_SAMPLE_GAP_SECONDS);
        for (int part = 1; part <= parts; part++) {
            long[] counts = new long[grown.length];
            for (int i = 0; i < grown.length; i++) {
                counts[i] = grown[i] * part / parts - grown[i] * (part - 1) / parts;
            }
            rows.add(second - parts + part, counts);
        }
    }

    /**
     * Removes the history of one peer that has not reported for an hour. Returns false if there is
     * no such peer.
     */
    private boolean dropSilent(long second) {
        for (int other : nodes.keySet()) {
            Totals last = totals.get(other);
            if (other != self
                    && (last == null
                            ? rows(other).between(60, 60, second - 3_600, second).isEmpty()
                            : last.second < second - 3_600)) {
                return nodes.remove(other) != null;
            }
        }
        return false;
    }

    private static void subtract(long[] now, long[] before, long[] result, int offset) {
        for (int i = 0; i < now.length; i++) {
            // A counter that has decreased was reset by a restart, so its whole value is new.
            result[offset + i] = now[i] < before[i] ? now[i] : now[i] - before[i];
        }
    }

    private HistoryRows rows(int node) {
        return nodes.computeIfAbsent(
                node, _ -> new HistoryRows(RESOLUTIONS, firstColumn(node, MAX_ORIGINS)));
    }

    private int firstColumn(int node, int origin) {
        return COLUMNS.size()
                + origin * (node == self ? ORIGIN_COLUMNS.size() : REPORTED_ORIGIN_COLUMNS);
    }

    /**
     * Assigns a group of columns to an origin that has none yet, provided that a group is unused or
     * belongs to an origin that is no longer configured.
     */
    private void place(String origin, Map<String, long[]> active) {
        int free = origins.indexOf("");
        for (int i = 0; free < 0 && i < MAX_ORIGINS; i++) {
            free = active.containsKey(origins.get(i)) ? -1 : i;
        }
        if (free >= 0 && !origins.contains(origin)) {
            for (int node : nodes.keySet()) {
                rows(node).clear(firstColumn(node, free), firstColumn(node, free + 1));
            }
            origins.set(free, origin);
        }
    }

    /**
     * This node's request rate and hit ratio over the last five minutes. The ratio is NaN if there
     * were no requests.
     */
    record Recent(double requestsPerSecond, double hitRatio) {}

    synchronized Recent recent(long nowMillis) {
        long now = nowMillis / 1_000;
        long requests = 0;
        long fromCache = 0;
        long first = now;
        for (long[] row : rows(self).between(10, 10, now - RECENT_SECONDS, now)) {
            first = Math.min(first, row[0]);
            for (int column = 1; column <= OUTCOMES; column++) {
                requests += row[column];
                fromCache += column <= FROM_CACHE ? row[column] : 0;
            }
        }
        return new Recent((double) requests / (now - first + 1), (double) fromCache / requests);
    }

    /**
     * A requested part of the history.
     *
     * @param minStep the minimum number of seconds between data points
     */
    public record Range(long fromSecond, long toSecond, int minStep) {
        /**
         * Reads the query parameters {@code from} and {@code to}, which are in milliseconds since
         * the epoch and default to the last 15 minutes, and {@code step}.
         *
         * @throws RequestException if a parameter is invalid
         */
        public static Range of(Query query, long nowMillis) throws RequestException {
            long to = query.number("to", nowMillis) / 1_000;
            long from = query.number("from", Math.max(0, to * 1_000 - DEFAULT_MILLIS)) / 1_000;
            return new Range(
                    from,
                    Math.min(to, nowMillis / 1_000),
                    query.count("step", 1, MAX_STEP_SECONDS));
        }
    }

    /** Returns a part of the history, in the finest resolution that reaches back far enough. */
    public synchronized HistoryPeriod period(Range range, long nowMillis) {
        int kept = stepFor(range.fromSecond, nowMillis / 1_000);
        int step = Math.ceilDiv(range.minStep, kept) * kept;
        List<NodePoints> all = new ArrayList<>();
        nodes.forEach((id, rows) ->
                all.add(points(id, rows.between(kept, step, range.fromSecond, range.toSecond))));
        return new HistoryPeriod(nowMillis, step, COLUMNS, ORIGIN_COLUMNS, all, List.of());
    }

    /**
     * Returns the step, in seconds, of the finest resolution whose rows go back as far as {@code
     * fromSecond}, or the coarsest step if no resolution does.
     */
    private static int stepFor(long fromSecond, long nowSecond) {
        return RESOLUTIONS.stream()
                .filter(each -> nowSecond - fromSecond <= (long) each.step() * each.rows())
                .findFirst()
                .orElse(RESOLUTIONS.getLast())
                .step();
    }

    private NodePoints points(int node, List<long[]> rows) {
        List<OriginPoints> byOrigin = new ArrayList<>();
        for (int i = 0; i < MAX_ORIGINS; i++) {
            String origin = origins.get(i);
            if (!origin.isEmpty()) {
                int first = firstColumn(node, i);
                int width = firstColumn(node, i + 1) - first;
                byOrigin.add(new OriginPoints(origin, points(rows, first, width)));
            }
        }
        return new NodePoints(node, points(rows, 0, COLUMNS.size()), byOrigin);
    }

    /**
     * Converts each row to a data point, which consists of the row's timestamp followed by the
     * given range of columns.
     */
    private static List<long[]> points(List<long[]> rows, int from, int columns) {
        List<long[]> points = new ArrayList<>(rows.size());
        for (long[] row : rows) {
            long[] point = Arrays.copyOfRange(row, from, from + columns + 1);
            point[0] = row[0];
            points.add(point);
        }
        return points;
    }

    /**
     * Writes the history to its file. Errors are logged instead of thrown, and the next call tries
     * again.
     */
    public void save() {
        file.save(this::write);
    }

    /**
     * Returns the error from the last call to {@link #save}, or an empty string if that call
     * succeeded.
     */
    public String failure() {
        return file.failure();
    }

    private synchronized void write(DataOutputStream out) throws IOException {
        for (String origin : origins) {
            out.writeUTF(origin);
        }
        out.writeInt(self);
        out.writeInt(nodes.size());
        for (Map.Entry<Integer, HistoryRows> node : nodes.entrySet()) {
            out.writeInt(node.getKey());
            node.getValue().write(out);
        }
    }

    private void read(DataInputStream in) throws IOException {
        for (int i = 0; i < MAX_ORIGINS; i++) {
            origins.set(i, in.readUTF());
        }
        if (in.readInt() != self) {
            // Discard the history, because a different node ID means that this node has joined
            // another cluster.
            Collections.fill(origins, "");
            in.transferTo(OutputStream.nullOutputStream());
            return;
        }
        int count = in.readInt();
        if (count < 0 || count > MAX_OTHER_NODES + 1) {
            throw new IOException("too many nodes: " + count);
        }
        for (int i = 0; i < count; i++) {
            rows(in.readInt()).read(in);
        }
    }
}
