package io.neurocache.cluster.btree;

import io.neurocache.base.Check;
import io.neurocache.cluster.btree.Page.Cell;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BiPredicate;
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
 * <p>A change first reserves all pages that it may need, so that a full disk leaves the tree
 * unchanged. On its way down it copies the pages that a view still reads, and on its way back up it
 * splits or merges them.
 *
 * <p>Confined to one thread; a {@link View} may be read on another.
 */
public final class BPlusTree implements AutoCloseable {
    /**
     * A page fits three of the largest cells, so each half of a full page has space for another
     * one, wherever it is inserted.
     */
    public static final int MAX_KEY_BYTES = 1024;

    public static final int MAX_VALUE_BYTES = 16 << 20;

    /**
     * What a change may allocate besides a value: two pages on each level, and a root. With three
     * cells in a page, even a tree of 2^31 pages has less than 24 levels.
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
     * Creates an empty tree and overwrites an existing file.
     *
     * @throws IOException if the file cannot be created, or the disk has less than 16 MiB left
     */
    public static BPlusTree create(Path file) throws IOException {
        Pages pages = Pages.create(file);
        return new BPlusTree(pages, pages.allocate(Page.LEAF, Pages.NONE).number(), 0);
    }

    /**
     * Opens a tree that was closed cleanly with this mark, and clears the mark. Reads the whole
     * file. Returns null if it has another mark or none, or if it is damaged.
     */
    public static @Nullable BPlusTree openMarked(Path file, long mark) throws IOException {
        Check.argument(mark >= 0, "a mark must not be negative", mark);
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

    /** Returns a copy of the value of a key; null if it is absent. */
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
     * Visits the entries from {@code from} on, in order, until the visitor returns false. It owns
     * the arrays, and must not change the tree.
     */
    public void scan(ByteString from, BiPredicate<ByteString, byte[]> visitor) {
        scan(pages.get(root), from, visitor);
    }

    /** Returns false if the visitor has stopped. */
    private boolean scan(Page page, ByteString from, BiPredicate<ByteString, byte[]> visitor) {
        boolean isLeaf = page.isLeaf();
        int found = page.find(from);
        int first = found >= 0 ? found : isLeaf ? -found - 1 : page.childIndex(from);
        boolean goesOn = true;
        for (int i = first; goesOn && i < page.count(); i++) {
            goesOn =
                    isLeaf
                            ? visitor.test(page.key(i), value(page, i))
                            : scan(pages.get(page.child(i)), from, visitor);
        }
        return goesOn;
    }

    /**
     * Freezes the current state of the tree for one reader. This alone costs nothing.
     *
     * @throws IllegalStateException if a view is already open
     */
    public View view() {
        pages.beginView();
        return new View();
    }

    /**
     * Created and closed on the tree's thread, and read on any one thread in between. While it is
     * open, a page is copied before its first change, so it costs at most as many pages as the tree
     * had.
     */
    public final class View implements AutoCloseable {
        private final Page frozenRoot = pages.get(root);
        private boolean isClosed;

        private View() {}

        public void forEach(BiPredicate<ByteString, byte[]> visitor) {
            scan(frozenRoot, ByteString.EMPTY, visitor);
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                pages.endView();
            }
        }
    }

    /**
     * Copies a key and its value into the tree.
     *
     * @throws IOException if the file must grow and the disk is full; the tree is unchanged then
     */
    public void put(ByteString key, ByteString value) throws IOException {
        int keyBytes = key.length();
        Check.argument(keyBytes >= 1 && keyBytes <= MAX_KEY_BYTES, "no such key length", keyBytes);
        Check.argument(value.length() <= MAX_VALUE_BYTES, "the value is too long", value.length());
        pages.reserve(MAX_NEW_PAGES + Pages.chainLength(value));
        Page top = pages.thawed(root);
        Cell split = put(top, key, value);
        if (split != null) {
            top = pages.allocate(Page.BRANCH, top.number());
            Check.invariant(top.insert(0, split), "a cell does not fit into an empty branch");
        }
        root = top.number();
    }

    /** Returns the cell of the page's new right sibling if the page was split, else null. */
    private @Nullable Cell put(Page page, ByteString key, ByteString value) {
        if (!page.isLeaf()) {
            int index = page.childIndex(key);
            Cell split = put(thawedChild(page, index), key, value);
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

    private Page thawedChild(Page branch, int index) {
        int before = branch.child(index);
        Page child = pages.thawed(before);
        // Any write would make the kernel write the branch to disk again.
        if (child.number() != before) {
            branch.setChild(index, child.number());
        }
        return child;
    }

    /** Inserts a cell. If the page is full, splits it and returns the cell of its right half. */
    private @Nullable Cell insert(Page page, int index, Cell cell) {
        if (page.insert(index, cell)) {
            return null;
        }
        int cut = page.cut(index);
        Page right = pages.allocate(page.kind(), page.isLeaf() ? Pages.NONE : page.child(cut));
        Cell split = Cell.ofChild(page.key(cut), right.number());
        // The key at the cut of a branch moves up, and its child is the first of the right half.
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
     * Removes a key; returns whether it existed.
     *
     * @throws IOException if pages of an open view must be copied and the disk is full; the tree is
     *     unchanged then
     */
    public boolean remove(ByteString key) throws IOException {
        if (leafOf(key).find(key) < 0) {
            return false;
        }
        pages.reserve(MAX_NEW_PAGES - 1);
        Page top = pages.thawed(root);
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
        Page child = thawedChild(page, index);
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

    /** Merges the child of a cell into the one before it, if both exist and fit on one page. */
    private boolean merge(Page parent, int index) {
        if (index < 0 || index == parent.count()) {
            return false;
        }
        Page right = pages.get(parent.child(index));
        // Between the cells of two branches comes the key that has separated them.
        Cell between = right.isLeaf() ? null : Cell.ofChild(parent.key(index), right.link());
        int bytes = right.liveBytes() + (between == null ? 0 : between.bytes());
        if (!pages.get(parent.child(index - 1)).hasSpace(bytes)) {
            return false;
        }
        Page into = thawedChild(parent, index - 1);
        Page from = thawedChild(parent, index);
        Check.invariant(
                between == null || into.insert(into.count(), between), "two branches do not fit");
        from.moveTail(0, into);
        parent.remove(index);
        pages.free(from.number());
        return true;
    }

    /**
     * Writes everything to disk and then the mark, so that {@link #openMarked} finds the content.
     * Waits for the disk.
     *
     * @param mark the state that the content represents, such as a log index, at least 0
     * @throws IllegalStateException if a view is open
     */
    public void closeCleanly(long mark) throws IOException {
        Check.argument(mark >= 0, "a mark must not be negative", mark);
        pages.writeHeader(mark, new Pages.Root(root, count));
        pages.close();
    }

    /** Closes the file without a mark. No view may be in use. */
    @Override
    public void close() throws IOException {
        pages.close();
    }

    /** Returns the root page, for audits in tests. */
    int root() {
        return root;
    }
}
