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
 * An object store that keeps its contents in memory-mapped files, so that they survive restarts.
 * Each object has a key, opaque metadata and a body. The key and metadata are stored in the
 * object's <em>head slot</em>. A small body is stored there as well, and a larger body is split
 * into <em>extents</em>.
 *
 * <p>Objects are accessed through <em>handles</em>. A handle is a long that represents one
 * reference to an object. While the caller holds a handle, the object's bytes are never moved,
 * modified or reused, even if the key is overwritten or removed. The caller must {@link #release}
 * each reference exactly once. Using the handle of a freed object throws {@link
 * InvariantViolation}. Each object also has an {@linkplain #id ID}, a positive int that is unique
 * among the objects currently in the slab.
 *
 * <p>A slab consists of one or more {@linkplain Volume volumes}. Each key is assigned to a healthy
 * volume by rendezvous hashing of the part before its first zero byte, so {@link #rename} and
 * {@link SlabWriter#commit(byte[], byte[])} must not change that part of the key. Handles, IDs and
 * offsets all encode the volume that they belong to.
 *
 * <p>Any access may block on disk I/O. A thread that must not block should use {@link #tryAcquire}
 * and {@link #isLoaded(long, int)}, and leave disk reads and all modifications to other threads.
 *
 * <p>This class is thread-safe, and readers do not take locks. Unless documented otherwise, {@link
 * #acquire}, {@link #retain} and the accessors do not allocate memory and cost only a few CPU cache
 * misses. The same is true of {@link #release}, except when it drops the last reference.
 */
public final class Slab implements AutoCloseable {
    /** The handle that refers to no object. */
    public static final long NONE = 0;

    /** The result of {@link #tryAcquire} for an object that is not in memory. */
    public static final long COLD = -1;

    /**
     * The maximum length of a body that is loaded into memory together with the object's metadata.
     */
    public static final int SMALL_BODY_BYTES = 512 << 10;

    /** The number of longs per object that the eviction policy can use. */
    public static final int POLICY_WORDS = 2;

    public static final int MAX_KEY_BYTES = 0xffff;

    /**
     * The maximum length of an object's metadata. {@link #maxHeadBytes} may impose a lower limit.
     */
    public static final int MAX_META_BYTES = 0xff_ffff;

    /** The bit position of the volume number within a handle, an offset or a sequence number. */
    static final int VOLUME_SHIFT = 58;

    /** The space in a head slot that is set aside for the slot header and a small extent table. */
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
    private volatile LongConsumer removeCorrupt = this::remove;

    /** Opens the file of a volume. */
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
     * Removes the objects whose keys are now assigned to another volume. If these objects were
     * kept, removing their keys would not delete them, and they would reappear if the other volume
     * failed.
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
     * <p>A file whose size differs from the configuration is resized. A file with a corrupt
     * superblock is recreated, and {@link #recovery} reports this. A file that cannot be opened is
     * skipped and listed in {@link #failures}.
     *
     * @param reclaimer the callback that evicts objects when the slab is full
     * @throws SlabException if none of the files can be used, because each is locked by another
     *     process, is not a slab file, has an unsupported format version, is inaccessible, or does
     *     not fit on its disk
     * @throws IOException if any other I/O error occurs
     */
    public static Slab open(SlabConfig config, Reclaimer reclaimer) throws IOException {
        return open(config, reclaimer, MappedMemory::new);
    }

    /**
     * Checks the format version of a slab file without modifying it. Does nothing if the file does
     * not exist.
     *
     * @throws SlabException if the file has an unsupported format version
     * @throws IOException if reading the file fails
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

    /**
     * Opens a slab with a custom {@link MappedMemory} factory, so that tests can observe the
     * writes.
     */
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
     * Creates an empty, non-persistent slab for simulations. It uses no disk space, and only the
     * parts that are written consume memory (see {@link SlabWriter#skip}).
     *
     * @throws IOException if the temporary file cannot be created or mapped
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

    /** Returns all volumes that were opened, including any that have since failed. */
    public List<Volume> volumes() {
        return List.of(volumes);
    }

    /**
     * Returns the files that could not be opened or have since failed, each mapped to the reason.
     */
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

    /**
     * Returns the volume that a key is assigned to. A failed volume is returned only if all volumes
     * have failed.
     */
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

    /** Returns the volume that a handle or an offset belongs to. */
    public Volume volumeOf(long handle) {
        return volumes[(int) (handle >>> VOLUME_SHIFT)];
    }

    ObjectStore store(long handle) {
        return volumeOf(handle).store;
    }

    /**
     * Returns the volume that an object ID belongs to, or null if that volume has failed or does
     * not exist.
     */
    private @Nullable Volume volumeOfId(int id) {
        int number = id >>> Geometry.ID_BITS;
        return number < volumes.length && !volumes[number].disk.isFailed() ? volumes[number] : null;
    }

    private Stream<Volume> working() {
        return Arrays.stream(volumes).filter(each -> !each.disk.isFailed());
    }

    /**
     * Adds a listener that is notified when objects are added or removed. The listener is not told
     * about existing objects; use {@link #forEach} to find them.
     */
    public void addListener(ObjectListener listener) {
        volumes().forEach(each -> each.store.listeners.add(listener));
    }

    /**
     * Adds a listener that receives a handle for every object that is added or removed from now on.
     */
    public void addKeyListener(KeyListener listener) {
        volumes().forEach(each -> each.store.keyListeners.add(listener));
    }

    /**
     * Looks up and retains the object with the given key, reading its metadata from disk if
     * necessary.
     *
     * @return a handle that the caller must release, or {@link #NONE} if the key is absent
     */
    public long acquire(byte[] key) {
        Volume volume = volumeFor(key);
        return acquire(volume, key, volume.loadHead);
    }

    /**
     * Looks up and retains an object like {@link #acquire}, but never blocks on the disk. Returns
     * {@link #COLD} if the metadata is not in memory, or if the body is at most {@link
     * #SMALL_BODY_BYTES} long and is not in memory. In that case, call {@link #load(byte[])} on a
     * thread that may block.
     */
    public long tryAcquire(byte[] key) {
        Volume volume = volumeFor(key);
        return acquire(volume, key, volume.isLoaded);
    }

    /**
     * Looks up and retains an object like {@link #acquire}, and loads everything that {@link
     * #tryAcquire} requires to be in memory. This method may block on the disk.
     */
    public long load(byte[] key) {
        Volume volume = volumeFor(key);
        return acquire(volume, key, volume::loadObject);
    }

    private static long acquire(Volume volume, byte[] key, IntPredicate isLoaded) {
        try {
            long handle = volume.disk.isFailed() ? NONE : volume.store.acquire(key, isLoaded);
            // Check the disk again, because a failed read yields COLD and must be reported as a
            // miss instead.
            return volume.disk.isFailed() ? NONE : handle;
        } catch (InternalError e) {
            volume.disk.fail(e);
            return NONE;
        }
    }

    /**
     * Returns whether the key and metadata of the object with the given ID are in memory. This
     * method never blocks.
     */
    public boolean isHeadLoaded(int id) {
        Volume volume = volumeOfId(id);
        return volume == null || volume.isHeadLoaded(id & ID_MASK);
    }

    /**
     * Loads the key and metadata of the object with the given ID into memory. If the read fails,
     * the volume is marked as failed.
     */
    public void loadHead(int id) {
        Volume volume = volumeOfId(id);
        var _ = volume != null && volume.loadHead.test(id & ID_MASK);
    }

    /** Returns whether a byte range within an extent is in memory. This method never blocks. */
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

    /**
     * Loads a byte range within an extent into memory. If the read fails, the volume is marked as
     * failed.
     */
    public void load(long offset, int length) {
        DiskAccess disk = volumeOf(offset).disk;
        if (disk.load(offset & OFFSET_MASK, length)) {
            disk.trust(nameOf(offset, length));
        }
    }

    private static long nameOf(long offset, int length) {
        return Hashes.mix(offset) + length;
    }

    /**
     * Returns whether an object's volume has failed, in which case the object's bytes must not be
     * read.
     */
    public boolean isLost(long handle) {
        return volumeOf(handle).disk.isFailed();
    }

    /**
     * Adds a reference to an object to which the caller already holds a reference. The new
     * reference must be released separately.
     */
    public void retain(long handle) {
        store(handle).descriptors.retain(handle);
    }

    /**
     * Drops a reference to an object. The object's space is freed once it has been removed and its
     * last reference has been dropped.
     */
    public void release(long handle) {
        if (!isLost(handle)) {
            store(handle).release(handle);
        }
    }

    /** Releases a handle unless it is {@link #NONE}, and returns whether it was released. */
    public boolean releaseIfAny(long handle) {
        return testAndRelease(handle, _ -> true);
    }

    /**
     * Applies a predicate to a handle, releases the handle, and returns the predicate's result. If
     * the handle is {@link #NONE}, returns false without calling the predicate.
     */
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

    /**
     * Retains the object with the given ID.
     *
     * @return a handle that the caller must release, or {@link #NONE} if no published object has
     *     that ID
     */
    public long acquireById(int id) {
        Volume volume = volumeOfId(id);
        return volume != null && volume.store.descriptors.isDescriptor(id & ID_MASK)
                ? volume.store.descriptors.tryRetainLive(id & ID_MASK)
                : NONE;
    }

    /**
     * Returns an object's ID, which is positive and may be reused after the object has been freed.
     */
    public int id(long handle) {
        return store(handle).idBits | Descriptors.id(handle);
    }

    /**
     * Returns an object's sequence number, which is unique within the slab. Within a volume,
     * sequence numbers increase with every commit, even across restarts.
     */
    public long sequence(long handle) {
        return inVolume(handle, store(handle).descriptors.sequence(at(handle)));
    }

    /** Returns the length of the body in bytes. */
    public long bodyLength(long handle) {
        return store(handle).descriptors.bodyLength(at(handle));
    }

    /**
     * Returns a copy of the key, or an empty array if a corrupt descriptor points outside the file.
     */
    public byte[] key(long handle) {
        return store(handle).headSlots.key(at(handle));
    }

    /**
     * Returns a read-only view of an object's metadata, which is valid as long as the caller holds
     * the reference. Each call allocates a new view. The view is empty if a corrupt descriptor
     * points outside the file.
     */
    public MemorySegment meta(long handle) {
        return store(handle).headSlots.meta(at(handle));
    }

    /**
     * Returns whether the body is stored directly after the metadata, so that a single buffer can
     * cover both.
     */
    public boolean isInline(long handle) {
        return store(handle).descriptors.extents(at(handle)) == 0;
    }

    /**
     * Returns the number of extents in the body, which is at least 1. An inline or empty body
     * counts as a single extent.
     */
    public int extentCount(long handle) {
        return store(handle).headSlots.runs(at(handle));
    }

    /**
     * Returns the offset of an extent, for use with {@link #buffer}.
     *
     * @param i the index of the extent, from 0 to {@link #extentCount} - 1
     */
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
     * Returns a new direct buffer that views part of the mapped file. The buffer must not be
     * written to, and it is valid only while the caller holds a reference to the object at that
     * offset.
     *
     * @param length the number of bytes, up to 512 MiB; an extent is never longer than 4 MiB
     */
    public ByteBuffer buffer(long offset, int length) {
        return store(offset).mappedMemory.buffer(offset & OFFSET_MASK, length);
    }

    /**
     * Returns the CRC-32C that was recorded when the body was written, without reading the body.
     */
    public int checksum(long handle) {
        return store(handle).descriptors.bodyCrc(at(handle));
    }

    /**
     * Returns whether an object has been written or verified since the slab was opened. An
     * unverified object may be incomplete because of a power loss.
     */
    public boolean isVerified(long handle) {
        return store(handle).descriptors.verifiedAtSeconds(at(handle)) != 0;
    }

    /**
     * Returns whether an object's checksums are due for verification, because they have not been
     * verified since the slab was opened or within the configured interval.
     */
    public boolean needsVerification(long handle) {
        int verified = store(handle).descriptors.verifiedAtSeconds(at(handle));
        long age = (long) nowSeconds() - verified;
        return verified == 0 || age < 0 || age > verifyIntervalSeconds;
    }

    /**
     * Reads the whole object and verifies its checksums, which takes time proportional to the body
     * length.
     *
     * @return false if the object is corrupt, in which case it is removed and must not be served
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

    /**
     * Verifies the checksums of an object's metadata and of one extent, which is at most 4 MiB
     * long.
     *
     * @return false if the object is corrupt, in which case it is removed and must not be served
     */
    public boolean verifyExtent(long handle, int i) {
        var _ = checked(handle, i);
        boolean isIntact = !isLost(handle) && store(handle).verifyExtent(handle, i);
        if (!isIntact) {
            removeCorrupt.accept(handle);
        }
        return isIntact;
    }

    /**
     * Sets the callback that removes corrupt objects. The callback can pass the removal to another
     * thread, so that verification does not have to wait for a disk write.
     */
    public void removeCorruptBy(LongConsumer remover) {
        removeCorrupt = remover;
    }

    /**
     * Records that every extent of an object has passed {@link #verifyExtent}, and repairs any slot
     * headers that a crash has left out of date.
     */
    public void markVerified(long handle) {
        store(handle).descriptors.verifiedAtSeconds(at(handle), nowSeconds());
        volumeOf(handle).runUnlessFailed(() -> store(handle).repairOwners(handle));
    }

    /**
     * Returns whether other objects should be evicted before this object. An object is spared if
     * its writer called {@link SlabWriter#keep} and all such objects together fill at most half of
     * its volume. The flag is preserved across restarts and metadata updates.
     */
    public boolean isSpared(long handle) {
        return store(handle).isSpared(handle);
    }

    /**
     * Returns whether a key's volume has room for another {@linkplain #isSpared spared} object with
     * the given body length. Spared objects may fill up to half of a volume.
     */
    public boolean canSpare(byte[] key, long bodyBytes) {
        return bodyBytes <= maxBodyBytes && volumeFor(key).store.canSpare(bodyBytes + maxHeadBytes);
    }

    /** Returns when the object was written, in milliseconds since the epoch. */
    public long storedAtMillis(long handle) {
        return store(handle).descriptors.storedAtMillis(at(handle));
    }

    /**
     * Returns the time of the last {@link #touch}, in seconds since the epoch. The result is the
     * write time if the object has never been touched, and 0 if the object is {@linkplain #stage
     * staged}.
     */
    public int lastAccessSeconds(long handle) {
        return store(handle).descriptors.lastAccessSeconds(at(handle));
    }

    /**
     * Flags an object as discarded until it is freed. A discarded object cannot be renamed or given
     * new metadata. This method never blocks and does not remove the object from the index.
     *
     * @return false if the object was already flagged
     */
    public boolean markDiscarded(long handle) {
        return store(handle).descriptors.markDiscarded(handle);
    }

    /** Returns whether {@link #markDiscarded} has been called for an object. */
    public boolean isDiscarded(long handle) {
        return store(handle).descriptors.isDiscarded(handle);
    }

    /**
     * Sets an object's last access time to the current time. The value is not written to the file
     * until the slab is closed.
     */
    public void touch(long handle) {
        ObjectStore store = store(handle);
        long descriptor = at(handle);
        int now = nowSeconds();
        if (store.descriptors.lastAccessSeconds(descriptor) != now) {
            store.descriptors.touch(descriptor, now);
        }
    }

    /**
     * Returns one of the {@link #POLICY_WORDS} longs that the eviction policy can store with each
     * object. The value is 0 if the object is new or recovered, or if its volume has failed.
     */
    public long policyWord(int id, int word) {
        Volume volume = volumeOfId(id);
        return volume == null ? 0 : volume.store.descriptors.policyWord(id & ID_MASK, word);
    }

    /**
     * Sets one of the longs that the eviction policy can store with each object. This method may be
     * called only between {@link ObjectListener#added} and {@link ObjectListener#removed} for the
     * ID.
     */
    public void policyWord(int id, int word, long value) {
        Volume volume = volumeOfId(id);
        if (volume != null) {
            volume.store.descriptors.policyWord(id & ID_MASK, word, value);
        }
    }

    /** Removes the object with the given key. Returns false if the key is absent. */
    public boolean remove(byte[] key) {
        Volume volume = volumeFor(key);
        return !volume.disk.isFailed() && volume.guard(() -> volume.store.remove(key));
    }

    /**
     * Removes an object, or returns false if it has already been removed or replaced. The caller
     * must still release its handle.
     */
    public boolean remove(long handle) {
        return !isLost(handle) && volumeOf(handle).guard(() -> store(handle).remove(handle));
    }

    /** Removes the object with the given ID. Returns false if no published object has that ID. */
    public boolean removeById(int id) {
        return testAndRelease(acquireById(id), this::remove);
    }

    /**
     * Starts writing an object whose metadata will be supplied when it is committed. The caller
     * must commit or abort the writer.
     *
     * @param key a key of 1 to {@link #MAX_KEY_BYTES} bytes
     * @param expectedBodyLength the expected body length in bytes, or -1 if unknown; an accurate
     *     estimate avoids copying
     */
    public SlabWriter writer(byte[] key, long expectedBodyLength) {
        return new SlabWriter(volumeFor(key), key, null, expectedBodyLength, clock.millis());
    }

    /**
     * Starts writing an object whose metadata is already known. The caller must commit or abort the
     * writer.
     *
     * @param bodyLength the exact body length in bytes, or -1 if unknown; a small object of known
     *     length is written directly to its final slot
     */
    public SlabWriter writer(byte[] key, byte[] meta, long bodyLength) {
        Check.argument(
                bodyLength >= -1,
                "the body length must be at least 0, or -1 if unknown",
                bodyLength);
        return new SlabWriter(volumeFor(key), key, meta.clone(), bodyLength, clock.millis());
    }

    /**
     * Marks an object as staged, meaning that it is complete but should not be served yet. The mark
     * is recorded in the file as a last access time of 0, so it survives a crash.
     */
    public void stage(long handle) {
        volumeOf(handle)
                .runUnlessFailed(() -> store(handle).descriptors.lastAccessSeconds(at(handle), 0));
    }

    /**
     * Replaces an object's metadata by creating a new object that takes over the body. A reader of
     * the old object keeps the body and the metadata of all later versions allocated. If that
     * accumulated metadata could exceed the size of the body, the object is removed instead.
     *
     * @return a handle to the new object, which the caller must release in addition to the old
     *     handle, or {@link #NONE} if the old object is no longer current or the slab is full
     */
    public long replaceMeta(long handle, byte[] meta) {
        return replace(handle, null, meta);
    }

    /**
     * Moves an object to a new key with new metadata, replacing any object under that key. This
     * creates a new object that takes over the body. Afterward, readers find the object only under
     * the new key. A crash during the move leaves the object under one or both of the keys, and the
     * object that was to be replaced may already be gone.
     *
     * @param key the new key, of 1 to {@link #MAX_KEY_BYTES} bytes
     * @return a handle to the new object or {@link #NONE}, as described in {@link #replaceMeta}
     */
    public long rename(long handle, byte[] key, byte[] meta) {
        return replace(handle, checkedCopy(key), meta);
    }

    private long replace(long handle, byte @Nullable [] key, byte[] meta) {
        volumeOf(handle).writeMarks();
        return volumeOf(handle).replacement.replace(handle, key, meta.clone(), clock.millis());
    }

    static byte[] checkedCopy(byte[] key) {
        Check.argument(
                key.length > 0 && key.length <= MAX_KEY_BYTES,
                "the key length must be between 1 and 65535 bytes",
                key.length);
        return key.clone();
    }

    /**
     * Passes a handle for each object to the visitor. The handle is released when the visitor
     * returns. Objects that are added or removed concurrently may or may not be visited.
     */
    public void forEach(LongConsumer visitor) {
        working().forEach(each -> each.forEach(visitor));
    }

    /**
     * Visits a batch of objects in ID order, releasing each handle when the visitor returns. To
     * iterate over the whole slab, start at 1 and continue with the returned ID until it is 0.
     * Every object that exists throughout the iteration is visited.
     *
     * @param from the ID at which to start, at least 1
     * @param count the maximum number of objects to visit, at least 1
     * @return the ID at which to continue, or 0 if the iteration is complete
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
     * Returns the hash of a key, which is stable as long as the key is assigned to the same volume.
     * The hash is seeded with a secret in the file, so an attacker cannot predict which keys
     * collide.
     */
    public long keyHash(byte[] key) {
        return volumeFor(key).store.hash.low(key);
    }

    /** Returns the hash of an object's key, as defined by {@link #keyHash(byte[])}. */
    public long keyHash(long handle) {
        return store(handle).descriptors.hashLow(at(handle));
    }

    /**
     * Returns the total number of bytes that an object occupies in the slab, including its
     * descriptor.
     */
    public long slotBytes(long handle) {
        return store(handle).headSlots.slotBytes(at(handle));
    }

    /** Returns the maximum length of a body, which is a quarter of the smallest volume's size. */
    public long maxBodyBytes() {
        return maxBodyBytes;
    }

    /**
     * Returns the maximum combined length of an object's key and metadata, assuming that its body
     * has only a few extents.
     */
    public int maxHeadBytes() {
        return maxHeadBytes;
    }

    /** Returns usage statistics for the healthy volumes. This method scans their page tables. */
    public SlabStats stats() {
        SlabStats stats = SlabStats.EMPTY;
        for (Volume volume : working().toList()) {
            stats = stats.plus(volume);
        }
        return stats;
    }

    /** Returns whether no healthy volume holds an object. */
    public boolean isEmpty() {
        return working().allMatch(each -> each.store.index.size() == 0);
    }

    /**
     * Returns a map of the page usage in the first healthy volume by scanning its page table. One
     * volume is representative because hashing fills all volumes evenly.
     *
     * @param maxCells the maximum number of cells in the map, at least 1
     */
    public SlabMap map(int maxCells) {
        return SlabMap.of(working().findFirst().orElse(volumes[0]).store, maxCells);
    }

    /**
     * Returns the number of objects that are currently being read or written. This method scans the
     * descriptors of all objects.
     */
    public int heldObjects() {
        return working().mapToInt(each -> each.store.heldObjects()).sum();
    }

    /**
     * Syncs all files to disk and unmaps them.
     *
     * <p>The slab must no longer be in use. Java code that accesses it afterward gets an {@link
     * IllegalStateException}, but native code that is still reading a {@link #buffer} would crash.
     *
     * @throws IllegalStateException if a channel is still reading or writing one of the slab's
     *     buffers. In that case the slab remains open, and this method can be called again.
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
