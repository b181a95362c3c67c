package io.neurocache.slab;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The body of an object that is being written, with its extents and checksums.
 *
 * <p>A body of known length takes the largest slots that it fills. One of unknown length starts
 * with {@value #FIRST_EXTENT_BYTES} bytes and doubles up to a page. If such slots are not
 * available, smaller ones are used, as long as the extent table can hold the whole body.
 *
 * <p>Confined to the writer's thread, except {@link #runs} and {@link #written}, which are safe
 * from any thread. Bytes before {@code written} do not change. Slots that the body no longer uses
 * are retired, see {@link ObjectStore#retire}.
 */
final class Body {
    private static final int FIRST_EXTENT_BYTES = 16 << 10;

    private final ObjectStore store;
    private final SizeClasses classes;
    private final EvictingAllocator space;
    private final long handle;
    private final long expected;
    private final CRC32C crc = new CRC32C();

    /** Of all bytes as they arrived. Moving them does not change it. */
    private final CRC32C wholeCrc = new CRC32C();

    private boolean inPlace;
    private int usedOfLast;
    private volatile Runs runs = Runs.NONE;
    private volatile long written;

    /**
     * {@code expected} is the probable length, or -1; {@code handle} is the object's, or {@link
     * Slab#NONE}.
     */
    Body(ObjectStore store, EvictingAllocator space, long handle, long expected) {
        this.store = store;
        this.space = space;
        this.handle = handle;
        this.classes = store.geometry.classes;
        this.expected = expected;
    }

    /** Returns the number of bytes written so far. */
    long written() {
        return written;
    }

    /** Returns the extents of the body. The last one may be longer than what is written. */
    Runs runs() {
        return runs;
    }

    /**
     * Sets the final position of the body, in a slot that belongs to the head. Nothing has been
     * written yet.
     */
    void startInPlace(long offset, int length) {
        inPlace = true;
        runs = Runs.NONE.plus(offset, length, 0);
    }

    /** Appends all remaining bytes; returns false if the slab is full or a page is lost. */
    boolean append(ByteBuffer source) {
        while (source.hasRemaining()) {
            long end = written + source.remaining();
            if (!store.disk.guard(() -> fill(source))) {
                return false;
            }
            // Only now: after a failed copy, readers would get the slot's earlier content.
            written = end - source.remaining();
        }
        return true;
    }

    /** Like {@link #append}, but leaves the slots as they are. */
    boolean skip(long bytes) {
        long end = written + bytes;
        while (written < end && findSpace()) {
            int n = (int) Math.min(end - written, runs.last().length() - usedOfLast);
            usedOfLast += n;
            long total = written + n;
            written = total;
        }
        return written == end;
    }

    private boolean findSpace() {
        return (runs.count() > 0 && usedOfLast < runs.last().length()) || grow();
    }

    private boolean fill(ByteBuffer source) {
        if (!findSpace()) {
            return false;
        }
        int n = Math.min(source.remaining(), runs.last().length() - usedOfLast);
        ByteBuffer bytes = source.slice(source.position(), n);
        wholeCrc.update(bytes);
        if (!inPlace) {
            crc.update(bytes.rewind());
        }
        store.mappedMemory.copyIn(source, runs.last().offset() + usedOfLast, n);
        usedOfLast += n;
        return true;
    }

    /** Adds an extent after a full one. */
    private boolean grow() {
        if (handle == Slab.NONE || inPlace || runs.count() == store.geometry.maxExtents()) {
            return false;
        }
        int largest = largestClass();
        long slot = space.allocate(largest, smallestClass(largest));
        if (slot == PageAllocator.NONE) {
            return false;
        }
        endExtent();
        store.headSlots.writeOwner(slot, Descriptors.id(handle));
        runs = runs.plus(slot + SizeClasses.SLOT_HEADER_BYTES, capacityOf(slot), 0);
        usedOfLast = 0;
        return true;
    }

    private long wantedBytes() {
        if (expected > written) {
            return expected - written;
        }
        return Math.clamp(written, FIRST_EXTENT_BYTES, store.geometry.pageBytes);
    }

    private boolean isLast(long wanted) {
        return wanted <= classes.capacity(classes.largestFine());
    }

    /** Returns the best class for the next extent. */
    private int largestClass() {
        long wanted = wantedBytes();
        return isLast(wanted) ? classes.classFor((int) wanted) : classes.largestFilledBy(wanted);
    }

    /**
     * Returns the smallest acceptable class for the next extent.
     *
     * <p>Bodies of almost a quarter of a small slab are too long for fine slots alone. For bodies
     * of unknown length, only the second half of the table is reserved for the longest possible
     * body.
     */
    private int smallestClass(int largest) {
        int extents = runs.count();
        if (isLast(wantedBytes())) {
            return largest;
        }
        int all = store.geometry.maxExtents();
        long share = 0;
        if (expected > written) {
            share = expected / all + 1;
        } else if (extents >= all / 2) {
            share = (store.geometry.maxBodyBytes() - written) / (all - extents) + 1;
        }
        long bytes = Math.min(share, classes.capacity(classes.wholePage()));
        int needed = Math.max(classes.largestFine(), classes.classFor((int) bytes));
        return Math.min(largest, needed);
    }

    /** Completes the checksum of the last extent, to which no more bytes are added. */
    void endExtent() {
        if (runs.count() > 0) {
            runs.setLastCrc((int) crc.getValue());
        }
        crc.reset();
    }

    /** Returns the checksum of all bytes so far. */
    int checksum() {
        return (int) wholeCrc.getValue();
    }

    /** Copies the whole body into one slot, which belongs to the head. */
    void moveToOneSlot(long offset) {
        Extent[] before = runs.toArray();
        long to = offset;
        for (int i = 0; i < before.length; i++) {
            int length = i == before.length - 1 ? usedOfLast : before[i].length();
            store.mappedMemory.copyWithin(before[i].offset(), to, length);
            to += length;
        }
        runs = Runs.NONE.plus(offset, (int) written, 0);
        retire(before, 0);
    }

    /**
     * Moves the last extent to slots that it fills, and the rest to a fine slot; returns false if
     * the slab is full.
     */
    boolean shrinkLast() {
        Extent last = runs.last();
        if (classes.isTight(store.pages.classOfSlot(last.slot()), usedOfLast)) {
            runs = runs.withoutLast().plus(last.offset(), usedOfLast, last.crc());
            return true;
        }
        if (!moveLast(runs)) {
            return false;
        }
        store.retire(handle, last.slot());
        return true;
    }

    /** Copies the last extent. Changes nothing if the slab is full. */
    private boolean moveLast(Runs before) {
        Runs moved = before.withoutLast();
        int done = 0;
        try {
            while (done < usedOfLast) {
                long slot = allocatePart(usedOfLast - done, moved.count());
                if (slot == PageAllocator.NONE) {
                    return false;
                }
                long to = slot + SizeClasses.SLOT_HEADER_BYTES;
                int length = Math.min(usedOfLast - done, capacityOf(slot));
                moved = moved.plus(to, length, 0);
                store.headSlots.writeOwner(slot, Descriptors.id(handle));
                store.mappedMemory.copyWithin(before.last().offset() + done, to, length);
                moved.setLastCrc(store.headSlots.crc(to, length));
                done += length;
            }
            runs = moved;
            return true;
        } finally {
            if (done < usedOfLast) {
                retire(moved.toArray(), before.count() - 1);
            }
        }
    }

    private long allocatePart(int rest, int extents) {
        if (extents == store.geometry.maxExtents()) {
            return PageAllocator.NONE;
        }
        if (rest <= classes.capacity(classes.largestFine())) {
            return space.allocate(rest);
        }
        return space.allocate(classes.largestFilledBy(rest), classes.largestFine());
    }

    private int capacityOf(long slot) {
        return classes.capacity(store.pages.classOfSlot(slot));
    }

    void retire() {
        retire(runs.toArray(), 0);
    }

    private void retire(Extent[] extents, int from) {
        for (int i = from; i < extents.length; i++) {
            store.retire(handle, extents[i].slot());
        }
    }

    /**
     * The extents of a body that is being written, one in each slot.
     *
     * <p>Offsets and lengths before {@code count} never change. A reader can therefore continue
     * with its instance while the writer publishes the next one. Successors share the array, so
     * only the newest may be extended, on the writer's thread.
     */
    // A record for its brevity; instances are never compared.
    @SuppressWarnings("ArrayRecordComponent")
    record Runs(Extent[] extents, int count) {
        static final Runs NONE = new Runs(new Extent[0], 0);

        Runs plus(long offset, int length, int crc) {
            Extent[] all =
                    count == extents.length ? Arrays.copyOf(extents, 2 * count + 4) : extents;
            all[count] = new Extent(offset, length, crc);
            return new Runs(all, count + 1);
        }

        /**
         * Returns all runs but the last, so that another one can be added while readers use this
         * instance.
         */
        Runs withoutLast() {
            return new Runs(toArray(), count - 1);
        }

        Extent last() {
            return extents[count - 1];
        }

        /** A reader may find either instance, whose fields are final. It needs no checksum. */
        void setLastCrc(int crc) {
            extents[count - 1] = new Extent(last().offset(), last().length(), crc);
        }

        Extent[] toArray() {
            return Arrays.copyOf(extents, count);
        }

        /** Returns the part of a run from a position of the body on. */
        Extent from(long position) {
            long skip = position;
            for (int i = 0; i < count; i++) {
                Extent extent = extents[i];
                if (skip < extent.length()) {
                    return new Extent(extent.offset() + skip, (int) (extent.length() - skip), 0);
                }
                skip -= extent.length();
            }
            throw new IllegalArgumentException("the position has not been written");
        }
    }
}
