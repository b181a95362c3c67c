package io.neurocache.cluster.btree;

import io.neurocache.base.Check;
import io.neurocache.cluster.btree.Page.Cell;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An ordered map that keeps its entries off the heap, implemented as a B+tree in the 4 KiB pages of
 * a memory-mapped file.
 *
 * <p>The tree is meant for state that can be rebuilt from another source. Updates are neither
 * logged nor synced, so each update costs only a few memory writes. The trade-off is that the file
 * is valid only after a {@linkplain #closeCleanly clean close}. A clean close stores a
 * <em>mark</em>, a number that the caller chooses to identify the content. After a crash, call
 * {@link #create} and rebuild the content.
 *
 * <p>Unlike a hash table, the tree supports ordered scans and grows and shrinks one page at a time.
 * It also provides a {@linkplain #view frozen view} by copying pages on write, as LMDB does for
 * every transaction. In exchange, a lookup reads three or four pages instead of one or two.
 *
 * <p>An update first reserves all the pages that it may need, so that a full disk leaves the tree
 * unchanged. It then descends to the leaf, copying any pages that a view still uses, and splits or
 * merges pages on the way back up.
 *
 * <p>The tree is confined to one thread, but a {@link View} may be read from another thread.
 */
public final class BPlusTree implements AutoCloseable {
    /**
     * The maximum length of a key. Three cells with keys of this length fit into a page, which
     * guarantees that either half of a split page has room for the new cell.
     */
    public static final int MAX_KEY_BYTES = 1024;

    public static final int MAX_VALUE_BYTES = 16 << 20;

    /**
     * The maximum number of pages that one update may allocate, not counting overflow pages. An
     * update needs up to two pages per level, plus a new root. With three cells per page, even a
     * tree of 2^31 pages has fewer than 24 levels.
     */
    private static final int MAX_NEW_PAGES = 2 * 24 + 1;

    final Pages pages;
    private int root;
    private long count;

    private BPlusTree(Pages pages, int root, long count) {
        this.pages = pages;
        this.root = root;
        this.count = count;
    }

    /**
     * Creates an empty tree, overwriting the file if it exists.
     *
     * @throws IOException if the file cannot be created or its first 16 MiB cannot be allocated
     */
    public static BPlusTree create(Path file) throws IOException {
        Pages pages = Pages.create(file);
        return new BPlusTree(pages, pages.allocate(Page.LEAF, Pages.NONE).number(), 0);
    }

    /**
     * Opens a tree that was closed cleanly with the given mark, and removes the mark from the file.
     * This method reads the entire tree to verify its checksum.
     *
     * @return the tree, or null if the mark is missing or different or if the file is corrupt
     * @throws IOException if the file cannot be opened, mapped or synced
     */
    public static @Nullable BPlusTree openMarked(Path file, long mark) throws IOException {
        Check.argument(mark >= 0, "the clean-shutdown mark must not be negative", mark);
        Pages pages = Pages.openExisting(file);
        Pages.Root root = pages.resume(mark);
        if (root == null) {
            pages.close();
            return null;
        }
        return new BPlusTree(pages, root.page(), root.keys());
    }

    /** Returns the number of keys. */
    public long count() {
        return count;
    }

    /** Returns a copy of the key's value, or null if the key is absent. */
    public byte @Nullable [] get(ByteString key) {
        Page leaf = leafOf(key);
        int found = leaf.find(key);
        return found < 0 ? null : value(leaf, found);
    }

    private Page leafOf(ByteString key) {
        Page page = pages.get(root);
        while (!page.isLeaf()) {
            page = pages.get(page.child(page.childIndex(key)));
        }
        return page;
    }

    private byte[] value(Page leaf, int index) {
        byte[] value = new byte[leaf.valueBytes(index)];
        if (leaf.overflows(index)) {
            pages.readChain(leaf.overflowPage(index), value);
        } else {
            leaf.readValue(index, value);
        }
        return value;
    }

    /**
     * Visits the entries in key order, starting at {@code from} (inclusive), until the visitor
     * returns false. The visitor may keep the arrays that it receives, but must not modify the
     * tree.
     */
    public void scan(ByteString from, BiPredicate<ByteString, byte[]> visitor) {
        scan(pages.get(root), from, visitor);
    }

    /** Scans the subtree under a page, and returns false if the visitor stopped the scan. */
    private boolean scan(Page page, ByteString from, BiPredicate<ByteString, byte[]> visitor) {
        boolean isLeaf = page.isLeaf();
        int found = page.find(from);
        int first = found >= 0 ? found : isLeaf ? -found - 1 : page.childIndex(from);
        boolean keepScanning = true;
        for (int i = first; keepScanning && i < page.count(); i++) {
            keepScanning =
                    isLeaf
                            ? visitor.test(page.key(i), value(page, i))
                            : scan(pages.get(page.child(i)), from, visitor);
        }
        return keepScanning;
    }

    /**
     * Returns a frozen view of the tree's current contents, which the caller must close. Opening a
     * view does not copy any pages.
     *
     * @throws IllegalStateException if a view is already open
     */
    public View view() {
        pages.beginView();
        return new View();
    }

    /**
     * A read-only view of the tree as it was when the view was opened. A view must be created and
     * closed on the tree's thread, but any one thread may read it while it is open. During that
     * time, the tree copies each page before modifying it for the first time. No page is copied
     * more than once.
     */
    public final class View implements AutoCloseable {
        private final Page frozenRoot = pages.get(root);
        private boolean isClosed;

        private View() {}

        /**
         * Visits the entries in key order until the visitor returns false. This method also asserts
         * that the keys in the leaves and branches are in order, because a corrupt branch may have
         * directed earlier updates to the wrong leaf.
         */
        public void forEach(BiPredicate<ByteString, byte[]> visitor) {
            new CheckedScan(visitor).visit(frozenRoot);
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                pages.endView();
            }
        }
    }

    /** A scan from the first entry that verifies the order of all keys along the way. */
    private final class CheckedScan {
        private final BiPredicate<ByteString, byte[]> visitor;
        private ByteString previous = ByteString.EMPTY;
        private boolean isPreviousSeparator;

        CheckedScan(BiPredicate<ByteString, byte[]> visitor) {
            this.visitor = visitor;
        }

        /** Scans the subtree under a page, and returns false if the visitor stopped the scan. */
        boolean visit(Page page) {
            boolean isLeaf = page.isLeaf();
            boolean keepScanning = isLeaf || visit(pages.get(page.link()));
            for (int i = 0; keepScanning && i < page.count(); i++) {
                ByteString key = page.key(i);
                int order = previous.compareTo(key);
                Check.invariant(
                        order < 0 || (order == 0 && isPreviousSeparator),
                        "the key table is corrupt; restart the node to repair it. Keys are out of"
                                + " order in page",
                        page.number());
                previous = key;
                isPreviousSeparator = !isLeaf;
                keepScanning =
                        isLeaf
                                ? visitor.test(key, value(page, i))
                                : visit(pages.get(page.child(i)));
            }
            return keepScanning;
        }
    }

    /**
     * Copies a key and its value into the tree, replacing any previous value.
     *
     * @param key a key of 1 to {@link #MAX_KEY_BYTES} bytes
     * @param value a value of at most {@link #MAX_VALUE_BYTES} bytes
     * @throws IOException if the file must grow and the disk is full, in which case the tree is
     *     unchanged
     */
    public void put(ByteString key, ByteString value) throws IOException {
        int keyBytes = key.length();
        Check.argument(
                keyBytes >= 1 && keyBytes <= MAX_KEY_BYTES,
                "the key length must be between 1 and 1024 bytes",
                keyBytes);
        Check.argument(value.length() <= MAX_VALUE_BYTES, "the value is too long", value.length());
        pages.reserve(MAX_NEW_PAGES + Pages.chainLength(value));
        Page top = pages.writable(root);
        Cell split = put(top, key, value);
        if (split != null) {
            top = pages.allocate(Page.BRANCH, top.number());
            Check.invariant(top.insert(0, split), "a cell does not fit into an empty branch");
        }
        root = top.number();
    }

    /**
     * Inserts an entry into the subtree under a page. Returns a cell that points to the new right
     * sibling if the page was split, or null otherwise.
     */
    private @Nullable Cell put(Page page, ByteString key, ByteString value) {
        if (!page.isLeaf()) {
            int index = page.childIndex(key);
            Cell split = put(writableChild(page, index), key, value);
            return split == null ? null : insert(page, index + 1, split);
        }
        int found = page.find(key);
        if (found >= 0) {
            if (page.overwrite(found, value)) {
                return null;
            }
            removeEntry(page, found);
        }
        Cell cell = new Cell(key, value.length(), value);
        if (!cell.isSmall()) {
            cell = Cell.ofOverflow(key, value.length(), pages.writeChain(value));
        }
        count++;
        return insert(page, found >= 0 ? found : -found - 1, cell);
    }

    private Page writableChild(Page branch, int index) {
        int before = branch.child(index);
        Page child = pages.writable(before);
        // Update the pointer only if it has changed, because any write dirties the page and makes
        // the kernel write it to disk again.
        if (child.number() != before) {
            branch.setChild(index, child.number());
        }
        return child;
    }

    /**
     * Inserts a cell into a page. If the page is full, splits it and returns a cell that points to
     * the right half; otherwise returns null.
     */
    private @Nullable Cell insert(Page page, int index, Cell cell) {
        if (page.insert(index, cell)) {
            return null;
        }
        int cut = page.cut(index);
        Page right = pages.allocate(page.kind(), page.isLeaf() ? Pages.NONE : page.child(cut));
        Cell split = Cell.ofChild(page.key(cut), right.number());
        // When a branch is split, the key at the split point moves up to the parent, and that key's
        // child becomes the first child of the right half.
        int first = page.isLeaf() ? cut : cut + 1;
        page.moveTail(first, right);
        if (first > cut) {
            page.remove(cut);
        }
        boolean fits = index <= cut ? page.insert(index, cell) : right.insert(index - first, cell);
        Check.invariant(fits, "a cell does not fit into half a page");
        return split;
    }

    /**
     * Removes a key and returns whether it was present.
     *
     * @throws IOException if the disk is too full to reserve pages for copy-on-write, in which case
     *     the tree is unchanged
     */
    public boolean remove(ByteString key) throws IOException {
        if (leafOf(key).find(key) < 0) {
            return false;
        }
        pages.reserve(MAX_NEW_PAGES - 1);
        Page top = pages.writable(root);
        remove(top, key);
        while (!top.isLeaf() && top.count() == 0) {
            Page only = pages.get(top.link());
            pages.free(top.number());
            top = only;
        }
        root = top.number();
        return true;
    }

    private void remove(Page page, ByteString key) {
        if (page.isLeaf()) {
            removeEntry(page, page.find(key));
            return;
        }
        int index = page.childIndex(key);
        Page child = writableChild(page, index);
        remove(child, key);
        if (child.isSparse() && !merge(page, index + 1)) {
            merge(page, index);
        }
    }

    private void removeEntry(Page leaf, int index) {
        if (leaf.overflows(index)) {
            pages.freeChain(leaf.overflowPage(index));
        }
        leaf.remove(index);
        count--;
    }

    /**
     * Merges the child at the given index into its left sibling, provided that both exist and fit
     * into one page. Returns whether they were merged.
     */
    private boolean merge(Page parent, int index) {
        if (index < 0 || index == parent.count()) {
            return false;
        }
        Page right = pages.get(parent.child(index));
        // When two branches are merged, their separator key moves down from the parent and goes
        // between their cells.
        Cell between = right.isLeaf() ? null : Cell.ofChild(parent.key(index), right.link());
        int bytes = right.liveBytes() + (between == null ? 0 : between.bytes());
        if (!pages.get(parent.child(index - 1)).hasSpace(bytes)) {
            return false;
        }
        Page into = writableChild(parent, index - 1);
        Page from = writableChild(parent, index);
        Check.invariant(
                between == null || into.insert(into.count(), between),
                "the merged branches do not fit in one page");
        from.moveTail(0, into);
        parent.remove(index);
        pages.free(from.number());
        return true;
    }

    /**
     * Syncs all pages to disk, writes the mark and closes the file, so that {@link #openMarked} can
     * reopen the tree later. This method blocks on disk I/O.
     *
     * @param mark a non-negative number that identifies the content, such as a log index
     * @throws IllegalStateException if a view is open
     * @throws IOException if the file cannot be synced or closed
     */
    public void closeCleanly(long mark) throws IOException {
        Check.argument(mark >= 0, "the clean-shutdown mark must not be negative", mark);
        pages.writeHeader(mark, new Pages.Root(root, count));
        pages.close();
    }

    /**
     * Closes the file without writing a mark. Without a mark, the tree cannot be reopened. The
     * caller must ensure that no view is still being read.
     */
    @Override
    public void close() throws IOException {
        pages.close();
    }

    /** Returns the number of the root page, so that tests can check the tree's structure. */
    int root() {
        return root;
    }
}
