package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.InvariantViolation;
import io.neurocache.slab.ObjectStore.Description;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reads and writes descriptors, the fixed-size records that represent the objects in a {@link
 * Slab}. Each descriptor has two parts. The persistent part is stored in a 128-byte slot in the
 * file. The runtime part is kept in anonymous memory so that a cache hit never writes to the file,
 * because such a write could block until the disk is ready. In the following layout, offsets are in
 * bytes and widths are in bits:
 *
 * <pre>
 * persistent part                                runtime part
 *   0 sequence number                              0 state {generation 24, discarded, kind 7, refs 32}
 *   8 key hash 96 | placement 32                   8 retired: list of slots waiting to be freed
 *  24 body length 40 | metadata length 24         16 heir: handle of the object that took over the body
 *  32 stored-at millis 48 | key length 16         24 last access, verified at (both in seconds)
 *  40 kept 1 | head slot / 16, 39 | extents 24    32 two words for the eviction policy
 *  48 body CRC 32 | head slot CRC 32
 *  56 commit word: keyed hash of the first 56 bytes
 *  88 saved last access (in seconds)
 * </pre>
 *
 * <p>The commit word is written last when an object is stored, and cleared first when it is
 * removed. A descriptor is valid only while its commit word matches the preceding fields. Because
 * the word is a keyed hash, an attacker cannot craft a body that passes for a descriptor.
 *
 * <p>A <em>handle</em> combines a volume number, a generation and a descriptor ID. Every change to
 * the reference count checks the generation, so using a handle after its object has been freed
 * throws {@link InvariantViolation}. The kind field goes through these transitions:
 *
 * <pre>
 *   FREE -> WRITING    allocate           the writer holds the only reference
 *   WRITING -> LIVE    publish            a reference is added for the index
 *   LIVE -> UNLINKED   unlink             the caller then drops the index's reference
 *   WRITING, UNLINKED -> FREE             the last reference was dropped
 * </pre>
 *
 * <p>The index holds a reference to every LIVE descriptor, so an attempt to drop the last reference
 * in that state indicates a double release. This class is thread-safe. The persistent part is
 * written only by the object's writer, before the descriptor becomes LIVE. Apart from the commit
 * word and the last access time, it then remains unchanged until the descriptor is freed.
 */
record Descriptors(
        MappedMemory mappedMemory,
        MappedMemory tables,
        Geometry geometry,
        PageAllocator pages,
        SipHash commitHash,
        int volume) {
    static final int BYTES = 128;
    static final int RUNTIME_BYTES = 48;

    private static final int SEQUENCE = 0;
    private static final int HASH_LOW = 8;
    private static final int HASH_HIGH = 16;
    private static final int LENGTHS = 24;
    private static final int TIMES = 32;
    private static final int HEAD = 40;
    private static final int CHECKSUMS = 48;
    private static final int COMMIT = 56;
    private static final int SAVED_ACCESS = 88;
    private static final int STATE = 0;
    private static final int RETIRED = 8;
    private static final int HEIR = 16;
    private static final int LAST_ACCESS = 24;
    private static final int VERIFIED = 28;
    private static final int POLICY = 32;

    private static final int HEAD_UNIT_SHIFT = 4;
    private static final long KEPT = Long.MIN_VALUE;
    private static final long FREE = 0;
    private static final long WRITING = 1;
    private static final long LIVE = 2;
    private static final long UNLINKED = 3;
    private static final int KIND_SHIFT = 32;
    private static final long KIND_MASK = 0x7f;
    private static final long DISCARDED = 1L << 39;
    private static final int GENERATION_SHIFT = 40;
    private static final long GENERATION_MASK = (1L << 24) - 1;
    private static final long REFERENCES_MASK = 0xffff_ffffL;
    private static final long MAX_REFERENCES = 1L << 31;

    static int id(long handle) {
        return (int) handle;
    }

    private static long generationOfHandle(long handle) {
        return handle >>> 32 & GENERATION_MASK;
    }

    private long handle(long state, int id) {
        return (long) volume << Slab.VOLUME_SHIFT | state >>> GENERATION_SHIFT << 32 | id;
    }

    static long offset(int id) {
        return (long) id * BYTES;
    }

    static int idAt(long offset) {
        return (int) (offset / BYTES);
    }

    /**
     * Returns the memory offset of a descriptor's runtime part, given the descriptor's file offset.
     */
    long runtimeOffset(long offset) {
        return geometry.descriptorStates + offset / BYTES * RUNTIME_BYTES;
    }

    /**
     * Returns the file offset of a handle's descriptor, after checking that the handle is still
     * valid.
     */
    long offset(long handle) {
        long offset = offset(id(handle));
        checkedState(runtimeOffset(offset) + STATE, handle);
        return offset;
    }

    /**
     * Returns whether the ID refers to a descriptor slot, regardless of whether that slot is in
     * use.
     */
    boolean isDescriptor(int id) {
        int page = geometry.pageOf(offset(id));
        return id > 0
                && geometry.isDataPage(page)
                && pages.classOfPage(page) == SizeClasses.DESCRIPTOR;
    }

    /**
     * Initializes a newly allocated slot as a descriptor, and returns a handle that holds its only
     * reference.
     *
     * @param generation a counter value that distinguishes this use of the slot from earlier uses
     */
    long open(long offset, long generation) {
        if (head(offset) != 0) {
            writeHead(offset, 0);
        }
        touch(offset, 0);
        long state = resetRuntimePart(offset, generation, WRITING);
        tables.putLongVolatile(runtimeOffset(offset) + STATE, state);
        return handle(state, idAt(offset));
    }

    /**
     * Clears a descriptor's runtime part. Returns the state word that the caller should store next,
     * which has a reference count of 1.
     */
    private long resetRuntimePart(long offset, long generation, long kind) {
        tables.putLong(runtimeOffset(offset) + RETIRED, 0);
        tables.putLong(runtimeOffset(offset) + HEIR, Slab.NONE);
        verifiedAtSeconds(offset, 0);
        for (int i = 0; i < Slab.POLICY_WORDS; i++) {
            tables.putLong(runtimeOffset(offset) + POLICY + 8L * i, 0);
        }
        return (generation & GENERATION_MASK) << GENERATION_SHIFT | kind << KIND_SHIFT | 1;
    }

    /**
     * Retains the published object with the given ID and returns its handle, or returns {@link
     * Slab#NONE} if there is no such object.
     */
    long tryRetainLive(int id) {
        long at = runtimeOffset(offset(id)) + STATE;
        while (true) {
            long state = tables.getLongAcquire(at);
            long references = state & REFERENCES_MASK;
            if (kind(state) != LIVE || references == 0) {
                return Slab.NONE;
            }
            Check.invariant(references < MAX_REFERENCES, "too many references", references);
            if (tables.casLong(at, state, state + 1)) {
                return handle(state, id);
            }
        }
    }

    /** Adds a reference to an object that the caller already references. */
    void retain(long handle) {
        long at = runtimeOffset(offset(id(handle))) + STATE;
        while (true) {
            long state = checkedState(at, handle);
            Check.invariant(
                    (state & REFERENCES_MASK) < MAX_REFERENCES, "too many references", handle);
            if (tables.casLong(at, state, state + 1)) {
                return;
            }
        }
    }

    /**
     * Drops a reference. Returns true if it was the last reference, in which case the caller must
     * free the object.
     */
    boolean release(long handle) {
        long at = runtimeOffset(offset(id(handle))) + STATE;
        while (true) {
            long state = checkedState(at, handle);
            boolean last = (state & REFERENCES_MASK) == 1;
            Check.invariant(
                    !last || kind(state) != LIVE, "released more often than retained", handle);
            long next = last ? withKind(state, FREE) - 1 : state - 1;
            if (tables.casLong(at, state, next)) {
                return last;
            }
        }
    }

    private long checkedState(long at, long handle) {
        long state = tables.getLongAcquire(at);
        Check.invariant(
                state >>> GENERATION_SHIFT == generationOfHandle(handle)
                        && (state & REFERENCES_MASK) != 0,
                "handle used without a reference",
                handle);
        return state;
    }

    /** Marks a fully written object as LIVE and adds a reference on behalf of the index. */
    void publish(long handle) {
        change(handle, WRITING, LIVE, 1);
    }

    /** Reverts {@link #publish} for an object that could not be added to the index. */
    void withdraw(long handle) {
        mappedMemory.putLong(offset(handle) + COMMIT, 0);
        change(handle, LIVE, WRITING, -1);
    }

    /**
     * Marks a published object as UNLINKED and clears its commit word. The caller must drop the
     * index's reference afterward. If the descriptor is corrupt, an extra reference is added so
     * that the object is never freed, because the slots that the descriptor points to may belong to
     * other objects.
     */
    void unlink(long handle) {
        long offset = offset(handle);
        change(handle, LIVE, UNLINKED, isIntact(offset) ? 0 : 1);
        mappedMemory.putLong(offset + COMMIT, 0);
    }

    private void change(long handle, long from, long to, int references) {
        long at = runtimeOffset(offset(id(handle))) + STATE;
        while (true) {
            long state = checkedState(at, handle);
            Check.invariant(kind(state) == from, "the object is not in the expected state", handle);
            if (tables.casLong(at, state, withKind(state, to) + references)) {
                return;
            }
        }
    }

    boolean isLive(long handle) {
        return kind(tables.getLongVolatile(runtimeOffset(offset(handle)) + STATE)) == LIVE;
    }

    boolean markDiscarded(long handle) {
        return (tables.getAndSetBits(runtimeOffset(offset(handle)) + STATE, DISCARDED) & DISCARDED)
                == 0;
    }

    boolean isDiscarded(long handle) {
        return (checkedState(runtimeOffset(offset(id(handle))) + STATE, handle) & DISCARDED) != 0;
    }

    long references(long handle) {
        return tables.getLongVolatile(runtimeOffset(offset(handle)) + STATE) & REFERENCES_MASK;
    }

    /**
     * Returns whether anything other than the index holds a reference to the descriptor. The
     * descriptor's slot must be in use.
     */
    boolean isHeld(long offset) {
        long state = tables.getLongVolatile(runtimeOffset(offset) + STATE);
        return (state & REFERENCES_MASK) > (kind(state) == LIVE ? 1 : 0);
    }

    private static long kind(long state) {
        return state >>> KIND_SHIFT & KIND_MASK;
    }

    private static long withKind(long state, long kind) {
        return (state & ~(KIND_MASK << KIND_SHIFT)) | (kind << KIND_SHIFT);
    }

    // The following methods access the persistent part. They take the offset of a descriptor to
    // which the caller holds a reference.

    /**
     * Writes a descriptor's persistent fields, except for the sequence number and the commit word.
     */
    void describe(long offset, Description object, SipHash keyHash, int headCrc, long headWord) {
        byte[] key = object.key();
        ByteBuffer line = MappedMemory.fields(SAVED_ACCESS + Integer.BYTES);
        line.putLong(HASH_LOW, keyHash.low(key));
        line.putInt(HASH_HIGH, ObjectStore.placement(key));
        line.putInt(HASH_HIGH + Integer.BYTES, (int) keyHash.high(key));
        line.putLong(LENGTHS, object.bodyLength() << 24 | object.meta().length);
        line.putLong(TIMES, object.millis() << 16 | key.length);
        line.putInt(CHECKSUMS, headCrc).putInt(CHECKSUMS + Integer.BYTES, object.bodyCrc());
        line.putLong(HEAD, headWord).putInt(SAVED_ACCESS, lastAccessSeconds(offset));
        mappedMemory.copyIn(line, offset, line.limit());
    }

    /**
     * Packs the offset of an object's {@linkplain HeadSlots head slot}, its extent count and its
     * kept flag into one word. Objects with the kept flag are evicted last.
     */
    static long headWord(long head, int extents, boolean isKept) {
        return (isKept ? KEPT : 0) | head >>> HEAD_UNIT_SHIFT << 24 | extents;
    }

    void writeHead(long offset, long headWord) {
        mappedMemory.putLong(offset + HEAD, headWord);
    }

    boolean isKept(long offset) {
        return (mappedMemory.getLong(offset + HEAD) & KEPT) != 0;
    }

    /**
     * Writes the sequence number and the commit word. From then on, the object survives a process
     * crash.
     */
    void commit(long offset, long sequence) {
        byte[] words = mappedMemory.copyOut(offset, COMMIT);
        ByteBuffer.wrap(words).order(ByteOrder.LITTLE_ENDIAN).putLong(SEQUENCE, sequence);
        ByteBuffer line = MappedMemory.fields(COMMIT + Long.BYTES).put(words).putLong(code(words));
        mappedMemory.copyIn(line.rewind(), offset, line.limit());
    }

    /** Returns whether the commit word is set, without checking that it is valid. */
    boolean isCommitted(long offset) {
        return mappedMemory.getLong(offset + COMMIT) != 0;
    }

    /** Returns whether the commit word matches the persistent fields. */
    boolean isIntact(long offset) {
        return mappedMemory.getLong(offset + COMMIT) == code(offset);
    }

    /**
     * Returns false if the descriptor of a published object is corrupt. Unlinked objects always
     * pass, because they have no commit word to check.
     */
    boolean isPersistentPartIntact(long handle) {
        long offset = offset(handle);
        return mappedMemory.getLongAcquire(offset + COMMIT) == code(offset) || !isLive(handle);
    }

    private long code(long offset) {
        return code(mappedMemory.copyOut(offset, COMMIT));
    }

    private long code(byte[] words) {
        long code = commitHash.code(words);
        return code == 0 ? 1 : code;
    }

    long sequence(long offset) {
        return mappedMemory.getLong(offset + SEQUENCE);
    }

    long hashLow(long offset) {
        return mappedMemory.getLong(offset + HASH_LOW);
    }

    long hashHigh(long offset) {
        return mappedMemory.getLong(offset + HASH_HIGH);
    }

    long bodyLength(long offset) {
        return mappedMemory.getLong(offset + LENGTHS) >>> 24;
    }

    int metaLength(long offset) {
        return (int) mappedMemory.getLong(offset + LENGTHS) & 0xff_ffff;
    }

    int keyLength(long offset) {
        return (int) mappedMemory.getLong(offset + TIMES) & 0xffff;
    }

    long storedAtMillis(long offset) {
        return mappedMemory.getLong(offset + TIMES) >>> 16;
    }

    /** Returns the offset of the head slot, or 0 if it has not been allocated yet. */
    long head(long offset) {
        return (mappedMemory.getLong(offset + HEAD) & ~KEPT) >>> 24 << HEAD_UNIT_SHIFT;
    }

    /** Returns the number of body extents, or 0 if the body is stored in the head slot. */
    int extents(long offset) {
        return (int) mappedMemory.getLong(offset + HEAD) & 0xff_ffff;
    }

    int headCrc(long offset) {
        return (int) mappedMemory.getLong(offset + CHECKSUMS);
    }

    int bodyCrc(long offset) {
        return (int) (mappedMemory.getLong(offset + CHECKSUMS) >>> 32);
    }

    // The following methods access the runtime part.

    long retired(long offset) {
        return tables.getLong(runtimeOffset(offset) + RETIRED);
    }

    void retired(long offset, long firstSlot) {
        tables.putLongVolatile(runtimeOffset(offset) + RETIRED, firstSlot);
    }

    /**
     * Atomically detaches the list of retired slots and returns its first slot. Returns 0 if the
     * list is empty or another thread took it first.
     */
    long takeRetired(long offset) {
        long first = tables.getLongVolatile(runtimeOffset(offset) + RETIRED);
        return tables.casLong(runtimeOffset(offset) + RETIRED, first, 0) ? first : 0;
    }

    /** Returns whether only the caller and the index hold references. */
    boolean isOnlyReader(long offset) {
        long state = tables.getLongVolatile(runtimeOffset(offset) + STATE);
        return kind(state) == LIVE && (state & REFERENCES_MASK) == 2;
    }

    long heir(long offset) {
        return Math.max(Slab.NONE, tables.getLong(runtimeOffset(offset) + HEIR));
    }

    /**
     * Returns the number of earlier versions of the object that may still be referenced. The count
     * is stored as a negative number in the heir field.
     */
    long ancestors(long offset) {
        return Math.max(0, -tables.getLongVolatile(runtimeOffset(offset) + HEIR));
    }

    void ancestors(long offset, long count) {
        tables.casLong(runtimeOffset(offset) + HEIR, -ancestors(offset), -count);
    }

    void heir(long offset, long handle) {
        tables.putLongVolatile(runtimeOffset(offset) + HEIR, handle);
    }

    int lastAccessSeconds(long offset) {
        return tables.getInt(runtimeOffset(offset) + LAST_ACCESS);
    }

    /** Sets the last access time in memory only. */
    void touch(long offset, int seconds) {
        tables.putInt(runtimeOffset(offset) + LAST_ACCESS, seconds);
    }

    /** Sets the last access time both in memory and in the file. */
    void lastAccessSeconds(long offset, int seconds) {
        touch(offset, seconds);
        mappedMemory.putInt(offset + SAVED_ACCESS, seconds);
    }

    int verifiedAtSeconds(long offset) {
        return tables.getInt(runtimeOffset(offset) + VERIFIED);
    }

    void verifiedAtSeconds(long offset, int seconds) {
        tables.putInt(runtimeOffset(offset) + VERIFIED, seconds);
    }

    long policyWord(int id, int word) {
        return tables.getLongVolatile(policyAddress(id, word));
    }

    void policyWord(int id, int word, long value) {
        tables.putLongVolatile(policyAddress(id, word), value);
    }

    private long policyAddress(int id, int word) {
        Check.argument(
                word >= 0 && word < Slab.POLICY_WORDS,
                "the policy word index is out of range",
                word);
        Check.argument(isDescriptor(id), "no such id", id);
        return runtimeOffset(offset(id)) + POLICY + 8L * word;
    }

    /**
     * Initializes the runtime part of a recovered object, so that the index holds its only
     * reference.
     */
    void initRecovered(long offset, long generation) {
        touch(offset, mappedMemory.getInt(offset + SAVED_ACCESS));
        tables.putLong(runtimeOffset(offset) + STATE, resetRuntimePart(offset, generation, LIVE));
    }

    /** Clears a descriptor that recovery has rejected. */
    void invalidate(long offset) {
        mappedMemory.putLong(offset + COMMIT, 0);
        tables.putLong(runtimeOffset(offset) + STATE, FREE);
    }
}
