package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.client.OriginStats.Result;
import io.neurocache.edge.client.QueueReport;
import io.neurocache.edge.client.QueueReport.Counts;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.exchange.Standing.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FloodCheckTest {
    private final OriginStats stats = new OriginStats();
    private final OverloadDetector detector = new OverloadDetector();
    private int active;

    /** The calls of each second: those that succeed and how long they take, and the others. */
    private record Load(int served, int millis, int failed, int growth) {}

    private static final Load CALM = new Load(3, 250, 0, 0);

    /** Returns the detector's result for each second of a load. */
    private List<Integer> run(int seconds, Load load) {
        List<Integer> limits = new ArrayList<>();
        for (int second = 0; second < seconds; second++) {
            for (int call = 0; call < load.served; call++) {
                stats.responded(Duration.ofMillis(load.millis).toNanos());
                stats.ended(Result.SUCCESS);
            }
            for (int call = 0; call < load.failed; call++) {
                stats.ended(Result.SERVER_ERROR);
            }
            active += load.growth;
            limits.add(detector.update(stats, active));
        }
        return limits;
    }

    @Test
    void aGrowingBacklogGetsOneSuggestionUntilItEnds() {
        assertThat(run(60, CALM)).containsOnly(0);

        List<Integer> flood = run(15, new Load(10, 4000, 0, 30));
        assertThat(flood.subList(7, 15)).containsOnly(4);
        assertThat(run(3600, new Load(10, 15_000, 0, 0))).containsOnly(4);

        active = 0;
        assertThat(run(15, CALM).getLast()).isZero();
    }

    @Test
    void theSuggestionGrowsWithTheOriginsThroughput() {
        run(60, new Load(20, 250, 0, 0));

        assertThat(run(15, new Load(80, 4000, 0, 200)).getLast()).isBetween(15, 40);
    }

    @Test
    void anOriginThatRejectsItsExcessAtOnceIsOverloaded() {
        run(60, CALM);

        assertThat(run(10, new Load(10, 300, 30, 0)).getLast()).isPositive();
    }

    @Test
    void aNodeThatStartsDuringAFloodSuggestsTheDefault() {
        assertThat(run(10, new Load(10, 4000, 0, 30)).getLast()).isEqualTo(10);
    }

    @Test
    void aBrokenOrHangingOriginIsNotOverloaded() {
        run(60, new Load(10, 250, 0, 0));

        assertThat(run(30, new Load(4, 250, 6, 0))).containsOnly(0);
        assertThat(run(30, new Load(0, 0, 0, 10))).containsOnly(0);
        assertThat(run(600, new Load(0, 0, 10, 0))).containsOnly(0);
    }

    @Test
    void neitherLongPollsNorARushThatIsServedQuicklyAreAnOverload() {
        active = 300;

        assertThat(run(120, new Load(10, 30_000, 0, 0))).containsOnly(0);
        assertThat(run(30, new Load(500, 100, 0, 10))).containsOnly(0);
    }

    @Test
    void aSlowEndpointThatBecomesPopularIsNoOverloadIfItsLatencyStaysTheSame() {
        run(60, CALM);

        assertThat(run(3, new Load(3, 250, 0, 8))).containsOnly(0);
        assertThat(run(120, new Load(8, 3000, 0, 0))).containsOnly(0);
    }

    @Test
    void longPollsThatClientsCancelAreNoOverload() {
        run(60, CALM);
        run(5, new Load(3, 250, 0, 10));

        for (int second = 0; second < 60; second++) {
            IntStream.range(0, 10).forEach(_ -> stats.ended(Result.CANCELED));
            assertThat(run(1, CALM)).containsOnly(0);
        }
    }

    @Test
    void aFixedNumberOfScrapersIsNoticedByTheGrowingLatency() {
        run(60, CALM);
        active = 100;

        for (int second = 1; second <= 10; second++) {
            run(1, new Load(10, second * 1000, 0, 0));
        }

        assertThat(run(10, new Load(10, 10_000, 0, 0)).getLast()).isPositive();
    }

    @Test
    void aCrowdedQueueIsDescribedEveryTenSecondsUntilItTurnsNobodyAway() {
        var watch = new FloodCheck.QueueWatch(OriginAddress.parse("http://localhost:3000"));
        assertThat(watch.update(report(0))).isNull();

        List<Finding> findings = new ArrayList<>();
        for (int second = 1; second <= 11; second++) {
            findings.add(Objects.requireNonNull(watch.update(report(second))));
        }

        assertThat(findings.subList(0, 10)).containsOnly(findings.getFirst());
        assertThat(findings.getLast().severity()).isEqualTo(Problem.Severity.WARNING);
        assertThat(findings.getLast().hint())
                .isEqualTo(
                        "In the last 10 seconds on this node: known visitors (20 served); unknown"
                            + " browsers (30 served, 300 asked for a proof, 5 waiting); tools and"
                            + " crawlers, mostly \"curl/8\" (10 served, 7 waiting, 90 refused).");
        for (int second = 0; second < 9; second++) {
            watch.update(report(11));
        }
        assertThat(watch.update(report(11))).isNull();
    }

    private static QueueReport report(long seconds) {
        return new QueueReport(
                Map.of(
                        Kind.KNOWN, new Counts(0, 2 * seconds, 0, 0),
                        Kind.BROWSER, new Counts(5, 3 * seconds, 30 * seconds, 0),
                        Kind.TOOL, new Counts(7, seconds, 10 * seconds, 9 * seconds)),
                "curl/8");
    }
}
