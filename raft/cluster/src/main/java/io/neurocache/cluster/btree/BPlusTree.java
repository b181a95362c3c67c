package io.neurocache.cluster.btree;

import io.neurocache.base.Check;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A B+tree in the 4 KiB pages of a memory-mapped file: an ordered map that uses no heap for its
 * entries.
 *
 * <p>It holds derived state. Nothing is logged or synced, so a change costs only a few writes to
 * memory. In return, the file is valid only after a {@linkplain #closeCleanly clean close}, which
 * stores a mark of the caller in it. After a crash, start with {@link #create} and rebuild the
 * content.
 *
 * <p>Compared with a hash table in the same pages, the tree supports ordered scans, grows and
 * shrinks page by page, and provides a {@linkplain #view frozen view} at the cost of copying the
 * pages that change while it is open (as LMDB does for every transaction). A lookup reads three or
 * four pages instead of one or two.
 *
 * <p>Confined to one thread; a {@link TreeView} may be read on another.
 */
public final class BPlusTree implements AutoCloseable {
    /** The maximum length of a key in bytes. */
    public static final int MAX_KEY_BYTES = Node.MAX_KEY_BYTES;

    /** The maximum length of a value in bytes. */
    public static final int MAX_VALUE_BYTES = 16 << 20;

    private final Pages pages;
    private final TreeWriter writer;
    private long count;
    private @Nullable TreeView view;

    /** Receives keys and values. */
    @FunctionalInterface
    public interface Visitor {
        /** Visits one entry. The arrays belong to the visitor. Returns false to stop. */
        boolean visit(byte[] key, byte[] value);
    }

    private BPlusTree(Pages pages, int root, long count) {
        this.pages = pages;
        this.writer = new TreeWriter(pages, root);
        this.count = count;
    }

    /**
     * Creates an empty tree and overwrites an existing file.
     *
     * @throws IOException if the file cannot be created, or the disk has less than 16 MiB left
     */
    public static BPlusTree create(Path file) throws IOException {
        Pages pages = Pages.create(file);
        int root = pages.allocate();
        Node.init(pages.buffer(root), Pages.base(root), Node.LEAF);
        return new BPlusTree(pages, root, 0);
    }

    /**
     * Opens a tree that was closed cleanly with this mark, and clears the mark. Reads the whole
     * file. Returns null if it has another mark or none, or if it is damaged.
     *
     * @param mark the value that was passed to {@link #closeCleanly}, at least 0
     * @throws IOException if the file cannot be read
     */
    public static @Nullable BPlusTree openMarked(Path file, long mark) throws IOException {
        Check.argument(mark >= 0, "a mark must not be negative", mark);
        Pages pages = Pages.openExisting(file);
        Header header = Header.take(pages, mark);
        if (header == null) {
            pages.close();
            return null;
        }
        pages.resume(header.pageCount(), header.firstFree(), header.freeCount(), header.epoch());
        return new BPlusTree(pages, header.root(), header.count());
    }

    // ---- Reading.

    /** Returns a copy of the value of the key in the first bytes of an array; null if none. */
    public byte @Nullable [] get(byte[] key, int keyLength) {
        return TreeWalk.find(pages.chunks(), writer.root(), key, keyLength);
    }

    /** Visits the entries from {@code from} on, in order. The visitor must not change the tree. */
    public void scan(byte[] from, Visitor visitor) {
        new TreeWalk(pages.chunks(), writer.root(), from).forEach(visitor);
    }

    /** Returns the number of keys. */
    public long count() {
        return count;
    }

    /**
     * Freezes the current state of the tree for one reader. This alone costs nothing.
     *
     * @throws IllegalStateException if a view is already open
     */
    public TreeView view() {
        pages.beginView();
        view = new TreeView(this, pages.chunks(), writer.root(), count);
        return view;
    }

    void endView(TreeView ended) {
        if (view == ended) {
            view = null;
            pages.endView();
        }
    }

    // ---- Changing.

    /**
     * Sets the value of a key. Both are the first bytes of arrays, which the caller can reuse.
     *
     * @return whether the key is new
     * @throws IOException if the file must grow and the disk is full; the tree is unchanged then
     */
    public boolean put(byte[] key, int keyLength, byte[] value, int valueLength)
            throws IOException {
        Check.argument(
                keyLength >= 1 && keyLength <= MAX_KEY_BYTES, "no such key length", keyLength);
        Check.argument(valueLength <= MAX_VALUE_BYTES, "the value is too long", valueLength);
        boolean isNew = writer.put(key, keyLength, value, valueLength);
        if (isNew) {
            count++;
        }
        return isNew;
    }

    /**
     * Removes a key.
     *
     * @return whether the key existed
     * @throws IOException if pages of an open view must be copied and the disk is full; the tree is
     *     unchanged then
     */
    public boolean remove(byte[] key) throws IOException {
        boolean existed = writer.remove(key);
        if (existed) {
            count--;
        }
        return existed;
    }

    // ---- Ending.

    /**
     * Writes everything to disk and then the mark, so that {@link #openMarked} finds the content.
     * Waits for the disk.
     *
     * @param mark the state that the content represents, such as a log index, at least 0
     * @throws IllegalStateException if a view is open
     */
    public void closeCleanly(long mark) throws IOException {
        Check.argument(mark >= 0, "a mark must not be negative", mark);
        Check.state(view == null, "a view is open");
        Header.write(
                pages,
                new Header(
                        mark,
                        writer.root(),
                        count,
                        pages.pageCount(),
                        pages.firstFree(),
                        pages.freeCount(),
                        pages.epoch()));
        pages.close();
    }

    /** Closes the file without a mark. No view may be in use. */
    @Override
    public void close() throws IOException {
        pages.close();
    }

    /**
     * Returns the number of pages except the header, free pages and those parked for a view, for
     * audits in tests.
     */
    int pagesInUse() {
        return pages.pageCount() - pages.freeCount() - pages.parkedCount() - 1;
    }

    /** Returns the pages, for audits in tests. */
    Pages pages() {
        return pages;
    }

    /** Returns the root page, for audits in tests. */
    int root() {
        return writer.root();
    }
}
