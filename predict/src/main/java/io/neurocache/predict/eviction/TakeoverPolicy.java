package io.neurocache.predict.eviction;

/**
 * A policy that can take over a full cache at once. The objects cached before are unknown to it:
 * they are evicted before its own objects, and adopted when they are requested. So a change of
 * policy costs no more than a request, whatever the number of objects.
 */
interface TakeoverPolicy extends Policy {
    /** Returns whether a cached object has been added or adopted. */
    boolean knows(int id);

    /** Called when an unknown cached object is requested, which makes it known. */
    default void adopt(int id, long hash, long bytes) {
        added(id, hash, bytes);
    }

    /** Returns the total size of the known objects. */
    long knownBytes();

    /** Returns whether a known object should be evicted before any unknown one. */
    default boolean sparesUnknown(long unknownBytes) {
        return false;
    }
}
