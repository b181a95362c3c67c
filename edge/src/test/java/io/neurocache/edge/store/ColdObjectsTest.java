package io.neurocache.edge.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Objects that are not in memory are read by the disk threads. */
@Tag("long")
class ColdObjectsTest {
    private static final Duration UNTIL_COLD = Duration.ofSeconds(5);

    @TempDir Path folder;

    private boolean isCold;
    private final List<String> readers = new ArrayList<>();

    /** Records which classes have read from the disk outside the disk threads. */
    private boolean isLoaded(MemorySegment range) {
        List<StackWalker.StackFrame> frames = StackWalker.getInstance().walk(s -> s.toList());
        if (isCold
                && frames.stream().anyMatch(f -> f.getMethodName().equals("load"))
                && frames.stream().noneMatch(f -> f.getClassName().contains("DiskThreads"))) {
            readers.add(range.byteSize() + " bytes by " + frames);
        }
        return !isCold;
    }

    private VirtualEdge start(Routes routes) throws IOException {
        return VirtualEdge.startOnDisk(folder, routes, this::isLoaded);
    }

    private void cool(VirtualEdge rig) {
        rig.pass(UNTIL_COLD);
        isCold = true;
    }

    @Test
    void coldVariantIsReadFromDiskOnce() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = start(EdgeRig.routes(origin.origin().address()))) {
            origin.adds("Vary: Accept-Language\r\n");
            String body = rig.get("/cache/a", "Accept-Language", "de").body();
            cool(rig);
            for (int i = 0; i < 2; i++) {
                assertEquals(body, rig.get("/cache/a", "Accept-Language", "de").body());
                assertEquals(1, rig.edge().counters().diskReads.sum());
            }
            assertEquals(1, rig.edge().counters().originFetches.sum());
            assertEquals(List.of(), readers);
        }
    }

    @Test
    void aRangeOfALargeBodyReadsOnlyItsPart() throws Exception {
        try (VirtualEdge rig = start(Routes.NONE)) {
            String body = "0123456789".repeat(150_000);
            rig.send("PUT", "/cache/a", body);
            cool(rig);
            assertEquals("345", rig.get("/cache/a", "Range", "bytes=1000003-1000005").body());
            assertEquals(2, rig.edge().counters().diskReads.sum(), "the head and one window");
            assertEquals(body, rig.get("/cache/a").body());
            assertTrue(rig.edge().counters().diskReads.sum() > 6);
            assertEquals(List.of(), readers);
        }
    }

    @Test
    void preconditionsAndPurgesReadOnDiskThreads() throws Exception {
        try (VirtualEdge rig = start(Routes.NONE)) {
            for (String key : List.of("a", "b", "c")) {
                rig.send("PUT", "/cache/" + key, "x");
            }
            cool(rig);
            assertEquals(412, rig.send("PUT", "/cache/a", "y", "If-None-Match", "*").statusCode());
            assertEquals(412, rig.send("DELETE", "/cache/b", "", "If-Match", "\"z\"").statusCode());
            assertEquals(204, rig.send("DELETE", "/cache/c", "").statusCode());
            assertEquals(404, rig.get("/cache/c").statusCode());
            assertEquals(List.of(), readers);
        }
    }

    @Test
    void aFullQueueDelaysRequestsAndAClientMayLeave() throws Exception {
        try (VirtualEdge rig = start(Routes.NONE)) {
            rig.send("PUT", "/cache/a", "x");
            cool(rig);
            rig.holdWorkers("edge-disk");
            List<Call> calls = new ArrayList<>();
            for (int i = 0; i < DiskThreads.MAX_WAITING + 2; i++) {
                calls.add(rig.begin("/cache/a"));
            }
            rig.settle();
            assertEquals(DiskThreads.MAX_WAITING, rig.edge().counters().diskReads.sum());
            assertEquals(2, rig.edge().counters().diskReadsDelayed.sum());
            assertFalse(calls.stream().anyMatch(Call::isDone));
            assertEquals(404, rig.get("/cache/other").statusCode(), "the loop does not wait");

            calls.removeFirst().disconnect();
            calls.removeLast().disconnect();
            rig.releaseWorkers();
            rig.pass(Duration.ofMillis(DiskThreads.RETRY_MILLIS));
            for (Call call : calls) {
                assertEquals("x", call.get().body());
            }
        }
    }

    @Test
    void honorsAPurgeDuringADiskRead() throws Exception {
        try (VirtualEdge rig = start(Routes.NONE)) {
            rig.send("PUT", "/cache/a", "x", "Cache-Tag", "t");
            cool(rig);
            rig.holdWorkers("edge-");
            Call call = rig.begin("/cache/a");
            rig.settle();
            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("t"), false));
            rig.releaseWorkers();
            assertEquals(404, call.get().statusCode());
        }
    }

    @Test
    void unresponsiveDiskFailsOverToTheOrigin() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = start(EdgeRig.routes(origin.origin().address()))) {
            rig.get("/cache/a");
            rig.get("/cache/cold");
            cool(rig);
            rig.holdWorkers("edge-disk");
            rig.begin("/cache/cold");
            rig.pass(Duration.ofMinutes(2));
            for (int i = 0; i < DiskThreads.STALL_CHECKS; i++) {
                assertEquals(0, rig.edge().diskFailures().size(), "the process may have paused");
                rig.edge().checkDisks();
            }
            assertEquals(
                    List.of("the disk has not responded for a minute"),
                    List.copyOf(rig.edge().diskFailures().values()));
            assertEquals(200, rig.get("/cache/a").statusCode());
            assertEquals(3, rig.edge().counters().originFetches.sum());
            rig.releaseWorkers();
            rig.settle();
        }
    }

    @Test
    void lastDiskReportsHungWritesButServesHits() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig = start(EdgeRig.routes(origin.origin().address()))) {
            String body = rig.get("/cache/a").body();
            rig.holdWorkers("edge-write");
            for (int i = 0; i < 2 * DiskThreads.STALL_CHECKS; i++) {
                rig.edge().checkDisks();
            }
            assertThat(rig.edge().stalledDisks()).hasSize(1);
            assertThat(rig.get("/cache/a").body()).isEqualTo(body);
            assertThat(rig.edge().counters().originFetches.sum()).isEqualTo(1);

            rig.releaseWorkers();
            rig.settle();
            assertThat(rig.edge().stalledDisks()).isEmpty();
            assertThat(rig.edge().diskFailures()).isEmpty();
        }
    }

    @Test
    void coldVictimsAreEvictedByADiskThread() throws Exception {
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig =
                        VirtualEdge.startOnDisk(
                                folder,
                                EdgeRig.routes(origin.origin().address()),
                                this::isLoaded,
                                _ -> new KeepsNone())) {
            rig.get("/cache/a");
            cool(rig);
            rig.holdWorkers("edge-write");
            Call call = rig.begin("/cache/b");
            rig.settle();
            assertEquals(0, rig.edge().counters().evictions.sum());
            rig.releaseWorkers();
            assertEquals(200, call.get().statusCode());
            assertTrue(rig.edge().counters().evictions.sum() > 0);
            assertEquals(List.of(), readers);
        }
    }

    @Test
    void fillEndsIfEvictionHitsAnUnreadablePage() throws Exception {
        EvictionPolicy failing =
                new KeepsNone() {
                    @Override
                    public int surplus(long keyHash, long bytes) {
                        throw new InternalError("the victim's page is lost");
                    }
                };
        try (TaggedOrigin origin = TaggedOrigin.inMemory();
                VirtualEdge rig =
                        VirtualEdge.startKeeping(
                                folder, EdgeRig.routes(origin.origin().address()), _ -> failing)) {
            for (int i = 0; i < 2; i++) {
                Call call = rig.begin("/cache/a");
                assertTrue(call.isDone());
                assertEquals(200, call.get().statusCode());
            }
        }
    }

    /** A policy that offers every object for eviction. */
    private static class KeepsNone implements EvictionPolicy {
        private final List<Integer> ids = new ArrayList<>();

        @Override
        public boolean admit(long keyHash, long bytes, FetchCost cost) {
            return true;
        }

        @Override
        public void added(int id, long keyHash, long bytes) {
            ids.add(id);
        }

        @Override
        public void hit(int id) {}

        @Override
        public void removed(int id) {
            ids.removeIf(each -> each == id);
        }

        @Override
        public int victim() {
            return ids.isEmpty() ? NONE : ids.getFirst();
        }

        @Override
        public int surplus(long keyHash, long bytes) {
            return victim();
        }
    }

    @Test
    void sweepReadsAtMost4000ObjectsPerSecond() throws Exception {
        try (VirtualEdge rig = VirtualEdge.startOnDisk(folder, Routes.NONE, _ -> !isCold)) {
            for (int i = 0; i < 600; i++) {
                rig.send("PUT", "/cache/" + i, "x", "Cache-Tag", "t");
            }
            cool(rig);
            rig.cluster().apply(new Purge(Purge.Target.TAGS, List.of("t"), false));
            rig.pass(Duration.ofMillis(60));
            assertEquals(256, rig.edge().counters().purged.sum());
            rig.pass(Duration.ofMillis(100));
            assertEquals(600, rig.edge().counters().purged.sum());
        }
    }
}
