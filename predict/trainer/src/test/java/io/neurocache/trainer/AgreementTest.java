package io.neurocache.trainer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ai.djl.ndarray.NDManager;
import io.neurocache.predict.forecast.Gaps;
import io.neurocache.predict.gpt.Forecast;
import io.neurocache.predict.gpt.Networks;
import io.neurocache.predict.gpt.Observation;
import io.neurocache.predict.gpt.Observation.State;
import io.neurocache.predict.gpt.OnnxAgent;
import io.neurocache.predict.gpt.Tokens;
import io.neurocache.predict.gpt.Weights;
import io.neurocache.trainer.Visits.Variation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that DJL, which trains the bundled models, and ONNX Runtime, which runs them, produce the
 * same results.
 */
class AgreementTest {
    private static final float TOLERANCE = 1e-5f;

    private final Weights weights = Weights.of(OnnxAgent.shippedFile().weights());
    private final List<long[]> histories;

    AgreementTest() throws IOException {
        Visits visits = new Visits(Logs.requests(Logs.random()), Variation.NONE);
        histories =
                IntStream.range(0, visits.size() / 20)
                        .mapToObj(i -> visits.history(20 * i))
                        .toList();
    }

    @BeforeAll
    static void needsPyTorch() {
        assumeTrue(Torch.isAvailable(), Torch.absence());
    }

    @Test
    void theOutputsOfGptAgree() throws IOException {
        try (NDManager manager = Torch.start().newBaseManager();
                Networks networks = new Networks(weights)) {
            Gpt gpt = new Gpt(manager, weights.gpt());
            float[] onnx = networks.logHazards(histories);
            for (int i = 0; i < histories.size(); i++) {
                Tokens tokens = new Tokens(1);
                int last = tokens.add(histories.get(i));
                assertArrayEquals(
                        gpt.logHazards(manager, tokens).get(last).toFloatArray(),
                        Arrays.copyOfRange(onnx, i * Gaps.BINS, (i + 1) * Gaps.BINS),
                        TOLERANCE);
            }
        }
    }

    @Test
    void theOutputsOfTheActorAgree() throws IOException {
        try (NDManager manager = Torch.start().newBaseManager();
                Networks networks = new Networks(weights)) {
            List<Observation> observations = new ArrayList<>();
            for (Forecast forecast : networks.forecast(histories)) {
                State state = new State(forecast, 10.0 * observations.size(), .3);
                observations.add(Observation.toRefresh(state, 600));
                observations.add(Observation.toKeep(state, 3_600));
            }
            float[][] rows = observations.stream().map(Observation::inputs).toArray(float[][]::new);
            Network actor = new Network(manager, Weights.ACTOR, weights.actor());

            float[] djl = actor.perceptron(manager.create(rows), "actor").toFloatArray();

            assertArrayEquals(djl, networks.corrections(observations), TOLERANCE);
            assertTrue(
                    IntStream.range(0, djl.length).anyMatch(i -> Math.abs(djl[i]) > .1), "trained");
        }
    }
}
