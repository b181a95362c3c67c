package io.neurocache.cluster.btree;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The first page of a cleanly closed file. It is zero while the tree is in use. Its checksum covers
 * all pages, so that a server never resumes keys that its disk has damaged.
 *
 * <p>Immutable. Reading and writing it is confined to the thread that opens or closes the tree.
 */
record Header(
        long mark, int root, long count, int pageCount, int firstFree, int freeCount, long epoch) {
    private static final int FORMAT_VERSION = 3;

    /** "NeuTree" and the version of the format. */
    private static final long MAGIC = 0x4e_65_75_54_72_65_65_00L | FORMAT_VERSION;

    private static final int CHECKSUM_OFFSET = 4 * Long.BYTES + 4 * Integer.BYTES;
    private static final int BYTES = CHECKSUM_OFFSET + Long.BYTES;

    /** Writes the pages, and the header once they are on disk. */
    static void write(Pages pages, Header header) throws IOException {
        pages.force();
        ByteBuffer page = pages.buffer(0).duplicate().position(0);
        page.putLong(MAGIC)
                .putLong(header.mark)
                .putLong(header.count)
                .putLong(header.epoch)
                .putInt(header.root)
                .putInt(header.pageCount)
                .putInt(header.firstFree)
                .putInt(header.freeCount);
        page.putLong(header.checksum(pages));
        pages.force();
    }

    /**
     * Reads the header with this mark and clears it, so that a crash from now on leaves none.
     * Returns null if it is missing, or if any page is damaged.
     */
    static @Nullable Header take(Pages pages, long mark) throws IOException {
        if (pages.fileBytes() == 0) {
            return null;
        }
        Header header = read(pages.buffer(0));
        if (header == null
                || header.mark != mark
                || header.isCutOff(pages.fileBytes())
                || pages.buffer(0).getLong(CHECKSUM_OFFSET) != header.checksum(pages)) {
            return null;
        }
        pages.buffer(0).put(0, new byte[BYTES]);
        pages.force();
        return header;
    }

    /** Returns whether the file is truncated. */
    private boolean isCutOff(long fileBytes) {
        return (long) pageCount * Node.PAGE_BYTES > fileBytes;
    }

    private static @Nullable Header read(ByteBuffer source) {
        ByteBuffer page = source.duplicate().position(0);
        if (page.getLong() != MAGIC) {
            return null;
        }
        long mark = page.getLong();
        long count = page.getLong();
        long epoch = page.getLong();
        int root = page.getInt();
        int pageCount = page.getInt();
        return new Header(mark, root, count, pageCount, page.getInt(), page.getInt(), epoch);
    }

    private long checksum(Pages pages) {
        CRC32C checksum = new CRC32C();
        checksum.update(pages.buffer(0).slice(0, CHECKSUM_OFFSET));
        for (int page = 1; page < pageCount; page++) {
            checksum.update(pages.buffer(page).slice(Pages.base(page), Node.PAGE_BYTES));
        }
        return checksum.getValue();
    }
}
