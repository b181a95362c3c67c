package io.neurocache.edge.store;

import io.neurocache.edge.http.rules.DictionaryRules;
import io.neurocache.base.Check;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.slab.SlabWriter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A counted reference to a response in the slab, the memory-mapped cache file. While the reference
 * is open, the response's space is not reused, even if the response is purged, replaced or evicted.
 *
 * <p>A reference has exactly one owner, which must close it. A method that accepts a reference only
 * borrows it, unless it is documented as taking ownership. Use {@link #share} to create a separate
 * reference for another owner.
 *
 * <p>The slab tracks only the total number of references to an object, so it cannot detect a double
 * release that consumes another reader's reference. This class catches such bugs by throwing {@link
 * io.neurocache.base.InvariantViolation} if a reference is used or closed again after it has been
 * closed.
 *
 * <p>A reference may be handed to another thread, but must not be used by two threads concurrently.
 */
public final class ObjectRef implements Acquired, AutoCloseable {
    private final ResponseStore store;
    private final long handle;
    private final StoredHead head;
    private boolean isClosed;

    /** Takes ownership of a reference that the caller has acquired from the slab. */
    ObjectRef(ResponseStore store, long handle, StoredHead head) {
        this.store = store;
        this.handle = handle;
        this.head = head;
    }

    /** Returns the response's metadata, which must not be used after this reference is closed. */
    public StoredHead head() {
        checkOpen();
        return head;
    }

    /** Returns another reference to the same response, which the caller must close. */
    public ObjectRef share() {
        return shareWith(head);
    }

    /**
     * Returns another reference to the same body, paired with newer metadata such as the result of
     * a validation. The caller must close the new reference.
     */
    public ObjectRef shareWith(StoredHead newerHead) {
        store.slab().retain(handle());
        return new ObjectRef(store, handle, newerHead);
    }

    /** Returns whether a lookup of the response's key can still find this response. */
    public boolean isCurrent() {
        return store.isCurrent(handle());
    }

    /**
     * Returns the ID that identifies the object to the eviction policy. IDs are reused after their
     * objects are freed.
     */
    public int id() {
        return store.slab().id(handle());
    }

    /** Returns the object's sequence number, which, unlike its ID, is never reused. */
    public long sequence() {
        return store.slab().sequence(handle());
    }

    /** Returns the time when the object was written, in milliseconds since the Unix epoch. */
    public long storedAtMillis() {
        return store.slab().storedAtMillis(handle());
    }

    /** Returns the length of the stored body in bytes, without its compressed copies. */
    public long bodyLength() {
        return head.bodyLength(store.slab().bodyLength(handle()));
    }

    /** Returns the length of the smallest among the body and its copies other than deltas. */
    public long smallestWholeLength() {
        long smallest = bodyLength();
        for (int i = 0; i < head.copyCount(); i++) {
            if (head.dictionary(i) == DictionaryRules.NONE) {
                smallest = Math.min(smallest, head.copyLength(i));
            }
        }
        return smallest;
    }

    /**
     * Returns the length in bytes of the full response body, even if that body is stored separately
     * in {@link Slices}.
     */
    public long contentLength() {
        Slices slices = head().slices();
        return slices == null ? bodyLength() : slices.length();
    }

    /** Returns the CRC-32C that the body had when it was first stored. */
    public int checksum() {
        return head().copyCount() == 0 ? store.slab().checksum(handle) : head.copies().checksum();
    }

    /**
     * Copies the body, without its compressed copies, to a sink. This method may block on disk I/O.
     *
     * @throws IOException if the sink fails to accept the data
     */
    public void copyBody(ResponseStore.ByteSink sink) throws IOException {
        store.copyBody(handle(), sink);
    }

    /** Returns the bytes of the compressed copy with the given index. This method may block. */
    public byte[] readCopy(int index) {
        return store.read(handle(), head.copy(index));
    }

    /**
     * Returns a copy of at most the first {@code maxBytes} of the body, or null if they are not in
     * memory. This method never blocks.
     */
    public byte @Nullable [] startOfBodyIfLoaded(int maxBytes) {
        return store.startOfBodyIfLoaded(handle(), maxBytes);
    }

    /** Returns the cache key under which the response is stored. */
    public String cacheKey() {
        return StoredKey.cacheKey(store.slab().key(handle()));
    }

    /**
     * Returns the key for {@link ResponseStore#acquire}. Unlike the ID, it stays the same when the
     * response is revalidated or gets copies.
     */
    public byte[] slabKey() {
        return store.slab().key(handle());
    }

    /** Returns the hash of the {@link #slabKey}, without allocating. */
    public long keyHash() {
        return store.slab().keyHash(handle());
    }

    /**
     * Reads the entire response and returns whether it matches its checksums. A corrupt response is
     * removed. This method may block on disk I/O.
     */
    public boolean verify() {
        return store.verify(handle());
    }

    /**
     * Starts writing a new object with the same slab key, for {@link Variants#replaceBody}. The
     * caller must abort the writer after use.
     */
    public SlabWriter startReplacement(long expectedBytes) {
        return store.slab().writer(store.slab().key(handle()), expectedBytes);
    }

    /** Reports a hit to the eviction policy and updates the object's last access time. */
    public void recordHit() {
        store.served(handle());
    }

    /**
     * Tells the eviction policy that the object is still needed, even though it is not being sent.
     */
    public void recordUse() {
        store.touched(handle());
    }

    /** Hides the response from lookups and schedules its removal. This reference remains open. */
    public void discard() {
        store.discard(handle());
    }

    /** Releases the reference. */
    @Override
    public void close() {
        store.slab().release(takeHandle());
    }

    ResponseStore store() {
        return store;
    }

    /** Returns the handle, which is valid until this reference is closed. */
    long handle() {
        checkOpen();
        return handle;
    }

    /**
     * Closes this instance and transfers its reference to the caller. The caller must release the
     * returned handle.
     */
    long takeHandle() {
        checkOpen();
        isClosed = true;
        return handle;
    }

    private void checkOpen() {
        Check.invariant(!isClosed, "a reference was used after it was closed", handle);
    }
}
