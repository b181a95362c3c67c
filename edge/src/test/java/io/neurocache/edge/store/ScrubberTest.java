package io.neurocache.edge.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when stored objects are compared with their checksums. */
@SuppressWarnings("NullAway.Init") // Initialized by open().
class ScrubberTest {
    private static final int LARGE = 12 << 20;

    @TempDir Path folder;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EdgeCounters counters = new EdgeCounters();
    private ResponseStore store;
    private LoopEnvironment environment;
    private Slab slab;
    private Scrubber scrubber;

    @BeforeEach
    void open() throws IOException {
        channel.freezeTime();
        environment =
                new LoopEnvironment(
                        channel.eventLoop(), Instant.ofEpochSecond(1_800_000_000), new Random(0));
        SlabConfig config =
                new SlabConfig(
                        folder.resolve("slab"),
                        List.of(new SlabConfig.Disk(folder.resolve("slab"), 64 << 20, false)),
                        SlabConfig.DEFAULT_VERIFY_INTERVAL,
                        environment.clock(),
                        MemorySegment::force,
                        MemorySegment::isLoaded);
        store = ResponseStore.open(config, LruPolicy::new, Unobserved.EVICTIONS, counters);
        slab = store.slab();
        scrubber = new Scrubber(store, environment.worker("scrub"));
    }

    @AfterEach
    void close() throws IOException {
        scrubber.close();
        assertEquals(0, slab.heldObjects());
        store.close();
    }

    @Test
    void checksUnrequestedObjects() throws IOException {
        put("intact", 100);
        put("damaged", 100);
        scrubber.start();
        pass(Scrubber.WALK_PAUSE.plusSeconds(1));
        damageEnd("damaged");

        pass(Scrubber.WALK_PAUSE.plusSeconds(1));

        assertTrue(isStored("intact"));
        assertFalse(isStored("damaged"));
        assertEquals(1, counters.corrupted.sum());
    }

    @Test
    void scanContinuesPastADescriptorThatPointsOutsideTheFile() throws IOException {
        put("lost", 100);
        put("damaged", 100);
        damageEnd("damaged");
        damageDescriptor("lost");
        scrubber.start();

        pass(Scrubber.WALK_PAUSE.plusSeconds(1));

        assertFalse(isStored("damaged"));
    }

    @Test
    void sweepContinuesPastADescriptorThatPointsOutsideTheFile() throws IOException {
        put("lost", 100);
        damageDescriptor("lost");
        var purges = new ActivePurges(100);
        try (var objects = new StoredObjects(store, purges, counters, 1, environment)) {
            objects.apply(1, new Purge(Purge.Target.TAGS, List.of("t"), false));

            pass(Duration.ofSeconds(1));

            assertTrue(purges.isSwept());
        }
    }

    @Test
    void evictionContinuesPastADescriptorThatPointsOutsideTheFile() throws IOException {
        put("lost", 100);
        damageDescriptor("lost");

        for (int i = 0; i < 6; i++) {
            put("k" + i, LARGE);
        }

        assertTrue(isStored("k5"));
        assertEquals(1, slab.heldObjects(), "a corrupt object keeps its slots until a restart");
        scrubber.close();
        store.close();
        open();
    }

    @Test
    void scanIsRateLimited() throws IOException {
        for (int i = 0; i < 3; i++) {
            put("k" + i, LARGE);
            damageEnd("k" + i);
        }
        scrubber.start();
        Duration each = Duration.ofSeconds(LARGE / Scrubber.WALKED_BYTES_PER_SECOND);

        pass(Scrubber.WALK_PAUSE.plusSeconds(1));
        assertEquals(1, counters.corrupted.sum());
        pass(each.multipliedBy(2));
        assertEquals(3, counters.corrupted.sum());
    }

    @Test
    void scanLimitsTheNumberOfSmallObjects() throws IOException {
        long perSecond = Scrubber.WALKED_BYTES_PER_SECOND / Scrubber.MIN_WALKED_BYTES;
        for (int i = 0; i < 3 * perSecond; i++) {
            put("k" + i, 100);
            damageEnd("k" + i);
        }
        scrubber.start();

        pass(Scrubber.WALK_PAUSE.plusMillis(900));
        assertEquals(perSecond, counters.corrupted.sum());
        pass(Duration.ofSeconds(2));
        assertEquals(3 * perSecond, counters.corrupted.sum());
    }

    @Test
    void manyHitsTriggerOneRateLimitedCheck() throws IOException {
        put("film", LARGE);
        put("photo", 100);
        pass(SlabConfig.DEFAULT_VERIFY_INTERVAL.plusSeconds(2));
        damageEnd("photo");

        for (int i = 0; i < 100; i++) {
            with("film", scrubber::served);
        }
        with("photo", scrubber::served);

        Duration once = Duration.ofMillis(1000L * LARGE / Scrubber.CHECKED_BYTES_PER_SECOND);
        pass(once.dividedBy(2));
        with("film", handle -> assertTrue(slab.needsVerification(handle)));
        pass(once);
        with("film", handle -> assertFalse(slab.needsVerification(handle)));
        assertFalse(isStored("photo"));
    }

    @Test
    void checkContinuesAcrossRevalidations() throws IOException {
        put("film", LARGE);
        pass(SlabConfig.DEFAULT_VERIFY_INTERVAL.plusSeconds(2));
        damageEnd("film");

        for (int i = 0; i < 100 && isStored("film"); i++) {
            with("film", scrubber::served);
            with("film", handle -> slab.release(slab.replaceMeta(handle, new byte[1])));
            pass(Duration.ofMillis(20));
        }

        assertFalse(isStored("film"));
    }

    @Test
    void smallObjectTornBeforeStartupIsAMiss() throws IOException {
        put("torn", 300_000);
        damageEnd("torn");
        close();
        open();

        assertEquals(Slab.NONE, store.acquireIntact(bytes("torn")));
        assertEquals(1, counters.corrupted.sum());
    }

    @Test
    void largeTornObjectIsReadUpToTheCorruption() throws IOException {
        put("torn", LARGE);
        damageEnd("torn");
        close();
        open();

        long handle = store.acquireIntact(bytes("torn"));
        Freshness fresh =
                Freshness.ofUpload(new ResponseHead(200, Fields.EMPTY), new ResponseTimes(0, 0));
        byte[] head = StoredHead.encodeUpload(fresh, 0, Fields.EMPTY, new long[0]);
        BodyReader reader =
                new StoredBody(
                        new ObjectRef(store, handle, StoredHead.of(head)), StoredHead.of(head));
        ByteBuf start = reader.read(0, 1000);
        assertNotNull(start, "a range does not wait for the rest of the object");
        start.release();
        assertNull(reader.read(LARGE - 1, 1));
        slab.release(handle);
        assertFalse(isStored("torn"));
    }

    private void put(String key, int length) {
        SlabWriter writer = store.slab().writer(bytes(key), new byte[1], length);
        assertEquals(WriteResult.OK, writer.write(ByteBuffer.wrap(new byte[length])));
        slab.release(writer.commit());
    }

    private void damageEnd(String key) throws IOException {
        long handle = slab.acquire(bytes(key));
        int last = slab.extentCount(handle) - 1;
        long end = slab.extentOffset(handle, last) + slab.extentLength(handle, last);
        slab.release(handle);
        damage(end - 1);
    }

    /**
     * Sets a high bit of the head slot's offset, which is in byte 47 of the 128-byte descriptor.
     */
    private void damageDescriptor(String key) throws IOException {
        long handle = slab.acquire(bytes(key));
        damage(128L * slab.id(handle) + 47);
        slab.release(handle);
    }

    private void damage(long offset) throws IOException {
        try (FileChannel file =
                FileChannel.open(folder.resolve("slab"), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}), offset);
        }
    }

    private void with(String key, LongConsumer action) {
        long handle = slab.acquire(bytes(key));
        action.accept(handle);
        slab.release(handle);
    }

    private boolean isStored(String key) {
        long handle = slab.acquire(bytes(key));
        if (handle != Slab.NONE) {
            slab.release(handle);
        }
        return handle != Slab.NONE;
    }

    private void pass(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis++) {
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }
    }

    private static byte[] bytes(String key) {
        return key.getBytes(ISO_8859_1);
    }
}
