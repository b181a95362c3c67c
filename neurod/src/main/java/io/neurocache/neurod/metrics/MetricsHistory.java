package io.neurocache.neurod.metrics;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.base.AtomicFiles;
import io.neurocache.base.Histogram;
import io.neurocache.edge.client.OriginStats;
import io.neurocache.neurod.events.Annotations;
import io.neurocache.neurod.http.Query;
import io.neurocache.neurod.http.RequestException;
import io.neurocache.raft.wire.JsonRecords;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The traffic of the last seven days: of this node with its origins, and of the other nodes. Kept
 * in a file across restarts. Takes at most 4 MB, and 0.6 MB for each other node.
 *
 * <p>Safe from any thread.
 */
public final class MetricsHistory {
    /** The columns of a node. */
    static final List<String> COLUMNS =
            List.of(
                    "hit",
                    "peer",
                    "stale",
                    "origin",
                    "error",
                    "2xx",
                    "3xx",
                    "4xx",
                    "5xx",
                    "cache_kib",
                    "fetched_kib");

    /** The first columns count each request once; those served from a cache come first. */
    private static final int OUTCOMES = 5;

    private static final int FROM_CACHE = 3;
    private static final int RECENT_SECONDS = 300;

    /** The columns of an origin. The last ones count responses by the time to their head. */
    static final List<String> ORIGIN_COLUMNS =
            List.of("requests", "errors", "4ms", "16ms", "66ms", "262ms", "1s", "more");

    /** The most origins of which a node keeps the numbers. */
    static final int MAX_ORIGINS = 8;

    /** The counts of another node are spread over the time since its last report, up to this. */
    private static final int MAX_REPORT_SECONDS = 25;

    private static final int MAX_OTHER_NODES = 8;
    private static final int VERSION = 1;
    private static final int SAVE_SECONDS = 60;
    private static final long DEFAULT_MILLIS = 900_000;
    private static final long KIB = 1024;
    private static final int MAX_FILE_BYTES = 16 << 20;
    private static final Logger LOG = LoggerFactory.getLogger(MetricsHistory.class);

    private final Path file;
    private final int self;
    private final Annotations annotations;
    private final HistoryRows own =
            new HistoryRows(COLUMNS.size() + MAX_ORIGINS * ORIGIN_COLUMNS.size());
    private final SortedMap<Integer, HistoryRows> others = new TreeMap<>();

    /** The numbers of each node since its start, as of the last sample. */
    private final Map<Integer, long[]> totals = new TreeMap<>();

    private final Map<Integer, ObjectNode> lastStats = new TreeMap<>();
    private final Map<Integer, Long> lastSeconds = new TreeMap<>();
    private long savedMinute;

    /** The origin that each group of columns belongs to; null if it is free. */
    private final @Nullable String[] origins = new String[MAX_ORIGINS];

    /**
     * Reads the history of an earlier process. A damaged file is ignored.
     *
     * @param file its name; created when the history is first saved
     * @param self the id of this node
     */
    public MetricsHistory(Path file, int self, Annotations annotations) {
        this.file = file;
        this.self = self;
        this.annotations = annotations;
        if (Files.exists(file)) {
            load();
        }
    }

    /** Returns the numbers of an origin in the order of {@link #ORIGIN_COLUMNS}. */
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
     * Adds a second. To be called by one thread. Once a minute it saves the history.
     *
     * @param node the id of this node
     * @param now its numbers since its start
     * @param byOrigin those of its origins
     * @param statsOfOthers the last /metrics.json of the other nodes
     */
    void sample(
            int node,
            long[] now,
            Map<String, long[]> byOrigin,
            Map<Integer, ObjectNode> statsOfOthers,
            long nowMillis) {
        long second = nowMillis / 1_000;
        add(node, second, now, byOrigin);
        statsOfOthers.forEach((other, stats) -> {
            // The same numbers again mean that no report has arrived.
            if (!stats.equals(lastStats.put(other, stats))) {
                add(other, second, columns(stats), Map.of());
            }
        });
        if (second / SAVE_SECONDS != savedMinute) {
            savedMinute = second / SAVE_SECONDS;
            save();
        }
    }

    /** Returns the numbers in a node's /metrics.json in the order of {@link #COLUMNS}. */
    static long[] columns(ObjectNode stats) {
        JsonNode cache = stats.path("cache");
        long[] now = new long[COLUMNS.size()];
        for (int i = 0; i < now.length - 2; i++) {
            now[i] = stats.path(i < OUTCOMES ? "outcomes" : "status").path(COLUMNS.get(i)).asLong();
        }
        long fetched =
                cache.path("bytes_from_origin").asLong() + cache.path("bytes_from_peers").asLong();
        now[now.length - 2] = cache.path("bytes_from_cache").asLong() / KIB;
        now[now.length - 1] = fetched / KIB;
        return now;
    }

    /**
     * Adds what a node has counted since the last call for it.
     *
     * @param second the time in seconds since 1970
     * @param now its numbers since its start, in the order of {@link #COLUMNS}
     * @param byOrigin the same for its origins; empty for other nodes
     */
    synchronized void add(int node, long second, long[] now, Map<String, long[]> byOrigin) {
        HistoryRows rows = node == self ? own : others.get(node);
        if (rows == null) {
            if (others.size() >= MAX_OTHER_NODES) {
                return;
            }
            rows = new HistoryRows(COLUMNS.size());
            others.put(node, rows);
        }
        long[] all = now;
        if (node == self) {
            all = Arrays.copyOf(now, COLUMNS.size() + MAX_ORIGINS * ORIGIN_COLUMNS.size());
            byOrigin.keySet().forEach(origin -> place(origin, byOrigin));
            for (int i = 0; i < MAX_ORIGINS; i++) {
                long[] numbers = byOrigin.get(String.valueOf(origins[i]));
                if (numbers != null) {
                    System.arraycopy(numbers, 0, all, firstColumn(i), numbers.length);
                }
            }
        }
        long[] last = totals.put(node, all);
        long before = Objects.requireNonNullElse(lastSeconds.put(node, second), second);
        int parts = node == self ? 1 : Math.clamp(second - before, 1, MAX_REPORT_SECONDS);
        for (int part = 1; last != null && part <= parts; part++) {
            long[] counts = new long[all.length];
            for (int i = 0; i < all.length; i++) {
                // Lower numbers mean that the node has restarted.
                long count = all[i] < last[i] ? all[i] : all[i] - last[i];
                counts[i] = count * part / parts - count * (part - 1) / parts;
            }
            rows.add(second - parts + part, counts);
        }
    }

    private static int firstColumn(int origin) {
        return COLUMNS.size() + origin * ORIGIN_COLUMNS.size();
    }

    /** Gives an origin its columns, if there are any left. */
    private void place(String origin, Map<String, long[]> active) {
        int free = -1;
        for (int i = 0; i < MAX_ORIGINS; i++) {
            String used = origins[i];
            if (origin.equals(used)) {
                return;
            }
            boolean isBetter = used == null && (free < 0 || origins[free] != null);
            if (isBetter || (free < 0 && !active.containsKey(String.valueOf(used)))) {
                free = i;
            }
        }
        if (free >= 0) {
            int from = firstColumn(free);
            own.clear(from, from + ORIGIN_COLUMNS.size());
            long[] last = totals.get(self);
            if (last != null) {
                long[] start = Objects.requireNonNull(active.get(origin));
                System.arraycopy(start, 0, last, from, start.length);
            }
            origins[free] = origin;
        }
    }

    // ---- For clients.

    /** What this node has served in the last minutes. The ratio is NaN without requests. */
    record Recent(double requestsPerSecond, double hitRatio) {}

    synchronized Recent recent(long nowMillis) {
        long now = nowMillis / 1_000;
        long requests = 0;
        long fromCache = 0;
        long first = now;
        for (int[] row : own.between(10, now - RECENT_SECONDS, now)) {
            first = Math.min(first, row[0]);
            for (int column = 1; column <= OUTCOMES; column++) {
                requests += row[column];
                fromCache += column <= FROM_CACHE ? row[column] : 0;
            }
        }
        return new Recent((double) requests / (now - first + 1), (double) fromCache / requests);
    }

    /**
     * Returns the period that a request names as JSON: {@code from} and {@code to} in milliseconds
     * since 1970, by default the last 15 minutes, and {@code step} in seconds.
     */
    public byte[] json(Query query, long nowMillis) throws RequestException {
        long to = query.number("to", nowMillis);
        long from = query.number("from", Math.max(0, to - DEFAULT_MILLIS));
        long step = query.number("step", 0);
        if (step != 0 && !HistoryRows.isStep(step)) {
            throw new RequestException("step must be 1, 10 or 60.");
        }
        return json(from, to, nowMillis, (int) step);
    }

    /**
     * Returns a period as JSON.
     *
     * @param step in seconds; 0 for the smallest that reaches back to the start
     */
    synchronized byte[] json(long fromMillis, long toMillis, long nowMillis, int step) {
        long from = fromMillis / 1_000;
        long to = toMillis / 1_000;
        int used = step == 0 ? HistoryRows.stepFor(from, nowMillis / 1_000) : step;
        List<int[]> rows = own.between(used, from, to);
        List<NodePoints> nodes = new ArrayList<>();
        nodes.add(new NodePoints(self, points(rows, 0, COLUMNS.size())));
        others.forEach((node, each) ->
                nodes.add(
                        new NodePoints(
                                node, points(each.between(used, from, to), 0, COLUMNS.size()))));
        List<OriginPoints> byOrigin = new ArrayList<>();
        for (int i = 0; i < MAX_ORIGINS; i++) {
            String origin = origins[i];
            if (origin != null) {
                byOrigin.add(
                        new OriginPoints(
                                origin, points(rows, firstColumn(i), ORIGIN_COLUMNS.size())));
            }
        }
        var notes = annotations.between(fromMillis, toMillis);
        return JsonRecords.bytes(new Period(used, COLUMNS, nodes, ORIGIN_COLUMNS, byOrigin, notes));
    }

    record Period(
            int step,
            List<String> columns,
            List<NodePoints> nodes,
            @JsonProperty("origin_columns") List<String> originColumns,
            List<OriginPoints> origins,
            List<Annotations.Annotation> annotations) {}

    record NodePoints(int node, List<int[]> points) {}

    record OriginPoints(String origin, List<int[]> points) {}

    /** Returns a point for each row: its time in seconds, then some of its columns. */
    private static List<int[]> points(List<int[]> rows, int from, int columns) {
        List<int[]> points = new ArrayList<>(rows.size());
        for (int[] row : rows) {
            int[] point = Arrays.copyOfRange(row, from, from + columns + 1);
            point[0] = row[0];
            points.add(point);
        }
        return points;
    }

    // ---- The file.

    /** Writes the history to its file. A failure is logged; the next call tries again. */
    public void save() {
        try {
            AtomicFiles.writePublic(file, encoded());
        } catch (IOException e) {
            LOG.warn("cannot save the metrics history: {}", e.toString());
        }
    }

    private synchronized byte[] encoded() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(bytes, 1 << 14))) {
            out.writeInt(VERSION);
            for (String origin : origins) {
                out.writeUTF(origin == null ? "" : origin);
            }
            own.write(out);
            out.writeInt(others.size());
            for (Map.Entry<Integer, HistoryRows> other : others.entrySet()) {
                out.writeInt(other.getKey());
                other.getValue().write(out);
            }
            annotations.write(out);
        }
        return bytes.toByteArray();
    }

    private void load() {
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new IOException("it is too large");
            }
            read(Files.readAllBytes(file));
        } catch (IOException e) {
            LOG.warn("starting without the metrics history, {} is damaged: {}", file, e.toString());
            Arrays.fill(origins, null);
            own.clear();
            others.clear();
        }
    }

    private void read(byte[] content) throws IOException {
        try (DataInputStream in =
                new DataInputStream(new GZIPInputStream(new ByteArrayInputStream(content)))) {
            int version = in.readInt();
            if (version != VERSION) {
                throw new IOException("unknown version " + version);
            }
            for (int i = 0; i < MAX_ORIGINS; i++) {
                String origin = in.readUTF();
                origins[i] = origin.isEmpty() ? null : origin;
            }
            own.read(in);
            int nodes = in.readInt();
            if (nodes < 0 || nodes > MAX_OTHER_NODES) {
                throw new IOException("too many nodes: " + nodes);
            }
            for (int i = 0; i < nodes; i++) {
                HistoryRows rows = new HistoryRows(COLUMNS.size());
                others.put(in.readInt(), rows);
                rows.read(in);
            }
            annotations.read(in);
            // Reading the end also checks the sum.
            if (in.read() >= 0) {
                throw new IOException("unexpected content at the end");
            }
        }
    }
}
