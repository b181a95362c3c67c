package io.neurocache.neurod.presets.recognition;

import io.neurocache.base.AtomicFiles;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.coherence.SiteTags;
import io.neurocache.edge.model.config.Site;
import io.neurocache.edge.model.insight.OriginSample;
import io.neurocache.neurod.cluster.ClusterStore;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.Recognitions;
import io.neurocache.neurod.presets.Preset;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a node's {@link Recognizer} and keeps its results in the replicated key-value store.
 *
 * <p>A node applies only what it reads from the store, even if it made the decision itself. All
 * nodes therefore use the same rules, which they need in order to share cached responses. A copy in
 * the data directory lets a node restart with the same rules while the cluster has no leader.
 *
 * <p>The public methods must be called on the daemon's main thread.
 */
public final class Applications implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Applications.class);
    private static final String KEY = "neurocache/applications";
    private static final long STEP_MILLIS = 500;
    private static final long PROBE_TIMEOUT_SECONDS = 30;
    private static final long ACTIVATION_TIMEOUT_SECONDS = 5;

    private final EdgeCore edge;
    private final ClusterStore store;
    private final Path copy;
    private final Recognizer recognizer =
            new Recognizer(this::probe, this::put, System::nanoTime, this::requestStep);
    private final ScheduledExecutorService thread =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().daemon().name("recognizer").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());
    private final AtomicBoolean isStepScheduled = new AtomicBoolean();

    /** Receives a permit when a configuration has been activated. */
    private final Semaphore activations = new Semaphore(0);

    private Recognitions known = Recognitions.NONE;
    private volatile Consumer<String> console = _ -> {};

    /** The last preset that was logged for each site, keyed by site name. */
    private Map<String, Preset> announced = Map.of();

    /** A task for the recognizer's thread. */
    private interface Task {
        void run() throws InterruptedException;
    }

    /** Loads the results of earlier runs from the file {@code copy}, if it exists. */
    public Applications(EdgeCore edge, ClusterStore store, Path copy) {
        this.edge = edge;
        this.store = store;
        this.copy = copy;
        try {
            known = Files.exists(copy) ? new Recognitions(Files.readString(copy)) : known;
        } catch (IOException e) {
            LOG.warn("cannot read {}, waiting for the cluster's copy: {}", copy, e.toString());
        }
    }

    /** Starts watching the origins' responses. */
    public void start() {
        edge.sampleOrigins(recognizer);
    }

    private void requestStep() {
        if (isStepScheduled.compareAndSet(false, true)) {
            var _ = thread.schedule(this::step, STEP_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void step() {
        isStepScheduled.set(false);
        run(recognizer::step);
    }

    /**
     * Runs {@code then} in the background, once the checks that are due have taken effect.
     *
     * @param laterChanges receives a description of each later preset change, unless informational
     *     log messages are enabled
     */
    public void afterChecks(Runnable then, Consumer<String> laterChanges) {
        thread.execute(() -> {
            run(recognizer::checkAll);
            console = laterChanges;
            if (!thread.isShutdown()) {
                run(then::run);
            }
        });
    }

    /** Returns a configuration with the rules for the applications that are known so far. */
    public Origins applyTo(Origins origins) {
        return origins.with(known);
    }

    /**
     * Reads the cluster's results from this node's replica, and returns whether they would change
     * the given configuration.
     *
     * @throws IOException if this node's Raft server does not respond
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public boolean refresh(Origins active) throws IOException, InterruptedException {
        Recognitions next = new Recognitions(ClusterStore.text(store.read(KEY)));
        if (!next.text().equals(known.text())) {
            known = next;
            try {
                AtomicFiles.writePublic(copy, next.text().getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                LOG.warn(
                        "cannot write {}, so after a restart, presets may not take effect until the"
                                + " cluster has a leader: {}",
                        copy,
                        e.toString());
            }
        }
        return !applyTo(active).equals(active);
    }

    /** Records a newly activated configuration, and logs the presets that have changed. */
    public void activated(Origins origins) {
        recognizer.configure(origins);
        Map<String, Preset> presets = new HashMap<>();
        for (Site site : origins.recognizableSites()) {
            String name = site.hosts().getFirst();
            Preset before = announced.get(name);
            Preset preset =
                    presets.computeIfAbsent(name, _ -> Preset.of(site.rules()).orElse(null));
            if (preset != null && preset != before) {
                announce(
                        preset.application()
                                + " was recognized on site "
                                + name
                                + ". "
                                + (preset.summary() + " " + preset.advice()).strip()
                                + " To turn these rules off, set \"preset: none\".");
            } else if (preset == null && before != null) {
                announce(
                        before.application()
                                + " is no longer recognized on site "
                                + name
                                + ", so its rules no longer apply.");
            }
        }
        announced = presets;
        activations.release();
    }

    private void announce(String text) {
        if (LOG.isInfoEnabled()) {
            LOG.info("{}", text);
        } else {
            console.accept(text);
        }
    }

    private Optional<OriginSample> probe(String url, List<OriginAddress> origins)
            throws InterruptedException {
        try {
            return edge.probe(url, origins).get(PROBE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("cannot request a home page to recognize its application: {}", e.toString());
            return Optional.empty();
        }
    }

    private void put(Map<Site, Optional<Preset>> presets) throws IOException, InterruptedException {
        for (Site site : presets.keySet()) {
            if (site.isRecognized()) {
                purge(site);
            }
        }
        Content old = store.read(KEY);
        Recognitions next = new Recognitions(ClusterStore.text(old));
        for (Map.Entry<Site, Optional<Preset>> each : presets.entrySet()) {
            next = next.with(each.getKey(), each.getValue());
        }
        activations.drainPermits();
        if (!store.replace(KEY, old, ByteString.utf8(next.text()))) {
            throw new IOException("another node made a change at the same time");
        }
        var _ = activations.tryAcquire(ACTIVATION_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Purges the pages of a site's previous application, because they could otherwise stay fresh
     * for up to a year.
     */
    private void purge(Site site) throws IOException, InterruptedException {
        if (site.hosts().contains(HostMap.ANY)) {
            store.purge(EdgeRequest.Purge.Target.TAGS, SiteTags.ofWildcard(HostMap.ANY));
            return;
        }
        for (String host : site.namedHosts()) {
            store.purge(EdgeRequest.Purge.Target.PREFIX, "//" + host + "/");
        }
    }

    private void run(Task task) {
        try {
            task.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("internal error while recognizing an application", e);
            // The error may have kept other sites from being checked.
            requestStep();
        }
    }

    /** Interrupts any check that is in progress, and waits for the thread to stop. */
    @Override
    public void close() {
        thread.shutdownNow();
        thread.close();
    }
}
