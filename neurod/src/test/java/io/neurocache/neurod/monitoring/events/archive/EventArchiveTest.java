package io.neurocache.neurod.monitoring.events.archive;

import static io.neurocache.neurod.monitoring.events.archive.Nodes.ORIGIN;
import static io.neurocache.neurod.monitoring.events.archive.Nodes.START;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.monitoring.events.archive.EventArchive.Kind;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventArchiveTest {
    @TempDir Path folder;
    private Nodes nodes;

    @BeforeEach
    void start() throws IOException {
        nodes = new Nodes(folder, 3);
    }

    private Path file(int node) {
        return folder.resolve("n" + node + "/archive.ndjson");
    }

    private List<String> texts(int node, String query) throws RequestException {
        return nodes.find(node, query).stream().map(Archived::text).toList();
    }

    private void outage(int seconds) {
        nodes.begin(ORIGIN, 1, 1);
        nodes.run(seconds);
        nodes.end(ORIGIN, 1);
        nodes.run(1);
    }

    @Test
    void outageIsOneClusterWideIncident() throws Exception {
        nodes.begin("visitor-errors", 50, 2);
        nodes.run(1);
        nodes.begin(ORIGIN, 100, 1, 2);
        nodes.run(3);
        nodes.begin(ORIGIN, 7, 3);
        nodes.begin("visitor-errors", 3, 1, 3);
        nodes.run(60);
        assertTrue(nodes.find(3, "").getFirst().open());
        nodes.end(ORIGIN, 1, 2, 3);
        nodes.run(15);
        nodes.end("visitor-errors", 1, 2, 3);
        nodes.run(1);

        var expected =
                new Archived(
                        ORIGIN,
                        "incident",
                        START + 1_000,
                        START + 65_000,
                        false,
                        "error",
                        "It fails.",
                        "Look.",
                        207,
                        207,
                        List.of(1, 2, 3),
                        false);
        for (int id = 1; id <= 3; id++) {
            assertEquals(List.of(expected), nodes.find(id, ""));
        }
        assertEquals(expected, nodes.published.getLast());
    }

    @Test
    void eachOriginKeepsItsOwnErrors() throws Exception {
        nodes.begin(ORIGIN, 160, 1);
        nodes.begin("origin-failing:http://quiet", 1, 1);
        nodes.begin("visitor-errors", 161, 1);
        nodes.run(5);
        assertThat(nodes.find(2, ""))
                .extracting(Archived::errors)
                .containsExactlyInAnyOrder(160L, 1L);
    }

    @Test
    void anOutageOfAnEarlierReleaseKeepsItsErrorsAndHasNoSeries() throws Exception {
        String line =
                """
                {"revision":1,"entry":{"id":"%s","kind":"incident","since":%d,"until":%<d,"open":false,\
                "severity":"error","text":"It fails.","note":"","count":9,"errors":%d,"nodes":[1]}}
                """;
        Files.writeString(
                file(1),
                line.formatted(ORIGIN, START, 0) + line.formatted("visitor-errors", START, 7));
        nodes.start(1);
        assertThat(nodes.find(1, ""))
                .extracting(Archived::errors)
                .containsExactlyInAnyOrder(0L, 7L);
        assertThat(past(1).incidents()).hasSize(2).allMatch(each -> each.series().isEmpty());
    }

    private Past past(int node) throws RequestException {
        return nodes.of(node).past(Query.of("/admin/past"), _ -> false);
    }

    @Test
    void everyNodeKnowsWhenTheErrorsOfALongIncidentHappened() throws Exception {
        for (int second = 0; second < 300; second++) {
            nodes.begin(ORIGIN, second < 200 ? 19 : 161, 1);
            nodes.run(1);
        }
        nodes.end(ORIGIN, 1);
        nodes.run(1);
        nodes.start(2);
        assertThat(past(2).incidents().getFirst().series())
                .extracting(point -> (point.t() - START) / 1_000 + " s: " + point.count())
                .containsExactly("1 s: 19", "200 s: 19", "201 s: 161", "301 s: 161");
    }

    @Test
    void aSeriesKeepsItsLargestBurstWithinItsLimit() {
        List<CountSeries.Point> series = List.of();
        var random = new Random(1);
        long count = 0;
        for (int second = 0; second < 1_000; second++) {
            count += second == 500 ? 100_000 : random.nextInt(5);
            series = CountSeries.extended(series, new CountSeries.Point(second, count, 0, 0));
        }
        assertThat(series)
                .hasSizeLessThanOrEqualTo(CountSeries.MAX_POINTS)
                .extracting(CountSeries.Point::t)
                .contains(0L, 499L, 500L, 999L);
    }

    @Test
    void thePastTellsACrashFromAShutdown() throws Exception {
        nodes.of(1).started("1");
        nodes.begin(ORIGIN, 1, 1);
        nodes.run(35);
        nodes.start(1);
        nodes.of(1).started("1");
        nodes.run(5);
        nodes.of(1).stopped();
        nodes.run(5);
        nodes.of(1).started("1");
        assertThat(past(1).downtimes())
                .containsExactly(
                        new Past.Downtime(0, START, "new"),
                        new Past.Downtime(START, START + 35_000, "killed"),
                        new Past.Downtime(START + 40_000, START + 45_000, "stopped"));
        assertThat(past(1).incidents().getFirst().until()).isGreaterThanOrEqualTo(START + 35_000);
    }

    @Test
    void incidentTextChangesOnlyWhenItWorsens() throws Exception {
        for (String each :
                List.of("warning slow", "error down", "error recovering", "warning slow")) {
            String[] parts = each.split(" ", 2);
            nodes.now += 20_000;
            nodes.of(1)
                    .problems(
                            List.of(
                                    new EventArchive.Ongoing(
                                            new EventBody.Alert(
                                                    ORIGIN, parts[0], "", START, 1, parts[1], "",
                                                    ""),
                                            0,
                                            0)));
        }
        nodes.run(1);
        assertEquals(List.of("down"), texts(1, ""));
    }

    @Test
    void errorsAfterAnOutageAreASeparateIncident() throws Exception {
        nodes.begin("visitor-errors", 5, 1);
        outage(5);
        nodes.run(120);
        assertEquals(2, nodes.find(1, "").size());
    }

    @Test
    void errorsLongAfterAnOriginFailureAreASeparateIncident() throws Exception {
        nodes.begin(ORIGIN, 1, 1);
        nodes.run(600);
        nodes.begin("visitor-errors", 5, 1);
        nodes.run(20);
        assertEquals(2, nodes.find(1, "").size());
    }

    @Test
    void recurringProblemIsANewIncident() throws Exception {
        outage(5);
        nodes.run(5);
        outage(5);
        assertEquals(1, nodes.find(2, "").size());
        nodes.run(15);
        outage(5);
        assertEquals(2, nodes.find(2, "").size());
    }

    @Test
    void entriesSurviveACrashAndLastNinetyDays() throws Exception {
        outage(30);
        nodes.of(2).add(Kind.DEPLOY, "Deployed shop 7", "");
        nodes.run(1);
        List<Archived> before = nodes.find(3, "");
        assertEquals(2, before.size());

        nodes.kill(1);
        nodes.kill(2);
        nodes.now = START + Duration.ofDays(90).toMillis();
        // The node runs during these days. Downtime would look like a clock that has jumped.
        nodes.run(2);
        nodes.start(3);
        assertEquals(before, nodes.find(3, ""));
        assertEquals(START, nodes.of(3).oldestMillis());
        nodes.run(60);
        assertEquals(List.of(), nodes.find(3, ""));
    }

    @Test
    void aNodeThatWasDownCatchesUpWithoutPublishingOldEntries() throws Exception {
        nodes.kill(1);
        for (int i = 0; i < 40; i++) {
            nodes.of(2).add(Kind.DEPLOY, "Deployed " + i, "");
        }
        nodes.now += 3_600_000;
        nodes.start(1);
        nodes.run(3);
        assertEquals(40, nodes.find(1, "").size());
        assertEquals(nodes.find(2, ""), nodes.find(1, ""));
        assertEquals(List.of(), nodes.published);
    }

    @Test
    void theIncidentOfADeadNodeEndsAtItsLastConfirmation() throws Exception {
        nodes.begin("disk-full", 1, 2);
        nodes.run(205);
        assertTrue(nodes.find(1, "").getFirst().open());
        nodes.kill(2);
        nodes.run(120);
        Archived ended = nodes.find(1, "").getFirst();
        assertFalse(ended.open());
        assertTrue(ended.interrupted());
        assertEquals(START + 200_000, ended.until());
    }

    @Test
    void aRestartEndsTheIncidentsOfTheLastProcess() throws Exception {
        nodes.begin("disk-full", 1, 2);
        nodes.run(5);
        nodes.start(2);
        nodes.run(1);
        assertFalse(nodes.find(1, "").getFirst().open());
        assertTrue(nodes.find(1, "").getFirst().interrupted());
    }

    @Test
    @Tag("long")
    void purgeFloodIsBoundedAndEvictsNoOtherEntries() throws Exception {
        nodes = new Nodes(folder, 1);
        outage(5);
        nodes.of(1).add(Kind.PURGE, "earlier", "Purged earlier", "");
        nodes.now += Duration.ofDays(2).toMillis();
        for (int i = 0; i < 4 * ReportStore.MAX_PER_KIND; i++) {
            nodes.now++;
            nodes.of(1).add(Kind.PURGE, "" + i, "Purged " + i, "");
            nodes.run(i % 3_000 == 0 ? 1 : 0);
        }
        nodes.run(1);
        assertThat(Files.readAllLines(file(1))).hasSizeLessThan(4 * ReportStore.MAX_PURGES_PER_DAY);

        nodes.start(1);
        assertEquals(List.of("It fails."), texts(1, "kinds=incident"));
        EventArchive.Page purges = nodes.of(1).find(Query.of("/?kinds=purge&limit=4000"));
        assertFalse(purges.more());
        assertEquals("Purged 15999", purges.events().getFirst().text());
        assertThat(purges.events())
                .extracting(Archived::text)
                .endsWith("Purged 15000", "Purged earlier");
    }

    @Test
    void skipsCorruptLines() throws Exception {
        nodes = new Nodes(folder, 1);
        outage(1);
        Files.write(file(1), new byte[] {'[', ']', '\n', -1, '{', '"'}, StandardOpenOption.APPEND);
        nodes.start(1);
        nodes.of(1).add(Kind.DEPLOY, "later", "");
        nodes.run(1);
        nodes.start(1);
        assertEquals(List.of("later", "It fails."), texts(1, ""));
    }

    @Test
    void retriesFailedWrites() throws Exception {
        nodes = new Nodes(folder, 1);
        nodes.run(1);
        Files.delete(file(1));
        Path obstacle = Files.createDirectories(file(1).resolve("x"));
        outage(1);
        assertEquals(List.of("It fails."), texts(1, ""));
        Files.delete(obstacle);
        Files.delete(file(1));
        nodes.run(1);
        nodes.start(1);
        assertEquals(List.of("It fails."), texts(1, ""));
    }

    @Test
    void aLateCopyDoesNotReopenAnIncident() throws Exception {
        nodes.begin(ORIGIN, 1, 2);
        nodes.run(1);
        List<Report> early = nodes.of(2).store().ownAfter(0);
        nodes.end(ORIGIN, 2);
        nodes.run(1);
        early.forEach(nodes.of(1).store()::put);
        nodes.run(1);
        assertFalse(nodes.find(1, "").getFirst().open());
    }

    @Test
    void textsAreShortAndHaveNoControlCharacters() throws Exception {
        nodes.of(1).add(Kind.DEPLOY, "a\u001b[2J\n\u202eb" + "x".repeat(999), "");
        nodes.run(1);
        String text = texts(1, "").getFirst();
        assertEquals("a [2J  bx", text.substring(0, 9));
        assertEquals(EventArchive.MAX_CHARS, text.length());
    }

    @Test
    void aQuerySelectsByTimeKindAndText() throws Exception {
        outage(100);
        nodes.of(1).add(Kind.DEPLOY, "Deployed Shop", "");
        nodes.run(1);
        assertEquals(
                List.of("It fails."),
                texts(1, "from=" + (START + 50_000) + "&to=" + (START + 60_000)));
        assertEquals(List.of(), texts(1, "to=" + (START - 1)));
        assertEquals(List.of(), texts(1, "from=" + nodes.now));
        assertEquals(List.of("Deployed Shop"), texts(1, "kinds=purge,deploy"));
        assertEquals(List.of("Deployed Shop"), texts(1, "q=sHOP"));
        assertEquals(List.of("Deployed Shop"), texts(1, "limit=1"));
        assertTrue(nodes.of(1).find(Query.of("/?limit=1")).more());
        for (String query : List.of("kinds=posted", "limit=0", "limit=4001", "from=x")) {
            assertThrows(RequestException.class, () -> nodes.find(1, query), query);
        }
    }

    @Test
    void shortIncidentsDoNotEvictLongOnes() throws Exception {
        nodes = new Nodes(folder, 1);
        outage(60);
        ReportStore store = nodes.of(1).store();
        Report outage = store.of("incident").getFirst();
        for (int i = 0; i < ReportStore.MAX_PER_KIND; i++) {
            nodes.now += 35_000;
            store.report(
                    new Archived(
                            ORIGIN,
                            "incident",
                            nodes.now,
                            nodes.now + 20_000,
                            false,
                            "error",
                            "",
                            "",
                            1,
                            1,
                            List.of(1),
                            false),
                    List.of(),
                    nodes.now);
        }

        assertEquals(ReportStore.MAX_PER_KIND, store.of("incident").size());
        assertEquals(outage, store.of("incident").getFirst());
    }

    @Test
    void forwardClockJumpDeletesNothing() throws Exception {
        outage(3);
        nodes.wallErrorMillis = Duration.ofDays(100).toMillis();
        nodes.run(30);
        nodes.start(1);
        nodes.run(30);

        assertThat(texts(1, "")).containsExactly("It fails.");
        assertThat(texts(2, "")).containsExactly("It fails.");
    }

    @Test
    void anUnreadableArchiveIsSetAside() throws Exception {
        // Not even root can read a directory as a file.
        Files.createDirectories(file(4).resolve("old"));
        nodes.start(4);
        nodes.of(4).add(Kind.DEPLOY, "new", "");
        nodes.of(4).store().save();

        nodes.start(4);
        assertEquals(List.of("new"), texts(4, ""));
        assertThat(folder.resolve("n4/archive.ndjson.unreadable/old")).exists();
    }

    @Test
    void anUnreadableRetentionFileIsIgnored() throws Exception {
        nodes.of(1).add(Kind.DEPLOY, "old", "");
        nodes.of(1).store().save();
        Path retention = folder.resolve("n1/retention");
        Files.delete(retention);
        Files.createDirectory(retention);

        nodes.start(1);
        assertEquals(List.of("old"), texts(1, ""));
    }
}
