package io.neurocache.cluster.sim;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.store.Disk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a file on a {@link SimDisk}. They are stored as pages, and zeros take no memory, so
 * segments can be large. Single-threaded.
 */
final class SimFile {
    static final int PAGE_BYTES = 4096;

    /** The time of a write that never completed. */
    static final long TORN = -1;

    private static final int SECTOR_BYTES = 512;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    /** A completed write, with the bytes that it replaced. */
    record Write(long position, ByteString before, long nanos) {
        int length() {
            return before.length();
        }
    }

    /** The synced content of pages that have changed since. */
    private final Map<Integer, byte @Nullable []> synced = new TreeMap<>();

    private final List<Write> writes = new ArrayList<>();

    /** Pages that are null contain zeros. */
    private byte[] @Nullable [] pages = new byte[16] @Nullable [];

    private long size;
    private long syncedSize;

    long size() {
        return size;
    }

    /** Returns a synced file with the same bytes. */
    SimFile copy() {
        SimFile copy = new SimFile();
        copy.pages = new byte[pages.length] @Nullable [];
        for (int i = 0; i < pages.length; i++) {
            byte[] page = pages[i];
            copy.pages[i] = page == null ? null : page.clone();
        }
        copy.size = size;
        copy.sync();
        return copy;
    }

    /** Returns the recorded writes that no later one has overwritten, the oldest first. */
    List<Write> writes() {
        return writes;
    }

    /** Records a write that is about to happen, unless it is torn or only fills with zeros. */
    void record(long position, ByteBuffer source, long nanos) {
        int length = source.remaining();
        writes.removeIf(old ->
                old.position() < position + length && position < old.position() + old.length());
        if (nanos != TORN
                && !isZero(source.slice(source.position(), Math.min(length, PAGE_BYTES)))) {
            writes.add(new Write(position, ByteString.wrap(read(position, length)), nanos));
        }
    }

    /** Returns a copy of some bytes, with zeros after the end of the file. */
    byte[] read(long position, int length) {
        byte[] bytes = new byte[length];
        read(ByteBuffer.wrap(bytes), position);
        return bytes;
    }

    void read(ByteBuffer target, long position) {
        long at = position;
        while (target.hasRemaining() && at < size) {
            int offset = (int) (at % PAGE_BYTES);
            int count =
                    (int) Math.min(Math.min(target.remaining(), PAGE_BYTES - offset), size - at);
            byte[] page = pages[(int) (at / PAGE_BYTES)];
            target.put(page == null ? ZEROS : page, offset, count);
            at += count;
        }
    }

    /**
     * Writes bytes.
     *
     * @param tearing selects the sectors of a torn write; null to write all
     */
    void write(ByteBuffer source, long position, Disk.Access access, @Nullable SimRandom tearing) {
        int unit = tearing == null ? PAGE_BYTES : SECTOR_BYTES;
        long at = position;
        grow(position + source.remaining());
        while (source.hasRemaining()) {
            int count = Math.min(source.remaining(), unit - (int) (at % unit));
            if (access == Disk.Access.WRITE) {
                remember((int) (at / PAGE_BYTES));
            }
            if (tearing == null || tearing.nextBoolean()) {
                put(at, source.slice(source.position(), count));
            }
            source.position(source.position() + count);
            at += count;
        }
        if (access == Disk.Access.WRITE_SYNCED) {
            syncedSize = size;
        }
    }

    private void grow(long newSize) {
        int count = Math.toIntExact(Math.ceilDiv(newSize, PAGE_BYTES));
        if (count > pages.length) {
            pages = Arrays.copyOf(pages, Math.max(count, 2 * pages.length));
        }
        size = Math.max(size, newSize);
    }

    private void remember(int page) {
        if (!synced.containsKey(page)) {
            byte[] old = pages[page];
            synced.put(page, old == null ? null : old.clone());
        }
    }

    /** Writes bytes that are all in one page. */
    private void put(long position, ByteBuffer source) {
        int page = (int) (position / PAGE_BYTES);
        if (pages[page] == null) {
            if (isZero(source)) {
                return;
            }
            pages[page] = new byte[PAGE_BYTES];
        }
        source.get(pages[page], (int) (position % PAGE_BYTES), source.remaining());
    }

    private static boolean isZero(ByteBuffer bytes) {
        return bytes.mismatch(ByteBuffer.wrap(ZEROS, 0, bytes.remaining())) < 0;
    }

    void sync() {
        synced.clear();
        syncedSize = size;
    }

    /** Discards a random part of the unsynced data. */
    void losePower(SimRandom random) {
        synced.forEach((page, old) -> {
            if (random.nextBoolean()) {
                pages[page] = old;
            }
        });
        if (size != syncedSize && random.nextBoolean()) {
            size = syncedSize;
            Arrays.fill(pages, (int) Math.ceilDiv(size, PAGE_BYTES), pages.length, null);
        }
        sync();
    }
}
