package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.slab.ObjectStore.Description;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes one object to a {@link Slab}. Other threads can read the body while it is still being
 * written.
 *
 * <p>Every writer must be finished with either {@link #commit} or {@link #abort}. Only one thread
 * may use a writer at a time, except that {@link #handle}, {@link #written} and {@link #buffer} are
 * thread-safe. Before reading any buffers, a concurrent reader must retain the {@link #handle} at a
 * time when the writer is known to be active.
 *
 * <p>A commit may move bytes into slots that fit them better. The old slots are freed immediately
 * if the writer holds the only reference, and otherwise once the readers have finished. A reader
 * can therefore keep using a buffer for as long as it holds its reference.
 */
public final class SlabWriter {
    private static final Extent[] NO_EXTENTS = {};

    /** The stages in a writer's lifecycle. */
    private enum Phase {
        WRITING,
        /**
         * A write was rejected. The writer can only be aborted, so that an incomplete body is never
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

    /**
     * Allocates the final slot up front for an object that fits into a single slot. Returns false
     * if the slab is full.
     */
    private boolean openInline(int metaLength, long bytes) {
        boolean opened = false;
        try {
            inlineSlot = space.allocate((int) bytes);
            opened = true;
        } finally {
            if (!opened) {
                // Abort here if the allocation throws, because the caller never receives a writer
                // that it could abort.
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

    /** Returns whether both the metadata and the exact body length were specified in advance. */
    private boolean isExact() {
        return givenMeta != null && expected >= 0;
    }

    /**
     * Returns the handle of the object being written, or {@link Slab#NONE} if the slab had no room
     * for a new object. The writer owns this reference until the write is committed or aborted.
     */
    public long handle() {
        return handle;
    }

    /**
     * Appends all remaining bytes of the source to the body. The bytes are copied, so the caller
     * may reuse the buffer.
     *
     * @throws IllegalStateException if the writer has been committed or aborted, if an earlier
     *     write was rejected, or if the body would exceed its declared length
     */
    public WriteResult write(ByteBuffer source) {
        Check.state(
                phase == Phase.WRITING,
                "the writer is already finished, or an earlier write was rejected");
        long total = body.written() + source.remaining();
        Check.state(!isExact() || total <= expected, "the body exceeds its declared length");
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
     * Allocates space for the given number of body bytes without writing them. This method is
     * intended for simulations, and the resulting body must never be read or verified.
     *
     * @return false if the body is too large or the slab is full, in which case the writer must be
     *     aborted
     */
    public boolean skip(long bytes) {
        Check.state(
                phase == Phase.WRITING,
                "the writer is already finished, or an earlier write was rejected");
        Check.argument(
                bytes >= 0 && bytes <= expected - body.written(),
                "the number of bytes to skip must be between 0 and the remaining body length",
                bytes);
        if (expected > store.geometry.maxBodyBytes() || !body.skip(bytes)) {
            phase = Phase.REFUSED;
        }
        return phase == Phase.WRITING;
    }

    /**
     * Returns the number of body bytes written so far, all of which can be read with {@link
     * #buffer}.
     */
    public long written() {
        return body.written();
    }

    /** Returns the CRC-32C of the bytes written so far. */
    public int checksum() {
        return body.checksum();
    }

    /**
     * Marks the object as impossible to fetch again, so that other objects are evicted first (see
     * {@link Slab#isSpared}).
     */
    public void keep() {
        isKept = true;
    }

    /**
     * Returns a view of the body that starts at the given position. The view ends after {@code
     * maxBytes} bytes or at the end of the current extent, whichever comes first.
     *
     * <p>The offset and the length come from the same snapshot of the extent list, so they are
     * consistent even during a concurrent commit.
     *
     * @param position a position in the body, which must be less than {@link #written}
     * @param maxBytes a length between 1 and the number of bytes written after the position
     */
    public ByteBuffer buffer(long position, int maxBytes) {
        Extent rest = body.runs().from(position);
        return store.mappedMemory.buffer(rest.offset(), Math.min(maxBytes, rest.length()));
    }

    /**
     * Returns the slab offset of a position in the body, for use with {@link Slab#isLoaded}. This
     * method is thread-safe.
     */
    public long offset(long position) {
        return Slab.inVolume(handle, body.runs().from(position).offset());
    }

    /**
     * Publishes an object whose metadata was supplied when the writer was created.
     *
     * @return a handle that the caller must release, or {@link Slab#NONE} if the body is shorter
     *     than declared or the commit fails as described in {@link #commit(byte[])}
     */
    public long commit() {
        Check.state(
                givenMeta != null,
                "metadata must be passed to commit() because the writer was created without any");
        if (body.written() < expected) {
            abort();
            return Slab.NONE;
        }
        return end(Objects.requireNonNull(givenMeta));
    }

    /**
     * Publishes the object under its key, replacing any previous object.
     *
     * @param meta the opaque metadata to store with the body; the combined length of the key and
     *     metadata must not exceed {@link Slab#maxHeadBytes()}
     * @return the object's handle, which the caller now owns and must release. If the slab is full
     *     or the key and metadata are too long, the writer is aborted and the result is {@link
     *     Slab#NONE}.
     */
    public long commit(byte[] meta) {
        Check.state(
                givenMeta == null, "the metadata was already supplied when the writer was created");
        return end(meta.clone());
    }

    /**
     * Publishes the object like {@link #commit(byte[])}, but under a different key than the writer
     * was created with.
     *
     * @param finalKey a key of 1 to {@link Slab#MAX_KEY_BYTES} bytes, which must match the original
     *     key up to the first zero byte
     */
    public long commit(byte[] finalKey, byte[] meta) {
        // Changing the key is safe, because readers of an uncommitted object can see only its body.
        Check.state(givenMeta == null, "cannot change the key of a writer created with metadata");
        key = Slab.checkedCopy(finalKey);
        return end(meta.clone());
    }

    private long end(byte[] meta) {
        Check.state(
                phase == Phase.WRITING,
                "the writer is already finished, or an earlier write was rejected");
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
            // Clean up after any failure, including an exception from the reclaimer or a listener.
            if (!placed) {
                discard();
            } else if (!published) {
                store.release(handle);
            }
        }
        return published;
    }

    /**
     * Moves the body into its final slots and writes the key, metadata and descriptor. Returns
     * false if the slab is full or the metadata is too long.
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
     * Discards the object and releases the writer's reference. Readers that hold their own
     * reference can finish reading. This method does nothing if the writer has already been
     * committed or aborted.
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
