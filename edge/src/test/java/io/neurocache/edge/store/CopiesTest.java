package io.neurocache.edge.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The slab has space for about 500 objects. Other nodes own the keys that begin with "copy". */
class CopiesTest {
    private static final byte[] BODY = new byte[15_000];

    private long seconds = 1_800_000_000;
    private boolean hasPeers = true;

    @SuppressWarnings("NullAway.Init") // Initialized by open().
    private ResponseStore store;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        SlabConfig config =
                new SlabConfig(
                        folder.resolve("slab"),
                        List.of(
                                new SlabConfig.Disk(
                                        folder.resolve("slab"), SlabConfig.MIN_SIZE_BYTES, false)),
                        SlabConfig.DEFAULT_VERIFY_INTERVAL,
                        () -> Instant.ofEpochSecond(seconds),
                        _ -> {},
                        _ -> true);
        store =
                ResponseStore.open(
                        config, LruPolicy::new, Unobserved.EVICTIONS, new EdgeCounters());
        store.limitCopies(key -> hasPeers && key.startsWith("copy"));
    }

    @AfterEach
    void close() throws IOException {
        assertEquals(0, store.slab().heldObjects());
        store.close();
    }

    private void put(String prefix, int count) {
        for (int i = 0; i < count; i++) {
            seconds++;
            SlabWriter writer =
                    store.slab().writer(CacheKey.bytes(prefix + i), new byte[1], BODY.length);
            writer.write(ByteBuffer.wrap(BODY));
            long handle = writer.commit();
            assertNotEquals(Slab.NONE, handle);
            store.slab().release(handle);
        }
    }

    /** Requests objects, and returns how many of them are stored. */
    private long hits(String prefix, int count) {
        seconds++;
        return IntStream.range(0, count)
                .mapToLong(i -> store.slab().acquire(CacheKey.bytes(prefix + i)))
                .filter(handle -> handle != Slab.NONE)
                .map(handle -> {
                    store.served(handle);
                    store.slab().release(handle);
                    return 1;
                })
                .sum();
    }

    @Test
    void copiesUseAllFreeSpace() {
        put("own", 100);
        put("copy", 300);

        assertEquals(100, hits("own", 100));
        assertEquals(300, hits("copy", 300));
    }

    @Test
    void newCopiesDoNotEvictOwnedObjects() {
        put("own", 380);
        put("copy", 2_000);

        assertEquals(380, hits("own", 380));
    }

    @Test
    void hotCopiesKeepATenthOfAFullSlab() {
        put("copy", 400);
        for (int round = 0; round < 60; round++) {
            hits("copy", 400);
            put("own" + round + "/", 10);
        }

        double share = (double) hits("copy", 400) * BODY.length / store.slab().stats().dataBytes();
        assertTrue(share > 0.08 && share <= 0.1, "share of copies: " + share);
    }

    @Test
    void theHotCopiesStay() {
        put("own", 400);
        put("copy-hot", 5);
        for (int round = 0; round < 200; round++) {
            assertEquals(5, hits("copy-hot", 5), "round " + round);
            put("copy-cold" + round + "/", 5);
        }
    }

    @Test
    void copiesThatAreReplacedCountOnce() {
        for (int round = 0; round < 10; round++) {
            put("copy", 30);
        }
        for (int round = 0; round < 60; round++) {
            put("own" + round + "/", 10);
            assertEquals(30, hits("copy", 30));
        }
    }

    @Test
    void newlyOwnedCopiesAreNotEvictedFirst() {
        put("own", 200);
        put("copy", 200);
        hasPeers = false;

        put("more", 200);

        assertEquals(200, hits("copy", 200));
    }
}
