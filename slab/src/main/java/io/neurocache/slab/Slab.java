package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.InvariantViolation;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * A memory-mapped arena of objects that survive the process.
 *
 * <p>An object is accessed through a <em>handle</em>, a long that represents one reference. While
 * the caller holds it, the object's bytes are not moved, changed or reused, whatever happens to the
 * key. The caller must call {@link #release} exactly once. Using a handle without a reference
 * raises {@link InvariantViolation}. The {@linkplain #id id} of an object is a positive int, unique
 * among the objects that are in the slab at the same time.
 *
 * <p>Safe from any thread, without locks for readers. {@link #acquire}, {@link #retain}, {@link
 * #release} of all but the last reference, and the accessors do not allocate unless noted. They
 * cost a few cache misses.
 */
public final class Slab implements AutoCloseable {
    /** The handle that refers to no object. */
    public static final long NONE = 0;

    /** The number of longs per object that the eviction policy can use. */
    public static final int POLICY_WORDS = 2;

    /** The maximum length of a key in bytes. */
    public static final int MAX_KEY_BYTES = 0xffff;

    /** The maximum length of the meta bytes, unless {@link #maxHeadBytes} is lower. */
    public static final int MAX_META_BYTES = 0xff_ffff;

    /** The number of {@linkplain #mark marks}. */
    public static final int MARKS = 8;

    /** What a head needs besides key and meta bytes, with a table of a few extents. */
    private static final int HEAD_RESERVE_BYTES = 256;

    private static final int EPOCH_SHIFT = 40;

    private final SlabFile file;
    private final ObjectStore store;
    private final EvictingAllocator space;
    private final Replacement replacement;
    private final RecoveryReport recovery;
    private final InstantSource clock;
    private final Consumer<MemorySegment> sync;
    private final long verifyIntervalSeconds;
    private final long epoch;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Slab(SlabFile file, SlabFile.Mapped open, SlabConfig config, Reclaimer reclaimer) {
        this.file = file;
        this.store = open.store();
        this.clock = config.clock();
        this.sync = config.sync();
        this.verifyIntervalSeconds = config.verifyInterval().toSeconds();
        this.space = new EvictingAllocator(this, store, reclaimer);
        this.replacement = new Replacement(store, space);
        boolean clean = Superblock.wasClean(store.mappedMemory, store.stateHash);
        Recovery found = new Recovery(store);
        RecoveryReport report = found.run(clean);
        boolean kept = open.report().outcome() == RecoveryReport.Outcome.RECOVERED;
        this.recovery = kept ? report : open.report();
        long epochOfObjects = found.highestSequence() >>> EPOCH_SHIFT;
        this.epoch = Superblock.nextEpoch(store.mappedMemory, store.stateHash, epochOfObjects);
        store.startSequence(epoch << EPOCH_SHIFT);
        Superblock.writeState(store.mappedMemory, store.stateHash, epoch, false);
    }

    /**
     * Opens or creates a slab and recovers its objects.
     *
     * <p>All disk blocks of the file are allocated now. A file with a different size or a damaged
     * superblock is recreated, which {@link #recovery} reports.
     *
     * @param reclaimer evicts objects when the slab is full
     * @throws SlabException if the file is in use, is not a slab file, has another format version,
     *     cannot be read and written, or does not fit on the disk
     * @throws IOException if the system fails in another way
     */
    public static Slab open(SlabConfig config, Reclaimer reclaimer) throws IOException {
        return open(config, reclaimer, MappedMemory::new);
    }

    /**
     * Checks a file, if it exists, without changing it.
     *
     * @throws SlabException if it is a slab in another format
     */
    public static void checkFormat(Path file) throws IOException {
        if (Files.isRegularFile(file) && Files.isReadable(file)) {
            try (FileChannel channel = FileChannel.open(file)) {
                ByteBuffer start = ByteBuffer.allocate(2 * Long.BYTES);
                channel.read(start, 0);
                Superblock.checkVersion(file, start.order(ByteOrder.LITTLE_ENDIAN));
            }
        }
    }

    /** Like {@link #open(SlabConfig, Reclaimer)}, with a memory that tests can observe. */
    static Slab open(
            SlabConfig config, Reclaimer reclaimer, Function<MemorySegment, MappedMemory> memoryOf)
            throws IOException {
        return open(SlabFile.open(config.file()), config, reclaimer, memoryOf);
    }

    /**
     * Creates an empty slab that ends with the process, for simulations. It takes no disk space,
     * and memory only where it is written, see {@link SlabWriter#skip}.
     */
    public static Slab temporary(long sizeBytes, Reclaimer reclaimer) throws IOException {
        SlabFile file = SlabFile.temporary();
        return open(file, SlabConfig.of(file.path(), sizeBytes), reclaimer, MappedMemory::new);
    }

    private static Slab open(
            SlabFile file,
            SlabConfig config,
            Reclaimer reclaimer,
            Function<MemorySegment, MappedMemory> memoryOf)
            throws IOException {
        Geometry geometry = Geometry.of(config.sizeBytes());
        Slab slab = null;
        try {
            slab = new Slab(file, file.map(geometry, memoryOf), config, reclaimer);
            return slab;
        } finally {
            if (slab == null) {
                file.close();
            }
        }
    }

    /** Returns the result of opening the slab. */
    public RecoveryReport recovery() {
        return recovery;
    }

    /** Adds a listener. Use {@link #forEach} for objects that already exist. */
    public void addListener(ObjectListener listener) {
        store.addListener(listener);
    }

    /** Adds a listener for future changes. */
    public void addKeyListener(KeyListener listener) {
        store.addKeyListener(listener);
    }

    /**
     * Finds and retains the current object of a key.
     *
     * @return its handle, or {@link #NONE}
     */
    public long acquire(byte[] key) {
        return store.acquire(key);
    }

    /** Adds a reference to an object that the caller already references. */
    public void retain(long handle) {
        store.descriptors.retain(handle);
    }

    /** Drops a reference. The object's slots are freed with the last one. */
    public void release(long handle) {
        store.release(handle);
    }

    /** Retains an object by its id; returns {@link #NONE} if it is not in the index. */
    public long acquireById(int id) {
        return store.descriptors.isDescriptor(id) ? store.descriptors.tryRetainLive(id) : NONE;
    }

    public int id(long handle) {
        return Descriptors.id(handle);
    }

    /**
     * Returns the sequence number of the object. It increases with every commit in this slab, also
     * across restarts.
     */
    public long sequence(long handle) {
        return store.descriptors.sequence(at(handle));
    }

    /** Returns the length of the body in bytes. */
    public long bodyLength(long handle) {
        return store.descriptors.bodyLength(at(handle));
    }

    /** Returns a copy of the key. */
    public byte[] key(long handle) {
        return store.headSlots.key(at(handle));
    }

    /** Returns the mapped meta bytes, valid while the reference is held. Allocates. */
    public MemorySegment meta(long handle) {
        long descriptor = at(handle);
        return store.mappedMemory
                .segment()
                .asSlice(
                        store.headSlots.metaOffset(descriptor),
                        store.descriptors.metaLength(descriptor))
                .asReadOnly();
    }

    /** Returns the file offset of the meta bytes. */
    public long metaOffset(long handle) {
        return store.headSlots.metaOffset(at(handle));
    }

    /**
     * Returns whether the body directly follows the meta bytes, so that one buffer can hold both.
     */
    public boolean isInline(long handle) {
        return store.descriptors.extents(at(handle)) == 0;
    }

    /** Returns the number of extents of the body, at least 1. An inline or empty body has one. */
    public int extentCount(long handle) {
        return store.headSlots.runs(at(handle));
    }

    /** Returns the file offset of an extent. */
    public long extentOffset(long handle, int i) {
        return store.headSlots.runOffset(checked(handle, i), i);
    }

    /** Returns the length of an extent in bytes. */
    public int extentLength(long handle, int i) {
        return store.headSlots.runLength(checked(handle, i), i);
    }

    private long checked(long handle, int i) {
        long descriptor = at(handle);
        Check.argument(i >= 0 && i < store.headSlots.runs(descriptor), "no such extent", i);
        return descriptor;
    }

    /**
     * Returns a direct buffer on the mapping, valid while the caller holds the reference that the
     * offset belongs to. It must not be written to. Allocates the buffer.
     *
     * @param length at most 512 MiB; an extent has at most 4 MiB
     */
    public ByteBuffer buffer(long offset, int length) {
        return store.mappedMemory.buffer(offset, length);
    }

    /** Returns the CRC-32C that the body had when it was written. Does not read the body. */
    public int checksum(long handle) {
        return store.descriptors.bodyCrc(at(handle));
    }

    /**
     * Returns whether the object was written or verified since the slab was opened. Any other may
     * have been torn by a power loss.
     */
    public boolean isVerified(long handle) {
        return store.descriptors.verifiedAtSeconds(at(handle)) != 0;
    }

    /**
     * Returns whether the checksums have not been verified since the start, or not within the
     * interval.
     */
    public boolean needsVerification(long handle) {
        int verified = store.descriptors.verifiedAtSeconds(at(handle));
        long age = (long) nowSeconds() - verified;
        return verified == 0 || age < 0 || age > verifyIntervalSeconds;
    }

    /**
     * Reads the whole object and verifies its checksums. Takes time proportional to the length of
     * the body.
     *
     * @return false if the object is corrupt. It has then been removed and must not be served
     */
    public boolean verify(long handle) {
        for (int i = 0; i == 0 || i < extentCount(handle); i++) {
            if (!verifyExtent(handle, i)) {
                return false;
            }
        }
        markVerified(handle);
        return true;
    }

    /** Does the same for the head and one extent, which has at most 4 MiB. */
    public boolean verifyExtent(long handle, int i) {
        boolean isIntact =
                store.isDescriptionIntact(handle)
                        && store.headSlots.isRunIntact(checked(handle, i), i);
        if (!isIntact) {
            store.remove(handle);
        }
        return isIntact;
    }

    /** Records that {@link #verifyExtent} has accepted every extent of the object. */
    public void markVerified(long handle) {
        store.descriptors.verifiedAtSeconds(at(handle), nowSeconds());
        store.repairOwners(handle);
    }

    /**
     * Returns whether others should be evicted first: its writer called {@link SlabWriter#keep},
     * and such objects fill at most half of the slab. The mark survives restarts and new meta
     * bytes.
     */
    public boolean isSpared(long handle) {
        return store.isSpared(handle);
    }

    /** Returns when the object was written, in milliseconds since the epoch. */
    public long storedAtMillis(long handle) {
        return store.descriptors.storedAtMillis(at(handle));
    }

    /**
     * Returns when {@link #touch} was last called, or when the object was written, in seconds since
     * the epoch; 0 for a {@linkplain #stage staged} object.
     */
    public int lastAccessSeconds(long handle) {
        return store.descriptors.lastAccessSeconds(at(handle));
    }

    /** Sets the last access to now. It survives restarts. */
    public void touch(long handle) {
        long descriptor = at(handle);
        int now = nowSeconds();
        if (store.descriptors.lastAccessSeconds(descriptor) != now) {
            store.descriptors.lastAccessSeconds(descriptor, now);
        }
    }

    /** Returns a word of the eviction policy; 0 for a new or recovered object. */
    public long policyWord(int id, int word) {
        return store.descriptors.policyWord(id, word);
    }

    /**
     * Sets a word of the eviction policy. The id must be between {@code added} and {@code removed}.
     */
    public void policyWord(int id, int word, long value) {
        store.descriptors.policyWord(id, word, value);
    }

    /** Removes the current object of a key; returns false if it is absent. */
    public boolean remove(byte[] key) {
        return store.remove(key);
    }

    /**
     * Removes an object if it is still the current one of its key. Keeps the caller's reference.
     */
    public boolean remove(long handle) {
        return store.remove(handle);
    }

    /** Removes the object with this id; returns false if it is not in the index. */
    public boolean removeById(int id) {
        long handle = acquireById(id);
        if (handle == NONE) {
            return false;
        }
        try {
            return remove(handle);
        } finally {
            release(handle);
        }
    }

    /**
     * Starts to write an object whose meta bytes are passed to commit.
     *
     * @param key 1 to {@link #MAX_KEY_BYTES} bytes
     * @param expectedBodyLength the probable length, which avoids copies, or -1
     */
    public SlabWriter writer(byte[] key, long expectedBodyLength) {
        return new SlabWriter(store, space, key, null, expectedBodyLength, clock.millis());
    }

    /**
     * Starts to write an object with known meta bytes and exact body length. Small objects are then
     * not copied.
     */
    public SlabWriter writer(byte[] key, byte[] meta, long bodyLength) {
        Check.argument(bodyLength >= 0, "body length", bodyLength);
        return new SlabWriter(store, space, key, meta, bodyLength, clock.millis());
    }

    /**
     * Marks a referenced object as staged: until it is touched, its last access is 0, also after a
     * restart.
     */
    public void stage(long handle) {
        store.descriptors.lastAccessSeconds(at(handle), 0);
    }

    /**
     * Replaces the meta bytes of a current object. This creates a new object that takes over the
     * body. Readers of the old object keep its head and the body.
     *
     * @return the new object, which the caller must release as well as the old one; {@link #NONE}
     *     if the old one is no longer current or the slab is full
     */
    public long replaceMeta(long handle, byte[] meta) {
        return replacement.replace(handle, null, meta.clone(), clock.millis());
    }

    /**
     * Moves a current object to another key with other meta bytes, and replaces the object there.
     * This creates a new object that takes over the body. Readers find the object under exactly one
     * of the keys. A crash in between leaves it under one of them or both, and may already have
     * removed the object that was to be replaced.
     *
     * @param key 1 to {@link #MAX_KEY_BYTES} bytes
     * @return as for {@link #replaceMeta}
     */
    public long rename(long handle, byte[] key, byte[] meta) {
        Check.argument(key.length > 0 && key.length <= MAX_KEY_BYTES, "key length", key.length);
        return replacement.replace(handle, key.clone(), meta.clone(), clock.millis());
    }

    /**
     * Visits all objects, each with a temporary reference. Objects added or removed in the meantime
     * may be included.
     */
    public void forEach(LongConsumer visitor) {
        store.visit(1, Integer.MAX_VALUE, visitor);
    }

    /**
     * Visits some objects in the order of their ids, each with a temporary reference. Starting with
     * 1 and repeating until the result is 0 visits every object that exists all the time.
     *
     * @param from the lowest id, at least 1
     * @param count the maximum number of objects, at least 1
     * @return the id to continue with, or 0 at the end
     */
    public int visit(int from, int count, LongConsumer visitor) {
        Check.argument(from >= 1, "an id must be at least 1", from);
        Check.argument(count >= 1, "the number of objects must be at least 1", count);
        return store.visit(from, count, visitor);
    }

    /**
     * Returns a hash of a key, which stays the same as long as the file exists. Without the file,
     * an attacker cannot know which keys have the same hash.
     */
    public long keyHash(byte[] key) {
        return store.hash.low(key);
    }

    /** Returns the hash of a referenced object's key, see {@link #keyHash(byte[])}. */
    public long keyHash(long handle) {
        return store.descriptors.hashLow(at(handle));
    }

    /** Returns the size of an object's slots in bytes, including its descriptor. */
    public long slotBytes(long handle) {
        return store.headSlots.slotBytes(at(handle));
    }

    /** Returns the maximum length of a body: a quarter of the slab. */
    public long maxBodyBytes() {
        return store.geometry.maxBodyBytes();
    }

    /** Returns the maximum length of key and meta bytes together, for a body with few extents. */
    public int maxHeadBytes() {
        return store.geometry.pageBytes - HEAD_RESERVE_BYTES;
    }

    /** Returns how full the slab is. Reads the page table. */
    public SlabStats stats() {
        return SlabStats.of(store);
    }

    /**
     * Returns a map of the slab's pages. Reads the page table.
     *
     * @param maxCells the maximum number of cells, at least 1
     */
    public SlabMap map(int maxCells) {
        return SlabMap.of(store, maxCells);
    }

    /**
     * Returns the number of objects that are referenced now, including those being written; 0 if
     * nothing is being read or written. Reads all descriptors.
     */
    public int heldObjects() {
        return store.heldObjects();
    }

    /** Returns a number that the user keeps in the superblock; 0 if it is not set or damaged. */
    public long mark(int number) {
        return Superblock.mark(store.mappedMemory, number);
    }

    /** Sets a mark. Each mark is confined to one thread at a time. */
    public void setMark(int number, long value) {
        Superblock.setMark(store.mappedMemory, number, value);
    }

    /** Writes the marks to disk. Blocks. */
    public void forceMarks() {
        sync.accept(store.mappedMemory.segment().asSlice(0, Geometry.SUPERBLOCK_BYTES));
    }

    /** Writes all changed pages to disk, so that they survive a power loss. Blocks. */
    public void force() {
        sync.accept(store.mappedMemory.segment());
    }

    /**
     * Syncs everything to disk, marks the file as closed properly and unmaps it.
     *
     * <p>The slab must no longer be in use. Java code that still uses it gets an {@link
     * IllegalStateException}; native code that still reads a {@link #buffer} would crash.
     *
     * @throws IllegalStateException while a channel reads or writes a buffer of the mapping. The
     *     slab is then still open, and close can be called again
     */
    @Override
    public void close() throws IOException {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        force();
        Superblock.writeState(store.mappedMemory, store.stateHash, epoch, true);
        force();
        try {
            file.close();
        } catch (IllegalStateException e) {
            Superblock.writeState(store.mappedMemory, store.stateHash, epoch, false);
            closed.set(false);
            throw e;
        }
    }

    /** Leaves the file as if the process had been killed, for tests. */
    void abandon() throws IOException {
        if (closed.compareAndSet(false, true)) {
            file.close();
        }
    }

    /** Returns the object store, for tests in this package. */
    ObjectStore store() {
        return store;
    }

    private long at(long handle) {
        return store.descriptors.offset(handle);
    }

    private int nowSeconds() {
        return (int) (clock.millis() / 1000);
    }
}
