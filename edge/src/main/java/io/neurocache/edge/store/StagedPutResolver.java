package io.neurocache.edge.store;

import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Cluster.Outcome;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.ObjectCatalog.Known;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.store.StagedPuts.Staged;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides when staged uploads are published or dropped. Usually the node that got the PUT learns
 * the outcome and notifies the other holder. After a crash, a timeout or a lost message, the
 * catalog says which version is current, and the leader whether its entry is confirmed.
 */
public final class StagedPutResolver implements AutoCloseable {
    /** An upload that the catalog does not list for this long is dropped. */
    public static final Duration DROP_AFTER = Duration.ofSeconds(60);

    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final StagedPuts stagedPuts;
    private final Cluster cluster;
    private final ObjectCatalog catalog;
    private final EdgeClock clock;
    private final Worker worker;
    private final AtomicLong confirmedIndex = new AtomicLong();
    private final AtomicBoolean isAsking = new AtomicBoolean();

    /** Since when each upload has not been listed. Confined to the worker. */
    private Map<Staged, Long> unlistedNanos = Map.of();

    /** Creates a resolver, which works in the background after {@link #start}. */
    public StagedPutResolver(
            StagedPuts stagedPuts,
            Cluster cluster,
            ObjectCatalog catalog,
            EdgeEnvironment environment) {
        this.stagedPuts = stagedPuts;
        this.cluster = cluster;
        this.catalog = catalog;
        this.clock = environment.clock();
        this.worker = environment.worker("edge-uploads");
    }

    /**
     * Returns whether every node has applied the log up to an index or has no lease. If that is not
     * known, asks the leader, so that a later call may know it.
     */
    public boolean isConfirmed(long index) {
        if (confirmedIndex.get() < index && isAsking.compareAndSet(false, true)) {
            cluster.findPending(
                    index,
                    outcome -> {
                        confirm(outcome);
                        isAsking.set(false);
                    });
        }
        return confirmedIndex.get() >= index;
    }

    /** Returns the index of an outcome and records it, if that is confirmed; otherwise 0. */
    public long confirm(Outcome outcome) {
        long index =
                outcome.ofUploads() instanceof Outcome.Committed entry && entry.isConfirmed()
                        ? entry.index()
                        : 0;
        confirmedIndex.accumulateAndGet(index, Math::max);
        return index;
    }

    /**
     * Publishes an upload whose entry, as the node that submitted it says, is confirmed. Blocks.
     */
    public StagedPuts.Result publish(Staged staged, long index) {
        confirmedIndex.accumulateAndGet(index, Math::max);
        return staged.isRecovered
                ? StagedPuts.Result.STAGED
                : stagedPuts.publish(staged, index, cluster.activePurges());
    }

    /** Publishes an upload that the catalog lists soon, if it is staged here and confirmed. */
    public void publish(Known known) {
        Staged staged = stagedPuts.find(known.key(), known.version());
        if (staged != null && isConfirmed(known.putIndex())) {
            stagedPuts.soon(
                    staged,
                    () -> stagedPuts.publish(staged, known.putIndex(), cluster.activePurges()));
        }
    }

    /** Starts to look staged uploads up in the catalog, twice a second. */
    public void start() {
        var _ =
                worker.schedule(
                        () -> resolve(stagedPuts.all(), 0, new HashMap<>()), INTERVAL.toNanos());
    }

    private void resolve(List<Staged> all, int from, Map<Staged, Long> unlisted) {
        if (from == all.size()) {
            unlistedNanos = unlisted;
            start();
            return;
        }
        List<Staged> batch =
                all.subList(from, Math.min(all.size(), from + ObjectCatalog.MAX_BATCH));
        // Before the lookup, so that its reply is as of the lease or later.
        long seenIndex = cluster.appliedIndex();
        boolean isLeased = cluster.isLeased(seenIndex);
        long nowNanos = clock.nanoTime();
        catalog.locate(
                batch.stream().map(each -> each.key).distinct().toList(),
                found ->
                        worker.execute(() -> {
                            Map<String, Long> versions = new HashMap<>();
                            found.forEach(known -> versions.put(known.key(), known.version()));
                            // The latest first, because its confirmation covers the others.
                            found.stream()
                                    .sorted(Comparator.comparingLong(Known::putIndex).reversed())
                                    .forEach(this::publish);
                            for (Staged staged : batch) {
                                if (!staged.isAttended
                                        && versions.getOrDefault(staged.key, 0L)
                                                != staged.version) {
                                    long since = unlistedNanos.getOrDefault(staged, nowNanos);
                                    unlisted.put(staged, since);
                                    staged.unlistedIndex = isLeased ? seenIndex : -1;
                                    if (isLeased && nowNanos - since >= DROP_AFTER.toNanos()) {
                                        stagedPuts.drop(staged);
                                    }
                                }
                            }
                            resolve(all, from + batch.size(), unlisted);
                        }));
    }

    @Override
    public void close() {
        worker.close();
    }
}
