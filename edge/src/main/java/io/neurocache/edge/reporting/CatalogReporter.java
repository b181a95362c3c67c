package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.environment.Worker;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.slab.KeyListener;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reports the objects of this edge and their use to the cluster's catalog. It works in batches and
 * in the background, so that no request waits for it.
 *
 * <pre>
 * stored, evicted and purged keys -> ChangedKeys -> PlacementReporter --place--> ObjectCatalog
 *                                          ^
 *        ReportVerifier, Reconciliation ---'
 *
 * hits -> UsageBuffer -> UsageReporter --touch--> ObjectCatalog
 * </pre>
 *
 * <p>One thread does all the work except recording changes. Safe from any thread.
 */
public final class CatalogReporter implements AutoCloseable {
    private final ReportableObjects reportableObjects;
    private final ChangedKeys changed = new ChangedKeys();
    private final EdgeClock clock;
    private final ReportVerifier reportVerifier;
    private final PlacementReporter placementReporter;
    private final UsageReporter usageReporter;
    private final Reconciliation reconciliation;

    private final Worker worker;

    /** Whether a run is queued, or the reporter has not been started. */
    private final AtomicBoolean isWoken = new AtomicBoolean(true);

    /** The next regular run. Confined to the worker. */
    private @Nullable Future<?> timer;

    /**
     * Creates a reporter that records changes from now on and reports them after {@link #start}.
     *
     * @param pending staged PUTs, whose keys are not reported as removed
     * @param cluster its lease shows that this node's copy of the catalog is up to date
     */
    public CatalogReporter(
            ResponseStore store,
            StagedPuts pending,
            Cluster cluster,
            ObjectCatalog objectCatalog,
            EdgeCounters counters,
            EdgeEnvironment environment) {
        this.clock = environment.clock();
        this.worker = environment.worker("edge-placement");
        this.reportableObjects = new ReportableObjects(store, cluster.activePurges(), clock);
        long now = clock.nanoTime();
        CatalogLink link =
                new CatalogLink(
                        reportableObjects, changed, objectCatalog, cluster, counters, this::wake);
        this.reportVerifier = new ReportVerifier(link);
        this.placementReporter =
                new PlacementReporter(link, pending::mayBeListed, reportVerifier, now);
        this.usageReporter = new UsageReporter(link, store.uses(), now);
        this.reconciliation = new Reconciliation(link, now);
        store.slab().addKeyListener(new Notes());
    }

    /** Records the keys of added and removed objects. */
    private final class Notes implements KeyListener {
        @Override
        public void added(long handle) {
            note(handle);
        }

        @Override
        public void removed(long handle) {
            String staged = reportableObjects.stagedKey(handle);
            if (staged != null) {
                // Its log entry may name this edge as a holder.
                changed.note(staged);
            }
            note(handle);
        }

        private void note(long handle) {
            String key = reportableObjects.key(handle);
            if (key != null) {
                changed.note(key);
            }
        }
    }

    /** Starts a comparison with the catalog soon, because the catalog may have been replaced. */
    public void requestComparison() {
        changed.overflow();
        wake();
    }

    public void start() {
        worker.execute(this::run);
    }

    private void run() {
        isWoken.set(false);
        if (timer != null) {
            timer.cancel(false);
        }
        long waitNanos = runOnce();
        if (waitNanos > Reconciliation.STEP_NANOS) {
            // Only a comparison needs to run more often than at this interval.
            waitNanos = Math.max(waitNanos, PlacementReporter.INTERVAL_NANOS);
        }
        timer = worker.schedule(this::run, waitNanos);
    }

    /** Does what is due. Returns the nanoseconds until there is more. Reporter's thread only. */
    long runOnce() {
        long now = clock.nanoTime();
        long placing = Math.min(placementReporter.runOnce(now), reportVerifier.runOnce(now));
        return Math.min(placing, Math.min(usageReporter.runOnce(now), reconciliation.runOnce(now)));
    }

    /** Returns the number of changed keys that are not reported yet. */
    long waiting() {
        return changed.size();
    }

    private void wake() {
        if (isWoken.compareAndSet(false, true)) {
            worker.execute(this::run);
        }
    }

    /** Stops the reporter. The comparison after the next start finds what was not reported. */
    @Override
    public void close() {
        worker.close();
        placementReporter.close();
    }
}
