package io.neurocache.trainer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.trainer.Logs.Line;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FrontierTest {
    @Test
    void eachPrefetchSavesAMissAtOneAndAHalfLifetimes() throws IOException {
        List<Line> lines =
                IntStream.range(0, 2_000).mapToObj(i -> new Line(900L * i, i, 0)).toList();

        Frontier frontier =
                new Frontier(new RateForecaster(), Logs.requests(Logs.csv(lines)), 1_000, 600);

        // Always refreshing takes 1.5 fetches per visit instead of 1, and removes all misses.
        assertEquals(0, frontier.removed(0), .01);
        assertEquals(.5, frontier.removed(.25), .01);
        assertEquals(1, frontier.removed(1), .01);
    }

    @Test
    void proratesAPriceThatOverspendsTheBudget() throws IOException {
        List<Line> lines =
                IntStream.range(0, 2_000).mapToObj(i -> new Line(3_300L * i, i, 0)).toList();

        Frontier frontier =
                new Frontier(new RateForecaster(), Logs.requests(Logs.csv(lines)), 1_000, 600);

        // Always refreshing takes 4.5 extra fetches per visit, and removes all misses.
        assertEquals(1 / 4.5, frontier.removed(1), .02);
    }

    @Test
    void firstRequestsMissAtAnyBudget() throws IOException {
        List<Line> lines = IntStream.range(0, 2_000).mapToObj(i -> new Line(i, i, i)).toList();

        Frontier frontier =
                new Frontier(new RateForecaster(), Logs.requests(Logs.csv(lines)), 0, 60);

        assertEquals(0, frontier.removed(1));
    }
}
