package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.slab.ObjectStore.Description;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes one object. Others can read it before it is committed.
 *
 * <p>End with exactly one {@link #commit} or {@link #abort}. Confined to one thread at a time,
 * except {@link #handle}, {@link #written} and {@link #buffer}, which are safe from any thread. A
 * concurrent reader must first retain {@link #handle} while the writer is known to be active, and
 * then read the buffers.
 *
 * <p>A commit may move bytes to better slots. If only the writer references the object, the old
 * slots are freed immediately, otherwise together with the object. A reader that got an extent
 * while holding a reference can therefore continue to read it.
 */
public final class SlabWriter {
    private static final Extent[] NO_EXTENTS = {};

    private enum Phase {
        WRITING,
        /**
         * Some bytes were rejected. Only abort is possible, so that an incomplete body is never
         * published.
         */
        REFUSED,
        ENDED
    }

    private final Volume volume;
    private final ObjectStore store;
    private final EvictingAllocator space;
    private byte[] key;
    private final byte @Nullable [] givenMeta;
    private final long expected;
    private final long handle;
    private final long millis;
    private final Body body;

    private long inlineSlot;
    private boolean isKept;
    private Phase phase = Phase.WRITING;

    SlabWriter(Volume volume, byte[] key, byte @Nullable [] givenMeta, long expected, long millis) {
        this.key = Slab.checkedCopy(key);
        this.volume = volume;
        this.store = volume.store;
        this.space = volume.space;
        this.givenMeta = givenMeta;
        this.expected = expected;
        this.millis = millis;
        this.handle = store.disk.guardedOrNone(space::allocateDescriptor);
        this.body = new Body(store, space, handle, expected);
        if (isExact() && handle != Slab.NONE && expected <= store.geometry.maxBodyBytes()) {
            int metaLength = Objects.requireNonNull(givenMeta).length;
            long bytes = (long) key.length + metaLength + expected;
            if (isInline(bytes)) {
                var _ = store.disk.guard(() -> openInline(metaLength, bytes));
            }
        }
    }

    /** Allocates the final slot immediately, because it fits the whole object; false if full. */
    private boolean openInline(int metaLength, long bytes) {
        boolean opened = false;
        try {
            inlineSlot = space.allocate((int) bytes);
            opened = true;
        } finally {
            if (!opened) {
                // The reclaimer threw an exception, and the caller gets no writer to abort.
                abort();
            }
        }
        if (inlineSlot != PageAllocator.NONE) {

            long start = inlineSlot + SizeClasses.SLOT_HEADER_BYTES + key.length + metaLength;
            body.startInPlace(start, (int) expected);
        }
        return inlineSlot != PageAllocator.NONE;
    }

    private boolean isInline(long headBytes) {
        SizeClasses classes = store.geometry.classes;
        return headBytes <= classes.capacity(classes.largestFine());
    }

    /** Returns whether the size of the whole object was declared. */
    private boolean isExact() {
        return givenMeta != null && expected >= 0;
    }

    /**
     * Returns the object in progress; {@link Slab#NONE} if there was no space for a descriptor. The
     * writer holds a reference until it ends.
     */
    public long handle() {
        return handle;
    }

    /**
     * Writes all remaining bytes of the source.
     *
     * @throws IllegalStateException after commit, abort or a rejected write, or if the body exceeds
     *     the declared length
     */
    public WriteResult write(ByteBuffer source) {
        Check.state(phase == Phase.WRITING, "the writer has ended, or a write was rejected");
        long total = body.written() + source.remaining();
        Check.state(!isExact() || total <= expected, "more bytes than declared");
        if (total > store.geometry.maxBodyBytes()) {
            phase = Phase.REFUSED;
            return WriteResult.TOO_LARGE;
        }
        if (store.disk.isFailed() || !body.append(source)) {
            phase = Phase.REFUSED;
            return WriteResult.FULL;
        }
        return WriteResult.OK;
    }

    /**
     * Takes the slots for the next bytes without writing them, for simulations. The body must never
     * be read or verified.
     *
     * @return false if the body is too large or the slab is full; then only abort is possible
     */
    public boolean skip(long bytes) {
        Check.state(phase == Phase.WRITING, "the writer has ended, or a write was rejected");
        Check.argument(bytes >= 0 && bytes <= expected - body.written(), "bytes to skip", bytes);
        if (expected > store.geometry.maxBodyBytes() || !body.skip(bytes)) {
            phase = Phase.REFUSED;
        }
        return phase == Phase.WRITING;
    }

    /** Returns the number of bytes written so far. All of them can be read through the extents. */
    public long written() {
        return body.written();
    }

    /** Returns the CRC-32C of the bytes written so far. */
    public int checksum() {
        return body.checksum();
    }

    /** Marks the object as one that cannot be fetched again, see {@link Slab#isSpared}. */
    public void keep() {
        isKept = true;
    }

    /**
     * Returns the bytes from a position on, which must be less than {@link #written}: up to the end
     * of its extent or {@code maxBytes}.
     *
     * <p>The extents are read only once, so a commit cannot move them in between.
     *
     * @param maxBytes at least 1, and at most the number of bytes written after the position
     */
    public ByteBuffer buffer(long position, int maxBytes) {
        Extent rest = body.runs().from(position);
        return store.mappedMemory.buffer(rest.offset(), Math.min(maxBytes, rest.length()));
    }

    /** Returns where such a position is, for {@link Slab#isLoaded}. Safe from any thread. */
    public long offset(long position) {
        return Slab.inVolume(handle, body.runs().from(position).offset());
    }

    /**
     * Publishes an object whose meta bytes were given at the start.
     *
     * @return as for {@link #commit(byte[])}; also {@link Slab#NONE} if the body is shorter than
     *     declared
     */
    public long commit() {
        Check.state(givenMeta != null, "the meta bytes were not given at the start");
        if (body.written() < expected) {
            abort();
            return Slab.NONE;
        }
        return end(Objects.requireNonNull(givenMeta));
    }

    /**
     * Publishes the object under its key and replaces an earlier one.
     *
     * @param meta opaque bytes stored with the body; with the key at most {@link
     *     Slab#maxHeadBytes()}
     * @return the object with the writer's reference, which the caller must now release; {@link
     *     Slab#NONE} if the slab is full or key and meta bytes are too long, and then everything is
     *     released as by {@link #abort}
     */
    public long commit(byte[] meta) {
        Check.state(givenMeta == null, "the meta bytes were given at the start");
        return end(meta.clone());
    }

    /**
     * Publishes the object under a different key than at the start.
     *
     * @param finalKey 1 to {@link Slab#MAX_KEY_BYTES} bytes
     * @param meta as for {@link #commit(byte[])}, which also describes the result
     */
    public long commit(byte[] finalKey, byte[] meta) {
        // Readers of an object in progress see only its body, so they cannot observe the change of
        // the key.
        Check.state(givenMeta == null, "the slot was allocated for the original key");
        key = Slab.checkedCopy(finalKey);
        return end(meta.clone());
    }

    private long end(byte[] meta) {
        Check.state(phase == Phase.WRITING, "the writer has ended, or a write was rejected");
        phase = Phase.ENDED;
        if (handle == Slab.NONE || store.disk.isFailed()) {
            return Slab.NONE;
        }
        body.endExtent();
        volume.writeMarks();
        return store.disk.guard(() -> publish(meta)) ? handle : Slab.NONE;
    }

    private boolean publish(byte[] meta) {
        boolean placed = false;
        boolean published = false;
        try {
            placed = place(meta);
            published = placed && space.publish(handle, key);
        } finally {
            // Also if the reclaimer or a listener threw.
            if (!placed) {
                discard();
            } else if (!published) {
                store.release(handle);
            }
        }
        return published;
    }

    /**
     * Moves the bytes into their final slots and describes them; returns false if the slab is full.
     */
    private boolean place(byte[] meta) {
        long inlineBytes = (long) key.length + meta.length + body.written();
        if (inlineSlot != PageAllocator.NONE) {
            describe(inlineSlot, meta, NO_EXTENTS);
            return true;
        }
        if (meta.length > Slab.MAX_META_BYTES) {
            return false;
        }
        if (isInline(inlineBytes) || body.written() == 0) {
            return placeInline(meta, inlineBytes);
        }
        return placeExtents(meta);
    }

    private boolean placeInline(byte[] meta, long headBytes) {
        long slot = space.allocateHead(headBytes);
        if (slot == PageAllocator.NONE) {
            return false;
        }
        long to = slot + SizeClasses.SLOT_HEADER_BYTES + key.length + meta.length;
        body.moveToOneSlot(to);
        inlineSlot = slot;
        describe(slot, meta, NO_EXTENTS);
        return true;
    }

    private boolean placeExtents(byte[] meta) {
        if (!body.shrinkLast()) {
            return false;
        }
        long headBytes =
                HeadSlots.tableBytes(body.runs().count()) + (long) key.length + meta.length;
        long head = space.allocateHead(headBytes);
        if (head == PageAllocator.NONE) {
            return false;
        }
        describe(head, meta, body.runs().toArray());
        return true;
    }

    private void describe(long head, byte[] meta, Extent[] table) {
        Description description =
                new Description(key, meta, table, body.written(), body.checksum(), millis);
        long descriptor = store.descriptors.offset(handle);
        int seconds = (int) (millis / 1000);
        store.descriptors.verifiedAtSeconds(descriptor, seconds);
        store.descriptors.touch(descriptor, seconds);
        store.describe(handle, head, description, Descriptors.headWord(head, table.length, isKept));
    }

    /**
     * Releases everything. Readers with a reference can finish. Does nothing after commit or abort.
     */
    public void abort() {
        if (phase != Phase.ENDED) {
            phase = Phase.ENDED;
            if (handle != Slab.NONE) {
                store.disk.runUnlessFailed(this::discard);
            }
        }
    }

    private void discard() {
        if (inlineSlot != PageAllocator.NONE) {
            store.retire(handle, inlineSlot);
        } else {
            body.retire();
        }
        store.release(handle);
    }
}
