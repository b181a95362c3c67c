package io.neurocache.base.staleness;

import static io.neurocache.base.staleness.ContentKind.FILE;
import static io.neurocache.base.staleness.ContentKind.PAGE;
import static io.neurocache.base.staleness.StaleRule.NEW_CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StaleRuleTest {
    private static final long MINUTE = 60_000;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;
    private static final double TOLERANCE = StaleRule.DEFAULT_TOLERANCE;
    private static final ExpiredCopy STABLE = copy(PAGE, DAY, MINUTE);

    private static final long BUSY_CLIENT = -1;

    private StaleRule rule = new StaleRule();
    private long nextClient;

    private static ExpiredCopy copy(ContentKind kind, long unchangedMillis, long staleMillis) {
        ChangeHistory history = ChangeHistory.NONE.after(unchangedMillis, false);
        return new ExpiredCopy(kind, history, MINUTE + staleMillis, MINUTE);
    }

    private boolean allows(ExpiredCopy copy) {
        return rule.allows(copy, NEW_CLIENT, TOLERANCE);
    }

    /** Handles requests for expired copies as a cache would, serving them stale if allowed. */
    private void request(int times, ExpiredCopy copy, boolean changed) {
        for (int i = 0; i < times; i++) {
            boolean isStale = allows(copy);
            refetched(copy, changed, isStale ? 1 : 0, !isStale, TOLERANCE);
        }
    }

    /** Reports a refetch in which every response went to a new client. */
    private void refetched(
            ExpiredCopy copy, boolean changed, int stale, boolean hasWaited, double tolerance) {
        List<Long> clients =
                LongStream.generate(() -> nextClient++).limit(Math.max(1, stale)).boxed().toList();
        rule.refetched(new Revalidation(copy, changed, stale, clients), hasWaited, tolerance);
    }

    /** Requests expired copies as one client, and returns how many were served stale. */
    private int requestAs(long client, int times, boolean changed) {
        int served = 0;
        for (int i = 0; i < times; i++) {
            int stale = rule.allows(STABLE, client, TOLERANCE) ? 1 : 0;
            rule.refetched(
                    new Revalidation(STABLE, changed, stale, List.of(client)),
                    stale == 0,
                    TOLERANCE);
            served += stale;
        }
        return served;
    }

    @ParameterizedTest
    @CsvSource({"2, 1000", "100, 1000", "100, 10", "100, 1"})
    void oneClientCannotHideTheOutdatedResponsesOfOthers(int rate, int visitors) {
        request(100, STABLE, false);
        int outdated = 0;
        for (int i = 0; i < 1_000; i++) {
            requestAs(BUSY_CLIENT, rate, false);
            boolean changed = i % 4 == 0;
            int served = requestAs(i % visitors, 1, changed);
            outdated += changed ? served : 0;
        }

        assertThat(outdated).as("outdated responses after 250 changes").isLessThan(40);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "100, 1", "100, 50"})
    void oneClientCannotStopStaleResponsesForOthers(int changes, int visitsBetween) {
        request(100, STABLE, false);
        for (int i = 0; i < 200; i++) {
            requestAs(BUSY_CLIENT, changes, true);
            assertThat(allows(STABLE)).as("round %d", i).isTrue();
            request(visitsBetween, STABLE, false);
        }
    }

    @Test
    void aRestartDoesNotLiftTheLimitOnOneClient() {
        request(100, STABLE, false);
        rule = StaleRule.fromBytes(rule.toBytes()).orElseThrow();
        requestAs(BUSY_CLIENT, 100, true);

        assertThat(allows(STABLE)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void stopsAndResumesForAProxyThatSendsMostRequests(int otherRequests) {
        request(otherRequests, STABLE, false);

        assertThat(requestAs(BUSY_CLIENT, 1_000, false)).isEqualTo(1_000);
        assertThat(requestAs(BUSY_CLIENT, 50, true)).isEqualTo(18);
        assertThat(rule.isStopped(PAGE)).isEqualTo(otherRequests == 0);
        assertThat(requestAs(BUSY_CLIENT, 200, false)).isPositive();
    }

    @Test
    void manyBusyClientsTakeLimitedMemory() {
        for (int client = 0; client < 100; client++) {
            requestAs(client, 10, true);
        }

        assertThat(rule.heapBytes()).isLessThan(12_000);
    }

    @Test
    void aNewRouteAllowsAQuarterOfTheUnchangedTimeUpToADay() {
        assertThat(allows(copy(PAGE, 0, 0))).isFalse();
        assertThat(allows(copy(PAGE, 4 * HOUR, HOUR))).isTrue();
        assertThat(allows(copy(PAGE, 4 * HOUR, HOUR + 1))).isFalse();
        assertThat(allows(copy(PAGE, 100 * DAY, DAY + 1))).isFalse();
    }

    @Test
    void unchangedNeighborsVouchOnlyForSimilarCopies() {
        request(10, copy(FILE, 0, MINUTE), false);

        assertThat(allows(copy(FILE, 0, MINUTE))).isTrue();
        assertThat(allows(copy(FILE, 0, HOUR))).isFalse();
        assertThat(allows(copy(PAGE, 0, MINUTE))).isFalse();
        ChangeHistory changed = ChangeHistory.NONE.after(MINUTE, true);
        assertThat(allows(new ExpiredCopy(FILE, changed, 2 * MINUTE, MINUTE))).isFalse();
    }

    @Test
    void changedNeighborsRevokeEarnedStaleness() {
        request(100, STABLE, true);

        assertThat(rule.counts(PAGE).outdated()).isEqualTo(2);
    }

    @Test
    void noEvidenceAllowsMoreThanAWeekOrOverridesAToleranceOfZero() {
        request(100, copy(FILE, 100 * DAY, 7 * DAY), false);

        assertThat(allows(copy(FILE, 100 * DAY, 7 * DAY))).isTrue();
        assertThat(allows(copy(FILE, 100 * DAY, 7 * DAY + 1))).isFalse();
        assertThat(rule.allows(STABLE, NEW_CLIENT, 0)).isFalse();
    }

    @Test
    void aWaveOfChangesStopsOneKindUntilItIsStableAgain() {
        request(10_000, STABLE, false);
        request(50, STABLE, true);

        assertThat(rule.isStopped(PAGE)).isTrue();
        assertThat(rule.counts(PAGE).outdated()).isEqualTo(18);
        assertThat(allows(copy(FILE, DAY, MINUTE))).isTrue();

        request(100, STABLE, false);
        assertThat(allows(STABLE)).isFalse();
        request(100, STABLE, false);
        assertThat(allows(STABLE)).isTrue();
    }

    @Test
    void manyOutdatedResponsesFromOneCopyStopAQuietRoute() {
        request(100, STABLE, false);
        refetched(STABLE, true, 50, false, TOLERANCE);

        assertThat(rule.isStopped(PAGE)).isTrue();
    }

    @Test
    void oneEditDoesNotStopABusyRoute() {
        for (int i = 0; i <= 100; i++) {
            refetched(STABLE, i == 100, 50, false, TOLERANCE);
        }

        assertThat(rule.isStopped(PAGE)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.002, 0.01, 0.1, 0.3})
    @Tag("long")
    void keepsTheToleranceWhenObjectsChangeAtDifferentRates(double tolerance) {
        SplittableRandom random = new SplittableRandom(1);
        ChangeHistory[] histories = new ChangeHistory[100];
        Arrays.fill(histories, ChangeHistory.NONE);
        for (int i = 0; i < 100_000; i++) {
            int object = random.nextInt(histories.length);
            long age = MINUTE + (long) (HOUR * random.nextExponential());
            boolean changed = MINUTE * Math.pow(1.2, object) * random.nextExponential() < age;
            ExpiredCopy copy = new ExpiredCopy(PAGE, histories[object], age, MINUTE);
            boolean isStale = rule.allows(copy, NEW_CLIENT, tolerance);
            refetched(copy, changed, isStale ? 1 : 0, !isStale, tolerance);
            histories[object] = histories[object].after(age, changed);
        }

        StaleRule.Counts counts = rule.counts(PAGE);
        assertThat(counts.servedStale()).isGreaterThan(25_000);
        assertThat((double) counts.outdated() / counts.servedStale()).isLessThan(tolerance);
    }

    @Test
    void countsOnlyWaitsThatItWouldHaveAvoided() {
        refetched(STABLE, false, 0, true, TOLERANCE);
        refetched(STABLE, true, 0, true, TOLERANCE);
        refetched(STABLE, false, 0, false, TOLERANCE);
        refetched(copy(PAGE, 0, HOUR), false, 0, true, TOLERANCE);
        refetched(STABLE, true, 3, false, TOLERANCE);

        assertThat(rule.counts(PAGE)).isEqualTo(new StaleRule.Counts(5, 2, 3, 3, 2, 1));
    }

    @Test
    void survivesARestart() {
        request(10, copy(FILE, 0, MINUTE), false);
        refetched(STABLE, true, 50, false, TOLERANCE);

        StaleRule restored = StaleRule.fromBytes(rule.toBytes()).orElseThrow();

        assertThat(restored.isStopped(PAGE)).isTrue();
        assertThat(restored.allows(copy(FILE, 0, MINUTE), NEW_CLIENT, TOLERANCE)).isTrue();
        assertThat(restored.toBytes()).isEqualTo(rule.toBytes());
    }

    @Test
    void rejectsTruncatedAndImpossibleState() {
        byte[] bytes = rule.toBytes();
        assertThat(StaleRule.fromBytes(Arrays.copyOf(bytes, 100))).isEmpty();
        Arrays.fill(bytes, 100, 120, (byte) -1);
        assertThat(StaleRule.fromBytes(bytes)).isEmpty();
    }

    @Test
    void aHistoryRestartsAtAChangeAndNeverOverflows() {
        ChangeHistory history = ChangeHistory.NONE.after(5, false).after(-9, false).after(2, false);

        assertThat(history.unchangedMillis()).isEqualTo(7);
        assertThat(history.after(1, true).unchangedMillis()).isZero();
        assertThat(history.after(Long.MAX_VALUE, false).recentChanges()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "PAGE, Text/HTML; charset=utf-8, /v1.2/about?from=a.png",
        "FILE, image/svg+xml, /logo.SVG?v=1.2",
        "FILE, application/javascript, /app.js",
        "DATA, application/ld+json, /posts.json",
        "DATA, application/vnd.apple.mpegurl, /live.m3u8",
        "DATA, , /robots.txt"
    })
    void mediaTypesAndPathsAgreeOnTheKind(ContentKind kind, String mediaType, String path) {
        assertThat(ContentKind.ofMediaType(mediaType)).isEqualTo(kind);
        assertThat(ContentKind.ofPath(path)).isEqualTo(kind);
    }
}
