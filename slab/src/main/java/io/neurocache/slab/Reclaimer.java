package io.neurocache.slab;

/**
 * Frees space when the slab is full. An eviction policy implements it.
 *
 * <p>Called on any writing thread, possibly concurrently, and without any lock of the slab.
 */
@FunctionalInterface
public interface Reclaimer {
    Reclaimer NEVER = (slab, bytesNeeded) -> false;

    /**
     * Evicts at least one object, with {@link Slab#removeById(int)} or {@link Slab#remove(long)}.
     *
     * @param slab the slab that is full
     * @param bytesNeeded the size of the failed allocation, as a hint how much to evict
     * @return false if nothing can be evicted
     */
    boolean reclaim(Slab slab, long bytesNeeded);
}
