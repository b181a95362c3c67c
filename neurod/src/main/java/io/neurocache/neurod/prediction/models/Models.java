package io.neurocache.neurod.prediction.models;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.gpt.GptForecaster;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.raft.ByteString;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Forecaster} that guides prefetching on this node. It runs the model that is bundled
 * with NeuroCache, unless an operator has activated another model for the cluster through {@link
 * ModelNames#ACTIVE_KEY}.
 *
 * <p>The model and ONNX Runtime are loaded lazily on first use. If a model file is unusable, the
 * previous model stays active. If no model can be loaded, or if it fails while running, the simple
 * {@link RateForecaster} takes over. Each failure is logged once, and loading is not attempted
 * again until a different model is activated.
 *
 * <p>The {@link Forecaster} methods run on the prediction thread, and {@link #close} waits for a
 * running call to finish. The other methods are thread-safe and never wait for a model.
 */
public final class Models implements Forecaster, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Models.class);
    private static final int NAME_DIGITS = 12;
    private static final Choice SHIPPED = new Choice("shipped", null);
    private static final Loaded RATE = new Loaded("rate", new RateForecaster(), () -> {});

    private final Loader loader;
    private final LongAdder forecasts = new LongAdder();

    // These fields are written only by activate().
    private volatile Content activated = new Content.Absent();
    private volatile Choice chosen = SHIPPED;
    private volatile String rejection = "";

    // These fields are written only while holding this object's lock.
    private volatile @Nullable Choice tried;
    private volatile Loaded loaded = RATE;
    private volatile String failure = "";
    private boolean isClosed;

    /** The model to load. The file is null for the bundled model. */
    record Choice(String name, @Nullable ModelFile file) {}

    /** A forecaster that is ready for use, together with the action that frees its resources. */
    record Loaded(String name, Forecaster forecaster, Runnable release) {}

    /**
     * Loads the chosen model. Tests substitute an implementation that does not need ONNX Runtime.
     */
    @FunctionalInterface
    interface Loader {
        Loaded load(Choice choice) throws ModelException;
    }

    /**
     * Creates a forecaster that runs GPT-2 on ONNX Runtime. Nothing is loaded until the model is
     * first needed.
     */
    public Models() {
        this(Models::loadOnnx);
    }

    Models(Loader loader) {
        this.loader = loader;
    }

    private static Loaded loadOnnx(Choice choice) throws ModelException {
        ModelFile file = choice.file();
        GptForecaster forecaster =
                file == null ? GptForecaster.shipped() : GptForecaster.load(file);
        return new Loaded(choice.name(), forecaster, forecaster::close);
    }

    /**
     * Selects the model in the given file, or the bundled model if the file is absent. An invalid
     * file is ignored and reported through {@link #problem}. This method must not be called
     * concurrently.
     */
    public void activate(Content file) {
        if (file.equals(activated)) {
            return;
        }
        activated = file;
        try {
            chosen =
                    file instanceof Content.Value(ByteString bytes)
                            ? parse(bytes.array())
                            : SHIPPED;
            rejection = "";
        } catch (ModelException e) {
            rejection = "cannot use the activated model: " + e.getMessage();
            LOG.warn("{}; continuing with {}", rejection, name());
        }
    }

    private static Choice parse(byte[] file) throws ModelException {
        return new Choice(Sha256.hex(file).substring(0, NAME_DIGITS), ModelFile.parse(file));
    }

    @Override
    public synchronized float[] chances(List<Expiry> batch, double now) {
        Choice choice = chosen;
        if (!batch.isEmpty() && !isClosed && !choice.equals(tried)) {
            load(choice);
            tried = choice;
        }
        if (!loaded.equals(RATE)) {
            try {
                float[] result = loaded.forecaster().chances(batch, now);
                forecasts.add(batch.size());
                return result;
            } catch (RuntimeException | Error e) {
                failure = "the " + loaded.name() + " model failed: " + e.getMessage();
                LOG.warn("{}; continuing with {}", failure, RATE.name(), e);
                replace(RATE);
            }
        }
        return RATE.forecaster().chances(batch, now);
    }

    private void load(Choice choice) {
        // If no model has been loaded yet, use the bundled model as the fallback.
        boolean hasNoPrevious = tried == null && !choice.equals(SHIPPED);
        failure = "";
        for (Choice each : hasNoPrevious ? List.of(choice, SHIPPED) : List.of(choice)) {
            try {
                replace(loader.load(each));
                break;
            } catch (ModelException | RuntimeException | Error e) {
                failure = "cannot load the " + each.name() + " model: " + e.getMessage();
            }
        }
        if (failure.isEmpty()) {
            LOG.info("loaded the {} models", loaded.name());
        } else {
            LOG.warn("{}; continuing with {}", failure, loaded.name());
        }
    }

    private void replace(Loaded next) {
        Loaded previous = loaded;
        loaded = next;
        previous.release().run();
    }

    /**
     * Returns the name of the model that will make the next decision. The name is {@code shipped},
     * {@code rate}, or the first digits of an activated file's SHA-256 hash.
     */
    public String name() {
        Choice choice = chosen;
        return choice.equals(tried) ? loaded.name() : choice.name();
    }

    /**
     * Returns the reason why the selected model cannot be used, or an empty string if there is no
     * problem.
     */
    public String problem() {
        String rejected = rejection;
        return rejected.isEmpty() && chosen.equals(tried) ? failure : rejected;
    }

    /**
     * Returns the number of objects that the model has scored, excluding objects scored by the
     * {@link RateForecaster}.
     */
    public long forecasts() {
        return forecasts.sum();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        replace(RATE);
    }
}
