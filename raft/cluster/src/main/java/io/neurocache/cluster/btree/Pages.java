package io.neurocache.cluster.btree;

import io.neurocache.base.Check;
import io.neurocache.base.Preallocation;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Maps and allocates the pages of a tree's file.
 *
 * <p>The file grows by chunks. Their disk blocks are allocated before they are mapped, so a full
 * disk causes an exception and not a SIGBUS. Free pages form a stack that is linked through the
 * pages. A freed page that an open {@linkplain TreeView view} still reads is parked until the view
 * is closed.
 *
 * <p>Confined to the tree's thread, except {@link #chunks}: the array is replaced and never
 * modified, so a view keeps its own.
 */
final class Pages implements AutoCloseable {
    /** Represents no page, since the first page of a file is its header. */
    static final int NONE = 0;

    private static final int CHUNK_SHIFT = 24;
    static final int CHUNK_BYTES = 1 << CHUNK_SHIFT;
    private static final int PAGES_A_CHUNK = CHUNK_BYTES / Node.PAGE_BYTES;
    private static final int PAGE_MASK = PAGES_A_CHUNK - 1;
    private static final int CHUNK_OF_PAGE_SHIFT = Integer.numberOfTrailingZeros(PAGES_A_CHUNK);
    private static final int NEXT_FREE = 16;
    private static final byte FREE = 4;

    private final Path path;
    private final FileChannel channel;
    private final Arena arena;
    private ByteBuffer[] chunks = {};
    private int pageCount = 1;
    private int firstFree = NONE;
    private int freeCount;
    private long epoch = 1;
    private long viewEpoch;
    private int[] parked = {};
    private int parkedCount;

    // The pages close the arena.
    @SuppressWarnings("MustBeClosedChecker")
    private Pages(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
        this.arena = Arena.ofShared();
    }

    /**
     * Starts with one chunk and no page in use. An existing file keeps its disk blocks, because a
     * full disk might not grant them again.
     */
    static Pages create(Path path) throws IOException {
        Pages pages = open(path);
        try {
            pages.grow();
            pages.buffer(0).put(0, new byte[Node.PAGE_BYTES]);
        } catch (IOException e) {
            pages.close();
            throw e;
        }
        return pages;
    }

    /** Maps an existing file. Call {@link #resume} to restore the state of its pages. */
    static Pages openExisting(Path path) throws IOException {
        Pages pages = open(path);
        try {
            long bytes = pages.channel.size();
            for (long mapped = 0; mapped + CHUNK_BYTES <= bytes; mapped += CHUNK_BYTES) {
                pages.mapChunk();
            }
        } catch (IOException e) {
            pages.close();
            throw e;
        }
        return pages;
    }

    private static Pages open(Path path) throws IOException {
        return new Pages(
                path,
                FileChannel.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE));
    }

    /** Restores the state after a clean close. */
    void resume(int count, int free, int freePages, long lastEpoch) {
        pageCount = count;
        firstFree = free;
        freeCount = freePages;
        epoch = lastEpoch + 1;
    }

    // ---- Access.

    ByteBuffer[] chunks() {
        return chunks;
    }

    ByteBuffer buffer(int page) {
        return chunks[page >>> CHUNK_OF_PAGE_SHIFT];
    }

    static ByteBuffer buffer(ByteBuffer[] chunks, int page) {
        return chunks[page >>> CHUNK_OF_PAGE_SHIFT];
    }

    /** Returns the offset of a page in its buffer. */
    static int base(int page) {
        return (page & PAGE_MASK) * Node.PAGE_BYTES;
    }

    // ---- Allocation.

    /**
     * Makes sure that this many pages can be allocated, so that a change never fails halfway.
     *
     * @throws IOException if the disk is full; nothing has changed then
     */
    void reserve(int wanted) throws IOException {
        while (freeCount + chunks.length * PAGES_A_CHUNK - pageCount < wanted) {
            grow();
        }
    }

    /** Allocates a page with undefined content, stamped with the current epoch. */
    int allocate() {
        int page = firstFree;
        if (page == NONE) {
            Check.invariant(pageCount < chunks.length * PAGES_A_CHUNK, "no page was reserved");
            page = pageCount++;
        } else {
            Check.invariant(buffer(page).get(base(page)) == FREE, "a free page is in use", page);
            firstFree = buffer(page).getInt(base(page) + NEXT_FREE);
            freeCount--;
        }
        buffer(page).putLong(base(page) + Node.EPOCH, epoch);
        return page;
    }

    /** Frees a page, immediately or once no view reads it any more. */
    void free(int page) {
        Check.invariant(page > NONE && page < pageCount, "no such page", page);
        if (isFrozen(page)) {
            if (parkedCount == parked.length) {
                parked = Arrays.copyOf(parked, Math.max(64, parkedCount * 2));
            }
            parked[parkedCount++] = page;
        } else {
            push(page);
        }
    }

    private void push(int page) {
        ByteBuffer buffer = buffer(page);
        Check.invariant(buffer.get(base(page)) != FREE, "a page is freed twice", page);
        buffer.put(base(page), FREE);
        buffer.putInt(base(page) + NEXT_FREE, firstFree);
        firstFree = page;
        freeCount++;
    }

    /** Returns whether a view reads the page, so that it must be copied before a change. */
    boolean isFrozen(int page) {
        return buffer(page).getLong(base(page) + Node.EPOCH) <= viewEpoch;
    }

    /** Returns the page if it is writable, otherwise a writable copy, and frees the original. */
    int thawed(int page) {
        if (!isFrozen(page)) {
            return page;
        }
        int copy = allocate();
        ByteBuffer to = buffer(copy);
        to.put(base(copy), buffer(page), base(page), Node.PAGE_BYTES);
        to.putLong(base(copy) + Node.EPOCH, epoch);
        free(page);
        return copy;
    }

    /** Freezes all current pages. */
    void beginView() {
        Check.state(viewEpoch == 0, "a view is already open");
        viewEpoch = epoch++;
    }

    void endView() {
        viewEpoch = 0;
        for (int i = 0; i < parkedCount; i++) {
            push(parked[i]);
        }
        parkedCount = 0;
        parked = new int[0];
    }

    private void grow() throws IOException {
        long bytes = (chunks.length + 1L) * CHUNK_BYTES;
        int error = Preallocation.allocate(path, channel, bytes);
        if (error != 0) {
            String cause = error == Preallocation.NO_SPACE ? "the disk is full" : "error " + error;
            throw new IOException("cannot grow " + path + " to " + bytes + " bytes: " + cause);
        }
        mapChunk();
    }

    private void mapChunk() throws IOException {
        long from = (long) chunks.length * CHUNK_BYTES;
        ByteBuffer[] more = Arrays.copyOf(chunks, chunks.length + 1);
        more[chunks.length] =
                channel.map(MapMode.READ_WRITE, from, CHUNK_BYTES, arena).asByteBuffer();
        chunks = more;
    }

    // ---- Statistics.

    int pageCount() {
        return pageCount;
    }

    int firstFree() {
        return firstFree;
    }

    int freeCount() {
        return freeCount;
    }

    int parkedCount() {
        return parkedCount;
    }

    long epoch() {
        return epoch;
    }

    long fileBytes() {
        return (long) chunks.length * CHUNK_BYTES;
    }

    /** Syncs the pages to disk. Waits for the disk. */
    void force() throws IOException {
        channel.force(false);
    }

    /** Unmaps and closes the file. The pages of a view become invalid, too. */
    @Override
    public void close() throws IOException {
        try {
            arena.close();
        } finally {
            channel.close();
        }
    }
}
