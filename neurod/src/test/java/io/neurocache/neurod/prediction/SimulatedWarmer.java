package io.neurocache.neurod.prediction;

import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.warm.WarmedCache.Reason;
import io.neurocache.predict.warm.Warmer;
import java.time.Duration;

/** Runs the real warmer on a simulated thread, as {@link PredictionService} does on a real one. */
public final class SimulatedWarmer implements PredictionListener {
    private static final long BATCH_NANOS = (long) (Warmer.MAX_DELAY_SECONDS * 1e9);

    private final WarmerAdapter adapter;

    /**
     * The settings of all warmers in a run.
     *
     * @param allowance the value of {@code --prefetch-time}
     * @param speed how many times faster than the simulation the warmer's clock runs
     */
    public record Settings(Duration allowance, int speed) {}

    /** Restores the warmer from its file. */
    public SimulatedWarmer(EdgeCore edge, RingObserver requests, WarmerFile file, long salt) {
        if (file.exists()) {
            requests.activate();
        }
        adapter = new WarmerAdapter(edge, requests, new RateForecaster(), file, this, salt);
    }

    /** Processes a batch of events now, and again at regular intervals until the thread ends. */
    public void run(Worker thread, Settings settings) {
        adapter.runOnce(settings.allowance());
        var _ = thread.schedule(() -> run(thread, settings), BATCH_NANOS / settings.speed());
    }

    /** Saves the warmer, as a clean shutdown does. */
    public void close() {
        adapter.close();
    }

    @Override
    public void served(String key, boolean isHit) {}

    @Override
    public void prefetchStarted(String key, Reason reason, double chance) {}
}
