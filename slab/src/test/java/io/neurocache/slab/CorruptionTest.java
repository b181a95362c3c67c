package io.neurocache.slab;

import static io.neurocache.slab.TestSlab.body;
import static io.neurocache.slab.TestSlab.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CorruptionTest {
    private static final byte[] SMALL = body(1, 90);
    private static final byte[] LARGE = body(2, 30_000);

    @TempDir private Path directory;

    private Path file;

    @BeforeEach
    void fill() throws IOException {
        file = directory.resolve("slab");
        try (Slab slab = TestSlab.open(file)) {
            assertTrue(TestSlab.put(slab, "small", SMALL));
            assertTrue(TestSlab.put(slab, "large", LARGE));
        }
    }

    @Test
    void markSurvivesARestartAndIsZeroIfCorrupt() throws IOException {
        try (Slab slab = TestSlab.open(file)) {
            assertEquals(0, slab.volumes().getFirst().mark(0));
            slab.volumes().getFirst().setMark(0, 41);
            slab.volumes().getFirst().setMark(1, 42);
        }
        try (RandomAccessFile raw = new RandomAccessFile(file.toFile(), "rw")) {
            flip(raw, 515);
        }
        try (Slab slab = TestSlab.open(file)) {
            assertEquals(0, slab.volumes().getFirst().mark(0));
            assertEquals(42, slab.volumes().getFirst().mark(1));
        }
    }

    /**
     * Corrupts a byte in memory or on disk while the slab is open: the next verification detects
     * it.
     */
    @Test
    void verificationDetectsEveryCorruptByte() throws IOException {
        List<Long> offsets = offsets(false);
        assertThat(offsets.size()).isGreaterThan(30_000);
        try (Slab slab = TestSlab.open(file);
                RandomAccessFile raw = new RandomAccessFile(file.toFile(), "rw")) {
            ObjectStore store = TestSlab.store(slab);
            long small = slab.acquire(bytes("small"));
            long large = slab.acquire(bytes("large"));
            for (long offset : offsets) {
                flip(raw, offset);
                boolean right = isRight(store, small) && isRight(store, large);
                assertFalse(right, "byte at " + offset);
                flip(raw, offset);
            }
            assertTrue(slab.verify(small) && slab.verify(large));
            flip(raw, TestSlab.metaOffset(slab, small));
            assertFalse(slab.verify(small));
            assertEquals(Slab.NONE, slab.acquire(bytes("small")), "removed");
            slab.release(small);
            slab.release(large);
        }
    }

    private static boolean isRight(ObjectStore store, long handle) {
        long descriptor = store.descriptors.offset(handle);
        return store.headSlots.isHeadIntact(descriptor)
                && IntStream.range(0, store.headSlots.runs(descriptor))
                        .allMatch(i -> store.headSlots.isRunIntact(descriptor, i));
    }

    /** Corrupts a byte while the slab is closed: no corrupt byte is ever served. */
    @Test
    @Tag("long")
    void slabWithACorruptByteServesCorrectBytesOrNone() throws IOException {
        List<Long> offsets = offsets(true);
        // Every third byte still includes a byte of each int and each long.
        int step = TestSize.of(3, 1);
        int lost = 0;
        for (int i = 0; i < offsets.size(); i += step) {
            long offset = offsets.get(i);
            Path damaged = TestSlab.copyOf(file, directory.resolve("damaged"));
            try (RandomAccessFile raw = new RandomAccessFile(damaged.toFile(), "rw")) {
                flip(raw, offset);
            }
            lost += served(damaged) == 2 ? 0 : 1;
        }
        assertTrue(lost > 100 / step, "lost " + lost + " of " + offsets.size());
    }

    /** Returns the number of objects served, all of them correct; 0 if the file is rejected. */
    private static int served(Path damaged) throws IOException {
        Slab slab;
        try {
            slab = TestSlab.open(damaged);
        } catch (SlabException e) {
            return 0;
        }
        try {
            Audit.check(slab);
            int served = 0;
            for (String key : List.of("small", "large")) {
                byte[] wanted = key.equals("small") ? SMALL : LARGE;
                served +=
                        TestSlab.get(slab, bytes(key))
                                .map(body -> {
                                    assertArrayEquals(wanted, body);
                                    return 1;
                                })
                                .orElse(0);
            }
            Audit.check(slab);
            return served;
        } finally {
            TestSlab.abandon(slab);
        }
    }

    /**
     * Returns the offsets of all objects' bytes. For a closed slab, also samples of the superblock,
     * the descriptors and their marks.
     */
    private List<Long> offsets(boolean closed) throws IOException {
        List<Long> offsets = new ArrayList<>();
        try (Slab slab = TestSlab.open(file)) {
            ObjectStore store = TestSlab.store(slab);

            slab.forEach(handle -> {
                long descriptor = store.descriptors.offset(handle);
                long head = store.descriptors.head(descriptor);
                long body = TestSlab.metaOffset(slab, handle) + slab.meta(handle).byteSize();
                addRange(offsets, head + 8, body, 1);
                for (int i = 0; i < slab.extentCount(handle); i++) {
                    long from = slab.extentOffset(handle, i);
                    int step = closed ? 301 : 1;
                    addRange(offsets, from, from + slab.extentLength(handle, i), step);
                }
                if (closed) {
                    addRange(offsets, descriptor, descriptor + Descriptors.BYTES, 1);
                    addRange(offsets, head, head + 8, 1);
                }
            });
            if (closed) {
                addRange(offsets, 0, 48, 1);
                addRange(offsets, 128, 152, 1);
                addRange(offsets, Geometry.SUPERBLOCK_BYTES, Geometry.SUPERBLOCK_BYTES + 16, 1);
            }
        }
        return offsets;
    }

    private static void addRange(List<Long> offsets, long from, long to, long step) {
        for (long offset = from; offset < to; offset += step) {
            offsets.add(offset);
        }
    }

    private static void flip(RandomAccessFile raw, long offset) throws IOException {
        raw.seek(offset);
        int value = raw.read();
        raw.seek(offset);
        raw.write(value ^ 0x41);
    }
}
