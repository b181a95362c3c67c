package io.neurocache.slab;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Allocates slots and frees space if the slab is full: first through the eviction policy, then by
 * draining a page.
 *
 * <p>The policy's victims free slots of any size class. If {@value #MAX_EVICTIONS} evictions, or
 * plenty of free bytes, have not freed a slot of the requested class, the free bytes are in the
 * wrong pages. Then the emptiest of some sampled pages is drained. Every attempt therefore ends,
 * and no class keeps the memory forever.
 *
 * <p>Both may wait for the disk, and so does the first write to a slot that is not in memory. So
 * once a class has had such a slot, other threads keep a few of its slots <em>ready</em>: allocated
 * and in memory. A writer waits only if it outruns them. Safe from any thread; holds no lock.
 */
final class EvictingAllocator {
    private static final int MAX_EVICTIONS = 64;

    /** A drain removes objects whatever they are worth, so the policy gets many tries first. */
    private static final int MIN_EVICTIONS = 32;

    private static final int MAX_DRAINS = 8;
    private static final int PLENTY_DIVISOR = 16;
    private static final int PLENTY_SAMPLES = 4096;

    /** A smaller file stays in memory, and needs its slots for objects. */
    private static final long MIN_PREPARING_BYTES = 256L << 20;

    /** The ready slots of one class take at most this part of the file. */
    private static final int READY_PART = 1024;

    private static final int MAX_READY_BYTES = 16 << 20;
    private static final int MAX_READY_SLOTS = 32;

    private final Slab slab;
    private final ObjectStore store;
    private final Reclaimer reclaimer;
    private final PageDrain drain;
    private volatile List<Ready> ready = List.of();

    EvictingAllocator(Slab slab, ObjectStore store, Reclaimer reclaimer) {
        this.slab = slab;
        this.store = store;
        this.reclaimer = reclaimer;
        this.drain = new PageDrain(store);
    }

    /** See {@link Volume#prepareSlotsOn}. */
    void prepareSlotsOn(Executor threads) {
        if (store.geometry.sizeBytes >= MIN_PREPARING_BYTES) {
            ready =
                    IntStream.range(0, store.geometry.classes.count())
                            .mapToObj(c -> new Ready(c, threads))
                            .toList();
        }
    }

    /** Returns the size of the slots that are allocated but belong to no object yet. */
    long readyBytes() {
        return ready.stream().mapToLong(each -> (long) each.slots.size() * each.slotBytes).sum();
    }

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
        Ready prepared = ready.isEmpty() ? null : ready.get(largest);
        Long first = prepared == null ? null : prepared.slots.poll();
        long slot = first != null ? first : allocateNow(largest, smallest);
        if (slot == PageAllocator.NONE) {
            return slot;
        }
        int bytes = store.geometry.classes.slotBytes(store.pages.classOfSlot(slot));
        boolean isCold = !store.disk.isLoaded(slot, bytes);
        if (prepared != null && (isCold || first != null)) {
            prepared.refillSoon();
        }
        return isCold && !store.disk.erase(slot, bytes) ? PageAllocator.NONE : slot;
    }

    private long allocateNow(int largest, int smallest) {
        long offset = tryAllocate(largest, smallest);
        if (offset != PageAllocator.NONE) {
            return offset;
        }
        long needed = store.geometry.classes.slotBytes(smallest);
        // Only evictions free descriptors in the pages that can have them.
        boolean mayDrain = smallest != SizeClasses.DESCRIPTOR;
        for (int i = 0; i < MAX_EVICTIONS; i++) {
            if (mayDrain && i >= MIN_EVICTIONS && hasPlenty(needed)) {
                break;
            }
            if (!reclaim(needed)) {
                // If nothing may be evicted, nothing may be drained either.
                return PageAllocator.NONE;
            }
            offset = tryAllocate(largest, smallest);
            if (offset != PageAllocator.NONE) {
                return offset;
            }
        }
        for (int i = 0; mayDrain && i < MAX_DRAINS && drain.drainOne(); i++) {
            offset = tryAllocate(largest, smallest);
            if (offset != PageAllocator.NONE) {
                return offset;
            }
        }
        return PageAllocator.NONE;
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
        for (int i = 0; !published && i < MAX_EVICTIONS; i++) {
            if (!reclaim(Descriptors.BYTES)) {
                break;
            }
            published = store.publish(handle, key);
        }
        if (!published) {
            store.notifyRemoved(id);
        }
        return published;
    }

    private final class Ready {
        final Queue<Long> slots = new ConcurrentLinkedQueue<>();
        final int slotBytes;
        private final int sizeClass;
        private final int wanted;
        private final Executor threads;
        private final AtomicBoolean isRefilling = new AtomicBoolean();

        Ready(int sizeClass, Executor threads) {
            this.sizeClass = sizeClass;
            this.threads = threads;
            this.slotBytes = store.geometry.classes.slotBytes(sizeClass);
            long bytes = Math.min(MAX_READY_BYTES, store.geometry.sizeBytes / READY_PART);
            this.wanted = (int) Math.min(MAX_READY_SLOTS, bytes / Math.max(1, slotBytes));
        }

        void refillSoon() {
            if (slots.size() <= wanted / 2 && isRefilling.compareAndSet(false, true)) {
                threads.execute(this::refill);
            }
        }

        private void refill() {
            try {
                while (slots.size() < wanted && !store.disk.isFailed()) {
                    long slot = allocateNow(sizeClass, sizeClass);
                    if (slot == PageAllocator.NONE || !store.disk.erase(slot, slotBytes)) {
                        return;
                    }
                    slots.add(slot);
                }
            } finally {
                isRefilling.set(false);
            }
        }
    }
}
