package io.neurocache.predict.forecast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.neurocache.base.Hashes;
import io.neurocache.predict.forecast.History.HalfLife;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HistoriesTest {
    private final Histories histories = new Histories(2);

    @Test
    void aBurstOfRequestsIsOneVisit() {
        History history = histories.of(1);
        for (int minute = 0; minute < 600; minute++) {
            for (int second = 0; second < 5; second++) {
                history.request(60 * minute + second, second, false);
            }
        }

        assertEquals(1, 60 * history.rate(HalfLife.HOUR, 36_000), .02);
    }

    @Test
    void theLeastRecentlyRequestedObjectIsForgotten() {
        History first = histories.of(1);
        histories.of(2);
        histories.of(1);
        histories.of(3);

        assertSame(first, histories.find(1));
        assertNull(histories.find(2));
    }

    @Test
    void aScanDoesNotDisplaceObjectsThatWereRequestedAgain() {
        Histories table = new Histories(100);
        History popular = table.of(0);
        table.of(0);
        for (int key = 1; key <= 1_000; key++) {
            table.of(key);
        }

        assertSame(popular, table.find(0));
        assertEquals(
                100,
                LongStream.rangeClosed(0, 1_000).filter(key -> table.find(key) != null).count());
    }

    @Test
    void aShortLifetimeShortensTheVisits() {
        History history = histories.of(1);
        history.setLifetime(1);
        for (int second = 0; second < 120; second++) {
            history.request(second, second, false);
        }

        assertEquals(120, history.visitCount());
        assertEquals(1, history.rate(HalfLife.EIGHT_HOURS, 120), .1);
    }

    @Test
    void anotherLifetimeDoesNotChangeTheRate() {
        History history = histories.of(1);
        for (int minute = 0; minute <= 100; minute++) {
            history.request(60 * minute, minute, false);
        }
        double before = history.rate(HalfLife.HOUR, 6_000);

        history.setLifetime(2);

        assertEquals(before, history.rate(HalfLife.HOUR, 6_000), 1e-6);
    }

    @Test
    void recentVisitsKeepTheirFeatures() {
        History history = histories.of(1);
        for (int visit = 0; visit < 41; visit++) {
            history.request(80 * visit, visit / 2, visit % 3 == 0);
        }

        for (int back = 0; back < History.MAX_VISITS; back++) {
            long visit = history.visit(back);
            assertEquals((40 - back) % 3 == 0 ? 1 : 0, Fact.CRAWLER.of(visit));
            assertEquals(back % 2, Fact.SAME_CLIENT.of(visit));
            assertEquals(0, Fact.FIRST.of(visit));
            assertEquals(10.5, Fact.GAP.of(visit) * Gaps.BINS, .13);
        }
    }

    @Test
    void loadTracksTheRequestRate() {
        History history = histories.of(1);
        int day = 86_400;
        for (int second = 0; second <= day; second += 10) {
            history.request(second, second, false);
        }

        assertEquals(0, histories.load(day), .01);
        assertEquals(Math.log(.5), histories.load(day + 3_600), .1);
    }

    @Test
    void movesOldSingleVisitHistoriesOffHeapLosslessly() {
        Histories table = new Histories(10_000);
        History first = table.of(-1);
        first.request(5, 7, true);
        first.setLifetime(2);

        visitOnce(table, 3_000);

        assertThat(table.of(-1))
                .isNotSameAs(first)
                .isSameAs(table.find(-1))
                .usingRecursiveComparison()
                .ignoringFields("table")
                .isEqualTo(first);
    }

    @Test
    void packedHistoriesAreForgottenInOrder() {
        Histories table = new Histories(3_000);

        visitOnce(table, 10_000);

        assertThat(LongStream.range(0, 10_000).filter(key -> table.find(Hashes.mix(key)) != null))
                .hasSize(3_000 + 2_048)
                .startsWith(10_000L - 3_000 - 2_048);
    }

    private static void visitOnce(Histories table, int objects) {
        for (int key = 0; key < objects; key++) {
            table.of(Hashes.mix(key)).request(10 + key, key, false);
        }
    }
}
