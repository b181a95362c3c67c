package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.InvariantViolation;
import io.neurocache.slab.ObjectStore.Description;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The records that represent objects. Line 1 is in the file, in a slot of 128 bytes. Line 2 is in
 * anonymous memory, so that a hit never writes to the file: the kernel may delay such a write until
 * the disk is ready.
 *
 * <pre>
 * line 1, persistent                             line 2, of this run
 *   0 sequence                                     0 state {generation 24, discarded, kind 7, refs 32}
 *   8 key hash 96 | placement 32                   8 retired: chain of slots that commit released
 *  24 body length 40 | meta length 24             16 heir: handle of the object that owns the body
 *  32 stored-at millis 48 | key length 16         24 last access, s | verified at, s
 *  40 kept 1 | head slot / 16, 39 | extents 24    32 two words of the eviction policy
 *  48 CRC of the whole body 32 | of the head 32
 *  56 commit word: keyed hash of bytes 0 to 56
 *  88 last access as saved, s
 * </pre>
 *
 * <p>The commit word is written last and cleared first. A descriptor is valid exactly while the
 * word matches the line. The word is a keyed hash, so a body that looks like a descriptor cannot
 * forge it.
 *
 * <p>A <em>handle</em> is {volume, generation, id}. Every change of the reference count compares
 * the generation, so using a handle after its release raises {@link InvariantViolation}. Kinds:
 *
 * <pre>
 *   FREE -> WRITING    allocate           references = 1, the writer's
 *   WRITING -> LIVE    publish            one more reference, the index's
 *   LIVE -> UNLINKED   unlink             the caller drops the index's reference afterwards
 *   WRITING, UNLINKED -> FREE             the last reference was dropped
 * </pre>
 *
 * <p>A LIVE descriptor always has a reference; a release that would drop the last one is one too
 * many. Safe from any thread. Only the writer writes line 1, before LIVE; then it is immutable
 * until FREE, except for the commit word and the last access.
 */
record Descriptors(
        MappedMemory mappedMemory,
        MappedMemory tables,
        Geometry geometry,
        PageAllocator pages,
        SipHash commitHash,
        int volume) {
    static final int BYTES = 128;
    static final int LINE2_BYTES = 48;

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

    /** Returns where in the tables line 2 of the descriptor at an offset is. */
    long line2(long offset) {
        return geometry.descriptorStates + offset / BYTES * LINE2_BYTES;
    }

    /** Returns the offset of a handle's descriptor. Checks that the caller can hold a reference. */
    long offset(long handle) {
        long offset = offset(id(handle));
        checkedState(line2(offset) + STATE, handle);
        return offset;
    }

    /** Returns whether the id refers to a descriptor, which may be free. */
    boolean isDescriptor(int id) {
        int page = geometry.pageOf(offset(id));
        return id > 0
                && geometry.isDataPage(page)
                && pages.classOfPage(page) == SizeClasses.DESCRIPTOR;
    }

    /**
     * Makes an allocated slot a descriptor that only the caller references. {@code generation} can
     * be any counter.
     */
    long open(long offset, long generation) {
        if (head(offset) != 0) {
            writeHead(offset, 0);
        }
        touch(offset, 0);
        long state = resetLine2(offset, generation, WRITING);
        tables.putLongVolatile(line2(offset) + STATE, state);
        return handle(state, idAt(offset));
    }

    /** Clears what belongs to this run. Returns the state to write next, with one reference. */
    private long resetLine2(long offset, long generation, long kind) {
        tables.putLong(line2(offset) + RETIRED, 0);
        tables.putLong(line2(offset) + HEIR, Slab.NONE);
        verifiedAtSeconds(offset, 0);
        for (int i = 0; i < Slab.POLICY_WORDS; i++) {
            tables.putLong(line2(offset) + POLICY + 8L * i, 0);
        }
        return (generation & GENERATION_MASK) << GENERATION_SHIFT | kind << KIND_SHIFT | 1;
    }

    /** Retains a published object by its id; returns {@link Slab#NONE} if the id is not in use. */
    long tryRetainLive(int id) {
        long at = line2(offset(id)) + STATE;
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
        long at = line2(offset(id(handle))) + STATE;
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
     * Drops a reference. Returns whether it was the last one, so that the caller must free the
     * object.
     */
    boolean release(long handle) {
        long at = line2(offset(id(handle))) + STATE;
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

    /** Makes a written object LIVE and adds the index's reference. */
    void publish(long handle) {
        change(handle, WRITING, LIVE, 1);
    }

    /** Reverts {@link #publish} for an object that did not get into the index. */
    void withdraw(long handle) {
        mappedMemory.putLong(offset(handle) + COMMIT, 0);
        change(handle, LIVE, WRITING, -1);
    }

    /**
     * Unlinks an indexed object. The caller still holds the index's reference. An object with a
     * corrupt line 1 keeps a reference forever, because the slots it names may belong to others.
     */
    void unlink(long handle) {
        long offset = offset(handle);
        change(handle, LIVE, UNLINKED, isIntact(offset) ? 0 : 1);
        mappedMemory.putLong(offset + COMMIT, 0);
    }

    private void change(long handle, long from, long to, int references) {
        long at = line2(offset(id(handle))) + STATE;
        while (true) {
            long state = checkedState(at, handle);
            Check.invariant(kind(state) == from, "the object is in a different state", handle);
            if (tables.casLong(at, state, withKind(state, to) + references)) {
                return;
            }
        }
    }

    boolean isLive(long handle) {
        return kind(tables.getLongVolatile(line2(offset(handle)) + STATE)) == LIVE;
    }

    boolean markDiscarded(long handle) {
        return (tables.getAndSetBits(line2(offset(handle)) + STATE, DISCARDED) & DISCARDED) == 0;
    }

    boolean isDiscarded(long handle) {
        return (checkedState(line2(offset(id(handle))) + STATE, handle) & DISCARDED) != 0;
    }

    long references(long handle) {
        return tables.getLongVolatile(line2(offset(handle)) + STATE) & REFERENCES_MASK;
    }

    /**
     * Returns whether anything but the index references the descriptor, whose slot must be in use.
     */
    boolean isHeld(long offset) {
        long state = tables.getLongVolatile(line2(offset) + STATE);
        return (state & REFERENCES_MASK) > (kind(state) == LIVE ? 1 : 0);
    }

    private static long kind(long state) {
        return state >>> KIND_SHIFT & KIND_MASK;
    }

    private static long withKind(long state, long kind) {
        return (state & ~(KIND_MASK << KIND_SHIFT)) | (kind << KIND_SHIFT);
    }

    // Line 1. The following methods take the offset of a descriptor that the caller keeps alive.

    /** Writes the last access, and line 1 except for the sequence number and the commit word. */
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

    /** Returns the word that gives an object its head slot. A kept object is evicted last. */
    static long headWord(long head, int extents, boolean isKept) {
        return (isKept ? KEPT : 0) | head >>> HEAD_UNIT_SHIFT << 24 | extents;
    }

    void writeHead(long offset, long headWord) {
        mappedMemory.putLong(offset + HEAD, headWord);
    }

    boolean isKept(long offset) {
        return (mappedMemory.getLong(offset + HEAD) & KEPT) != 0;
    }

    /** Writes the commit word. From now on the object survives a crash. */
    void commit(long offset, long sequence) {
        byte[] words = mappedMemory.copyOut(offset, COMMIT);
        ByteBuffer.wrap(words).order(ByteOrder.LITTLE_ENDIAN).putLong(SEQUENCE, sequence);
        ByteBuffer line = MappedMemory.fields(COMMIT + Long.BYTES).put(words).putLong(code(words));
        mappedMemory.copyIn(line.rewind(), offset, line.limit());
    }

    /** Returns whether there is a commit word, valid or not. */
    boolean isCommitted(long offset) {
        return mappedMemory.getLong(offset + COMMIT) != 0;
    }

    /** Returns whether the commit word matches line 1. */
    boolean isIntact(long offset) {
        return mappedMemory.getLong(offset + COMMIT) == code(offset);
    }

    /**
     * Returns false if line 1 of a published object is corrupt. Unlinked objects have no commit
     * word.
     */
    boolean isLineIntact(long handle) {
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

    /** Returns the offset of the head slot; 0 if it is not allocated yet. */
    long head(long offset) {
        return (mappedMemory.getLong(offset + HEAD) & ~KEPT) >>> 24 << HEAD_UNIT_SHIFT;
    }

    /** Returns the number of body extents; 0 if the body is in the head slot. */
    int extents(long offset) {
        return (int) mappedMemory.getLong(offset + HEAD) & 0xff_ffff;
    }

    int headCrc(long offset) {
        return (int) mappedMemory.getLong(offset + CHECKSUMS);
    }

    int bodyCrc(long offset) {
        return (int) (mappedMemory.getLong(offset + CHECKSUMS) >>> 32);
    }

    // Line 2.

    long retired(long offset) {
        return tables.getLong(line2(offset) + RETIRED);
    }

    void retired(long offset, long firstSlot) {
        tables.putLongVolatile(line2(offset) + RETIRED, firstSlot);
    }

    /** Takes the whole chain; returns 0 if another thread was faster. */
    long takeRetired(long offset) {
        long first = tables.getLongVolatile(line2(offset) + RETIRED);
        return tables.casLong(line2(offset) + RETIRED, first, 0) ? first : 0;
    }

    /** Returns whether only the caller and the index hold references. */
    boolean isOnlyReader(long offset) {
        long state = tables.getLongVolatile(line2(offset) + STATE);
        return kind(state) == LIVE && (state & REFERENCES_MASK) == 2;
    }

    long heir(long offset) {
        return Math.max(Slab.NONE, tables.getLong(line2(offset) + HEIR));
    }

    /** Returns how many earlier versions may be alive. The word of the heir has it, negated. */
    long ancestors(long offset) {
        return Math.max(0, -tables.getLongVolatile(line2(offset) + HEIR));
    }

    void ancestors(long offset, long count) {
        tables.casLong(line2(offset) + HEIR, -ancestors(offset), -count);
    }

    void heir(long offset, long handle) {
        tables.putLongVolatile(line2(offset) + HEIR, handle);
    }

    int lastAccessSeconds(long offset) {
        return tables.getInt(line2(offset) + LAST_ACCESS);
    }

    /** Sets the last access for this run only. */
    void touch(long offset, int seconds) {
        tables.putInt(line2(offset) + LAST_ACCESS, seconds);
    }

    /** Sets the last access, also in the file. */
    void lastAccessSeconds(long offset, int seconds) {
        touch(offset, seconds);
        mappedMemory.putInt(offset + SAVED_ACCESS, seconds);
    }

    int verifiedAtSeconds(long offset) {
        return tables.getInt(line2(offset) + VERIFIED);
    }

    void verifiedAtSeconds(long offset, int seconds) {
        tables.putInt(line2(offset) + VERIFIED, seconds);
    }

    long policyWord(int id, int word) {
        return tables.getLongVolatile(policyAddress(id, word));
    }

    void policyWord(int id, int word, long value) {
        tables.putLongVolatile(policyAddress(id, word), value);
    }

    private long policyAddress(int id, int word) {
        Check.argument(word >= 0 && word < Slab.POLICY_WORDS, "no such policy word", word);
        Check.argument(isDescriptor(id), "no such id", id);
        return line2(offset(id)) + POLICY + 8L * word;
    }

    /** Recovery: initializes line 2 of a surviving object, which only the index references. */
    void revive(long offset, long generation) {
        touch(offset, mappedMemory.getInt(offset + SAVED_ACCESS));
        tables.putLong(line2(offset) + STATE, resetLine2(offset, generation, LIVE));
    }

    /** Recovery: clears an invalid descriptor. */
    void bury(long offset) {
        mappedMemory.putLong(offset + COMMIT, 0);
        tables.putLong(line2(offset) + STATE, FREE);
    }
}
