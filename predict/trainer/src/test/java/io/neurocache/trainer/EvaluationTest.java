package io.neurocache.trainer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EvaluationTest {
    /** Evaluates 1,000 regular visits to an object that stays fresh for 600 seconds. */
    private static Evaluation.Result poll(long periodSeconds, float chance) throws IOException {
        List<Logs.Line> lines =
                IntStream.range(0, 2_000)
                        .mapToObj(i -> new Logs.Line(periodSeconds * i, i, 0))
                        .toList();
        return Evaluation.of(
                (_, _) -> new float[] {chance}, Logs.requests(Logs.csv(lines)), 1_000, 600);
    }

    @Test
    void aRefreshThatAvoidsAWaitIsNotAnExtraRequest() throws IOException {
        assertEquals(new Evaluation.Result(1_000, 1_000, 500), poll(900, .41f));
    }

    @Test
    void nothingIsRefreshedBelowTheMinimumChance() throws IOException {
        assertEquals(new Evaluation.Result(1_000, 0, 0), poll(900, .39f));
    }

    @Test
    void overconfidenceIsALoss() throws IOException {
        assertThat(poll(900, 1).netGain()).isPositive();
        assertThat(poll(3_300, 1).netGain()).isNegative();
    }
}
