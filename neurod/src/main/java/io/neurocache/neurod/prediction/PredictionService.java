package io.neurocache.neurod.prediction;

import io.neurocache.base.Heartbeat;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.model.insight.ErrorBarrier;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.neurod.common.config.PrefetchBudget;
import io.neurocache.predict.forecast.Calibration;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.warm.Forecast;
import io.neurocache.predict.warm.OriginStats;
import io.neurocache.predict.warm.PageStats;
import io.neurocache.predict.warm.Warmer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the prediction thread, which learns from client requests and prefetches objects to keep the
 * cache warm. While there is traffic, the thread processes events in batches four times a second.
 * When there is no traffic, it sleeps until the next tracked object is about to expire. Its data
 * structures are not allocated until the first request arrives.
 */
public final class PredictionService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PredictionService.class);

    private static final long BATCH_NANOS = (long) (Warmer.MAX_DELAY_SECONDS * 1e9);

    /**
     * The shorter interval between batches that applies while prefetches are queued behind running
     * prefetches.
     */
    private static final long BACKLOG_NANOS = 20_000_000;

    private static final int MAX_TASKS = 64;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final PrefetchBudget configured;
    private final Forecaster forecaster;
    private final PageFile pageFile;
    private final EdgeCore edge;
    private final RingObserver requests;
    private final ClusterAccess cluster;
    private final PredictionListener listener;
    private final Queue<Consumer<EdgeWarmer>> tasks = new ArrayBlockingQueue<>(MAX_TASKS);
    private final Thread thread;

    private volatile PrefetchBudget budget;
    private volatile List<OriginStats> stats = List.of();
    private volatile PageStats pages = PageStats.NONE;
    private volatile List<Calibration.Bin> calibration = List.of();
    private volatile boolean isClosed;
    private final AtomicLong failures = new AtomicLong();
    private final Heartbeat heartbeat =
            new Heartbeat("predict", Heartbeat.Role.BACKGROUND, /* timeoutSeconds= */ 45);

    // These fields are accessed only by the prediction thread.
    private @Nullable EdgeWarmer warmer;

    /**
     * Starts the prediction thread. The caller must close this service before closing the edge.
     *
     * @param forecaster forecasts the visits to objects, and is called only on the prediction
     *     thread
     */
    public PredictionService(
            PrefetchBudget budget,
            Forecaster forecaster,
            PageFile pageFile,
            EdgeCore edge,
            RingObserver requests,
            ClusterAccess cluster,
            PredictionListener listener) {
        this.configured = budget;
        this.budget = budget;
        this.forecaster = forecaster;
        this.pageFile = pageFile;
        this.edge = edge;
        edge.setReadAheadEnabled(isPrefetching());
        this.requests = requests;
        this.cluster = cluster;
        this.listener = listener;
        thread = Thread.ofPlatform().daemon().name("predict").unstarted(this::run);

        requests.setConsumer(thread);
        thread.start();
    }

    private void run() {
        var barrier = new ErrorBarrier("predicting requests", requests::nanos);
        while (!isClosed) {
            try {
                runOnce();
            } catch (RuntimeException | Error e) {
                heartbeat.rest();
                // Start over, because the request history may be inconsistent.
                warmer = null;
                failures.incrementAndGet();
                barrier.report(e);
                requests.pause(BATCH_NANOS);
            }
        }
        if (warmer != null) {
            warmer.close();
        }
    }

    /** Processes one batch of events and then waits until the next batch is due. */
    private void runOnce() {
        if (!requests.hasEvents()) {
            requests.sleep(Long.MAX_VALUE);
            return;
        }
        heartbeat.beat();
        EdgeWarmer current =
                warmer == null
                        ? new EdgeWarmer(edge, requests, forecaster, pageFile, listener)
                        : warmer;
        warmer = current;
        boolean isActive = current.runOnce(budget.share());
        stats = current.stats();
        pages = current.pageStats();
        calibration = current.calibration();

        for (int i = 0; i < MAX_TASKS && !tasks.isEmpty(); i++) {
            tasks.remove().accept(current);
        }
        heartbeat.rest();
        if (isActive) {
            long batchNanos = current.hasBacklog() ? BACKLOG_NANOS : BATCH_NANOS;
            requests.pause(Math.clamp(current.nanosToNextPage(), 0, batchNanos));
        } else {
            requests.sleep(current.nanosToTimer());
        }
    }

    /**
     * Returns the prediction thread's heartbeat, which lets the watchdog detect that the thread is
     * stuck.
     */
    public Heartbeat heartbeat() {
        return heartbeat;
    }

    /**
     * Asynchronously returns the forecast for a cache key. The result is empty if the key has no
     * forecast or the prediction thread does not respond within a few seconds.
     */
    public CompletableFuture<Optional<Forecast>> forecast(String key) {
        CompletableFuture<Optional<Forecast>> result = new CompletableFuture<>();
        if (requests.hasEvents()
                && tasks.offer(current -> result.complete(current.forecast(key)))) {
            requests.wake();
        } else {
            result.complete(Optional.empty());
        }
        return result.completeOnTimeout(Optional.empty(), TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /**
     * Reads the cluster-wide switch that turns prefetching on or off, and applies it to this node.
     * This method does not block.
     */
    public void followCluster() {
        cluster.readValue(
                ModelNames.PREFETCHING_KEY, known -> known.ifPresent(this::switchPrefetching));
    }

    private void switchPrefetching(Content state) {
        PrefetchBudget next = configured.switched(ClusterStore.text(state));
        if (!next.equals(budget)) {
            budget = next;
            edge.setReadAheadEnabled(isPrefetching());
            LOG.info(
                    "an operator turned prefetching on or off; the prefetch budget is now {}",
                    next);
        }
    }

    /**
     * Returns whether prefetching is on, according to this node's budget and the cluster's switch.
     */
    public boolean isPrefetching() {
        return budget.percent() > 0;
    }

    /** Returns the current status. It may be slightly out of date. */
    public PredictionStatus status() {
        return new PredictionStatus(
                budget.share(), stats, pages, calibration, requests.dropped(), failures.get());
    }

    @Override
    public void close() {

        isClosed = true;
        requests.wake();
        try {
            if (!thread.join(TIMEOUT)) {
                LOG.warn("the prediction thread did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
