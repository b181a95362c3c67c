package io.neurocache.neurod.prediction.models;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.gpt.GptForecaster;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.raft.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ModelsTest {
    private static final double NOW = 1_000;

    private final History history = new Histories().create();
    private final List<String> loads = new ArrayList<>();

    ModelsTest() {
        for (int second = 0; second < NOW; second += 100) {
            history.request(second, second, false);
        }
    }

    private double chance(Forecaster forecaster) {
        return forecaster.chance(history, NOW, 100);
    }

    private static Content value(byte[] file) {
        return new Content.Value(ByteString.wrap(file));
    }

    /** Returns a valid file whose weights differ from the bundled ones. */
    private static byte[] ownFile() throws ModelException {
        float[] weights = GptForecaster.shippedFile().weights().clone();
        for (int i = 0; i < weights.length; i++) {
            weights[i] /= 2;
        }
        return new ModelFile("{}", weights).toByteArray();
    }

    @Test
    void activeModelsOverrideBundledModels() throws ModelException {
        try (Models models = new Models()) {
            double shipped = chance(models);
            assertNotEquals(chance(new RateForecaster()), shipped);
            models.activate(value(ownFile()));
            assertNotEquals(shipped, chance(models));
            assertEquals(Sha256.hex(ownFile()).substring(0, 12), models.name());
            models.activate(new Content.Absent());
            assertEquals(shipped, chance(models));
            assertEquals("shipped", models.name());
            assertEquals("", models.problem());
            assertEquals(3, models.forecasts());
        }
    }

    @Test
    void ignoresCorruptOversizedOrIncompatibleFiles() throws ModelException {
        byte[] damaged = ownFile();
        damaged[damaged.length / 2] ^= 1;
        byte[] otherShape = new ModelFile("{}", new float[7]).toByteArray();
        try (Models models = new Models()) {
            models.activate(value(ownFile()));
            double before = chance(models);
            String name = models.name();
            for (byte[] file :
                    List.of(damaged, new byte[ModelFile.MAX_BYTES + 1], new byte[0], otherShape)) {
                models.activate(value(file));
                assertEquals(before, chance(models));
                assertEquals(name, models.name());
                assertThat(models.problem()).startsWith("cannot ");
            }
            models.activate(new Content.Absent());
            assertEquals("", models.problem());
        }
    }

    @Test
    void startsWithBundledModelsIfTheFileIsIncompatible() {
        try (Models models = new Models()) {
            models.activate(value(new ModelFile("{}", new float[7]).toByteArray()));
            assertNotEquals(chance(new RateForecaster()), chance(models));
            assertEquals("shipped", models.name());
            assertNotEquals("", models.problem());
        }
    }

    @Test
    void triesAMissingRuntimeLazilyAndOnlyOnce() {
        Models models =
                new Models(choice -> {
                    loads.add(choice.name());
                    throw new ModelException("no library");
                });
        assertEquals(0, models.chances(List.of(), NOW).length);
        assertEquals(List.of(), loads);
        assertEquals(chance(new RateForecaster()), chance(models));
        assertEquals(chance(new RateForecaster()), chance(models));
        assertEquals(List.of("shipped"), loads);
        assertEquals("rate", models.name());
        assertEquals("cannot load the shipped model: no library", models.problem());
        assertEquals(0, models.forecasts());
    }

    @Test
    void failingModelsFallBackToRateImmediately() throws ModelException {
        Models models =
                new Models(choice -> {
                    loads.add(choice.name());
                    return new Models.Loaded(
                            choice.name(), new FailingForecaster(), () -> loads.add("released"));
                });
        assertEquals(chance(new RateForecaster()), chance(models));
        assertEquals(chance(new RateForecaster()), chance(models));
        assertEquals(List.of("shipped", "released"), loads);
        assertEquals("rate", models.name());
        assertEquals("the shipped model failed: not finite", models.problem());
    }

    private static final class FailingForecaster implements Forecaster {
        @Override
        public float[] chances(List<Expiry> batch, double now) {
            throw new AssertionError("not finite");
        }
    }
}
