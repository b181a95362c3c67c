package io.neurocache.cluster.btree;

import static io.neurocache.cluster.btree.Trees.get;
import static io.neurocache.cluster.btree.Trees.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BPlusTreeTest {
    @TempDir Path directory;

    private Path file() {
        return directory.resolve("state.tree");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private static byte[] key(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @Test
    void emptyTreeHasNoKeys() throws IOException {
        try (BPlusTree tree = BPlusTree.create(file())) {
            assertNull(get(tree, bytes("a")));
            assertFalse(Trees.remove(tree, bytes("a")));
            assertEquals(0, tree.count());
            tree.scan(ByteString.EMPTY, (key, value) -> fail());
            TreeAudit.check(tree);
        }
    }

    @Test
    void onlyTheGivenPartOfAnArrayIsUsed() throws IOException {
        byte[] keys = bytes("-abc");
        byte[] values = new byte[10_000];
        values[3] = 7;
        try (BPlusTree tree = BPlusTree.create(file())) {
            tree.put(ByteString.wrap(keys, 1, 2), ByteString.wrap(values, 1, 4));
            tree.put(ByteString.wrap(keys, 1, 3), ByteString.wrap(values, 1, 9_000));
            keys[3] = 'x';
            tree.put(ByteString.wrap(keys, 1, 2), ByteString.wrap(values, 1, 5));

            assertEquals(2, tree.count());
            assertArrayEquals(new byte[] {0, 0, 7, 0, 0}, get(tree, bytes("ab")));
            assertArrayEquals(Arrays.copyOfRange(values, 1, 9_001), get(tree, bytes("abc")));
            assertNull(tree.get(ByteString.wrap(keys, 1, 3)));
            TreeAudit.check(tree);
        }
    }

    private static boolean fail() {
        throw new AssertionError("an empty tree has a key");
    }

    @Test
    void scanIsOrderedByUnsignedBytesAndCanStop() throws IOException {
        try (BPlusTree tree = BPlusTree.create(file())) {
            for (String key : List.of("b", "a", "é", "ab", "z", "a\0")) {
                put(tree, bytes(key), bytes("v" + key));
            }
            List<String> seen = new ArrayList<>();
            tree.scan(
                    ByteString.utf8("a"),
                    (key, value) -> {
                        seen.add(key.text());
                        assertEquals("v" + key.text(), new String(value, UTF_8));
                        return seen.size() < 5;
                    });
            assertEquals(List.of("a", "a\0", "ab", "b", "z"), seen);
        }
    }

    @Test
    void keysAndValuesHaveALimitedLength() throws IOException {
        try (BPlusTree tree = BPlusTree.create(file())) {
            byte[] tooLong = new byte[BPlusTree.MAX_KEY_BYTES + 1];
            byte[] tooMuch = new byte[BPlusTree.MAX_VALUE_BYTES + 1];
            assertThrows(IllegalArgumentException.class, () -> put(tree, new byte[0], tooLong));
            assertThrows(IllegalArgumentException.class, () -> put(tree, tooLong, new byte[0]));
            assertThrows(IllegalArgumentException.class, () -> put(tree, bytes("a"), tooMuch));
            assertEquals(0, tree.count());
        }
    }

    @Test
    void keysInsertedInOrderFillTheirPages() throws IOException {
        try (BPlusTree tree = BPlusTree.create(file())) {
            int keys = 100_000;
            for (int i = 0; i < keys; i++) {
                put(tree, key(i), key(i));
            }
            // Each key takes 24 bytes in a page: a 22-byte cell and a two-byte slot.
            double fill = 24.0 * keys / ((double) tree.pages.inUse() * Page.BYTES);
            assertTrue(fill > 0.95, "filled " + fill);
            TreeAudit.check(tree);
        }
    }

    @Test
    void emptiedTreeReleasesItsPages() throws IOException {
        try (BPlusTree tree = BPlusTree.create(file())) {
            for (int i = 0; i < 20_000; i++) {
                put(tree, key(i * 7919L % 20_000), new byte[i % 3000]);
            }
            long used = (long) tree.pages.inUse() * Page.BYTES;
            for (int i = 0; i < 20_000; i++) {
                assertTrue(Trees.remove(tree, key(i * 104729L % 20_000)));
                if (i % 4096 == 0) {
                    TreeAudit.check(tree);
                }
            }
            assertTrue(used > 20_000_000, "used " + used);
            assertEquals(1, tree.pages.inUse());
            assertEquals(0, tree.count());
        }
    }

    @Test
    void aSparseTreeShrinksToAFewPages() throws IOException {
        try (BPlusTree tree = BPlusTree.create(file())) {
            for (int i = 0; i < 50_000; i++) {
                put(tree, key(i), key(i));
            }
            int full = tree.pages.inUse();
            for (int i = 0; i < 50_000; i++) {
                if (i % 50 != 0) {
                    Trees.remove(tree, key(i));
                }
            }
            TreeAudit.check(tree);
            assertTrue(tree.pages.inUse() < full / 10, tree.pages.inUse() + " of " + full);
        }
    }

    @Test
    @Tag("long")
    void viewDoesNotChangeWhileAnotherThreadReadsIt() throws Exception {
        try (BPlusTree tree = BPlusTree.create(file())) {
            for (int i = 0; i < 50_000; i++) {
                put(tree, key(i), key(i));
            }
            AtomicLong sum = new AtomicLong();
            try (BPlusTree.View view = tree.view()) {
                Thread reader =
                        Thread.ofPlatform()
                                .start(() ->
                                        view.forEach((key, value) -> {
                                            assertArrayEquals(key.array(), value);
                                            sum.addAndGet(ByteBuffer.wrap(value).getLong());
                                            return true;
                                        }));
                for (int i = 0; i < 50_000; i++) {
                    if (i % 3 == 0) {
                        Trees.remove(tree, key(i));
                    } else {
                        put(tree, key(i), new byte[i % 2000]);
                    }
                }
                reader.join();
                TreeAudit.check(tree);
            }
            assertEquals(50_000L * 49_999 / 2, sum.get());
            TreeAudit.check(tree);
        }
    }

    @Test
    void onlyOneViewCanBeOpen() throws IOException {
        try (BPlusTree tree = BPlusTree.create(file())) {
            BPlusTree.View first = tree.view();
            assertThrows(IllegalStateException.class, tree::view);
            assertThrows(IllegalStateException.class, () -> tree.closeCleanly(1));
            first.close();
            first.close();
            tree.view().close();
        }
    }

    @Test
    void fileWithoutTheMarkDoesNotOpen() throws IOException {
        BPlusTree tree = BPlusTree.create(file());
        put(tree, bytes("a"), bytes("1"));
        tree.close();
        assertNull(BPlusTree.openMarked(file(), 7));
        assertNull(BPlusTree.openMarked(directory.resolve("none"), 7));

        tree = BPlusTree.create(file());
        put(tree, bytes("a"), bytes("1"));
        tree.closeCleanly(6);
        assertNull(BPlusTree.openMarked(file(), 7));
    }

    @Test
    void truncatedFileHasNoMark() throws IOException {
        BPlusTree tree = BPlusTree.create(file());
        put(tree, bytes("a"), bytes("1"));
        tree.closeCleanly(7);
        try (RandomAccessFile raw = new RandomAccessFile(file().toFile(), "rw")) {
            raw.setLength(raw.length() - 1);
        }
        assertNull(BPlusTree.openMarked(file(), 7));
    }

    @Test
    void fileWithACorruptHeaderHasNoMark() throws IOException {
        for (int at = 0; at < 56; at++) {
            BPlusTree tree = BPlusTree.create(file());
            put(tree, bytes("a"), bytes("1"));
            tree.closeCleanly(7);
            try (RandomAccessFile raw = new RandomAccessFile(file().toFile(), "rw")) {
                raw.seek(at);
                int old = raw.read();
                raw.seek(at);
                raw.write(old ^ 4);
            }
            assertNull(BPlusTree.openMarked(file(), 7), "byte " + at);
        }
    }
}
