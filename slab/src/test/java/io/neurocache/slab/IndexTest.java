package io.neurocache.slab;

import static io.neurocache.slab.TestSlab.body;
import static io.neurocache.slab.TestSlab.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IndexTest {
    @TempDir private Path directory;

    private Slab slab;
    private ObjectStore store;
    private int evicted;

    @BeforeEach
    void open() throws IOException {
        slab =
                Slab.open(
                        SlabConfig.of(directory.resolve("slab"), TestSlab.SMALL_BYTES),
                        this::evictNext);
        store = TestSlab.store(slab);
    }

    @AfterEach
    void close() throws IOException {
        slab.close();
    }

    private boolean evictNext(Slab full, long bytesNeeded) {
        return full.remove(key(evicted++));
    }

    private static byte[] key(int i) {
        return bytes("k" + i);
    }

    private boolean put(int i) {
        return TestSlab.put(slab, key(i), new byte[0], new byte[0]);
    }

    @Test
    void lookupComparesTheKeyAndNotOnlyTheHash() {
        assertTrue(TestSlab.put(slab, "a key of 20 bytes ..", body(1, 10)));
        long low = store.hash.low(bytes("a key of 20 bytes .."));
        long handle = store.index.acquire(bytes("a key of 20 bytes .."), low);
        assertNotEquals(Slab.NONE, handle);
        for (String other :
                new String[] {"b key of 20 bytes ..", "a key of 20 bytes .,", "a key"}) {
            assertEquals(Slab.NONE, store.index.acquire(bytes(other), low), other);
        }
        assertEquals(2, store.descriptors.references(handle), "a wrong match left a reference");
        slab.release(handle);
    }

    /**
     * By chance, a large index occasionally has a run of more than 64 full buckets. Evicting
     * unrelated objects would not make room for a key that belongs at the start of that run.
     */
    @Test
    void aLongRunOfFullBucketsDoesNotRejectAKey() {
        for (int id = 1; id <= 128 * Geometry.BUCKET_ENTRIES; id++) {
            // All of these hashes belong in the first bucket.
            assertTrue(store.index.insert(id, id), "entry " + id);
        }
    }

    /** The kernel allocates a page of the index only when something is written to it. */
    @Test
    void objectsOfOrdinarySizeUseAnEighthOfTheIndex() {
        Geometry geometry = store.geometry;
        for (int i = 0; i < geometry.sizeBytes / (7 << 10); i++) {
            assertTrue(put(i));
        }
        long end = geometry.descriptorStates;
        for (long at = geometry.index + (end - geometry.index) / 64 * 8;
                at < end;
                at += Long.BYTES) {
            assertEquals(0, store.tables.getLong(at), "offset " + at);
        }
    }

    /** A key of the large table must not get a second entry when the small one has room again. */
    @Test
    void keysOfBothTablesCanBeReplacedAndRemoved() {
        int keys = (int) store.index.capacity / 4;
        for (int i = 0; i < keys; i++) {
            assertTrue(put(i));
        }
        for (int i = 0; i < keys; i += 2) {
            assertTrue(slab.remove(key(i)));
        }
        for (int i = 1; i < keys; i += 2) {
            assertTrue(put(i));
        }
        assertEquals(keys / 2, slab.stats().objects());
        Audit.check(slab);
        for (int i = 1; i < keys; i += 2) {
            assertTrue(slab.remove(key(i)));
            assertEquals(Slab.NONE, slab.acquire(key(i)));
        }
        assertEquals(0, slab.stats().objects());
        assertEquals(0, passedOver());
    }

    /**
     * The small table is nearly full, so the threads' keys go into either table, and the large one
     * keeps becoming empty.
     */
    @Test
    void concurrentWritersNeverHideEachOthersKeys() throws Exception {
        int fixed = (int) (store.geometry.buckets / 8 * Geometry.BUCKET_ENTRIES * 60 / 100) - 2;
        for (int i = 0; i < fixed; i++) {
            assertTrue(put(i));
        }
        try (ExecutorService executor = Executors.newFixedThreadPool(4)) {
            List<Future<?>> writers =
                    IntStream.range(fixed, fixed + 4)
                            .<Future<?>>mapToObj(own -> executor.submit(() -> churn(own, fixed)))
                            .toList();
            for (Future<?> writer : writers) {
                writer.get();
            }
        }
        assertEquals(fixed, slab.stats().objects());
        Audit.check(slab);
    }

    private void churn(int own, int fixed) {
        for (int i = 0; i < 1000; i++) {
            assertTrue(put(own));
            assertTrue(put(own));
            assertTrue(TestSlab.get(slab, key(own)).isPresent());
            assertTrue(TestSlab.get(slab, key(i % fixed)).isPresent());
            assertTrue(slab.remove(key(own)));
            assertEquals(Slab.NONE, slab.acquire(key(own)));
        }
    }

    /** The index of an 8 MiB slab has 16,384 entries, of which about 78% are used. */
    @Test
    void fullIndexEvictsOrRejects() {
        int capacity = (int) store.index.capacity;
        for (int i = 0; i < capacity; i++) {
            assertTrue(put(i));
        }
        assertEquals(capacity, slab.stats().objects());
        assertEquals(0, evicted);
        assertTrue(put(capacity));
        assertEquals(capacity, slab.stats().objects());
        assertEquals(1, evicted);
        evicted = Integer.MAX_VALUE;
        assertFalse(put(capacity + 1));
        assertEquals(Optional.empty(), TestSlab.get(slab, key(capacity + 1)));
        assertTrue(put(capacity), "an overwrite needs no entry");
        Audit.check(slab);
    }

    /**
     * Deletions leave no tombstones: even after many replacements, the counters are those of a new
     * index.
     */
    @Test
    @Tag("long")
    void churnLeavesNoProbeCountsInTheIndex() {
        int inserts = (int) (TestSize.of(1.25, 4.0) * store.index.capacity);
        for (int i = 0; i < inserts; i++) {
            assertTrue(put(i), "insert " + i);
        }
        assertTrue(passedOver() > 0, "the test meets full buckets");
        for (int i = evicted; i < inserts; i++) {
            assertTrue(slab.remove(key(i)), "key " + i);
        }
        assertEquals(0, slab.stats().objects());
        assertEquals(0, passedOver());
        assertEquals(0, slab.stats().usedBytes());
    }

    private long passedOver() {
        Geometry geometry = store.geometry;
        long sum = 0;
        for (long bucket = 0; bucket < geometry.buckets; bucket++) {
            long address = geometry.index + bucket * Geometry.BUCKET_BYTES;
            sum += store.tables.getLong(address + Geometry.BUCKET_ENTRIES * 8L);
        }
        return sum;
    }

    @Test
    @Tag("long")
    void everyKeyOfAFullIndexIsFoundAfterARestart() throws IOException {
        int capacity = (int) store.index.capacity;
        for (int i = 0; i < capacity; i++) {
            assertTrue(put(i));
        }
        close();
        open();
        assertEquals(capacity, slab.recovery().objects());
        for (int i = 0; i < capacity; i++) {
            long handle = slab.acquire(key(i));
            assertNotEquals(Slab.NONE, handle, "key " + i);
            slab.release(handle);
        }
    }
}
