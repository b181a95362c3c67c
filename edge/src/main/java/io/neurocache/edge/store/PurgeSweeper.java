package io.neurocache.edge.store;

import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.environment.EdgeClock;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.environment.Worker;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.slab.Slab;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Frees the space of objects that purges of tags, prefixes or everything have covered. Without it
 * they would occupy space until they are requested or evicted. Objects that a purge made stale get
 * that written into their head. After a sweep, no object needs the purges from before it, and a
 * restart that does not know all of them loses nothing.
 *
 * <p>A worker visits all objects, some at a time with pauses. One sweep serves all purges that came
 * before it. The next purge starts the next sweep, at least 5 s after the last one started.
 *
 * <p>Safe from any thread.
 */
public final class PurgeSweeper implements AutoCloseable {
    /** Takes less than a millisecond if the heads are in memory. */
    private static final int STEP_OBJECTS = 256;

    private static final long STEP_PAUSE_NANOS = Duration.ofMillis(2).toNanos();
    private static final long INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

    private final ResponseStore store;
    private final Variants variants;
    private final StagedPuts stagedPuts;
    private final EdgeCounters counters;
    private final EdgeClock clock;
    private final Worker worker;

    // Guarded by this.
    private @Nullable ActivePurges orders;
    private boolean isRequested;
    private boolean isBusy;
    private long startNanos;

    /** No object needs a purge up to this index. */
    private volatile long sweptIndex;

    PurgeSweeper(
            ResponseStore store,
            Variants variants,
            StagedPuts stagedPuts,
            EdgeCounters counters,
            EdgeEnvironment environment) {
        this.store = store;
        this.variants = variants;
        this.stagedPuts = stagedPuts;
        this.counters = counters;
        this.clock = environment.clock();
        this.worker = environment.worker("edge-sweep");
        this.startNanos = clock.nanoTime() - INTERVAL_NANOS;
    }

    /** Sets the purges and starts a sweep if one has been requested. */
    public synchronized void start(ActivePurges activePurges) {
        orders = activePurges;
        startIfRequested();
    }

    /**
     * Returns the log index up to which no object needs a purge anymore: purged objects are freed,
     * and stale ones are marked. Requests a sweep if there are later purges.
     *
     * @param appliedIndex the applied log index
     */
    public long settledIndex(ActivePurges activePurges, long appliedIndex) {
        long swept = sweptIndex;
        if (activePurges.last() <= swept) {
            return Math.max(swept, appliedIndex);
        }
        request();
        return swept;
    }

    /** Requests a sweep. */
    public synchronized void request() {
        isRequested = true;
        startIfRequested();
    }

    private void startIfRequested() {
        ActivePurges activePurges = orders;
        if (isRequested && activePurges != null && !isBusy) {
            isBusy = true;
            var _ =
                    worker.schedule(
                            () -> sweep(activePurges),
                            startNanos + INTERVAL_NANOS - clock.nanoTime());
        }
    }

    private void sweep(ActivePurges activePurges) {
        synchronized (this) {
            isRequested = false;
            startNanos = clock.nanoTime();
        }
        long last = activePurges.last();
        // Otherwise a response that was checked before the last purge could appear after the sweep.
        variants.awaitPublishers();
        step(activePurges, last, 1, true);
    }

    private void step(ActivePurges activePurges, long last, int from, boolean isDoneSoFar) {
        boolean[] isDone = {isDoneSoFar};
        int next =
                store.slab()
                        .visit(
                                from,
                                STEP_OBJECTS,
                                handle -> isDone[0] &= visit(handle, activePurges, last));
        if (next != 0) {
            var _ =
                    worker.schedule(
                            () -> step(activePurges, last, next, isDone[0]), STEP_PAUSE_NANOS);
            return;
        }
        if (isDone[0]) {
            sweptIndex = last;
        }
        synchronized (this) {
            isBusy = false;
            startIfRequested();
        }
    }

    /**
     * Frees an object if it is purged. The caller keeps its reference.
     *
     * @return whether the object no longer needs any purge up to the last one
     */
    private boolean visit(long handle, ActivePurges activePurges, long last) {
        Slab slab = store.slab();
        if (variants.isList(handle)) {
            variants.prune(slab.key(handle));
            return true;
        }
        StoredHead head = StoredHead.read(slab.meta(handle));
        if (head == null || head.asOfIndex() >= last) {
            return true;
        }
        byte[] slabKey = slab.key(handle);
        String key = StoredKey.cacheKey(slabKey);
        if (StoredKey.isPut(slabKey)) {
            // As of the purge it waits for, which may be older than some that are still to come.
            stagedPuts.add(key);
            return false;
        }
        return switch (head.verdict(activePurges, key)) {
            case CURRENT -> true;
            case SOFT_PURGED -> variants.persistPurges(handle, key, activePurges, last);
            case PURGED -> {
                if (slab.remove(handle)) {
                    store.removedKeys().purged(slab.keyHash(CacheKey.bytes(key)));
                    counters.swept.increment();
                }
                yield true;
            }
        };
    }

    @Override
    public void close() {
        worker.close();
    }
}
