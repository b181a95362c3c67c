package io.neurocache.slab;

import io.neurocache.base.Hashes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One file of a {@link Slab}, usually on a dedicated disk. Each volume has its own objects, index
 * and {@linkplain #mark marks}, so it can fail, go missing or come back independently of the other
 * volumes. This class is thread-safe.
 */
public final class Volume {
    /** The number of {@linkplain #mark marks} that each volume stores. */
    public static final int MARKS = 8;

    private static final int EPOCH_SHIFT = 40;

    final SlabFile file;
    final ObjectStore store;
    final DiskAccess disk;
    final EvictingAllocator space;
    final Replacement replacement;
    final RecoveryReport recovery;

    /**
     * Tests, without blocking, whether an object's descriptor and metadata are in memory, along
     * with its body if the body is small.
     */
    final IntPredicate isLoaded;

    /**
     * Loads an object's descriptor and metadata into memory, and returns false if the disk has
     * failed.
     */
    final IntPredicate loadHead;

    private final AtomicLongArray marks = new AtomicLongArray(MARKS);
    private final AtomicLongArray writtenMarks = new AtomicLongArray(MARKS);

    /** Creates a volume from a mapped file and recovers its objects. */
    Volume(SlabFile file, SlabFile.Mapped open, Slab slab, Reclaimer reclaimer) {
        this.file = file;
        this.store = open.store();
        this.disk = store.disk;
        this.loadHead = id -> test(id, 0, disk::load);
        this.space = new EvictingAllocator(slab, store, reclaimer, new PageDrain(store, loadHead));
        this.replacement = new Replacement(store, space);
        this.isLoaded = id -> test(id, Slab.SMALL_BODY_BYTES, disk::isLoaded);

        this.recovery = new Recovery(store).run(open.outcome(), open.detail());
        long epochOfObjects = store.sequence.get() >>> EPOCH_SHIFT;
        store.sequence.set(
                Superblock.startEpoch(store.mappedMemory, epochOfObjects) << EPOCH_SHIFT);
        for (int i = 0; i < MARKS; i++) {
            marks.set(i, Superblock.mark(store.mappedMemory, i));
            writtenMarks.set(i, marks.get(i));
        }
    }

    /**
     * Returns this volume's score for a key under weighted rendezvous hashing. The key is assigned
     * to the volume with the highest score.
     */
    double rank(int placement) {
        double uniform = (Hashes.mix(store.identity + placement) >>> 11) * 0x1p-53;
        return store.geometry.sizeBytes / -Math.log(uniform);
    }

    boolean isHeadLoaded(int id) {
        return test(id, 0, disk::isLoaded);
    }

    boolean loadObject(int id) {
        return test(id, Slab.SMALL_BODY_BYTES, disk::load);
    }

    /**
     * Returns whether all of an object's byte ranges are in memory according to the given test.
     * Some ranges must be read in order to locate the others, so each range is tested before it is
     * read.
     */
    private boolean test(int id, int maxBodyBytes, HeadSlots.RangeTest isInMemory) {
        long descriptor = Descriptors.offset(id);
        long name = descriptor + Integer.signum(maxBodyBytes);
        // If the whole object was recently found in memory, then so was its metadata.
        if (disk.isTrusted(descriptor + 1) || disk.isTrusted(name)) {
            return true;
        }
        boolean isWhole =
                isInMemory.test(descriptor, Descriptors.BYTES)
                        && store.headSlots.allRanges(descriptor, maxBodyBytes, isInMemory);
        if (isWhole) {
            disk.trust(name);
        }
        return isWhole;
    }

    /**
     * Runs an operation on this volume's objects while protecting the calling thread from disk
     * failures. If a mapped page cannot be accessed, the volume is marked as failed.
     *
     * @return the operation's result, or false if it hit a disk error
     */
    public boolean guard(BooleanSupplier work) {
        return disk.guard(work);
    }

    /**
     * Runs an operation with the same protection as {@link #guard}, or does nothing if the volume
     * has already failed.
     */
    public void runUnlessFailed(Runnable work) {
        disk.runUnlessFailed(work);
    }

    public Path path() {
        return file.path();
    }

    /** Returns the reason why this volume has failed, or null if it is healthy. */
    public @Nullable String failure() {
        return disk.failure();
    }

    /**
     * Takes this volume out of service until the slab is reopened. Its keys are reassigned to the
     * other volumes.
     */
    public void fail(String reason) {
        disk.fail(reason);
    }

    /**
     * Sets the listener that is called when this volume fails. The listener may be called on any
     * thread while the slab holds locks, so it must not block or use the slab.
     */
    public void onFailure(Runnable listener) {
        disk.onFailure(listener);
    }

    /**
     * Marks this volume as failed if its file is missing, truncated or not writable, and writes any
     * pending marks. This method blocks on disk I/O.
     */
    public void check() {
        disk.check();
        writeMarks();
    }

    public long objects() {
        return store.index.size();
    }

    /** Visits all objects in this volume, as described in {@link Slab#forEach}. */
    public void forEach(LongConsumer visitor) {
        store.visit(1, Integer.MAX_VALUE, visitor);
    }

    /**
     * Returns a mark, which is a value that the application stores in the volume's superblock. The
     * result is 0 if the mark has never been set or is corrupt.
     *
     * @param number the index of the mark, from 0 to {@link #MARKS} - 1
     */
    public long mark(int number) {
        return marks.get(number);
    }

    /**
     * Sets a mark and writes it to the file. The file of a failed volume keeps the old value,
     * because the volume may have missed the changes that the mark represents. Only one thread at a
     * time may set a given mark.
     */
    public void setMark(int number, long value) {
        marks.set(number, value);
        writeMark(number);
    }

    /**
     * Raises a mark to at least the given value without blocking. The value is written to the file
     * before the next object is committed, or during the next {@link #check}.
     */
    public void raiseMark(int number, long value) {
        marks.accumulateAndGet(number, value, Math::max);
    }

    /**
     * Sets a mark without blocking, like {@link #raiseMark}, but also allows the value to decrease.
     */
    public void setMarkLazily(int number, long value) {
        marks.set(number, value);
    }

    /**
     * Updates the file with any marks that were raised or set lazily. This method may block on disk
     * I/O.
     */
    public void writeMarks() {
        for (int i = 0; i < MARKS; i++) {
            if (marks.get(i) != writtenMarks.get(i)) {
                writeMark(i);
            }
        }
    }

    private synchronized void writeMark(int number) {
        long value = marks.get(number);
        runUnlessFailed(() -> Superblock.setMark(store.mappedMemory, number, value));
        writtenMarks.set(number, value);
    }

    /** Syncs the marks that have been written to the file, blocking until they are on disk. */
    public void forceMarks() {
        disk.force(Geometry.SUPERBLOCK_BYTES);
    }

    /**
     * Syncs all modified pages to disk, so that they survive a power loss. This method blocks until
     * the sync is complete.
     */
    public void force() {
        writeMarks();
        disk.force(store.geometry.sizeBytes);
    }

    /**
     * Syncs and closes the file, after saving the last access time of every object that has been
     * used since {@code sinceSeconds}.
     */
    void close(int sinceSeconds) throws IOException {
        if (file.channel().isOpen()) {
            check();
            runUnlessFailed(() -> forEach(handle -> saveLastAccess(handle, sinceSeconds)));
            force();
            file.close();
        }
    }

    private void saveLastAccess(long handle, int sinceSeconds) {
        long descriptor = store.descriptors.offset(handle);
        int seconds = store.descriptors.lastAccessSeconds(descriptor);
        if (seconds >= sinceSeconds) {
            store.descriptors.lastAccessSeconds(descriptor, seconds);
        }
    }
}
