package io.neurocache.trainer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ai.djl.ndarray.NDManager;
import io.neurocache.predict.forecast.Gaps;
import io.neurocache.predict.gpt.GptForecaster;
import io.neurocache.predict.gpt.OnnxGpt;
import io.neurocache.predict.gpt.Tokens;
import io.neurocache.predict.gpt.Weights;
import io.neurocache.trainer.Visits.Variation;
import java.io.IOException;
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

    private final Weights weights = Weights.of(GptForecaster.shippedFile().weights());
    private final List<long[]> histories;

    AgreementTest() throws IOException {
        Visits visits = new Visits(Logs.requests(Logs.random()), Variation.NONE);
        histories =
                IntStream.range(0, visits.size() / 20)
                        .mapToObj(i -> visits.facts(20 * i, 20 * i + 1 + i % Tokens.CONTEXT))
                        .toList();
    }

    @BeforeAll
    static void needsPyTorch() {
        assumeTrue(Torch.isAvailable(), Torch.absence());
    }

    @Test
    void theOutputsOfGptAgree() throws IOException {
        try (NDManager manager = Torch.start().newBaseManager();
                OnnxGpt runtime = new OnnxGpt(weights)) {
            Gpt gpt = new Gpt(manager, weights.all());
            float[] onnx = runtime.logHazards(histories);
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
}
