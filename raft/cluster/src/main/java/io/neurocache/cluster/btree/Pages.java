package io.neurocache.cluster.btree;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.neurocache.base.Check;
import io.neurocache.base.Preallocation;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Maps the file of a {@link BPlusTree} into memory and allocates its pages.
 *
 * <p>The file grows in chunks. The disk blocks for each chunk are allocated before the chunk is
 * mapped, so that a full disk causes an exception rather than a SIGBUS. Free pages form a stack in
 * which each page links to the next. If an open view still uses a freed page, the page is parked
 * until the view is closed.
 *
 * <p>The first page contains only zeros while the file is in use. A clean close writes a header
 * there with a checksum over all pages, so that a server never reuses data that was corrupted on
 * disk.
 *
 * <p>This class is confined to the tree's thread, except that another thread may read the pages of
 * a view.
 */
final class Pages implements AutoCloseable {
    /**
     * The page number that means "no page". Page 0 is never allocated because it holds the file
     * header.
     */
    static final int NONE = 0;

    private static final int FORMAT_VERSION = 3;

    /** The magic number in the header, which is "NeuTree" followed by the format version. */
    private static final long MAGIC = 0x4e_65_75_54_72_65_65_00L | FORMAT_VERSION;

    private static final int CHECKSUM_OFFSET = 4 * Long.BYTES + 4 * Integer.BYTES;
    private static final int CHUNK_BYTES = 1 << 24;
    private static final int PAGES_PER_CHUNK = CHUNK_BYTES / Page.BYTES;

    /** The offset at which the value's bytes start in an overflow page. */
    private static final int PART = 20;

    private static final int PART_BYTES = Page.BYTES - PART;

    private final Path path;
    private final FileChannel channel;

    // The arena is closed in close().
    @SuppressWarnings("MustBeClosedChecker")
    private final Arena arena = Arena.ofShared();

    /**
     * The mapped chunks of the file. The array is replaced rather than modified, so that a view can
     * read it while the file grows.
     */
    private volatile ByteBuffer[] chunks = {};

    private int pageCount = 1;
    private int firstFree = NONE;
    private int freeCount;
    private long epoch = 1;
    private long viewEpoch;
    private BitSet parked = new BitSet();

    /** The tree's root page and key count, as recorded in the header. */
    record Root(int page, long keys) {}

    private Pages(Path path) throws IOException {
        this.path = path;
        this.channel = FileChannel.open(path, CREATE, READ, WRITE);
    }

    /**
     * Opens a file for a new tree, with one chunk mapped and no pages in use. An existing file is
     * not truncated, because the freed disk blocks might not be available again if the disk fills
     * up.
     */
    static Pages create(Path path) throws IOException {
        Pages pages = new Pages(path);
        try {
            pages.grow();
            pages.chunks[0].put(0, new byte[Page.BYTES]);
        } catch (IOException e) {
            pages.close();
            throw e;
        }
        return pages;
    }

    /** Maps an existing file. Call {@link #resume} to restore the state of its pages. */
    static Pages openExisting(Path path) throws IOException {
        Pages pages = new Pages(path);
        try {
            while (pages.chunks.length < pages.channel.size() / CHUNK_BYTES) {
                pages.mapChunk();
            }
        } catch (IOException e) {
            pages.close();
            throw e;
        }
        return pages;
    }

    Page get(int number) {
        return new Page(
                number, chunks[number / PAGES_PER_CHUNK], number % PAGES_PER_CHUNK * Page.BYTES);
    }

    /**
     * Ensures that the given number of pages can be allocated, so that an update never fails
     * halfway.
     *
     * @throws IOException if the disk is full, in which case the tree is unchanged
     */
    void reserve(int wanted) throws IOException {
        while (freeCount + chunks.length * PAGES_PER_CHUNK - pageCount < wanted) {
            grow();
        }
    }

    /**
     * Allocates an empty page in the current epoch. The caller must have called {@link #reserve}
     * first.
     */
    Page allocate(byte kind, int link) {
        Page page;
        if (firstFree == NONE) {
            Check.invariant(pageCount < chunks.length * PAGES_PER_CHUNK, "no page was reserved");
            page = get(pageCount++);
        } else {
            page = get(firstFree);
            Check.invariant(page.kind() == Page.FREE, "a free page is in use", firstFree);
            firstFree = page.link();
            freeCount--;
        }
        page.init(kind, epoch, link);
        return page;
    }

    /**
     * Frees a page. If an open view still uses the page, it is not reused until the view is closed.
     */
    void free(int number) {
        Check.invariant(number > NONE && number < pageCount, "no such page", number);
        Page page = get(number);
        Check.invariant(page.kind() != Page.FREE && !parked.get(number), "freed twice", number);
        if (page.epoch() <= viewEpoch) {
            parked.set(number);
        } else {
            page.init(Page.FREE, epoch, firstFree);
            firstFree = number;
            freeCount++;
        }
    }

    /**
     * Returns a writable version of a page. If an open view uses the page, the result is a copy
     * that replaces the original. If not, the page itself is returned.
     */
    Page writable(int number) {
        Page page = get(number);
        if (page.epoch() > viewEpoch) {
            return page;
        }
        Page copy = allocate(page.kind(), NONE);
        copy.copyFrom(page);
        free(number);
        return copy;
    }

    /** Freezes all existing pages, so that they are copied before they are modified. */
    void beginView() {
        Check.state(viewEpoch == 0, "a view is already open");
        viewEpoch = epoch++;
    }

    void endView() {
        BitSet released = parked;
        parked = new BitSet();
        viewEpoch = 0;
        released.stream().forEach(this::free);
    }

    /**
     * Returns the number of pages in use, excluding the header and any free or parked pages. Used
     * by tests.
     */
    int inUse() {
        return pageCount - freeCount - parked.cardinality() - 1;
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

    static int chainLength(ByteString value) {
        return Math.ceilDiv(value.length(), PART_BYTES);
    }

    /**
     * Writes a large value to a new chain of overflow pages, which must have been reserved. Returns
     * the number of the first page.
     */
    int writeChain(ByteString value) {
        int next = NONE;
        for (int from = (chainLength(value) - 1) * PART_BYTES; from >= 0; from -= PART_BYTES) {
            Page page = allocate(Page.OVERFLOW, next);
            int length = Math.min(PART_BYTES, value.length() - from);
            page.chunk().put(page.base() + PART, value.backing(), value.offset() + from, length);
            next = page.number();
        }
        return next;
    }

    void readChain(int first, byte[] into) {
        int next = first;
        for (int from = 0; from < into.length; from += PART_BYTES) {
            Page page = get(next);
            Check.invariant(page.kind() == Page.OVERFLOW, "not an overflow page", next);
            int length = Math.min(PART_BYTES, into.length - from);
            page.chunk().get(page.base() + PART, into, from, length);
            next = page.link();
        }
        Check.invariant(next == NONE, "a value is longer than its recorded length");
    }

    void freeChain(int first) {
        int number = first;
        while (number != NONE) {
            int next = get(number).link();
            free(number);
            number = next;
        }
    }

    /** Syncs the pages to disk, and then writes and syncs the header. */
    void writeHeader(long mark, Root root) throws IOException {
        Check.state(viewEpoch == 0, "cannot write the header while a view is open");
        channel.force(false);
        ByteBuffer header = chunks[0].duplicate();
        header.putLong(MAGIC).putLong(mark).putLong(root.keys).putLong(epoch);
        header.putInt(root.page).putInt(pageCount).putInt(firstFree).putInt(freeCount);
        header.putLong(checksum());
        channel.force(false);
    }

    /**
     * Restores the state from the header and then erases the header, so that the file is not
     * trusted after a later crash. Returns null if there is no header with the given mark, or if
     * the file is corrupt or truncated.
     */
    @Nullable Root resume(long mark) throws IOException {
        ByteBuffer header = chunks.length == 0 ? null : chunks[0].duplicate();
        if (header == null || header.getLong() != MAGIC || header.getLong() != mark) {
            return null;
        }
        long keys = header.getLong();
        epoch = header.getLong() + 1;
        Root root = new Root(header.getInt(), keys);
        pageCount = header.getInt();
        firstFree = header.getInt();
        freeCount = header.getInt();
        if (pageCount > chunks.length * PAGES_PER_CHUNK || header.getLong() != checksum()) {
            return null;
        }
        header.put(0, new byte[header.position()]);
        channel.force(false);
        return root;
    }

    private long checksum() {
        CRC32C checksum = new CRC32C();
        checksum.update(chunks[0].slice(0, CHECKSUM_OFFSET));
        for (int number = 1; number < pageCount; number++) {
            Page page = get(number);
            checksum.update(page.chunk().slice(page.base(), Page.BYTES));
        }
        return checksum.getValue();
    }

    /** Unmaps and closes the file, which also invalidates any open view. */
    @Override
    public void close() throws IOException {
        try (channel) {
            arena.close();
        }
    }
}
