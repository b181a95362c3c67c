package io.neurocache.edge.store;

import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.slab.Slab;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Frees the space of objects that purges of tags, prefixes or everything have covered. Without it
 * they would occupy space until they are requested or evicted. Objects that a purge made stale get
 * that written into their head. After a sweep, no object needs the purges from before it, and a
 * restart that does not know all of them loses nothing.
 *
 * <p>A thread visits all objects, some at a time with pauses. One sweep serves all purges that came
 * before it, then the thread ends. The next purge starts the next sweep, at least 5 s after the
 * last one started.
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
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition closing = lock.newCondition();

    // Guarded by the lock.
    private @Nullable ActivePurges orders;
    private @Nullable Thread thread;
    private boolean requested;
    private long startNanos = System.nanoTime() - INTERVAL_NANOS;

    /** No object needs a purge up to this index. */
    private volatile long sweptIndex;

    private volatile boolean closed;

    PurgeSweeper(
            ResponseStore store, Variants variants, StagedPuts stagedPuts, EdgeCounters counters) {
        this.store = store;
        this.variants = variants;
        this.stagedPuts = stagedPuts;
        this.counters = counters;
    }

    /** Sets the purges and starts a sweep if one has been requested. */
    public void start(ActivePurges activePurges) {
        lock.lock();
        try {
            orders = activePurges;
            startIfRequested();
        } finally {
            lock.unlock();
        }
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
    public void request() {
        lock.lock();
        try {
            requested = true;
            startIfRequested();
        } finally {
            lock.unlock();
        }
    }

    private void startIfRequested() {
        ActivePurges activePurges = orders;
        if (requested && activePurges != null && thread == null && !closed) {
            thread = Thread.ofPlatform().name("edge-sweep").daemon().start(() -> run(activePurges));
        }
    }

    private void run(ActivePurges activePurges) {
        while (awaitNextSweep()) {
            sweep(activePurges);
        }
    }

    /** Waits until the next sweep may start. Returns false, and ends the thread, if none is due. */
    private boolean awaitNextSweep() {
        lock.lock();
        try {
            if (requested) {
                pause(startNanos + INTERVAL_NANOS - System.nanoTime());
            }
            if (!requested || closed) {
                thread = null;
                return false;
            }
            requested = false;
            startNanos = System.nanoTime();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** Waits for some time or until closed. Called with the lock, which it releases meanwhile. */
    private void pause(long nanos) {
        try {
            long left = nanos;
            while (left > 0 && !closed) {
                left = closing.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            closed = true;
            Thread.currentThread().interrupt();
        }
    }

    private void sweep(ActivePurges activePurges) {
        long last = activePurges.last();
        // Otherwise a response that was checked before the last purge could appear after the sweep.
        variants.awaitPublishers();
        int[] visited = {0};
        boolean[] isDone = {true};
        store.slab()
                .forEach(handle -> {
                    if (closed) {
                        return;
                    }
                    isDone[0] &= visit(handle, activePurges, last);
                    if (++visited[0] % STEP_OBJECTS == 0) {
                        pauseBriefly();
                    }
                });
        if (isDone[0] && !closed) {
            sweptIndex = last;
        }
    }

    private void pauseBriefly() {
        lock.lock();
        try {
            pause(STEP_PAUSE_NANOS);
        } finally {
            lock.unlock();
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
        Thread running;
        lock.lock();
        try {
            closed = true;
            closing.signalAll();
            running = thread;
        } finally {
            lock.unlock();
        }
        if (running != null) {
            try {
                running.join(Duration.ofSeconds(10));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
