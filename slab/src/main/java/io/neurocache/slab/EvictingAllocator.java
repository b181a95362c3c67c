package io.neurocache.slab;

/**
 * Allocates slots and frees space if the slab is full: first through the eviction policy, then by
 * draining a page.
 *
 * <p>The policy's victims free slots of any size class. If {@value #MAX_EVICTIONS} evictions, or
 * plenty of free bytes, have not freed a slot of the requested class, the free bytes are in the
 * wrong pages. Then the emptiest of some sampled pages is drained. Every attempt therefore ends,
 * and no class keeps the memory forever.
 *
 * <p>Both may wait for the disk. Safe from any thread; holds no lock.
 */
record EvictingAllocator(Slab slab, ObjectStore store, Reclaimer reclaimer, PageDrain drain) {
    private static final int MAX_EVICTIONS = 64;

    /** A drain removes objects whatever they are worth, so the policy gets many tries first. */
    private static final int MIN_EVICTIONS = 32;

    private static final int MAX_DRAINS = 8;
    private static final int PLENTY_DIVISOR = 16;
    private static final int PLENTY_SAMPLES = 4096;

    /** Like {@link #allocate(int)}, for a head that may be too large for any slot. */
    long allocateHead(long bytes) {
        boolean fits = bytes <= store.geometry.pageBytes - SizeClasses.SLOT_HEADER_BYTES;
        return fits ? allocate((int) bytes) : PageAllocator.NONE;
    }

    /** Returns a slot of the smallest class for this many bytes, or {@link PageAllocator#NONE}. */
    long allocate(int payloadBytes) {
        int sizeClass = store.geometry.classes.classFor(payloadBytes);
        return allocate(sizeClass, sizeClass);
    }

    /**
     * Returns a slot of the largest available class in this range, or {@link PageAllocator#NONE}.
     */
    long allocate(int largest, int smallest) {
        if (store.disk.isFailed()) {
            return PageAllocator.NONE;
        }
        long slot = allocateNow(largest, smallest);
        if (slot == PageAllocator.NONE) {
            return slot;
        }
        int bytes = store.geometry.classes.slotBytes(store.pages.classOfSlot(slot));
        return store.disk.isLoaded(slot, bytes) || store.disk.erase(slot, bytes)
                ? slot
                : PageAllocator.NONE;
    }

    private long allocateNow(int largest, int smallest) {
        long offset = tryAllocate(largest, smallest);
        long needed = store.geometry.classes.slotBytes(smallest);
        // Only evictions free descriptors in the pages that can have them.
        boolean mayDrain = smallest != SizeClasses.DESCRIPTOR;
        for (int i = 0; offset == PageAllocator.NONE && i < MAX_EVICTIONS; i++) {
            if (mayDrain && i >= MIN_EVICTIONS && hasPlenty(needed)) {
                break;
            }
            if (!reclaim(needed)) {
                // If nothing may be evicted, nothing may be drained either.
                return PageAllocator.NONE;
            }
            offset = tryAllocate(largest, smallest);
        }
        int drains = mayDrain ? MAX_DRAINS : 0;
        for (int i = 0; offset == PageAllocator.NONE && i < drains && drain.drainOne(); i++) {
            offset = tryAllocate(largest, smallest);
        }
        return offset;
    }

    /** A victim may be on any disk, so each lost page must reach only the guard of its own. */
    private boolean reclaim(long bytes) {
        var _ = DiskAccess.raisingFaults(() -> true);
        try {
            return DiskAccess.raisingFaults(() -> reclaimer.reclaim(slab, bytes));
        } catch (InternalError _) {
            // The next lookup there, or the next check, makes the right volume fail.
            return false;
        }
    }

    private long tryAllocate(int largest, int smallest) {
        for (int sizeClass = largest; sizeClass >= smallest; sizeClass--) {
            long offset = store.pages.allocate(sizeClass);
            if (offset != PageAllocator.NONE) {
                return offset;
            }
        }
        return PageAllocator.NONE;
    }

    private boolean hasPlenty(long needed) {
        long free =
                store.geometry.dataBytes() - store.geometry.pageStart(store.geometry.reservedPages);
        int first = Math.max(store.geometry.firstDataPage, store.geometry.reservedPages);
        int step = Math.ceilDiv(store.geometry.pages, PLENTY_SAMPLES);
        for (int page = first; page < store.geometry.pages; page += step) {
            free -= step * store.pages.usedBytes(page);
        }
        return free > store.geometry.dataBytes() / PLENTY_DIVISOR + needed;
    }

    /** Returns a descriptor, or {@link Slab#NONE} if the slab is full. */
    long allocateDescriptor() {
        long slot = allocate(SizeClasses.DESCRIPTOR, SizeClasses.DESCRIPTOR);
        return slot == PageAllocator.NONE
                ? Slab.NONE
                : store.descriptors.open(slot, store.nextGeneration());
    }

    /**
     * Publishes a described object and evicts others while the index is full; returns false on
     * failure.
     */
    boolean publish(long handle, byte[] key) {
        int id = Descriptors.id(handle);
        long descriptor = store.descriptors.offset(handle);
        store.notifyAdded(
                id, store.descriptors.hashLow(descriptor), store.headSlots.slotBytes(descriptor));
        boolean published = store.publish(handle, key);
        for (int i = 0; !published && i < MAX_EVICTIONS && reclaim(Descriptors.BYTES); i++) {
            published = store.publish(handle, key);
        }
        if (!published) {
            store.notifyRemoved(id);
        }
        return published;
    }
}
