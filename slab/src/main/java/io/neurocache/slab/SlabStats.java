package io.neurocache.slab;

/**
 * Usage statistics of a slab. They are collected without stopping writers, so the sums may be
 * slightly off.
 *
 * @param slabBytes the size of the files that work
 * @param dataBytes the size of the pages for descriptors and objects
 * @param usedBytes the size of all used slots, including descriptors
 * @param unassignedBytes the free bytes in pages without a size class, which every class can use
 * @param objects the number of objects in the index
 */
public record SlabStats(
        long slabBytes, long dataBytes, long usedBytes, long unassignedBytes, long objects) {

    static final SlabStats EMPTY = new SlabStats(0, 0, 0, 0, 0);

    /** Adds the page table of a volume. */
    SlabStats plus(Volume volume) {
        ObjectStore store = volume.store;
        Geometry geometry = store.geometry;
        long used = 0;
        long unassigned = 0;
        for (int page = geometry.firstDataPage; page < geometry.pages; page++) {
            used += store.pages.usedBytes(page);
            if (store.pages.classOfPage(page) == SizeClasses.UNASSIGNED) {
                unassigned += geometry.pageBytes;
            }
        }

        return new SlabStats(
                slabBytes + geometry.sizeBytes,
                dataBytes + geometry.dataBytes(),
                usedBytes + used,
                unassignedBytes + unassigned,
                objects + store.index.size());
    }

    public long freeBytes() {
        return dataBytes - usedBytes;
    }

    /**
     * Returns the part of the assigned pages that is not covered by used slots, from 0 to 1. Only
     * objects of matching sizes can use it.
     */
    public double fragmentation() {
        long assigned = dataBytes - unassignedBytes;
        return assigned <= 0 ? 0.0 : (double) (assigned - usedBytes) / assigned;
    }
}
