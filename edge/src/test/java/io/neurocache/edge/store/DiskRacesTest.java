package io.neurocache.edge.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.KeyPurges.KeyPurge;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.slab.Slab;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests races between the threads of two disks and the thread that applies purges. */
@Tag("long")
class DiskRacesTest {
    @TempDir Path folder;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FakeCluster cluster = new FakeCluster((_, _) -> 0);
    private ResponseStore store;
    private Slab slab;
    private Variants variants;

    @BeforeEach
    void open() throws IOException {
        var environment = new LoopEnvironment(channel.eventLoop(), Instant.EPOCH, new Random(0));
        List<SlabConfig.Disk> disks =
                Stream.of("a", "b")
                        .map(name -> new SlabConfig.Disk(folder.resolve(name), 8 << 20, false))
                        .toList();
        SlabConfig config = SlabConfig.of(folder.resolve("a"), disks);
        store =
                ResponseStore.open(
                        config, LruPolicy::new, Unobserved.EVICTIONS, new EdgeCounters());
        store.startDiskThreads(environment);
        slab = store.slab();
        variants =
                new Variants(
                        store,
                        8,
                        environment,
                        new SteadyClock(environment.clock(), store.slab().volumes()));
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void lookupRacingADiscardMisses() {
        byte[] key = CacheKey.bytes("a");
        put(key);
        long handle = slab.acquire(key);
        store.discard(handle);
        channel.runPendingTasks();

        assertFalse(variants.exists(key));
        assertEquals(Slab.NONE, store.ifIntact(handle));
        put(key);
        assertTrue(slab.releaseIfAny(store.acquireIntact(key)), "its successor is served");
    }

    @Test
    void victimIsRemovedOnItsDisksThreads() {
        Volume other = slab.volumes().getFirst();
        Volume full = slab.volumes().getLast();
        keysOf(other).limit(3).forEach(this::put);
        AtomicLong left = new AtomicLong();
        store.disks()
                .writers(full)
                .execute(() -> {
                    keysOf(full).limit(200).forEach(this::put);
                    left.set(other.objects());
                });
        channel.runPendingTasks();
        channel.runPendingTasks();
        assertEquals(3, left.get());
        assertEquals(0, other.objects());
        assertEquals(0, slab.heldObjects());
    }

    @Test
    void failedDisksThreadLeavesItsSuccessorsPurgesIntact() throws Exception {
        byte[] key = CacheKey.bytes("a");
        Thread waiter = new Thread(() -> variants.prune(key));
        variants.put(
                Slab.NONE,
                new byte[0],
                "a",
                () -> {
                    startUntilBlocked(waiter);
                    slab.volumeFor(key).fail("frozen");
                    put(key);
                    assertTrue(variants.remove("a"));
                    return false;
                });
        waiter.join();
        variants.finishPurges();
        assertFalse(variants.exists(key));
    }

    @Test
    void purgeMatchesConcurrentlyPublishedObjects() throws Exception {
        var placement = variants.place("a", 0, Fields.EMPTY, Fields.EMPTY);
        SlabWriter writer = slab.writer(placement.key(), new byte[0], 0);
        Thread purger = new Thread(() -> variants.remove("a"));
        // Locking this map entry is the only way to pause a purge midway.
        var counts = KeyChanges.class.getDeclaredField("counts");
        counts.setAccessible(true);
        @SuppressWarnings("unchecked")
        var entries = (Map<String, KeyChanges.Count>) counts.get(variants.changes());
        try (PurgeGuard guard = new PurgeGuard(cluster, variants, "a", 0)) {
            entries.compute(
                    "a",
                    (_, count) -> {
                        startUntilBlocked(purger);
                        variants.publish(writer, placement, guard);
                        return count;
                    });
            purger.join();
        }
        variants.finishPurges();
        assertFalse(variants.exists(placement.key()));
    }

    @Test
    void pendingPurgeStaysVisibleDuringOtherPurges() {
        KeyPurges pending = new KeyPurges();
        pending.add(new KeyPurge("a", "a", 1, /* isHard= */ true));
        KeyPurge other = new KeyPurge("b", "b", 2, /* isHard= */ true);
        var changes =
                CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < 200_000; i++) {
                        pending.add(other);
                        pending.remove(other);
                    }
                });
        int missed = 0;
        while (!changes.isDone()) {
            pending.remove(other);
            missed += pending.of("a").isEmpty() ? 1 : 0;
        }
        changes.join();
        assertEquals(0, missed);
    }

    @Test
    void sweepsResumeAfterAStalledDiskFails() {
        var purges = cluster.activePurges();
        try (var objects =
                new StoredObjects(store, purges, new EdgeCounters(), 8, EdgeEnvironment.real())) {
            // This thread holds one of the disk's locks, as if it were stuck in a write.
            objects.variants()
                    .put(
                            Slab.NONE,
                            new byte[0],
                            "a",
                            () -> {
                                objects.apply(1, new Purge(Purge.Target.ALL, List.of(), false));
                                Await.until(DiskRacesTest::isSweepBlocked, () -> "no sweep waits");
                                slab.volumeFor(CacheKey.bytes("a")).fail("frozen");
                                objects.checkDisks();
                                Await.until(purges::isSwept, () -> "not swept");
                                return false;
                            });
        }
    }

    private static boolean isSweepBlocked() {
        return Thread.getAllStackTraces().entrySet().stream()
                .anyMatch(each ->
                        each.getKey().getState() == Thread.State.BLOCKED
                                && Arrays.toString(each.getValue()).contains("awaitPublishers"));
    }

    private static void startUntilBlocked(Thread thread) {
        thread.start();
        while (thread.isAlive() && thread.getState() != Thread.State.BLOCKED) {
            Thread.onSpinWait();
        }
    }

    private Stream<byte[]> keysOf(Volume volume) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> CacheKey.bytes("k" + i))
                .filter(key -> slab.volumeFor(key).equals(volume));
    }

    private void put(byte[] key) {
        SlabWriter writer = slab.writer(key, new byte[0], 60_000);
        var _ = writer.write(ByteBuffer.allocate(60_000));
        assertTrue(slab.releaseIfAny(writer.commit()));
    }
}
