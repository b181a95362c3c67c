package io.neurocache.predict.forecast;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.predict.forecast.History.HalfLife;
import org.junit.jupiter.api.Test;

class HistoriesTest {
    private final Histories histories = new Histories();

    @Test
    void aBurstOfRequestsIsOneVisit() {
        History history = histories.create();
        for (int minute = 0; minute < 600; minute++) {
            for (int second = 0; second < 5; second++) {
                history.request(60 * minute + second, second, false);
            }
        }

        assertEquals(1, 60 * history.rate(HalfLife.HOUR, 36_000), .02);
    }

    @Test
    void aShortLifetimeShortensTheVisits() {
        History history = histories.create();
        history.setLifetime(1);
        for (int second = 0; second < 120; second++) {
            history.request(second, second, false);
        }

        assertEquals(120, history.visitCount());
        assertEquals(1, history.rate(HalfLife.EIGHT_HOURS, 120), .1);
    }

    @Test
    void anotherLifetimeDoesNotChangeTheRate() {
        History history = histories.create();
        for (int minute = 0; minute <= 100; minute++) {
            history.request(60 * minute, minute, false);
        }
        double before = history.rate(HalfLife.HOUR, 6_000);

        history.setLifetime(2);

        assertEquals(before, history.rate(HalfLife.HOUR, 6_000), 1e-6);
    }

    @Test
    void recentVisitsKeepTheirFeatures() {
        History history = histories.create();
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
        History history = histories.create();
        int day = 86_400;
        for (int second = 0; second <= day; second += 10) {
            history.request(second, second, false);
        }

        assertEquals(0, histories.load(day), .01);
        assertEquals(Math.log(.5), histories.load(day + 3_600), .1);
    }
}
