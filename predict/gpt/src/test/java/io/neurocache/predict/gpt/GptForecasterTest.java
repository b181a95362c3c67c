package io.neurocache.predict.gpt;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.forecast.Forecaster.Expiry;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the shipped model. */
class GptForecasterTest {
    private static final double DAY = 86_400;

    @AutoClose private final GptForecaster forecaster = GptForecaster.shipped();

    GptForecasterTest() throws ModelException {}

    /** Returns objects whose visits come at random, with the given mean gaps, until a time. */
    private static List<History> site(double until, double lifetime, double... meanGaps) {
        Histories histories = new Histories();
        List<History> objects = new ArrayList<>();
        for (int key = 0; key < meanGaps.length; key++) {
            objects.add(histories.create());
            objects.get(key).setLifetime(lifetime);
            objects.get(key).request(0, key, false);
        }
        SplittableRandom random = new SplittableRandom(1);
        double tick = until / 10_000;
        for (int i = 1; i < 10_000; i++) {
            for (int key = 0; key < meanGaps.length; key++) {
                if (random.nextDouble() < tick / meanGaps[key]) {
                    objects.get(key).request(i * tick, random.nextLong(), false);
                }
            }
        }
        return objects;
    }

    private static List<Expiry> expiries(List<History> objects, double lifetime) {
        return objects.stream().map(history -> new Expiry(history, lifetime)).toList();
    }

    private static void assertFalling(float[] chances) {
        for (int i = 1; i < chances.length; i++) {
            assertTrue(chances[i - 1] > 2 * chances[i] && chances[i] > 0, Arrays.toString(chances));
        }
    }

    @Test
    void objectsWithMoreVisitsAreMoreLikelyToBeVisited() {
        List<History> objects = site(DAY, 600, 200, 3_000, 50_000);

        assertFalling(forecaster.chances(expiries(objects, 600), DAY));
    }

    @ParameterizedTest
    @ValueSource(doubles = {1, 3, 60, 600, 3_600})
    void estimatesRandomVisitProbabilityForAnyLifetime(double lifetime) {
        double now = 200 * lifetime;
        double[] meanGaps = new double[20];
        Arrays.fill(meanGaps, 2 * lifetime);

        double chance =
                site(now, lifetime, meanGaps).stream()
                        .mapToDouble(history -> forecaster.chance(history, now, lifetime))
                        .average()
                        .orElseThrow();

        assertEquals(1 - Math.exp(-.5), chance, .12);
    }

    @Test
    void valueDoesNotDependOnTheBatch() throws ModelException {
        double[] meanGaps = new SplittableRandom(2).doubles(100, 3_000, DAY).toArray();
        List<Expiry> batch = expiries(site(DAY, 600, meanGaps), 600);

        float[] together = forecaster.chances(batch, DAY);

        try (GptForecaster other = GptForecaster.shipped()) {
            for (int i = 0; i < batch.size(); i++) {
                float alone = other.chances(List.of(batch.get(i)), DAY)[0];
                assertEquals(1, together[i] / alone, 1e-3);
            }
        }
    }

    @Test
    void aVisitReplacesTheForecast() throws ModelException {
        History history = site(DAY, 600, 20_000).getFirst();
        forecaster.chance(history, DAY, 600);

        history.request(DAY + 60, 1, false);

        try (GptForecaster other = GptForecaster.shipped()) {
            assertEquals(
                    other.chance(history, DAY + 60, 600),
                    forecaster.chance(history, DAY + 60, 600));
        }
    }

    @Test
    void anEmptyBatchHasNoResults() {
        assertArrayEquals(new float[0], forecaster.chances(List.of(), 0));
    }

    @ParameterizedTest
    @ValueSource(floats = {0, 1e-40f, 1, 100})
    void anyAcceptedWeightsGiveProbabilitiesAtAnyTime(float size) throws ModelException {
        float[] weights = GptForecaster.shippedFile().weights();
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < weights.length; i++) {
            weights[i] = random.nextBoolean() ? size : -size;
        }
        List<History> objects = site(DAY, 600, 1, 3_000, 1e9);

        try (GptForecaster odd = GptForecaster.load(new ModelFile("", weights))) {
            for (double seconds : new double[] {1e-3, 600, 1e12}) {
                assertProbabilities(odd.chances(expiries(objects, seconds), DAY + seconds));
            }
        }
    }

    private static void assertProbabilities(float[] chances) {
        for (float each : chances) {
            assertTrue(each >= 0 && each <= 1, Arrays.toString(chances));
        }
    }

    @ParameterizedTest
    @ValueSource(floats = {Float.NaN, Float.POSITIVE_INFINITY, -1e30f, 101})
    void aWeightThatIsHugeOrNotANumberIsRejected(float weight) throws ModelException {
        float[] weights = GptForecaster.shippedFile().weights();
        weights[weights.length / 2] = weight;

        assertThrows(ModelException.class, () -> GptForecaster.load(new ModelFile("", weights)));
    }

    @Test
    void theWeightsOfAnotherNetworkAreRejected() throws ModelException {
        int count = GptForecaster.shippedFile().weights().length;
        for (int other : new int[] {0, count - 1, count + 1}) {
            assertThrows(
                    ModelException.class,
                    () -> GptForecaster.load(new ModelFile("", new float[other])));
        }
    }

    @Test
    void anOnnxFileIsRejected() throws ModelException {
        byte[] onnx = Graphs.gpt(Weights.of(GptForecaster.shippedFile().weights()));

        ModelException e = assertThrows(ModelException.class, () -> ModelFile.parse(onnx));

        assertEquals("invalid model file: unknown format", e.getMessage());
    }
}
