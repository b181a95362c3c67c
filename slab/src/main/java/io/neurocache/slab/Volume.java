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
 * The part of a slab that is in one file, usually on a disk of its own. It has its own objects,
 * index and marks, so it can fail, be missing or come back without the others. Safe from any
 * thread.
 */
public final class Volume {
    /** The number of {@linkplain #mark marks}. */
    public static final int MARKS = 8;

    private static final int EPOCH_SHIFT = 40;

    final SlabFile file;
    final ObjectStore store;
    final DiskAccess disk;
    final EvictingAllocator space;
    final Replacement replacement;
    final RecoveryReport recovery;

    /** Never waits: whether the descriptor with an id, its head and a small body are in memory. */
    final IntPredicate isLoaded;

    /** Reads the descriptor with an id and its head; false if the disk has failed. */
    final IntPredicate loadHead;

    private final AtomicLongArray marks = new AtomicLongArray(MARKS);
    private final AtomicLongArray writtenMarks = new AtomicLongArray(MARKS);

    /** Recovers the objects of a mapped file. */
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

    /** Returns its rank for a key, by weighted rendezvous hashing. The highest has the key. */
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

    /** Tests each range of an object before it reads from it where the next ones are. */
    private boolean test(int id, int maxBodyBytes, HeadSlots.RangeTest isInMemory) {
        long descriptor = Descriptors.offset(id);
        long name = descriptor + Integer.signum(maxBodyBytes);
        // A head is in memory if the whole object is.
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
     * Runs work on its objects for a thread that must survive a failing disk.
     *
     * @return the result of the work; false if that met a lost page, which makes the volume fail
     */
    public boolean guard(BooleanSupplier work) {
        return disk.guard(work);
    }

    /** Does the same for work without a result, which a failed volume skips. */
    public void runUnlessFailed(Runnable work) {
        disk.runUnlessFailed(work);
    }

    public Path path() {
        return file.path();
    }

    /** Returns why it is no longer used; null while it works. */
    public @Nullable String failure() {
        return disk.failure();
    }

    /** Stops using it until the slab is opened again. Its keys move to the other volumes. */
    public void fail(String reason) {
        disk.fail(reason);
    }

    /** Makes it fail if its file is gone, truncated or cannot be written. Blocks. */
    public void check() {
        disk.check();
        writeMarks();
    }

    public long objects() {
        return store.index.size();
    }

    /** Like {@link Slab#forEach}, for its objects. */
    public void forEach(LongConsumer visitor) {
        store.visit(1, Integer.MAX_VALUE, visitor);
    }

    /** Returns a number that the user keeps in the superblock; 0 if it is not set or damaged. */
    public long mark(int number) {
        return marks.get(number);
    }

    /**
     * Sets a mark. The file of a failed volume keeps the old one, as it may have missed what the
     * mark records. Each mark is confined to one thread at a time.
     */
    public void setMark(int number, long value) {
        marks.set(number, value);
        writeMark(number);
    }

    /**
     * Raises a mark without waiting for the disk. The file gets it before the next object, and at
     * the next {@link #check}.
     */
    public void raiseMark(int number, long value) {
        marks.accumulateAndGet(number, value, Math::max);
    }

    /** Like {@link #raiseMark}, but the new value may also be lower than the old one. */
    public void setMarkLazily(int number, long value) {
        marks.set(number, value);
    }

    /** Writes the marks that were raised or set lazily. Blocks. */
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

    /** Writes the marks to disk. Blocks. */
    public void forceMarks() {
        disk.force(Geometry.SUPERBLOCK_BYTES);
    }

    /** Writes all changed pages to disk, so that they survive a power loss. Blocks. */
    public void force() {
        writeMarks();
        disk.force(store.geometry.sizeBytes);
    }

    /** See {@link Slab#close}. Saves the last access of the objects used since a time. */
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
