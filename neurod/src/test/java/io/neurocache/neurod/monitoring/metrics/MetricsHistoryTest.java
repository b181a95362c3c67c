package io.neurocache.neurod.monitoring.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.common.json.JsonReader;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.JsonRecords;
import java.io.DataInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class MetricsHistoryTest {
    /** A time in 2026 that falls on a minute boundary. */
    private static final long START = 1_797_609_600L;

    private static final String ORIGIN = "http://app:9001";

    @TempDir Path folder;
    private final long[] now = new long[MetricsHistory.COLUMNS.size()];
    private final long[] calls = new long[MetricsHistory.ORIGIN_COLUMNS.size()];

    private MetricsHistory open() {
        return new MetricsHistory(folder.resolve("history"), 1);
    }

    /** Counts this many hits and calls to the origin in each of these seconds. */
    private void run(MetricsHistory history, long from, int seconds, int each) {
        for (int i = 0; i < seconds; i++) {
            history.sample(now, Map.of(ORIGIN, calls.clone()), (from + i) * 1_000);
            now[0] += each;
            calls[0] += each;
        }
    }

    private static Map<String, Object> read(MetricsHistory history, String query) throws Exception {
        return JsonReader.object(AdminJson.write(recorded(history, query)));
    }

    private static HistoryPeriod recorded(MetricsHistory history, String query) throws Exception {
        long end = (START + 600) * 1_000;
        return history.period(
                MetricsHistory.Range.of(Query.of("/metrics/history?" + query), end), end);
    }

    /** Returns the first column of the points of a node or an origin. */
    private static List<Long> first(Map<String, Object> read, String part) {
        Map<String, Object> row =
                part.equals("nodes")
                        ? JsonReader.objects(read, part).getFirst()
                        : origins(read).getFirst();
        return ((List<?>) Objects.requireNonNull(row.get("points")))
                .stream().map(point -> (Long) ((List<?>) point).get(1)).toList();
    }

    private static List<Map<String, Object>> origins(Map<String, Object> read) {
        return JsonReader.objects(JsonReader.objects(read, "nodes").getLast(), "origins");
    }

    private static String period(long from, long to, int step) {
        return "from=" + from * 1_000 + "&to=" + to * 1_000 + "&step=" + step;
    }

    @Test
    void eachResolutionHasTheSameRequests() throws Exception {
        MetricsHistory history = open();
        run(history, START - 1, 62, 5);
        Map<String, Object> seconds = read(history, period(START, START + 60, 1));
        // A process's first sample serves only as the baseline for later samples.
        assertEquals(61, first(seconds, "nodes").size());
        assertTrue(first(seconds, "nodes").stream().allMatch(each -> each == 5));
        assertEquals(first(seconds, "nodes"), first(seconds, "origins"));
        assertEquals(
                List.of(50L, 50L, 50L, 50L, 50L, 50L, 5L),
                first(read(history, period(START, START + 60, 10)), "nodes"));
        assertEquals(
                List.of(300L, 5L), first(read(history, period(START, START + 60, 60)), "nodes"));
        assertEquals(
                List.of(300L, 5L),
                first(read(history, period(START - 86_400, START + 60, 1)), "nodes"),
                "the rows of a minute");
    }

    @Test
    void aPeerFillsTheGapOfACrashAndTheIncompleteIntervalBeforeIt() throws Exception {
        MetricsHistory own = open();
        var peer = new MetricsHistory(folder.resolve("peer"), 2);
        for (int i = -1; i < 40; i++) {
            now[0] += 5;
            calls[0] += 5;
            if (i < 15) {
                own.add(1, START + i, now, Map.of(ORIGIN, calls.clone()));
            }
            peer.add(2, START + i, new long[now.length], Map.of(ORIGIN, new long[calls.length]));
            peer.add(1, START + i, now, Map.of(ORIGIN, Arrays.copyOf(calls, 2)));
        }
        String query = period(START, START + 39, 10);
        HistoryPeriod theirs =
                AdminJson.read(AdminJson.write(recorded(peer, query)), HistoryPeriod.class);
        assertThat(recorded(own, query).hasGaps(1, START, START + 39)).isTrue();
        assertThat(theirs.hasGaps(2, START, START + 39)).isFalse();

        HistoryPeriod filled = recorded(own, query).filledFrom(1, Map.of(2, theirs), List.of(3));
        var first = filled.nodes().getFirst();
        assertThat(first.points())
                .extracting(point -> point[1])
                .containsExactly(50L, 50L, 50L, 50L);
        assertThat(first.origins().getFirst().points())
                .extracting(point -> point[1])
                .containsExactly(50L, 50L, 50L, 50L);
        assertThat(filled.missingNodes()).containsExactly(3);
    }

    @Test
    void anIdleNodeHasNoGapsButAPausedNodeDoes() throws Exception {
        MetricsHistory history = open();
        run(history, START, 1, 0);
        run(history, START + 5, 1, 3);
        run(history, START + 50, 1, 0);

        assertEquals(
                List.of(0L, 0L, 0L, 0L, 0L, 3L),
                first(read(history, period(START, START + 60, 1)), "nodes"));
    }

    @Test
    void spreadsTheRequestsBetweenTwoSamplesEvenly() throws Exception {
        MetricsHistory history = open();
        run(history, START, 1, 11);
        run(history, START + 5, 1, 0);

        assertEquals(
                List.of(2L, 2L, 2L, 2L, 3L),
                first(read(history, period(START, START + 60, 1)), "nodes"));
    }

    @Test
    void onlyTheLastMinutesCountAsRecent() {
        MetricsHistory history = open();
        assertEquals(Double.NaN, history.recent(START * 1_000).hitRatio(), "no requests");
        run(history, START, 100, 5);
        now[3] += 500; // fetched from the origin
        run(history, START + 100, 10, 5);
        double perSecond = (110 * 5 + 500 - 5) / 110.0;
        assertEquals(perSecond, history.recent((START + 109) * 1_000).requestsPerSecond());
        assertEquals(545 / 1045.0, history.recent((START + 109) * 1_000).hitRatio());
        assertEquals(50 / 550.0, history.recent((START + 400) * 1_000).hitRatio(), "later");
        assertEquals(Double.NaN, history.recent((START + 1_000) * 1_000).hitRatio());
    }

    @Test
    void aRestartLeavesAGapOnly() throws Exception {
        MetricsHistory earlier = open();
        run(earlier, START, 20, 5);
        earlier.save();
        Arrays.fill(now, 0);
        Arrays.fill(calls, 0);
        MetricsHistory later = open();
        run(later, START + 30, 10, 7);
        Map<String, Object> read = read(later, period(START, START + 60, 1));
        assertEquals(19 + 9, first(read, "nodes").size());
        assertEquals(19 * 5L + 9 * 7, first(read, "nodes").stream().mapToLong(i -> i).sum());
        assertEquals(first(read, "nodes"), first(read, "origins"));
    }

    @Test
    void aFileOfAnotherReleaseIsNotCalledCorrupt() {
        Path file = folder.resolve("history");
        new HistoryFile(file, 3).save(out -> out.writeLong(1));
        var logger = (Logger) LoggerFactory.getLogger(HistoryFile.class);
        var log = new ListAppender<ILoggingEvent>();
        log.start();
        logger.addAppender(log);
        try {
            assertThat(new HistoryFile(file, 4).load(DataInputStream::readLong)).isFalse();
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains("another release wrote " + file)
                .doesNotContain("corrupt");
    }

    @Test
    void corruptFileIsIgnored() throws Exception {
        MetricsHistory earlier = open();
        run(earlier, START, 20, 5);
        earlier.save();
        Path file = folder.resolve("history");
        byte[] intact = Files.readAllBytes(file);
        Random random = new Random(1);
        for (int i = 0; i < 40; i++) {
            byte[] damaged = Arrays.copyOf(intact, 1 + random.nextInt(intact.length));
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 + random.nextInt(255));
            Files.write(file, damaged);
            MetricsHistory later = open();
            run(later, START + 100, 3, 5);
            Map<String, Object> read = read(later, period(START + 100, START + 110, 1));
            assertEquals(List.of(5L, 5L), first(read, "nodes"));
        }
    }

    @Test
    void spreadsAPeerReportOverItsInterval() throws Exception {
        MetricsHistory history = open();
        long[] counts = new long[MetricsHistory.COLUMNS.size()];
        history.add(2, START, counts.clone(), Map.of());
        counts[0] = 10;
        history.add(2, START + 4, counts, Map.of());
        Map<String, Object> read = read(history, period(START, START + 60, 1));
        List<?> points =
                (List<?>)
                        Objects.requireNonNull(
                                JsonReader.objects(read, "nodes").getLast().get("points"));
        assertEquals(
                List.of(
                        List.of(START + 1, 2L),
                        List.of(START + 2, 3L),
                        List.of(START + 3, 2L),
                        List.of(START + 4, 3L)),
                points.stream().map(point -> ((List<?>) point).subList(0, 2)).toList());
    }

    @Test
    void otherNodesAreKnownByTheirMetrics() throws Exception {
        MetricsHistory history = open();
        for (int i = 0; i < 3; i++) {
            String stats =
                    "{\"cache\":{\"bytes_from_cache\":%d},\"outcomes\":{\"hit\":%d,\"origin\":1},\"origins\":[{\"origin\":\"%s\",\"requests\":%d,\"errors\":%d}]}"
                            .formatted(4096 * i, 9 * i, ORIGIN, 70 + 3 * i, i);
            history.sample(now, Map.of(ORIGIN, calls), (START + i) * 1_000);
            history.samplePeers(
                    Map.of(2, JsonRecords.read(ByteString.utf8(stats), ObjectNode.class)),
                    (START + i) * 1_000);
        }
        Map<String, Object> read = read(history, period(START, START + 60, 1));
        Map<String, Object> second = JsonReader.objects(read, "nodes").getLast();
        assertEquals(2L, second.get("node"));
        String row = ", 9" + ", 0".repeat(MetricsHistory.COLUMNS.size() - 3) + ", 4, 0]";
        assertEquals(
                "[[" + (START + 1) + row + ", [" + (START + 2) + row + "]",
                String.valueOf(second.get("points")));
        assertEquals(
                List.of(List.of(START + 1, 3L, 1L), List.of(START + 2, 3L, 1L)),
                origins(read).getFirst().get("points"));
    }

    @Test
    void newOriginReusesUnusedColumns() throws Exception {
        MetricsHistory history = open();
        for (int i = 0; i < 40; i++) {
            long[] total = new long[MetricsHistory.ORIGIN_COLUMNS.size()];
            total[0] = 100L + i;
            history.sample(now, Map.of("http://o" + i / 2, total), START * 1_000);
        }
        Map<String, Object> read = read(history, period(START, START + 1, 1));
        List<Map<String, Object>> origins = origins(read);
        assertEquals(MetricsHistory.MAX_ORIGINS, origins.size());
        assertTrue(origins.stream().anyMatch(each -> "http://o19".equals(each.get("origin"))));
    }

    @Test
    void derivesTheStepFromThePeriod() throws Exception {
        MetricsHistory history = open();
        long end = START + 600;
        assertEquals(1L, read(history, "").get("step"));
        assertEquals(10L, read(history, "from=" + (end - 3_600) * 1_000).get("step"));
        assertEquals(60L, read(history, "from=" + (end - 86_400) * 1_000).get("step"));
        assertEquals(60L, read(history, "to=0").get("step"));
        assertEquals(120L, read(history, "to=0&step=70").get("step"));
        for (String query : List.of("step=0", "from=yesterday", "to=-1")) {
            assertThrows(RequestException.class, () -> read(history, query), query);
        }
    }

    @Test
    void aNewNodeReplacesOneThatIsGone() throws Exception {
        MetricsHistory history = open();
        for (int node = 1; node <= 10; node++) {
            long second = node == 2 ? START - 7_200 : START;
            history.add(node, second, now, Map.of());
            history.add(node, second + 1, now, Map.of());
        }

        assertEquals(
                List.of(1L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L),
                JsonReader.objects(read(history, ""), "nodes").stream()
                        .map(each -> each.get("node"))
                        .toList());
    }

    @Test
    void historySurvivesAForwardClockJump() throws Exception {
        MetricsHistory history = open();
        run(history, START, 60, 2);
        List<Long> before = first(read(history, ""), "nodes");

        run(history, START + 60 + Duration.ofDays(90).toSeconds(), 30, 2);

        assertThat(first(read(history, ""), "nodes")).isNotEmpty().isEqualTo(before);
    }

    @Test
    void aMetricWithLabelsIsRecordedAsItsSum() {
        ObjectNode stats = JsonNodeFactory.instance.objectNode();
        stats.putObject("predict")
                .put("policy_saved", 7)
                .putObject("spent")
                .put("refresh", 2)
                .put("stale", 3);
        long[] columns = MetricsHistory.columns(stats);
        assertEquals(5, columns[MetricsHistory.COLUMNS.indexOf("predict.spent")]);
        assertEquals(7, columns[MetricsHistory.COLUMNS.indexOf("predict.policy_saved")]);
    }
}
