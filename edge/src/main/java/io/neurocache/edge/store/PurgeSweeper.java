package io.neurocache.edge.store;

import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.environment.EdgeClock;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.slab.Slab;
import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Applies the table of {@link ActivePurges} to all stored objects in a background scan called a
 * <i>sweep</i>. A sweep frees hard-purged objects and marks soft-purged objects as stale.
 * Afterward, the purges that preceded the sweep can be dropped from the table, and a checkpoint is
 * saved so that they are not applied again after a restart.
 *
 * <p>A worker thread visits the objects in small batches, pausing between batches. The first purge
 * starts a sweep immediately. If purges keep arriving, the interval between sweeps grows from five
 * seconds to an hour, although a sweep starts early when the table is half full. If the table fills
 * up completely, the thread that applies the log finishes the sweep itself. This delays the log but
 * ensures that no purge is lost.
 *
 * <p>Two rules keep the table's size proportional to that of the cache. Swept purges are dropped
 * unless the table is small, and a table with more entries than there are objects is swept within
 * five minutes.
 */
final class PurgeSweeper implements AutoCloseable {
    /**
     * The number of objects to visit in each step. A step takes less than a millisecond if their
     * metadata is in memory.
     */
    private static final int STEP_OBJECTS = 256;

    private static final long STEP_PAUSE_NANOS = Duration.ofMillis(2).toNanos();

    /** The minimum pause for each disk read, which limits a sweep to 4,000 reads per second. */
    private static final long READ_PAUSE_NANOS = 250_000;

    /**
     * The minimum ratio of pause time to read time, which keeps a sweep from reading for more than
     * a quarter of the time.
     */
    private static final int READ_PAUSE_FACTOR = 3;

    private static final long PUT_PAUSE_NANOS = Duration.ofMillis(200).toNanos();
    private static final long MIN_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long MAX_INTERVAL_NANOS = Duration.ofHours(1).toNanos();
    private static final long CROWDED_INTERVAL_NANOS = Duration.ofMinutes(5).toNanos();
    private static final int INTERVAL_GROWTH = 4;

    /**
     * The largest number of entries that the purge table may hold and still count as small. A small
     * table is not shrunk. A table of this size uses about 100 KB.
     */
    private static final int FEW_NAMES = 1024;

    /**
     * The total size of applied purges that triggers a new checkpoint. This threshold is much
     * smaller than the cluster's purge history, so that the history always reaches back to the last
     * checkpoint.
     */
    private static final long MAX_UNSAVED_BYTES = 32L << 20;

    private static final int NAME_OVERHEAD_BYTES = 40;

    private final ResponseStore store;
    private final Variants variants;
    private final ActivePurges activePurges;
    private final EdgeCounters counters;
    private final SlabPosition position;
    private final EdgeClock clock;
    private final Worker worker;

    /**
     * Whether another sweeper has taken over, in which case this sweeper neither begins nor
     * finishes a sweep. The flag is set while holding this object's monitor.
     */
    private volatile boolean isReplaced;

    /** The log index of the most recently applied purge. */
    private volatile long lastPurge;

    /** The log index up to which all purges have been applied to every stored object. */
    private volatile long settledIndex;

    /** The number of stored objects after the last sweep. */
    private volatile long objects;

    // The scheduling state, guarded by this.
    private @Nullable Future<?> timer;
    private long timerNanos;
    private boolean isRunning;
    private long sweepNanos;
    private long intervalNanos;
    private long checkpointNanos;
    private long unsavedBytes;

    /**
     * The lock that guards the sweep in progress. It is held while metadata is read, which may
     * involve disk I/O.
     */
    private final Object progress = new Object();

    /** The ID of the next object to visit, or 0 between sweeps. */
    private int cursor;

    /** The index of the last purge that was in the table when the current sweep began. */
    private long sweepIndex;

    /** The index of the last purge of any kind that was applied before the current sweep began. */
    private long nextSettledIndex;

    /** The extra pause needed to compensate for the disk reads in the current step. */
    private long readPauseNanos;

    PurgeSweeper(
            ResponseStore store,
            Variants variants,
            ActivePurges activePurges,
            EdgeCounters counters,
            EdgeEnvironment environment) {
        this.store = store;
        this.variants = variants;
        this.activePurges = activePurges;
        this.counters = counters;
        this.position = new SlabPosition(store.slab());
        this.clock = environment.clock();
        this.worker = environment.worker("edge-sweep");
        this.sweepNanos = clock.nanoTime();
        this.checkpointNanos = sweepNanos;
    }

    /**
     * Hands this sweeper's work to a successor, because this sweeper's thread may be blocked
     * forever on a failed disk.
     */
    synchronized void replaceBy(PurgeSweeper successor) {
        isReplaced = true;
        successor.applied(lastPurge, 1);
    }

    /**
     * Schedules a sweep or checkpoint for a newly applied purge. Must be called in log order, after
     * the purge has been added to the table or its keys have been hidden.
     */
    void applied(long index, Purge purge) {
        lastPurge = Math.max(lastPurge, index);
        while (activePurges.isFull() && !isReplaced) {
            sweepNow();
        }
        synchronized (this) {
            if (purge.target() == Purge.Target.ALL && !purge.isSoft()) {
                // Sweep soon after the entire cache is purged. The sweep frees every object that it
                // visits, so delaying the sweep would not save any work.
                intervalNanos = Math.min(intervalNanos, MIN_INTERVAL_NANOS);
            }
            applied(
                    index,
                    NAME_OVERHEAD_BYTES + purge.names().stream().mapToLong(String::length).sum());
        }
    }

    private synchronized void applied(long index, long bytes) {
        lastPurge = Math.max(lastPurge, index);
        unsavedBytes += bytes;
        plan();
    }

    /**
     * Completes the current sweep, or runs a new one, on the calling thread, and then drops the
     * swept purges from the table.
     */
    void sweepNow() {
        synchronized (progress) {
            do {
                advance(true);
            } while (cursor != 0);
            activePurges.dropSwept();
        }
    }

    private synchronized void plan() {
        if (isRunning || unsavedBytes == 0) {
            return;
        }
        long dueNanos;
        if (activePurges.isSweepDue() || unsavedBytes > MAX_UNSAVED_BYTES) {
            dueNanos = checkpointNanos;
        } else if (activePurges.isSwept()) {
            dueNanos = checkpointNanos + MAX_INTERVAL_NANOS;
        } else if (activePurges.size() > Math.max(FEW_NAMES, objects)) {
            dueNanos = sweepNanos + Math.min(intervalNanos, CROWDED_INTERVAL_NANOS);
        } else {
            dueNanos = sweepNanos + intervalNanos;
        }
        if (timer == null || dueNanos - timerNanos < 0) {
            if (timer != null) {
                timer.cancel(false);
            }
            timerNanos = dueNanos;
            timer = worker.schedule(this::run, Math.max(0, dueNanos - clock.nanoTime()));
        }
    }

    private void run() {
        synchronized (this) {
            if (isRunning) {
                // This timer fired while it was being replaced.
                return;
            }
            isRunning = true;
            timer = null;
            unsavedBytes = 0;
            checkpointNanos = clock.nanoTime();
            if (!activePurges.isSwept()) {
                boolean wasQuiet = checkpointNanos - sweepNanos > 2 * MAX_INTERVAL_NANOS;
                long next = wasQuiet ? 0 : INTERVAL_GROWTH * intervalNanos;
                intervalNanos = Math.clamp(next, MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS);
                sweepNanos = checkpointNanos;
            }
        }
        step();
    }

    private void step() {
        synchronized (progress) {
            readPauseNanos = 0;
            long pauseNanos = advance(false) ? STEP_PAUSE_NANOS : PUT_PAUSE_NANOS;
            // Skip the extra pause if the table is filling up, because a full table would block the
            // log.
            pauseNanos += activePurges.isSweepDue() ? 0 : readPauseNanos;
            if (cursor != 0) {
                var _ = worker.schedule(this::step, pauseNanos);
                return;
            }
        }
        try {
            objects = store.slab().stats().objects();
            if (activePurges.size() > FEW_NAMES) {
                // Keep the purges that arrived after a running fetch started. Dropping them would
                // prevent that fetch from storing its response.
                activePurges.dropSweptThrough(variants.changes().oldestStartIndex());
            }
            saveCheckpoint(settledIndex);
        } finally {
            synchronized (this) {
                isRunning = false;
                plan();
            }
        }
    }

    private void saveCheckpoint(long index) {
        variants.finishPurges();
        position.saveCheckpoint(index);
    }

    /**
     * Begins a sweep if necessary and visits the next batch of objects. Returns false if the batch
     * must be revisited after a pending PUT completes.
     */
    private boolean advance(boolean isUrgent) {
        if (cursor == 0) {
            nextSettledIndex = lastPurge;
            if (activePurges.isSwept()) {
                settledIndex = nextSettledIndex;
                return true;
            }
            synchronized (this) {
                if (isReplaced) {
                    return true;
                }
                sweepIndex = activePurges.beginSweep();
            }
            // Wait for responses that are being published. Otherwise, a response that was checked
            // before the last purge could become visible after the sweep has passed it.
            variants.awaitPublishers();
            cursor = 1;
        }
        boolean[] isDone = {true};
        int next =
                store.slab()
                        .visit(
                                cursor,
                                STEP_OBJECTS,
                                handle -> isDone[0] &= visit(handle, isUrgent));
        cursor = isDone[0] ? next : cursor;
        synchronized (this) {
            if (isReplaced) {
                cursor = 0;
            } else if (cursor == 0) {
                activePurges.finishSweep();
                settledIndex = nextSettledIndex;
                counters.sweeps.increment();
            }
        }
        return isDone[0];
    }

    /**
     * Applies the active purges to an object. The caller retains ownership of its reference.
     *
     * @return whether all purges that preceded the sweep have now been applied to the object
     */
    private boolean visit(long handle, boolean isUrgent) {
        Slab slab = store.slab();
        if (!slab.isHeadLoaded(slab.id(handle))) {
            long startNanos = clock.nanoTime();
            slab.loadHead(slab.id(handle));
            readPauseNanos +=
                    Math.max(READ_PAUSE_NANOS, READ_PAUSE_FACTOR * (clock.nanoTime() - startNanos));
        }
        if (slab.isLost(handle)) {
            return true;
        }
        if (variants.isList(handle)) {
            variants.prune(slab.key(handle));
            return true;
        }
        StoredHead head = StoredHead.read(slab.meta(handle));
        if (head == null || head.asOfIndex() >= sweepIndex) {
            return true;
        }
        byte[] slabKey = slab.key(handle);
        String key = StoredKey.cacheKey(slabKey);
        Verdict verdict = head.verdict(activePurges, key);
        if (StoredKey.isPut(slabKey) && verdict != Verdict.CURRENT) {
            // The upload is not published yet, so we cannot tell whether the purge precedes or
            // follows the upload's log entry.
            if (!isUrgent) {
                return false;
            }
            if (postdate(handle, head)) {
                return true;
            }
        }
        markOrRemove(handle, head, key, verdict);
        return true;
    }

    /**
     * Removes a hard-purged response, or marks a soft-purged response as stale. A soft-purged
     * response that cannot be marked is removed too.
     */
    private void markOrRemove(long handle, StoredHead head, String key, Verdict verdict) {
        Slab slab = store.slab();
        boolean isKept =
                verdict == Verdict.CURRENT
                        || (verdict == Verdict.SOFT_PURGED
                                && !head.isUpload()
                                && store.isIntact(handle)
                                && variants.markStale(
                                        handle,
                                        head,
                                        key,
                                        sweepIndex,
                                        head.softPurged(activePurges, key)));
        if (!isKept && slab.remove(handle)) {
            store.removedKeys().purged(slab.keyHash(CacheKey.bytes(key)));
            counters.purged.increment();
        }
    }

    /**
     * Raises the log index of an unpublished upload, so that it can be published only if its log
     * entry follows the swept purges. Returns false if the object is missing or corrupt, or if
     * there is no space.
     */
    private boolean postdate(long handle, StoredHead head) {
        Slab slab = store.slab();
        long changed =
                store.isIntact(handle)
                        ? slab.replaceMeta(handle, head.withIndex(head.freshness(), sweepIndex))
                        : Slab.NONE;
        if (changed != Slab.NONE) {
            slab.stage(changed);
        }
        return slab.releaseIfAny(changed);
    }

    /** Stops sweeping and saves a checkpoint. No purge may be applied concurrently. */
    @Override
    public void close() {
        worker.close();
        saveCheckpoint(activePurges.isSwept() ? lastPurge : settledIndex);
    }
}
