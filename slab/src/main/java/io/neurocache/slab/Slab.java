package io.neurocache.slab;

import io.neurocache.base.Check;
import io.neurocache.base.Hashes;
import io.neurocache.base.InvariantViolation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A memory-mapped arena of objects that survive the process.
 *
 * <p>An object is accessed through a <em>handle</em>, a long that represents one reference. While
 * the caller holds it, the object's bytes are not moved, changed or reused, whatever happens to the
 * key. The caller must call {@link #release} exactly once. Using a handle without a reference
 * raises {@link InvariantViolation}. The {@linkplain #id id} of an object is a positive int, unique
 * among the objects that are in the slab at the same time.
 *
 * <p>It spans one or more {@link Volume}s. Each key belongs to one of those that work, chosen by
 * rendezvous hashing of its bytes before the first 0; {@link #rename} and {@link
 * SlabWriter#commit(byte[], byte[])} must keep these. Handles, ids and offsets name their volume.
 *
 * <p>Any access may wait for a disk. A thread that must not wait uses {@link #tryAcquire} and
 * {@link #isLoaded(long, int)}, and leaves the rest, and every change, to other threads.
 *
 * <p>Safe from any thread, without locks for readers. {@link #acquire}, {@link #retain}, {@link
 * #release} of all but the last reference, and the accessors do not allocate unless noted. They
 * cost a few cache misses.
 */
public final class Slab implements AutoCloseable {
    /** The handle that refers to no object. */
    public static final long NONE = 0;

    /** The result of {@link #tryAcquire} for an object that is not in memory. */
    public static final long COLD = -1;

    /** A body up to this length is loaded together with its head. */
    public static final int SMALL_BODY_BYTES = 512 << 10;

    /** The number of longs per object that the eviction policy can use. */
    public static final int POLICY_WORDS = 2;

    public static final int MAX_KEY_BYTES = 0xffff;

    /** The maximum length of the meta bytes, unless {@link #maxHeadBytes} is lower. */
    public static final int MAX_META_BYTES = 0xff_ffff;

    /** Where a handle, an offset or a sequence number has the number of its volume. */
    static final int VOLUME_SHIFT = 58;

    /** What a head needs besides key and meta bytes, with a table of a few extents. */
    private static final int HEAD_RESERVE_BYTES = 256;

    private static final long OFFSET_MASK = (1L << VOLUME_SHIFT) - 1;
    private static final int ID_MASK = (1 << Geometry.ID_BITS) - 1;

    private final Volume[] volumes;
    private final Map<Path, String> unopened = new LinkedHashMap<>();
    private final SlabConfig config;
    private final Function<MemorySegment, MappedMemory> memoryOf;
    private final InstantSource clock;
    private final long verifyIntervalSeconds;
    private final int openedSeconds;
    private final long maxBodyBytes;
    private final int maxHeadBytes;
    private volatile LongConsumer removeDamaged = this::remove;

    private interface Opener {
        SlabFile open(Path file) throws IOException;
    }

    private Slab(
            SlabConfig config,
            Reclaimer reclaimer,
            Function<MemorySegment, MappedMemory> memoryOf,
            Opener opener)
            throws IOException {
        this.config = config;
        this.memoryOf = memoryOf;
        this.clock = config.clock();
        this.openedSeconds = nowSeconds();
        this.verifyIntervalSeconds = config.verifyInterval().toSeconds();
        List<Volume> opened = new ArrayList<>();
        for (SlabConfig.Disk disk : config.disks()) {
            try {
                opened.add(open(opener.open(disk.file()), disk, opened.size(), reclaimer));
            } catch (IOException e) {
                unopened.put(disk.file(), DiskAccess.reason(e));
                if (opened.isEmpty() && disk.equals(config.disks().getLast())) {
                    throw e;
                }
            }
        }
        this.volumes = opened.toArray(Volume[]::new);
        List<Geometry> layouts = opened.stream().map(each -> each.store.geometry).toList();
        this.maxBodyBytes = layouts.stream().mapToLong(Geometry::maxBodyBytes).min().orElseThrow();
        this.maxHeadBytes =
                layouts.stream().mapToInt(each -> each.pageBytes).min().orElseThrow()
                        - HEAD_RESERVE_BYTES;
        if (volumes.length > 1) {
            opened.forEach(this::removeStrays);
        }
    }

    private Volume open(SlabFile file, SlabConfig.Disk disk, int number, Reclaimer reclaimer)
            throws IOException {
        Volume volume = null;
        try {
            volume = new Volume(file, file.map(disk, number, config, memoryOf), this, reclaimer);
            return volume;
        } catch (InternalError | UncheckedIOException e) {
            throw new SlabException(
                    "cannot read or write " + file.path() + ": I/O error or disk full",
                    new IOException(e));
        } finally {
            if (volume == null) {
                file.close();
            }
        }
    }

    /**
     * Removes the objects whose keys now belong to another volume. They would miss the removals of
     * their keys, and be found again when that volume fails.
     */
    private void removeStrays(Volume volume) {
        volume.forEach(handle -> {
            if (!volume.equals(volumeFor((int) volume.store.descriptors.hashHigh(at(handle))))) {
                remove(handle);
            }
        });
    }

    /**
     * Opens or creates a slab and recovers its objects.
     *
     * <p>A file with another size is resized. One with a damaged superblock is recreated, which
     * {@link #recovery} reports. One that cannot be opened is among the {@link #failures}.
     *
     * @param reclaimer evicts objects when the slab is full
     * @throws SlabException if each file is in use, is not a slab file, has another format version,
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
                ByteBuffer start = MappedMemory.fields(2 * Long.BYTES);
                channel.read(start, 0);
                Superblock.checkVersion(file, start);
            }
        }
    }

    /** Like {@link #open(SlabConfig, Reclaimer)}, with a memory that tests can observe. */
    static Slab open(
            SlabConfig config, Reclaimer reclaimer, Function<MemorySegment, MappedMemory> memoryOf)
            throws IOException {
        Path directory = config.home().toAbsolutePath().getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            Files.createDirectories(directory);
        }
        return new Slab(config, reclaimer, memoryOf, SlabFile::open);
    }

    /**
     * Creates an empty slab that ends with the process, for simulations. It takes no disk space,
     * and memory only where it is written, see {@link SlabWriter#skip}.
     */
    public static Slab temporary(long sizeBytes, Reclaimer reclaimer) throws IOException {
        SlabFile file = SlabFile.temporary();
        SlabConfig config = SlabConfig.of(file.path(), sizeBytes);
        return new Slab(config, reclaimer, MappedMemory::new, _ -> file);
    }

    public RecoveryReport recovery() {
        return Arrays.stream(volumes)
                .map(each -> each.recovery)
                .reduce(RecoveryReport::plus)
                .orElseThrow();
    }

    /** Returns the volumes that were opened, including those that have failed since. */
    public List<Volume> volumes() {
        return List.of(volumes);
    }

    /** Returns the files that could not be opened or have failed, with the reason. */
    public Map<Path, String> failures() {
        Map<Path, String> failures = new LinkedHashMap<>(unopened);
        for (Volume volume : volumes) {
            String reason = volume.failure();
            if (reason != null) {
                failures.put(volume.path(), reason);
            }
        }
        return failures;
    }

    /** Returns the volume of a key. It is a failed one only if all have failed. */
    public Volume volumeFor(byte[] key) {
        return volumes.length == 1 ? volumes[0] : volumeFor(ObjectStore.placement(key));
    }

    private Volume volumeFor(int placement) {
        Volume best = volumes[0];
        double highest = -1;
        for (Volume volume : volumes) {
            double rank = volume.disk.isFailed() ? -1 : volume.rank(placement);
            if (rank > highest) {
                best = volume;
                highest = rank;
            }
        }
        return best;
    }

    /** Returns the volume of a handle or an offset. */
    public Volume volumeOf(long handle) {
        return volumes[(int) (handle >>> VOLUME_SHIFT)];
    }

    ObjectStore store(long handle) {
        return volumeOf(handle).store;
    }

    /** Returns the volume of an id; null if that has failed or does not exist. */
    private @Nullable Volume volumeOfId(int id) {
        int number = id >>> Geometry.ID_BITS;
        return number < volumes.length && !volumes[number].disk.isFailed() ? volumes[number] : null;
    }

    private Stream<Volume> working() {
        return Arrays.stream(volumes).filter(each -> !each.disk.isFailed());
    }

    /** Adds a listener. Use {@link #forEach} for objects that already exist. */
    public void addListener(ObjectListener listener) {
        volumes().forEach(each -> each.store.listeners.add(listener));
    }

    /** Adds a listener for future changes. */
    public void addKeyListener(KeyListener listener) {
        volumes().forEach(each -> each.store.keyListeners.add(listener));
    }

    /**
     * Finds and retains the current object of a key.
     *
     * @return its handle, or {@link #NONE}
     */
    public long acquire(byte[] key) {
        Volume volume = volumeFor(key);
        return acquire(volume, key, volume.loadHead);
    }

    /**
     * Does the same without waiting for a disk: returns {@link #COLD} unless the head is in memory,
     * and the body if it has at most {@link #SMALL_BODY_BYTES}. Then call {@link #load(byte[])}.
     */
    public long tryAcquire(byte[] key) {
        Volume volume = volumeFor(key);
        return acquire(volume, key, volume.isLoaded);
    }

    /** Does the same, but reads what {@link #tryAcquire} needs. */
    public long load(byte[] key) {
        Volume volume = volumeFor(key);
        return acquire(volume, key, volume::loadObject);
    }

    private static long acquire(Volume volume, byte[] key, IntPredicate isLoaded) {
        try {
            long handle = volume.disk.isFailed() ? NONE : volume.store.acquire(key, isLoaded);
            // A read that fails leaves the object cold.
            return volume.disk.isFailed() ? NONE : handle;
        } catch (InternalError e) {
            volume.disk.fail(e);
            return NONE;
        }
    }

    /** Returns whether the head of the object with an id is in memory. Never waits. */
    public boolean isHeadLoaded(int id) {
        Volume volume = volumeOfId(id);
        return volume == null || volume.isHeadLoaded(id & ID_MASK);
    }

    /** Reads the head of the object with an id. If that fails, so does its volume. */
    public void loadHead(int id) {
        Volume volume = volumeOfId(id);
        var _ = volume != null && volume.loadHead.test(id & ID_MASK);
    }

    /** Returns whether a range of an extent is in memory. Never waits. */
    public boolean isLoaded(long offset, int length) {
        DiskAccess disk = volumeOf(offset).disk;
        long name = nameOf(offset, length);
        if (!disk.isTrusted(name)) {
            if (!disk.isLoaded(offset & OFFSET_MASK, length)) {
                return false;
            }
            disk.trust(name);
        }
        return true;
    }

    /** Reads a range of an extent. If that fails, so does its volume. */
    public void load(long offset, int length) {
        DiskAccess disk = volumeOf(offset).disk;
        if (disk.load(offset & OFFSET_MASK, length)) {
            disk.trust(nameOf(offset, length));
        }
    }

    private static long nameOf(long offset, int length) {
        return Hashes.mix(offset) + length;
    }

    /** Returns whether the volume of an object has failed, so that its bytes must not be read. */
    public boolean isLost(long handle) {
        return volumeOf(handle).disk.isFailed();
    }

    /** Adds a reference to an object that the caller already references. */
    public void retain(long handle) {
        store(handle).descriptors.retain(handle);
    }

    /** Drops a reference. The object's slots are freed with the last one. */
    public void release(long handle) {
        if (!isLost(handle)) {
            store(handle).release(handle);
        }
    }

    /** Releases the result of a lookup or a commit. Returns false if that is {@link #NONE}. */
    public boolean releaseIfAny(long handle) {
        return testAndRelease(handle, _ -> true);
    }

    /** Tests the result of a lookup and releases it. Returns false if that is {@link #NONE}. */
    public boolean testAndRelease(long handle, LongPredicate test) {
        if (handle == NONE) {
            return false;
        }
        try {
            return test.test(handle);
        } finally {
            release(handle);
        }
    }

    /** Retains an object by its id; returns {@link #NONE} if it is not in the index. */
    public long acquireById(int id) {
        Volume volume = volumeOfId(id);
        return volume != null && volume.store.descriptors.isDescriptor(id & ID_MASK)
                ? volume.store.descriptors.tryRetainLive(id & ID_MASK)
                : NONE;
    }

    public int id(long handle) {
        return store(handle).idBits | Descriptors.id(handle);
    }

    /**
     * Returns the sequence number of the object. It is unique in the slab, and increases with every
     * commit in a volume, also across restarts.
     */
    public long sequence(long handle) {
        return inVolume(handle, store(handle).descriptors.sequence(at(handle)));
    }

    /** Returns the length of the body in bytes. */
    public long bodyLength(long handle) {
        return store(handle).descriptors.bodyLength(at(handle));
    }

    /** Returns a copy of the key. */
    public byte[] key(long handle) {
        return store(handle).headSlots.key(at(handle));
    }

    /** Returns the mapped meta bytes, valid while the reference is held. Allocates. */
    public MemorySegment meta(long handle) {
        return store(handle).headSlots.meta(at(handle));
    }

    /**
     * Returns whether the body directly follows the meta bytes, so that one buffer can hold both.
     */
    public boolean isInline(long handle) {
        return store(handle).descriptors.extents(at(handle)) == 0;
    }

    /** Returns the number of extents of the body, at least 1. An inline or empty body has one. */
    public int extentCount(long handle) {
        return store(handle).headSlots.runs(at(handle));
    }

    public long extentOffset(long handle, int i) {
        return inVolume(handle, store(handle).headSlots.runOffset(checked(handle, i), i));
    }

    /** Returns the length of an extent in bytes. */
    public int extentLength(long handle, int i) {
        return store(handle).headSlots.runLength(checked(handle, i), i);
    }

    private long checked(long handle, int i) {
        long descriptor = at(handle);
        Check.argument(i >= 0 && i < store(handle).headSlots.runs(descriptor), "no such extent", i);
        return descriptor;
    }

    /**
     * Returns a direct buffer on the mapping, valid while the caller holds the reference that the
     * offset belongs to. It must not be written to. Allocates the buffer.
     *
     * @param length at most 512 MiB; an extent has at most 4 MiB
     */
    public ByteBuffer buffer(long offset, int length) {
        return store(offset).mappedMemory.buffer(offset & OFFSET_MASK, length);
    }

    /** Returns the CRC-32C that the body had when it was written. Does not read the body. */
    public int checksum(long handle) {
        return store(handle).descriptors.bodyCrc(at(handle));
    }

    /**
     * Returns whether the object was written or verified since the slab was opened. Any other may
     * have been torn by a power loss.
     */
    public boolean isVerified(long handle) {
        return store(handle).descriptors.verifiedAtSeconds(at(handle)) != 0;
    }

    /**
     * Returns whether the checksums have not been verified since the start, or not within the
     * interval.
     */
    public boolean needsVerification(long handle) {
        int verified = store(handle).descriptors.verifiedAtSeconds(at(handle));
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
        store(handle).descriptors.verifiedAtSeconds(at(handle), nowSeconds());
        return true;
    }

    /** Does the same for the head and one extent, which has at most 4 MiB. */
    public boolean verifyExtent(long handle, int i) {
        var _ = checked(handle, i);
        boolean isIntact = !isLost(handle) && store(handle).verifyExtent(handle, i);
        if (!isIntact) {
            removeDamaged.accept(handle);
        }
        return isIntact;
    }

    /** Sets what removes damaged objects, so that a verification need not wait for a write. */
    public void removeDamagedBy(LongConsumer remover) {
        removeDamaged = remover;
    }

    /**
     * Records that {@link #verifyExtent} has accepted every extent of the object, and repairs the
     * headers of its slots after a crash.
     */
    public void markVerified(long handle) {
        store(handle).descriptors.verifiedAtSeconds(at(handle), nowSeconds());
        volumeOf(handle).runUnlessFailed(() -> store(handle).repairOwners(handle));
    }

    /**
     * Returns whether others should be evicted first: its writer called {@link SlabWriter#keep},
     * and such objects fill at most half of the slab. The mark survives restarts and new meta
     * bytes.
     */
    public boolean isSpared(long handle) {
        return store(handle).isSpared(handle);
    }

    /**
     * Returns whether the volume of a key has room for one more object that is {@linkplain
     * #isSpared spared} from eviction, given the length of its body in bytes. Such objects may fill
     * half of a volume.
     */
    public boolean canSpare(byte[] key, long bodyBytes) {
        return bodyBytes <= maxBodyBytes && volumeFor(key).store.canSpare(bodyBytes + maxHeadBytes);
    }

    /** Returns when the object was written, in milliseconds since the epoch. */
    public long storedAtMillis(long handle) {
        return store(handle).descriptors.storedAtMillis(at(handle));
    }

    /**
     * Returns when {@link #touch} was last called, or when the object was written, in seconds since
     * the epoch; 0 for a {@linkplain #stage staged} object.
     */
    public int lastAccessSeconds(long handle) {
        return store(handle).descriptors.lastAccessSeconds(at(handle));
    }

    /** Sets a flag that lasts until the object is freed; false if it was set. Never waits. */
    public boolean markDiscarded(long handle) {
        return store(handle).descriptors.markDiscarded(handle);
    }

    public boolean isDiscarded(long handle) {
        return store(handle).descriptors.isDiscarded(handle);
    }

    /** Sets the last access to now. Only {@link #close} writes it to the file. */
    public void touch(long handle) {
        ObjectStore store = store(handle);
        long descriptor = at(handle);
        int now = nowSeconds();
        if (store.descriptors.lastAccessSeconds(descriptor) != now) {
            store.descriptors.touch(descriptor, now);
        }
    }

    /**
     * Returns a word of the eviction policy; 0 for a new or recovered object, and after its volume
     * has failed.
     */
    public long policyWord(int id, int word) {
        Volume volume = volumeOfId(id);
        return volume == null ? 0 : volume.store.descriptors.policyWord(id & ID_MASK, word);
    }

    /**
     * Sets a word of the eviction policy. The id must be between {@code added} and {@code removed}.
     */
    public void policyWord(int id, int word, long value) {
        Volume volume = volumeOfId(id);
        if (volume != null) {
            volume.store.descriptors.policyWord(id & ID_MASK, word, value);
        }
    }

    /** Removes the current object of a key; returns false if it is absent. */
    public boolean remove(byte[] key) {
        Volume volume = volumeFor(key);
        return !volume.disk.isFailed() && volume.guard(() -> volume.store.remove(key));
    }

    /**
     * Removes an object if it is still the current one of its key. Keeps the caller's reference.
     */
    public boolean remove(long handle) {
        return !isLost(handle) && volumeOf(handle).guard(() -> store(handle).remove(handle));
    }

    /** Removes the object with this id; returns false if it is not in the index. */
    public boolean removeById(int id) {
        return testAndRelease(acquireById(id), this::remove);
    }

    /**
     * Starts to write an object whose meta bytes are passed to commit.
     *
     * @param key 1 to {@link #MAX_KEY_BYTES} bytes
     * @param expectedBodyLength the probable length, which avoids copies, or -1
     */
    public SlabWriter writer(byte[] key, long expectedBodyLength) {
        return new SlabWriter(volumeFor(key), key, null, expectedBodyLength, clock.millis());
    }

    /**
     * Starts to write an object with known meta bytes.
     *
     * @param bodyLength the exact length, with which small objects are not copied, or -1
     */
    public SlabWriter writer(byte[] key, byte[] meta, long bodyLength) {
        Check.argument(bodyLength >= -1, "body length", bodyLength);
        return new SlabWriter(volumeFor(key), key, meta.clone(), bodyLength, clock.millis());
    }

    /** Marks a referenced object as staged: its last access is 0, also after a crash. */
    public void stage(long handle) {
        volumeOf(handle)
                .runUnlessFailed(() -> store(handle).descriptors.lastAccessSeconds(at(handle), 0));
    }

    /**
     * Replaces the meta bytes of a current object. This creates a new object that takes over the
     * body. Readers of the old object keep its head, later ones and the body. If those heads may
     * exceed the body in size, the object is removed instead.
     *
     * @return the new object, which the caller must release as well as the old one; {@link #NONE}
     *     if the old one is no longer current or the slab is full
     */
    public long replaceMeta(long handle, byte[] meta) {
        return replace(handle, null, meta);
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
        return replace(handle, checkedCopy(key), meta);
    }

    private long replace(long handle, byte @Nullable [] key, byte[] meta) {
        volumeOf(handle).writeMarks();
        return volumeOf(handle).replacement.replace(handle, key, meta.clone(), clock.millis());
    }

    static byte[] checkedCopy(byte[] key) {
        Check.argument(key.length > 0 && key.length <= MAX_KEY_BYTES, "key length", key.length);
        return key.clone();
    }

    /**
     * Visits all objects, each with a temporary reference. Objects added or removed in the meantime
     * may be included.
     */
    public void forEach(LongConsumer visitor) {
        working().forEach(each -> each.forEach(visitor));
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
        int number = from >>> Geometry.ID_BITS;
        ObjectStore store = volumes[number].store;
        int[] next = {0};
        if (volumes[number].guard(
                () -> (next[0] = store.visit(from & ID_MASK, count, visitor)) != 0)) {
            return store.idBits | next[0];
        }
        return number + 1 < volumes.length ? volumes[number + 1].store.idBits | 1 : 0;
    }

    /**
     * Returns a hash of a key, which stays the same as long as its volume does. Without the file,
     * an attacker cannot know which keys have the same hash.
     */
    public long keyHash(byte[] key) {
        return volumeFor(key).store.hash.low(key);
    }

    /** Returns the hash of a referenced object's key, see {@link #keyHash(byte[])}. */
    public long keyHash(long handle) {
        return store(handle).descriptors.hashLow(at(handle));
    }

    /** Returns the size of an object's slots in bytes, including its descriptor. */
    public long slotBytes(long handle) {
        return store(handle).headSlots.slotBytes(at(handle));
    }

    /** Returns the maximum length of a body: a quarter of the smallest volume. */
    public long maxBodyBytes() {
        return maxBodyBytes;
    }

    /** Returns the maximum length of key and meta bytes together, for a body with few extents. */
    public int maxHeadBytes() {
        return maxHeadBytes;
    }

    /** Returns how full the slab is. Reads the page table. */
    public SlabStats stats() {
        SlabStats stats = SlabStats.EMPTY;
        for (Volume volume : working().toList()) {
            stats = stats.plus(volume);
        }
        return stats;
    }

    /**
     * Returns a map of the pages of the first volume that works. The hash fills all alike. Reads
     * the page table.
     *
     * @param maxCells the maximum number of cells, at least 1
     */
    public SlabMap map(int maxCells) {
        return SlabMap.of(working().findFirst().orElse(volumes[0]).store, maxCells);
    }

    /**
     * Returns the number of objects that are referenced now, including those being written; 0 if
     * nothing is being read or written. Reads all descriptors.
     */
    public int heldObjects() {
        return working().mapToInt(each -> each.store.heldObjects()).sum();
    }

    /**
     * Syncs everything to disk and unmaps it.
     *
     * <p>The slab must no longer be in use. Java code that still uses it gets an {@link
     * IllegalStateException}; native code that still reads a {@link #buffer} would crash.
     *
     * @throws IllegalStateException while a channel reads or writes a buffer of the mapping. The
     *     slab is then still open, and close can be called again
     */
    @Override
    public synchronized void close() throws IOException {
        for (Volume volume : volumes) {
            volume.close(openedSeconds);
        }
    }

    long at(long handle) {
        return store(handle).descriptors.offset(handle);
    }

    static long inVolume(long handle, long number) {
        return (handle & ~OFFSET_MASK) | number;
    }

    private int nowSeconds() {
        return (int) (clock.millis() / 1000);
    }
}
