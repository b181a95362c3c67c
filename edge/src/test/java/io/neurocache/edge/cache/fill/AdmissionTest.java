package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.base.FetchCost;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.FileOrigin;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests objects that the eviction policy does not admit. */
class AdmissionTest {
    private static final String BODY = "b".repeat(50_000);
    private static final String ANSWER =
            FakeOrigin.lines(
                            "HTTP/1.1 200 OK",
                            "Cache-Control: max-age=60",
                            "Content-Length: 50000",
                            "",
                            "")
                    + BODY;

    @TempDir Path folder;

    /** Admits an object when it is fetched for the second time. */
    private static final class AdmitOnSecondRequest implements EvictionPolicy {
        private final LruPolicy lru;
        private final Map<Long, Long> seen = new ConcurrentHashMap<>();
        private final Map<Integer, Long> hashes = new ConcurrentHashMap<>();

        AdmitOnSecondRequest(ObjectWords words) {
            lru = new LruPolicy(words);
        }

        @Override
        public boolean admit(long keyHash, long bytes, FetchCost cost) {
            return seen.put(keyHash, bytes) != null;
        }

        @Override
        public void added(int id, long keyHash, long bytes) {
            hashes.put(id, keyHash);
            lru.added(id, keyHash, bytes);
        }

        @Override
        public void hit(int id) {
            lru.hit(id);
        }

        @Override
        public void removed(int id) {
            lru.removed(id);
        }

        @Override
        public int victim() {
            return lru.victim();
        }
    }

    @Test
    void anObjectThatIsNotAdmittedIsServedButNotStored() throws Exception {
        AdmitOnSecondRequest[] policy = new AdmitOnSecondRequest[1];
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(ANSWER));
                VirtualEdge rig =
                        VirtualEdge.startKeeping(
                                folder,
                                EdgeRig.routes(origin.address()),
                                words -> policy[0] = new AdmitOnSecondRequest(words))) {
            EdgeCounters counters = rig.edge().counters();
            assertEquals(BODY, rig.get("/a").body());
            assertEquals(1, counters.notAdmitted.sum());
            assertEquals(0, rig.edge().storage().objects());
            assertEquals(BODY, rig.get("/a").body());
            assertEquals(1, counters.stored.sum());
            assertEquals(BODY, rig.get("/a").body());
            assertEquals(1, rig.edge().traffic().total().requests(Outcome.HITS));
            assertEquals(2, origin.requests().size());
            assertEquals(Map.of(), difference(policy[0]), "one hash for a key, in and out");
        }
    }

    /** The disk threads are held, so a body that had to be written would not arrive in time. */
    @ParameterizedTest
    @ValueSource(ints = {1, 50_000, 17 << 20})
    void aRejectedBodyOfKnownLengthIsNotWritten(int length) throws Exception {
        var file = new FileOrigin(length);
        file.fields = "Cache-Control: max-age=60\r\n";
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(file));
                VirtualEdge rig = start(origin)) {
            rig.holdWorkers("edge-write");
            var response = rig.begin("/a").bytes();
            assertArrayEquals(FileOrigin.bytes(1, 0, length), response.body());
            assertThat(response.headers().firstValue("Cache-Status").orElseThrow())
                    .endsWith("fwd-status=200; detail=not-admitted");
            rig.releaseWorkers();
            assertEquals(0, rig.edge().counters().diskWritesLate.sum());
            assertEquals(1, rig.edge().counters().notAdmitted.sum());

            rig.begin("/a").bytes();
            rig.begin("/a").bytes();
            assertEquals(2, origin.requests().size());
        }
    }

    /** The bodies together exceed the memory for buffers, so a leak would force a write. */
    @Test
    @MayLogError("a deliberate bug in an observer")
    void anObserverThatThrowsCostsNeitherResponsesNorBuffers() throws Exception {
        int length = BufferedBody.MAX_TOTAL_BYTES / 2;
        var file = new FileOrigin(length);
        file.fields = "Cache-Control: max-age=60\r\n";
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(file));
                VirtualEdge rig = start(origin)) {
            List<FillOutcome> seen = new ArrayList<>();
            ActiveFills fills = fillsOf(rig.edge());
            fills.observe((_, _, _) -> {
                throw new IllegalStateException("a deliberate bug in an observer");
            });
            fills.observe((_, _, outcome) -> seen.add(outcome));

            for (int i = 0; i < 3; i++) {
                var response = rig.begin("/" + i).bytes();
                assertEquals(length, response.body().length);
                assertThat(response.headers().firstValue("Cache-Status").orElseThrow())
                        .endsWith("detail=not-admitted");
            }

            assertEquals(0, fills.running());
            assertThat(seen).filteredOn(FillOutcome.Responded.class::isInstance).hasSize(3);
        }
    }

    /** Reads a private field, because only the edge itself adds observers of fills. */
    private static ActiveFills fillsOf(EdgeCore edge) throws ReflectiveOperationException {
        Field fills = EdgeCore.class.getDeclaredField("fills");
        fills.setAccessible(true);
        return (ActiveFills) fills.get(edge);
    }

    @Test
    void aBodyOfUnknownLengthIsJudgedWhenItEnds() throws Exception {
        String chunked =
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Cache-Control: max-age=60",
                        "Transfer-Encoding: chunked",
                        "",
                        "2",
                        "ok",
                        "0",
                        "",
                        "");
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(chunked));
                VirtualEdge rig = start(origin)) {
            for (int objects = 0; objects < 2; objects++) {
                assertEquals("ok", rig.get("/a").body());
                assertEquals(objects, rig.edge().storage().objects());
            }
        }
    }

    @Test
    void rangesOfARejectedBodyCostOneFetch() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(ANSWER));
                VirtualEdge rig = start(origin)) {
            assertThat(rig.get("/a.zip", "Range", "bytes=40000-40001,0-1").body())
                    .contains("bytes 40000-40001/50000", "bytes 0-1/50000");
            assertEquals(1, rig.edge().counters().notAdmitted.sum());
            assertEquals(1, origin.requests().size());
        }
    }

    /** The origin ignores ranges, so a second fetch would send the visitor the whole file. */
    @Test
    void aRangeOfALargeRejectedBodyCostsOneFetch() throws Exception {
        var file = new FileOrigin(17 << 20);
        file.fields = "Cache-Control: max-age=60\r\n";
        file.hasRanges = false;
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(file));
                VirtualEdge rig = start(origin)) {
            Call seek = rig.begin("GET", "/a.mp4", "", "Range", "bytes=2000000-2000009");

            assertArrayEquals(FileOrigin.bytes(1, 2_000_000, 10), seek.bytes().body());
            assertEquals(1, origin.requests().size());
        }
    }

    @Test
    void aLargeRejectedBodyReachesAPeerWithAChecksum() throws Exception {
        var file = new FileOrigin(17 << 20);
        file.fields = "Cache-Control: max-age=60\r\n";
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(file));
                VirtualEdge rig = start(origin)) {
            String peer = rig.expectPeer(rig.edge().routes().all().getFirst().route().identity());

            assertThat(rig.ask("GET", "a", "/a", peer).indexOf(", fetched, crc=")).isPositive();
        }
    }

    @Test
    void aLargeBodyThatWasRejectedAndAbandonedIsFetchedToItsEndNextTime() throws Exception {
        var file = new FileOrigin(6 << 20);
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(file));
                VirtualEdge rig = start(origin)) {
            for (int i = 0; i < 2; i++) {
                var maySend = new CountDownLatch(1);
                file.beforeBody = (_, with) -> with.await(maySend);
                rig.begin("/a.mp4").disconnect();
                maySend.countDown();
            }
            rig.begin("/a.mp4").bytes();
            assertEquals(2, origin.requests().size());
        }
    }

    @Test
    void rejectedSlicesAreServedAndStoredNextTime() throws Exception {
        int length = 9 << 20;
        var file = new FileOrigin(length);
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(file));
                VirtualEdge rig = start(origin)) {
            for (int i = 0; i < 3; i++) {
                // A suffix range is never a download.
                Call call = rig.begin("GET", "/a", "", "Range", "bytes=-" + length);
                assertArrayEquals(FileOrigin.bytes(1, 0, length), call.bytes().body());
            }
            assertEquals(5, rig.edge().counters().notAdmitted.sum());
            assertEquals(1 + 2 * 5, origin.requests().size());
        }
    }

    @Test
    void aResponseThatSeveralRequestsWaitForIsStored() throws Exception {
        var file = new FileOrigin(100);
        var mayAnswer = new CountDownLatch(1);
        file.before = (_, with) -> with.await(mayAnswer);
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(file));
                VirtualEdge rig = start(origin)) {
            Call first = rig.begin("/a.png");
            Call second = rig.begin("/a.png");
            mayAnswer.countDown();

            assertArrayEquals(first.bytes().body(), second.bytes().body());
            rig.get("/a.png");
            assertEquals(1, origin.requests().size());
        }
    }

    @Test
    void aRejectedBodyIsServedButNotKeptWhenTheMemoryForBodiesIsUsedUp() throws Exception {
        var large = new FileOrigin(16 << 20);
        large.fields = "Cache-Control: max-age=60\r\n";
        var maySend = new CountDownLatch(1);
        large.beforeBody = (_, with) -> with.await(maySend);
        var small = new FileOrigin(100);
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                FakeOrigin.each((request, with) ->
                                        (request.target().equals("/large") ? large : small)
                                                .to(request, with)));
                VirtualEdge rig = start(origin)) {
            Call held = rig.begin("/large");
            rig.passUntil(() -> rig.edge().counters().notAdmitted.sum() == 1, () -> "no headers");

            assertArrayEquals(FileOrigin.bytes(1, 0, 100), rig.begin("/small").bytes().body());
            assertEquals(2, rig.edge().counters().notAdmitted.sum());
            assertEquals(0, rig.edge().storage().objects());

            maySend.countDown();
            assertEquals(large.length, held.bytes().body().length);
        }
    }

    private VirtualEdge start(FakeOrigin origin) throws IOException {
        return VirtualEdge.startKeeping(
                folder, EdgeRig.routes(origin.address()), 128 << 20, AdmitOnSecondRequest::new);
    }

    /** Returns the hashes of objects that were added without a call of {@code admit}. */
    private static Map<Integer, Long> difference(AdmitOnSecondRequest policy) {
        Map<Integer, Long> unknown = new ConcurrentHashMap<>(policy.hashes);
        unknown.values().removeAll(policy.seen.keySet());
        return unknown;
    }
}
