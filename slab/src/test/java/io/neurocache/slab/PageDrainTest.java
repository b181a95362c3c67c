package io.neurocache.slab;

import static io.neurocache.slab.TestSlab.body;
import static io.neurocache.slab.TestSlab.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageDrainTest {
    @TempDir private Path directory;

    private Slab slab;
    private InterposedMemory memory;
    private PageDrain drain;

    @BeforeEach
    void open() throws IOException {
        slab =
                Slab.open(
                        SlabConfig.of(directory.resolve("slab"), TestSlab.SMALL_BYTES),
                        Reclaimer.NEVER,
                        InterposedMemory::new);
        memory = (InterposedMemory) TestSlab.store(slab).tables;
        drain = new PageDrain(TestSlab.store(slab), slab.volumes().getFirst().loadHead);
    }

    @AfterEach
    void close() throws IOException {
        slab.close();
    }

    private long descriptorOf(String key) {
        long handle = slab.acquire(bytes(key));
        long descriptor = TestSlab.store(slab).descriptors.offset(handle);
        slab.release(handle);
        return descriptor;
    }

    private boolean drainUntilDone() {
        boolean drained = false;
        for (int i = 0; i < 1000 && !drained; i++) {
            drained = drain.drainOne();
        }
        return drained;
    }

    /** Checks that every page can be allocated, except the one with the descriptors. */
    private void assertNoPageIsLost() {
        PageAllocator pages = TestSlab.store(slab).pages;
        Geometry geometry = TestSlab.store(slab).geometry;
        int found = 0;
        while (pages.allocate(geometry.classes.wholePage()) != PageAllocator.NONE) {
            found++;
        }
        assertEquals(geometry.pages - geometry.firstDataPage - 1, found);
    }

    @Test
    void drainedPageIsEmptyAndAvailable() {
        assertTrue(TestSlab.put(slab, "k", body(1, 100)));
        assertTrue(drainUntilDone());
        assertEquals(Slab.NONE, slab.acquire(bytes("k")));
        assertNoPageIsLost();
    }

    @Test
    void pageEmptiedJustBeforeADrainIsNotLost() {
        assertTrue(TestSlab.put(slab, "k", body(1, 100)));
        memory.afterNextChange(
                TestSlab.store(slab).descriptors.runtimeOffset(descriptorOf("k")),
                () -> slab.remove(bytes("k")));
        assertTrue(drainUntilDone());
        assertNoPageIsLost();
    }

    @Test
    void pagePinnedDuringADrainStaysAvailable() {
        assertTrue(TestSlab.put(slab, "k", body(1, 100)));
        long[] reader = {Slab.NONE};
        long state = TestSlab.store(slab).descriptors.runtimeOffset(descriptorOf("k"));
        // The first CAS retains the object, the second releases it, and the third starts the
        // removal.
        memory.afterNextChange(
                state,
                () -> memory.afterNextChange(state, () -> reader[0] = slab.acquire(bytes("k"))));
        assertTrue(drainUntilDone());
        assertNotEquals(Slab.NONE, reader[0]);
        assertArrayEquals(body(1, 100), TestSlab.read(slab, reader[0]));
        int headPage = TestSlab.store(slab).geometry.pageOf(TestSlab.metaOffset(slab, reader[0]));
        int sizeClass = TestSlab.store(slab).pages.classOfPage(headPage);
        long next = TestSlab.store(slab).pages.allocate(sizeClass);
        assertEquals(headPage, TestSlab.store(slab).geometry.pageOf(next), "the room is found");
        slab.release(reader[0]);
    }

    @Test
    void pageWithAReaderOrWriterIsNotDrained() {
        assertTrue(TestSlab.put(slab, "k", body(1, 100)));
        long reader = slab.acquire(bytes("k"));
        assertFalse(drain.drainOne());
        slab.release(reader);
        slab.remove(bytes("k"));
        SlabWriter writer = slab.writer(bytes("w"), -1);
        writer.write(java.nio.ByteBuffer.wrap(body(2, 5000)));
        assertFalse(drain.drainOne());
        slab.release(writer.commit(bytes("m")));
        assertArrayEquals(body(2, 5000), TestSlab.get(slab, bytes("w")).orElseThrow());
    }

    /**
     * The slab must have many more pages than a sample, or every sample would contain that page.
     */
    @Test
    void thePageWithTheMetadataOfLargeObjectsIsNotTheFirstChoice() throws IOException {
        try (Slab larger =
                Slab.open(SlabConfig.of(directory.resolve("larger"), 32 << 20), Reclaimer.NEVER)) {
            assertTrue(TestSlab.put(larger, "large", body(1, 400_000)));
            for (int i = 0; i < 2_000; i++) {
                assertTrue(TestSlab.put(larger, "small" + i, body(i, 12_000)));
            }

            var pages = new PageDrain(TestSlab.store(larger), larger.volumes().getFirst().loadHead);
            for (int i = 0; i < 50; i++) {
                assertTrue(pages.drainOne());
            }

            assertTrue(TestSlab.get(larger, bytes("large")).isPresent());
        }
    }
}
