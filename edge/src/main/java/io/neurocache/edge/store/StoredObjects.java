package io.neurocache.edge.store;

import io.neurocache.edge.coherence.ActivePurges;
import io.neurocache.edge.coherence.Purge;
import io.neurocache.edge.environment.EdgeEnvironment;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.rules.CacheKey;
import io.neurocache.slab.Slab;

/**
 * The stored objects of this edge and the purges applied to them. Hard purges of keys remove
 * objects immediately. All others are checked at lookup through {@link ActivePurges}, and a {@link
 * PurgeSweeper} frees the space later.
 *
 * <p>Safe from any thread.
 */
public final class StoredObjects implements AutoCloseable {
    private final ResponseStore store;
    private final EdgeCounters counters;
    private final Variants variants;
    private final StagedPuts stagedPuts;
    private final PurgeSweeper purgeSweeper;
    private final Scrubber scrubber;

    /**
     * Creates an instance for the objects of a store, which the caller must close.
     *
     * @param maxVariants the number of variants kept for each key
     */
    public StoredObjects(
            ResponseStore store,
            EdgeCounters counters,
            int maxVariants,
            EdgeEnvironment environment) {
        this.store = store;
        this.counters = counters;
        this.scrubber = new Scrubber(store, environment.worker("edge-scrub"));
        this.variants = new Variants(store, maxVariants, environment);
        this.stagedPuts = new StagedPuts(store, variants, environment.clock());
        this.purgeSweeper = new PurgeSweeper(store, variants, stagedPuts, counters, environment);
    }

    public ResponseStore store() {
        return store;
    }

    public EdgeCounters counters() {
        return counters;
    }

    public Scrubber scrubber() {
        return scrubber;
    }

    public Variants variants() {
        return variants;
    }

    /**
     * Returns the staged PUTs, which are not published because the result of their purge is open.
     */
    public StagedPuts stagedPuts() {
        return stagedPuts;
    }

    /** Starts to free the space of purged objects and to verify all, in the background. */
    public void startSweeper(ActivePurges activePurges) {
        purgeSweeper.start(activePurges);
        scrubber.start();
    }

    /**
     * Returns the log index up to which no stored object needs a purge anymore, so that a restart
     * can do without these purges. The index rises as the sweep progresses.
     *
     * @param appliedIndex the applied log index, read before this call
     */
    public long settledIndex(ActivePurges activePurges, long appliedIndex) {
        return purgeSweeper.settledIndex(activePurges, appliedIndex);
    }

    /**
     * Applies a purge after it has been added to {@link ActivePurges}: removes the keys it names.
     * Takes some microseconds for each key.
     *
     * @param index of its log entry
     * @return the number of keys found; 0 if the purge does not name keys
     */
    public int apply(long index, Purge purge) {
        counters.purgesApplied.increment();
        if (purge.isSoft() || purge.target() != Purge.Target.KEYS) {
            purgeSweeper.request();
        }
        if (purge.target() != Purge.Target.KEYS) {
            return 0;
        }
        int found = 0;
        for (String name : purge.names()) {
            for (String key : CacheKey.keysCoveredBy(name)) {
                if (purge.isSoft()
                        ? exists(key) || exists(CacheKey.conditional(key))
                        : variants.purge(key, index)) {
                    found++;
                }
            }
        }
        if (!purge.isSoft()) {
            counters.purged.add(found);
        }
        return found;
    }

    private boolean exists(String key) {
        byte[] bytes = CacheKey.bytes(key);
        return bytes.length > 0 && bytes.length <= Slab.MAX_KEY_BYTES && variants.exists(bytes);
    }

    @Override
    public void close() {
        purgeSweeper.close();
        scrubber.close();
    }
}
