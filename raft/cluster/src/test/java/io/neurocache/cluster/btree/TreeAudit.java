package io.neurocache.cluster.btree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks all pages of a tree: each has one parent, the keys are in order and within the bounds of
 * their branches, and no page is lost.
 */
final class TreeAudit {
    private final Pages pages;
    private final Set<Integer> seen = new HashSet<>();
    private int leafDepth = -1;

    private TreeAudit(Pages pages) {
        this.pages = pages;
    }

    /** Fails if the tree is inconsistent. */
    static void check(BPlusTree tree) {
        TreeAudit audit = new TreeAudit(tree.pages);
        long keys = audit.page(tree.root(), null, null, 0);
        assertEquals(tree.count(), keys, "keys in the leaves");
        assertEquals(tree.pages.inUse(), audit.seen.size(), "pages reached from the root");
    }

    /**
     * Returns the number of keys below a page, which must be at least {@code low} and less than
     * {@code high}.
     */
    private long page(int page, byte @Nullable [] low, byte @Nullable [] high, int depth) {
        assertTrue(seen.add(page), "a page has two parents");
        Page node = pages.get(page);
        int count = node.count();
        for (int i = 0; i < count; i++) {
            byte[] key = node.key(i).array();
            byte @Nullable [] before = i == 0 ? low : node.key(i - 1).array();
            boolean first = i == 0;
            assertTrue(
                    before == null || Arrays.compareUnsigned(before, key) < (first ? 1 : 0),
                    "keys are out of order");
            assertTrue(high == null || Arrays.compareUnsigned(key, high) < 0, "a key is too high");
        }
        if (node.isLeaf()) {
            assertTrue(leafDepth == -1 || leafDepth == depth, "leaves at two depths");
            leafDepth = depth;
            for (int i = 0; i < count; i++) {
                if (node.overflows(i)) {
                    chain(node.overflowPage(i));
                }
            }
            return count;
        }
        long keys = 0;
        for (int i = -1; i < count; i++) {
            byte @Nullable [] from = i < 0 ? low : node.key(i).array();
            byte @Nullable [] to = i + 1 < count ? node.key(i + 1).array() : high;
            keys += page(node.child(i), from, to, depth + 1);
        }
        return keys;
    }

    private void chain(int first) {
        for (int page = first; page != Pages.NONE; page = pages.get(page).link()) {
            assertTrue(seen.add(page), "an overflow page has two parents");
        }
    }
}
