package io.neurocache.cluster.btree;

import io.neurocache.base.Check;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Inserts and removes the cells of a tree, and keeps it balanced.
 *
 * <p>A change descends to its leaf and records the path. It reserves all pages that it may need, so
 * that a full disk leaves the tree unchanged, and copies those that a view still reads. Then it
 * splits or merges pages from the leaf upwards, which may replace the root.
 *
 * <p>Confined to the tree's thread.
 */
final class TreeWriter {
    private final Pages pages;
    private final int[] path = new int[TreeWalk.MAX_DEPTH];
    private final int[] indices = new int[TreeWalk.MAX_DEPTH];
    private int depth;
    private int root;

    TreeWriter(Pages pages, int root) {
        this.pages = pages;
        this.root = root;
    }

    /** Returns the current root page. */
    int root() {
        return root;
    }

    /** Sets the value of a key; returns whether the key is new. */
    boolean put(byte[] key, int keyLength, byte[] value, int valueLength) throws IOException {
        boolean overflow = Node.needsOverflow(keyLength, valueLength);
        descend(key, keyLength);
        // Each level may be copied, split and, at the root, grown by one.
        pages.reserve(2 * depth + 1 + (overflow ? Overflow.pages(valueLength) : 0));
        thawPath();
        int leaf = path[depth - 1];
        int found = Node.find(buffer(leaf), Pages.base(leaf), key, keyLength);
        if (found >= 0) {
            if (!overflow
                    && Node.overwrite(buffer(leaf), Pages.base(leaf), found, value, valueLength)) {
                return false;
            }
            removeCell(leaf, found);
        }
        int place = found >= 0 ? found : -found - 1;
        insert(
                new NewCell(
                        key,
                        keyLength,
                        value,
                        valueLength,
                        overflow ? Overflow.write(pages, value, valueLength) : Pages.NONE),
                place);
        return found < 0;
    }

    /** Removes a key; returns whether it existed. */
    boolean remove(byte[] key) throws IOException {
        descend(key, key.length);
        int leaf = path[depth - 1];
        int found = Node.find(buffer(leaf), Pages.base(leaf), key, key.length);
        if (found < 0) {
            return false;
        }
        // Each level and its sibling may be copied.
        pages.reserve(2 * depth);
        thawPath();
        removeCell(path[depth - 1], found);
        mergeUpwards();
        return true;
    }

    /** Descends to the leaf of a key and records the path. */
    private void descend(byte[] key, int keyLength) {
        depth = 0;
        int page = root;
        while (true) {
            ByteBuffer buffer = buffer(page);
            int base = Pages.base(page);
            path[depth] = page;
            if (Node.isLeaf(buffer, base)) {
                depth++;
                return;
            }
            indices[depth] = Node.childIndex(buffer, base, key, keyLength);
            page = Node.child(buffer, base, indices[depth]);
            depth++;
        }
    }

    /** Makes every page on the path writable. */
    private void thawPath() {
        for (int level = 0; level < depth; level++) {
            int page = pages.thawed(path[level]);
            if (page == path[level]) {
                continue;
            }
            path[level] = page;
            if (level == 0) {
                root = page;
            } else {
                int parent = path[level - 1];
                Node.setChild(buffer(parent), Pages.base(parent), indices[level - 1], page);
            }
        }
    }

    private void removeCell(int leaf, int index) {
        ByteBuffer buffer = buffer(leaf);
        int base = Pages.base(leaf);
        if (Node.overflows(buffer, base, index)) {
            Overflow.free(pages, Node.overflowPage(buffer, base, index));
        }
        Node.remove(buffer, base, index);
    }

    /** A new cell of a leaf. {@code overflowPage} is NONE if the value is stored in the cell. */
    @SuppressWarnings("ArrayRecordComponent") // Neither copied nor compared.
    private record NewCell(
            byte[] key, int keyLength, byte[] value, int valueLength, int overflowPage) {

        boolean insertInto(ByteBuffer page, int base, int index) {
            return overflowPage == Pages.NONE
                    ? Node.insert(page, base, index, key, keyLength, value, valueLength)
                    : Node.insertOverflow(
                            page, base, index, key, keyLength, valueLength, overflowPage);
        }
    }

    private void insert(NewCell cell, int place) {
        int leaf = path[depth - 1];
        if (cell.insertInto(buffer(leaf), Pages.base(leaf), place)) {
            return;
        }
        int right = newPage(Node.LEAF);
        int cut = Node.cut(buffer(leaf), Pages.base(leaf), place);
        Node.moveTail(buffer(leaf), Pages.base(leaf), cut, buffer(right), Pages.base(right));
        boolean fits =
                place <= cut
                        ? cell.insertInto(buffer(leaf), Pages.base(leaf), place)
                        : cell.insertInto(buffer(right), Pages.base(right), place - cut);
        Check.invariant(fits, "a cell does not fit into half a leaf");
        insertChild(depth - 2, Node.key(buffer(right), Pages.base(right), 0), right);
    }

    /**
     * Adds the new right half of a split page to its parent, and continues upwards from this level.
     */
    private void insertChild(int fromLevel, byte[] fromKey, int fromChild) {
        int level = fromLevel;
        byte[] key = fromKey;
        int child = fromChild;
        while (level >= 0) {
            int branch = path[level];
            ByteBuffer buffer = buffer(branch);
            int base = Pages.base(branch);
            int place = indices[level] + 1;
            if (Node.insertChild(buffer, base, place, key, child)) {
                return;
            }
            int right = newPage(Node.BRANCH);
            int cut = Node.cut(buffer, base, place);
            byte[] middle = Node.key(buffer, base, cut);
            int rightBase = Pages.base(right);
            Node.setChild(buffer(right), rightBase, -1, Node.child(buffer, base, cut));
            Node.moveTail(buffer, base, cut + 1, buffer(right), rightBase);
            Node.remove(buffer, base, cut);
            boolean fits =
                    place <= cut
                            ? Node.insertChild(buffer, base, place, key, child)
                            : Node.insertChild(
                                    buffer(right), rightBase, place - cut - 1, key, child);
            Check.invariant(fits, "a cell does not fit into half a branch");
            key = middle;
            child = right;
            level--;
        }
        int top = newPage(Node.BRANCH);
        Node.setChild(buffer(top), Pages.base(top), -1, root);
        Check.invariant(
                Node.insertChild(buffer(top), Pages.base(top), 0, key, child),
                "a cell does not fit into an empty branch");
        root = top;
    }

    /** Merges sparse pages with a sibling, from the leaf upwards. */
    private void mergeUpwards() {
        for (int level = depth - 1; level > 0; level--) {
            int page = path[level];
            if (Node.liveBytes(buffer(page), Pages.base(page)) >= Node.SPARSE_BYTES
                    || !mergeWithPeer(level)) {
                return;
            }
        }
        while (!Node.isLeaf(buffer(root), Pages.base(root))
                && Node.count(buffer(root), Pages.base(root)) == 0) {
            int only = Node.child(buffer(root), Pages.base(root), -1);
            pages.free(root);
            root = only;
        }
    }

    /**
     * Merges the page at this level with a sibling if both fit on one page; returns whether it did.
     */
    private boolean mergeWithPeer(int level) {
        int parent = path[level - 1];
        ByteBuffer buffer = buffer(parent);
        int base = Pages.base(parent);
        int index = indices[level - 1];
        int cells = Node.count(buffer, base);
        // The separator of two siblings is the cell of the right one.
        return (index + 1 < cells && merge(parent, index + 1))
                || (index >= 0 && merge(parent, index));
    }

    /** Merges the child of a cell into the previous one, if both fit on one page. */
    private boolean merge(int parent, int cell) {
        ByteBuffer buffer = buffer(parent);
        int base = Pages.base(parent);
        int left = Node.child(buffer, base, cell - 1);
        int right = Node.child(buffer, base, cell);
        byte[] separator = Node.key(buffer, base, cell);
        int leftLive = Node.liveBytes(buffer(left), Pages.base(left));
        int rightLive = Node.liveBytes(buffer(right), Pages.base(right));
        boolean leaves = Node.isLeaf(buffer(left), Pages.base(left));
        int pulledDown = leaves ? 0 : Node.branchCellBytes(separator.length);
        if (leftLive + rightLive + pulledDown > Node.CAPACITY) {
            return false;
        }
        int into = pages.thawed(left);
        int from = pages.thawed(right);
        int intoBase = Pages.base(into);
        Node.setChild(buffer, base, cell - 1, into);
        if (!leaves) {
            int first = Node.child(buffer(from), Pages.base(from), -1);
            int end = Node.count(buffer(into), intoBase);
            Check.invariant(
                    Node.insertChild(buffer(into), intoBase, end, separator, first),
                    "two branches do not fit together");
        }
        Node.moveTail(buffer(from), Pages.base(from), 0, buffer(into), intoBase);
        Node.remove(buffer, base, cell);
        pages.free(from);
        return true;
    }

    private int newPage(byte kind) {
        int page = pages.allocate();
        Node.init(buffer(page), Pages.base(page), kind);
        return page;
    }

    private ByteBuffer buffer(int page) {
        return pages.buffer(page);
    }
}
