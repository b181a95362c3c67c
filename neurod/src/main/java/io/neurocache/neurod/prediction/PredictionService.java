package io.neurocache.neurod.prediction;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.edge.Edge;
import io.neurocache.neurod.config.PrefetchMode;
import io.neurocache.predict.links.PageLinks;
import io.neurocache.predict.nextkey.Ranker;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.pipeline.EventConsumer;
import io.neurocache.predict.pipeline.EventRing;
import io.neurocache.predict.pipeline.PredictionPipeline;
import io.neurocache.predict.pipeline.PredictionPipeline.Predictors;
import io.neurocache.predict.record.AccessRecorder;
import io.neurocache.predict.record.RecordLimits;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns from client requests, records them, and prefetches what clients will probably request
 * next. Runs on its own thread, which stops with {@link #close}.
 */
public final class PredictionService implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PredictionService.class);
    private static final int LINKS_BYTES = 4 << 20;

    /**
     * Maximum share of one core for learning, so that the edge keeps most of a two-core machine.
     */
    private static final double CORE_SHARE = .2;

    private static final int CHECK_SECONDS = 5;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final EventRing ring;
    private final PredictionPipeline predictionPipeline;
    private final AccessRecorder recorder;

    private final EventConsumer eventConsumer;
    private final Thread thread;

    private final ScheduledExecutorService checks =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("predict-switch").factory());
    private final ClusterAccess cluster;
    private final PrefetchMode configuredMode;
    private volatile PrefetchMode prefetchMode;

    /**
     * Where the service keeps its data.
     *
     * @param record the directory of the access record
     */
    public record Storage(Path record) {}

    /**
     * Starts the prediction thread.
     *
     * @param requests observes the edge
     * @param listener observes the input and the actions
     * @throws IOException if the directory of the record cannot be used
     */
    public PredictionService(
            PrefetchMode prefetchMode,
            Storage storage,
            Edge edge,
            RingObserver requests,
            ClusterAccess cluster,
            PredictionListener listener)
            throws IOException {
        this.cluster = cluster;
        this.configuredMode = prefetchMode;
        this.prefetchMode = prefetchMode;
        ring = requests.ring();

        recorder = AccessRecorder.open(storage.record(), RecordLimits.DEFAULT, new RecordedKeys());

        PageLinks links = new PageLinks(LINKS_BYTES);

        predictionPipeline =
                new PredictionPipeline(
                        new Predictors(() -> new Ranker(seededConfig(), List.of(links)), links),
                        prefetchMode.config(),
                        recorder,
                        new EdgeCacheAccess(edge, cluster, ring, listener),
                        CORE_SHARE,
                        System::nanoTime);
        eventConsumer = new EventConsumer(ring, new NotifyingEvents(predictionPipeline, listener));
        thread = Thread.ofPlatform().daemon().name("predict").start(eventConsumer);
    }

    /** Uses a random seed, so that clients cannot choose keys that collide in the tables. */
    private static RankerConfig seededConfig() {
        RankerConfig defaults = RankerConfig.DEFAULT;
        return new RankerConfig(
                defaults.contexts(),
                defaults.successors(),
                defaults.keys(),
                defaults.sessions(),
                defaults.candidates(),
                ThreadLocalRandom.current().nextLong());
    }

    /** Starts to follow whether the cluster prefetches. */
    public void followCluster() {
        var _ =
                checks.scheduleWithFixedDelay(
                        this::checkSwitch, 0, CHECK_SECONDS, TimeUnit.SECONDS);
    }

    private void switchPrefetching(Content state) {
        String text = state instanceof Content.Value(ByteString value) ? value.text() : "";
        PrefetchMode next = configuredMode.switched(text);
        if (next != prefetchMode) {
            prefetchMode = next;
            predictionPipeline.limitPrefetches(next.config());
            LOG.info("an operator has switched prefetching to {}", next.label());
        }
    }

    /** Catches errors, because an exception would cancel the periodic check. */
    private void checkSwitch() {
        try {
            cluster.readValue(
                    ModelNames.PREFETCHING_KEY, known -> known.ifPresent(this::switchPrefetching));

        } catch (RuntimeException e) {
            LOG.error("cannot check whether the cluster prefetches", e);
        }
    }

    /** Returns the current status. It may be slightly out of date. */
    public PredictionStatus status() {
        return new PredictionStatus(
                prefetchMode.label(),
                predictionPipeline.stats(),
                predictionPipeline.steps(),
                ring.dropped());
    }

    @Override
    public void close() {
        checks.shutdownNow();
        eventConsumer.close();
        try {
            if (!checks.awaitTermination(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                LOG.warn("the check did not stop in time");
            }

            if (thread.join(STOP_TIMEOUT)) {
                recorder.close();

            } else {
                LOG.warn(
                        "the prediction thread did not stop in time, the last access records are"
                                + " lost");
            }

        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
