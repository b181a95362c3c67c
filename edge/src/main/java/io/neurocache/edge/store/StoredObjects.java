package io.neurocache.edge.store;

import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.LocalCache;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.slab.KeyListener;
import io.neurocache.slab.Slab;
import io.neurocache.slab.Volume;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * Brings together the components that manage this node's stored objects, and applies purges to
 * those objects. A hard purge of individual keys hides the objects immediately and removes them on
 * a disk thread. Purges that {@linkplain Purge#needsSweep need a sweep} are added to {@link
 * ActivePurges}, which lookups check until a {@link PurgeSweeper} has processed the objects.
 */
public final class StoredObjects implements AutoCloseable {
    private final ResponseStore store;
    private final EdgeCounters counters;
    private final Variants variants;
    private final StagedPuts stagedPuts;
    private final ActivePurges activePurges;
    private final SlabPosition position;

    /**
     * All sweepers created so far, of which only the last is active. A new sweeper is added
     * whenever a disk fails, because the previous sweeper may be stuck on that disk.
     */
    private final List<PurgeSweeper> sweepers = new CopyOnWriteArrayList<>();

    private final Scrubber scrubber;
    private final SteadyClock clock;
    private final EdgeEnvironment environment;

    /**
     * Creates an instance that manages the objects in the given store. The caller remains
     * responsible for closing the store.
     *
     * @param maxVariants the maximum number of variants to keep for each key
     */
    public StoredObjects(
            ResponseStore store,
            ActivePurges activePurges,
            EdgeCounters counters,
            int maxVariants,
            EdgeEnvironment environment) {
        this.store = store;
        this.clock = new SteadyClock(environment.clock(), store.slab().volumes());
        store.startDiskThreads(environment);
        this.environment = environment;
        this.counters = counters;
        this.scrubber = new Scrubber(store, environment.worker("edge-scrub"));
        this.variants = new Variants(store, maxVariants, environment, clock);
        this.stagedPuts = new StagedPuts(store, variants);
        this.activePurges = activePurges;
        this.position = new SlabPosition(store.slab());
        sweepers.add(new PurgeSweeper(store, variants, activePurges, counters, environment));
    }

    /**
     * Saves the clock's state and starts a check for failed disks. Call this every ten seconds,
     * always from the same thread.
     */
    public void checkDisks() {
        // Update the clock first, because the check also writes the clock's state to disk.
        clock.update();
        store.disks().check();
        if (store.slab().failures().size() >= sweepers.size()) {
            var successor = new PurgeSweeper(store, variants, activePurges, counters, environment);
            sweepers.getLast().replaceBy(successor);
            sweepers.add(successor);
        }
    }

    /**
     * Returns the cache files that are still in service even though their reads or writes have
     * stalled.
     */
    public List<Path> stalledDisks() {
        return store.disks().stalled();
    }

    public ResponseStore store() {
        return store;
    }

    /** Returns the clock that is used to calculate the age of stored objects. */
    public SteadyClock clock() {
        return clock;
    }

    public Scrubber scrubber() {
        return scrubber;
    }

    public Variants variants() {
        return variants;
    }

    /**
     * Returns the uploaded objects that are waiting for their log entries to be confirmed before
     * they are published.
     */
    public StagedPuts stagedPuts() {
        return stagedPuts;
    }

    /**
     * Registers a listener that receives the key of every uploaded object that is stored or removed
     * from now on. The callbacks may run on any thread.
     *
     * @param losses receives the key of each uploaded object that is removed because it is corrupt
     * @param expiries receives the key and the {@linkplain StoredHead#asOfIndex log index} of each
     *     uploaded object that is removed after it has expired
     */
    public void watchUploads(
            Consumer<String> listener, Consumer<String> losses, ObjLongConsumer<String> expiries) {
        KeyListener uploads =
                new KeyListener() {
                    @Override
                    public void added(long handle) {
                        StoredHead head = store.head(handle);
                        if (head != null && head.isUpload()) {
                            listener.accept(StoredKey.cacheKey(store.slab().key(handle)));
                        }
                    }

                    @Override
                    public void removed(long handle) {
                        StoredHead head = store.head(handle);
                        if (head != null && head.isCertainlyExpiredUpload(clock)) {
                            byte[] slabKey = store.slab().key(handle);
                            if (!StoredKey.isPut(slabKey)) {
                                expiries.accept(StoredKey.cacheKey(slabKey), head.asOfIndex());
                            }
                        } else if (isLostUpload(handle)) {
                            losses.accept(StoredKey.cacheKey(store.slab().key(handle)));
                        }
                        added(handle);
                    }
                };
        store.slab().addKeyListener(uploads);
    }

    private boolean isLostUpload(long removed) {
        StoredHead head = store.head(removed);
        // Unlike an evicted object, a corrupt object is marked as discarded before it is removed.
        if (head == null || !head.isUpload() || !store.slab().isDiscarded(removed)) {
            return false;
        }
        byte[] slabKey = store.slab().key(removed);
        String key = StoredKey.cacheKey(slabKey);
        return !StoredKey.isPut(slabKey)
                && !variants.isPurging(key)
                && head.verdict(activePurges, key) == Verdict.CURRENT
                && head.freshness().isFresh(clock.millis())
                && !variants.exists(slabKey);
    }

    /**
     * Visits a batch of published responses, in no particular order. This method may block on disk
     * I/O.
     *
     * @param from 1 for the first batch, or the result of the previous call
     * @param count the maximum number of objects to examine
     * @param wanted selects responses by their cache key
     * @param visitor receives each response's cache key and a reference that is valid only during
     *     the call
     * @return the position at which to continue, or 0 if all objects have been visited
     */
    public int visit(
            int from, int count, Predicate<String> wanted, BiConsumer<String, ObjectRef> visitor) {
        Slab slab = store.slab();
        return slab.visit(
                from,
                count,
                handle -> {
                    slab.loadHead(slab.id(handle));
                    byte[] slabKey = slab.key(handle);
                    String key = StoredKey.cacheKey(slabKey);
                    if (wanted.test(key) && !StoredKey.isPut(slabKey) && !variants.isPurging(key)) {
                        slab.retain(handle);
                        try (ObjectRef object = store.adopt(handle)) {
                            if (object != null) {
                                visitor.accept(key, object);
                            }
                        }
                    }
                });
    }

    /**
     * Reconciles the stored objects with the Raft log at startup, as specified by {@link
     * LocalCache#attach}.
     */
    public long attach(long owner, long appliedIndex, long lastIndex, long droppedIndex) {
        return position.attach(owner, appliedIndex, lastIndex, droppedIndex);
    }

    /**
     * Records that the log has been applied up to an index, as specified by {@link
     * LocalCache#applied}.
     */
    public void applied(long index) {
        position.applied(index);
    }

    /**
     * Removes all objects that were requested before a log index, as specified by {@link
     * LocalCache#discardBefore}.
     */
    public void discardBefore(long index) {
        apply(index, new Purge(Purge.Target.ALL, List.of(), false));
        // Sweep until this local purge has been dropped from the active purges. If it stayed
        // active, it would also match valid older objects fetched from peers.
        while (activePurges.droppedIndex() < index) {
            sweepers.getLast().sweepNow();
        }
    }

    /**
     * Applies a purge by adding it to {@link ActivePurges} and removing any keys that it specifies.
     * This normally takes a few microseconds per key, but blocks for a full sweep if the purge
     * table is full.
     *
     * @param index the index of the purge's log entry
     * @return the number of specified keys that were found, or 0 if this is not a purge by key
     */
    public int apply(long index, Purge purge) {
        activePurges.apply(index, purge, clock.millis());
        counters.purgesApplied.increment();
        if (purge.needsSweep()) {
            position.deferred(index);
            for (Volume volume : store.slab().volumes()) {
                store.disks().writers(volume).offer(volume::writeMarks);
            }
        }
        int found = purge.target() == Purge.Target.KEYS ? applyToKeys(index, purge) : 0;
        sweepers.getLast().applied(index, purge);
        return found;
    }

    private int applyToKeys(long index, Purge purge) {
        int found = 0;
        for (String name : purge.names()) {
            for (String key : CacheKey.keysMatchedBy(name)) {
                boolean wasStaged = !purge.isSoft() && stagedPuts.purged(key, index);
                boolean isFound =
                        switch (purge.mode()) {
                            case HARD -> variants.purge(key, index) || wasStaged;
                            case SOFT, OUTDATE, WITHDRAW ->
                                    exists(key) || exists(CacheKey.conditional(key));
                            case INVALIDATE -> variants.invalidate(key, index);
                        };
                found += isFound ? 1 : 0;
            }
        }
        if (!purge.isSoft()) {
            counters.purged.add(found);
        }
        return found;
    }

    private boolean exists(String key) {
        byte[] bytes = CacheKey.bytes(key);
        return bytes.length > 0
                && bytes.length <= Slab.MAX_KEY_BYTES
                && store.slab().volumeFor(bytes).guard(() -> variants.exists(bytes));
    }

    @Override
    public void close() {
        sweepers.reversed().forEach(PurgeSweeper::close);
        scrubber.close();
        clock.update();
    }
}
