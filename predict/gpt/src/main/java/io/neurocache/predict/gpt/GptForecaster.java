package io.neurocache.predict.gpt;

import io.neurocache.base.Check;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * A {@link Forecaster} that uses GPT-2 to estimate when objects will be visited. Inference runs on
 * the calling thread, and instances are not thread-safe.
 *
 * <p>GPT-2's forecast for an object is cached until the object's next visit. If the network fails
 * or produces a non-finite value, the {@link Forecaster} methods throw an {@link
 * UncheckedIOException} that wraps a {@link ModelException}.
 */
public final class GptForecaster implements Forecaster, AutoCloseable {
    private static final String SHIPPED = "shipped.model";

    /** The maximum number of cached forecasts, which together use about 6 MB. */
    private static final int MAX_FORECASTS = 1 << 14;

    private final OnnxGpt gpt;

    /** The cached forecasts, ordered from least to most recently used. */
    private final LinkedHashMap<History, CachedForecast> forecasts =
            new LinkedHashMap<>(16, .75f, true);

    /** A cached forecast, which is valid for as long as the history's visit count is unchanged. */
    private record CachedForecast(long visitCount, Forecast forecast) {}

    private GptForecaster(OnnxGpt gpt) {
        this.gpt = gpt;
    }

    /**
     * Loads the model that is bundled with NeuroCache. The caller must close the forecaster.
     *
     * @throws ModelException if ONNX Runtime is not available
     */
    public static GptForecaster shipped() throws ModelException {
        return load(shippedFile());
    }

    /**
     * Reads the model file that is bundled with NeuroCache.
     *
     * @throws ModelException if the resource is missing, unreadable or corrupt
     */
    public static ModelFile shippedFile() throws ModelException {
        byte[] file;
        try (InputStream in = GptForecaster.class.getResourceAsStream(SHIPPED)) {
            file = in == null ? new byte[0] : in.readAllBytes();
        } catch (IOException e) {
            throw new ModelException("cannot read the bundled model: " + e.getMessage(), e);
        }
        return ModelFile.parse(file);
    }

    /**
     * Loads the model from the given file. The caller must close the forecaster.
     *
     * @throws ModelException if the weights are invalid or ONNX Runtime is not available
     */
    public static GptForecaster load(ModelFile file) throws ModelException {
        return new GptForecaster(new OnnxGpt(Weights.of(file.weights())));
    }

    @Override
    public float[] chances(List<Expiry> batch, double now) {
        forecast(batch.stream().map(Expiry::history).filter(this::needsForecast).toList());
        float[] chances = new float[batch.size()];
        for (int i = 0; i < chances.length; i++) {
            chances[i] = (float) -Math.expm1(-expectedVisits(batch.get(i), now));
        }
        while (forecasts.size() > MAX_FORECASTS) {
            forecasts.pollFirstEntry();
        }
        return chances;
    }

    private double expectedVisits(Expiry expiry, double now) {
        History history = expiry.history();
        Forecast forecast = Objects.requireNonNull(forecasts.get(history)).forecast();
        return forecast.visits(
                history.idle(now) * history.speed(), expiry.lifetime() * history.speed());
    }

    private void forecast(List<History> missing) {
        try {
            List<Forecast> computed =
                    gpt.forecast(missing.stream().map(GptForecaster::visits).toList());
            for (int i = 0; i < computed.size(); i++) {
                History history = missing.get(i);
                forecasts.put(history, new CachedForecast(history.visitCount(), computed.get(i)));
            }
        } catch (ModelException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private boolean needsForecast(History history) {
        CachedForecast known = forecasts.get(history);
        return known == null || known.visitCount() != history.visitCount();
    }

    private static long[] visits(History history) {
        Check.argument(history.visitCount() > 0, "the history must contain at least one visit");
        long[] visits = new long[(int) Math.min(Tokens.CONTEXT, history.visitCount())];
        Arrays.setAll(visits, i -> history.visit(visits.length - 1 - i));
        return visits;
    }

    /** Frees the native memory. */
    @Override
    public void close() {
        gpt.close();
    }
}
