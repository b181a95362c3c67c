package io.neurocache.neurod.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.CacheEntry;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.SmallMachines;
import io.neurocache.edge.model.coherence.ObjectCatalog.Held;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a real edge that reports to a real state machine, in virtual time. */
@Tag("long")
class CatalogReporterTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration REVIEW = Duration.ofSeconds(62);
    private static final String HEAD =
            "HTTP/1.1 200 OK\r\nCache-Control: max-age=86400\r\nContent-Length: 2\r\n";

    private final KvStateMachine state = SmallMachines.empty(1 << 20);
    private final List<EdgeRequest.Place> reports = new ArrayList<>();
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) ->
                            with.send(
                                    HEAD
                                            + (request.target().contains("vary")
                                                    ? "Vary: X-Size\r\n"
                                                    : "")
                                            + "\r\nok")));
    private VirtualEdge edge;
    private CatalogReporter reporter;
    private boolean hasLeader = true;
    private boolean hasPeers = true;
    private int zoneSize = 1;
    private int clockReadings;
    private Runnable afterListing = () -> {};

    private final class Server extends FakeClusterAccess {
        @Override
        public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
            if (hasLeader) {
                reports.add((EdgeRequest.Place) request.apply(1));
                callback.accept(commit(reports.getLast()));
            } else {
                super.sendToLeader(request, callback);
            }
        }

        @Override
        public void listCacheEntries(
                ByteString after, int limit, Consumer<List<CacheEntry>> callback) {
            List<CacheEntry> page = state.cacheEntries(after, limit);
            afterListing.run();
            callback.accept(page);
        }

        @Override
        public void findCacheEntries(List<ByteString> keys, Consumer<List<CacheEntry>> callback) {
            callback.accept(state.cacheEntries(keys));
        }

        @Override
        public NodeStatus status() {
            return new NodeStatus(1, "v", 1, "leader", 1, 1, 0, 0, 0, 0, 0, 0, 0, List.of(), 1, 1);
        }
    }

    @TempDir Path folder;

    @BeforeEach
    void start() throws IOException {
        edge =
                VirtualEdge.start(
                        folder,
                        EdgeRig.routes(origin.address()),
                        cache -> new FakeCluster(cache::apply));
        reporter =
                new CatalogReporter(
                        new Server(),
                        edge.cluster(),
                        1,
                        new CatalogReporter.Peers(() -> hasPeers, () -> zoneSize),
                        new UnreportedHits(),
                        edge.edge(),
                        this::readClock);
        reporter.start();
    }

    @AfterEach
    void stop() throws Exception {
        try (origin) {
            edge.close();
        }
    }

    private long readClock() {
        clockReadings++;
        return edge.now().toEpochMilli() * 1_000_000;
    }

    private Reply commit(Request request) {
        ByteSink sink = new ByteSink();
        request.write(sink);
        return state.apply(
                        state.appliedIndex() + 1,
                        ByteString.wrap(Arrays.copyOf(sink.array(), sink.length())))
                .reply();
    }

    private @Nullable CacheEntry entry(String key) {
        return state.cacheEntries(List.of(ByteString.utf8(key))).stream().findAny().orElse(null);
    }

    private long hits(String key) {
        return Objects.requireNonNull(entry(key), key).accessCount();
    }

    private int entries() {
        return state.cacheEntries(ByteString.EMPTY, Integer.MAX_VALUE).size();
    }

    private void fill(String key) throws IOException {
        assertEquals(200, edge.get("/cache/" + key, "X-Size", "large").statusCode());
    }

    /** Removes an object in a way that the catalog does not notice. */
    private void evict(String key) {
        edge.cluster().purge(new Purge(Purge.Target.KEYS, List.of(key), false), _ -> {});
    }

    private static int checksum(String body) {
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(UTF_8));
        return (int) crc.getValue();
    }

    private void upload(String key) throws IOException {
        assertEquals(201, edge.send("PUT", "/cache/" + key, "mine").statusCode());
        supersede(key, 81);
    }

    private void supersede(String key, long version) {
        var placed = RaftCatalog.placed(new Held(key, 4, checksum("mine"), Integer.MAX_VALUE), 0);
        commit(new EdgeRequest.Supersede(1, 1, placed, version, List.of()));
    }

    @Test
    void anIdleReporterWakesOnlyForItsReviews() throws IOException {
        edge.pass(SECOND);
        clockReadings = 0;
        edge.pass(REVIEW.multipliedBy(3));
        assertThat(clockReadings).isEqualTo(3);
    }

    @Test
    void aLoneNodeKeepsItsHitsUntilAnotherNodeJoins() throws IOException {
        hasPeers = false;
        fill("a");
        edge.pass(SECOND);
        clockReadings = 0;
        for (int second = 0; second < 100; second++) {
            reporter.addHits("a", 1);
            edge.pass(SECOND);
        }
        assertThat(reports).isEmpty();
        assertThat(clockReadings).as("wakeups, of which one is the review").isEqualTo(1);

        hasPeers = true;
        reporter.wake();
        edge.pass(CatalogReporter.TICK);
        assertThat(hits("a")).isEqualTo(100);
    }

    @Test
    void aLoneNodeDropsTheHitsOfObjectsThatItNoLongerHas() throws IOException {
        hasPeers = false;
        for (int i = 0; i < CatalogReporter.MAX_LISTED; i++) {
            reporter.addHits("gone" + i, 5);
        }
        fill("a");
        reporter.addHits("a", 1);
        edge.pass(REVIEW);

        hasPeers = true;
        reporter.wake();
        edge.pass(CatalogReporter.TICK);
        assertThat(hits("a")).isEqualTo(1);
    }

    @Test
    void aLoneNodeStillReportsItsUploads() throws IOException {
        hasPeers = false;
        edge.pass(SECOND);
        upload("a");
        edge.pass(CatalogReporter.TICK);
        assertThat(reports).hasSize(1);
    }

    @Test
    void aDiskFailureDuringAReviewIsReportedImmediately() throws IOException {
        edge.pass(SECOND);
        int[] listings = {0};
        Files.delete(folder.resolve("slab"));
        afterListing =
                () -> {
                    listings[0]++;
                    edge.edge().checkDisks();
                };
        edge.pass(REVIEW);
        assertThat(listings[0]).isEqualTo(2);
    }

    @Test
    void hitsAndUploadsEndTheIdlePause() throws IOException {
        fill("a");
        edge.pass(CatalogReporter.TICK);
        reporter.addHits("a", 1);
        edge.pass(CatalogReporter.TICK);
        assertThat(reports).hasSize(1);

        edge.pass(CatalogReporter.TICK);
        upload("b");
        edge.pass(CatalogReporter.TICK);
        assertThat(reports).hasSize(2);
    }

    @Test
    void fillsAndTheirEvictionsAreNotReported() throws IOException {
        fill("a");
        fill("b");
        edge.pass(REVIEW);
        evict("a");
        edge.pass(REVIEW);
        assertEquals(List.of(), reports);
    }

    @Test
    void reportsFirstHitsImmediatelyIncludingVariants() throws IOException {
        fill("vary");
        reporter.addHits("vary", 3);
        reporter.addHits("\u0007", 9);
        edge.pass(SECOND);
        CacheEntry entry = Objects.requireNonNull(entry("vary"));
        assertEquals(3, entry.accessCount());
        assertEquals(2, entry.object().size());
        assertEquals(checksum("ok"), entry.object().hash().buffer().getInt());
        assertTrue(Math.abs(entry.object().expires() - edge.now().getEpochSecond() - 86_400) <= 2);
    }

    @Test
    void theEvictionOfAListedObjectIsReportedWithinAMinute() throws IOException {
        fill("a");
        reporter.addHits("a", 1);
        edge.pass(REVIEW);
        assertNotNull(entry("a"));
        evict("a");
        edge.pass(REVIEW);
        assertNull(entry("a"));
    }

    @Test
    void reportsALostUploadImmediatelyUntilCommitted() throws IOException {
        upload("a");
        edge.pass(Duration.ofSeconds(5));
        assertEquals(81, Objects.requireNonNull(entry("a")).version());
        hasLeader = false;
        evict("a");
        edge.pass(SECOND);
        hasLeader = true;
        edge.pass(SECOND);
        assertNull(entry("a"));
        assertThat(edge.edge().counters().uploadsLost.sum()).as("a purge is no loss").isZero();
    }

    @Test
    void keepsHitsWhileThereIsNoLeader() throws IOException {
        fill("a");
        hasLeader = false;
        reporter.addHits("a", 3);
        edge.pass(SECOND);
        hasLeader = true;
        edge.pass(SECOND);
        assertEquals(3, hits("a"));
    }

    @Test
    void uploadsOfAFailedDiskAreReportedImmediately() throws IOException {
        upload("a");
        edge.pass(SECOND);
        assertEquals(1, entries());
        Files.delete(folder.resolve("slab"));
        edge.edge().checkDisks();
        edge.settle();
        assertThat(edge.edge().diskFailures()).hasSize(1);
        edge.pass(SECOND);
        assertEquals(0, entries());
        assertThat(edge.edge().counters().uploadsLost.sum()).isOne();
    }

    @Test
    void evictedUploadsLeaveTheCatalogWithoutCountingAsLost() throws IOException {
        edge.pass(SECOND);
        String body = "x".repeat(2 << 20);
        for (int i = 0; edge.edge().counters().evictions.sum() < 3; i++) {
            assertThat(edge.send("PUT", "/cache/large" + i, body).statusCode()).isEqualTo(201);
            edge.pass(SECOND);
        }
        assertThat((long) entries()).isEqualTo(edge.edge().objectCount());
        assertThat(edge.edge().counters().uploadsLost.sum()).isZero();
    }

    @Test
    @Tag("long")
    void aCorruptLastCopyCountsAsLost() throws IOException {
        edge.pass(SECOND);
        upload("a");
        Path slab = folder.resolve("slab");
        String content = Files.readString(slab, StandardCharsets.ISO_8859_1);
        try (FileChannel file = FileChannel.open(slab, StandardOpenOption.WRITE)) {
            for (int at = content.indexOf("mine"); at >= 0; at = content.indexOf("mine", at + 1)) {
                file.write(ByteBuffer.allocate(1), at);
            }
        }
        edge.pass(REVIEW.multipliedBy(2));
        assertThat(edge.edge().counters().uploadsLost.sum()).isOne();
    }

    @Test
    void expiredUploadIsUnlistedButNotReportedLost() throws IOException {
        edge.send("PUT", "/cache/a", "mine", "Cache-Control", "max-age=10");
        supersede("a", 81);
        edge.pass(REVIEW);
        assertThat(entry("a")).isNull();
        assertThat(edge.edge().counters().uploadsLost.sum()).isZero();
    }

    @Test
    void theLeaderRemovesEntriesThatHaveLostAllEdges() {
        var placed = RaftCatalog.placed(new Held("a", 4, 0, 0), 1);
        commit(new EdgeRequest.Place(1, 2, 0, List.of(placed), List.of()));
        edge.pass(REVIEW);
        assertEquals(1, entries());
        commit(new EdgeRequest.Purge(1, EdgeRequest.Purge.Target.ALL, List.of(), false));
        edge.pass(REVIEW);
        assertEquals(0, entries());
    }

    @Test
    void anUploadSurvivesTheRemovalOfTheEntryBeforeIt() throws IOException {
        upload("a");
        edge.pass(SECOND);
        commit(new EdgeRequest.Purge(1, EdgeRequest.Purge.Target.ALL, List.of(), false));
        afterListing = () -> supersede("a", 82);
        // Advance the node's log index, so that its report is newer than the second upload.
        while (edge.cluster().appliedIndex() <= state.appliedIndex()) {
            evict("b");
        }
        edge.pass(REVIEW);
        assertEquals(82, Objects.requireNonNull(entry("a")).version());
    }

    @Test
    void anEdgeListsItsUploadsAndAThousandOtherObjects() throws IOException {
        upload("upload");
        edge.pass(SECOND);
        for (int i = 0; i < 1_100; i++) {
            fill("k" + i);
            reporter.addHits("k" + i, 2 + i);
        }
        for (int i = 0; i < 20_000; i++) {
            reporter.addHits("once" + i, 1);
        }
        edge.pass(SECOND);
        assertNull(entry("k99"));
        assertEquals(102, hits("k100"));

        reporter.addHits("k0", 1);
        edge.pass(REVIEW);
        assertEquals(1, hits("k0"));
        assertNull(entry("k100"));
        assertNotNull(entry("upload"));
        assertEquals(1 + CatalogReporter.MAX_LISTED, entries());
    }

    @Test
    void theEdgesOfAZoneShareAThousandReportsAMinute() throws IOException {
        zoneSize = 10;
        for (int i = 0; i < 100; i++) {
            fill("k" + i);
        }
        for (int second = 1; second <= 420; second++) {
            for (int i = 0; i < 100; i++) {
                reporter.addHits("k" + i, 1);
            }
            edge.pass(SECOND);
            if (second == 120) {
                assertTrue(reports.size() > 5, "more at first");
                reports.clear();
            }
        }
        assertEquals(500, reports.stream().mapToInt(each -> each.placed().size()).sum());
        edge.pass(REVIEW);
        assertEquals(420, hits("k0"));
    }

    @Test
    void hitsOfLongKeysAreNotReported() throws IOException {
        String key = "k".repeat(257);
        fill(key);
        reporter.addHits(key, 1000);
        edge.pass(REVIEW);
        assertEquals(List.of(), reports);
    }

    @Test
    void longerKeysAreReportedLessOften() throws IOException {
        zoneSize = 1000;
        String key = "k".repeat(256);
        fill(key);
        for (int second = 1; second <= 840; second++) {
            reporter.addHits(key, 1);
            edge.pass(SECOND);
            if (second == 240) {
                reports.clear();
            }
        }
        assertEquals(5, reports.size(), "a short key is reported once a minute");
    }
}
