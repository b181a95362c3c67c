package io.neurocache.edge.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.TaggedOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates a disk whose writes hang: no background thread runs, and nothing else may change the
 * file.
 */
@Tag("long")
class StalledDiskTest {
    @TempDir Path folder;
    private final TaggedOrigin origin = TaggedOrigin.inMemory();
    private VirtualEdge rig;
    private byte[] file = {};

    @BeforeEach
    void start() throws IOException {
        start(origin.origin());
    }

    private void start(FakeOrigin from) throws IOException {
        rig = VirtualEdge.startOnDisk(folder, EdgeRig.routes(from.address()), _ -> true);
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.releaseWorkers();
            rig.close();
        }
    }

    private void stall() throws IOException {
        rig.holdWorkers("edge-");
        file = Files.readAllBytes(folder.resolve("slab"));
    }

    private void resume() throws IOException {
        assertEquals(
                -1,
                Arrays.mismatch(file, Files.readAllBytes(folder.resolve("slab"))),
                "the first offset at which the slab has changed");
        rig.releaseWorkers();
    }

    private void purge(String key) {
        rig.cluster().apply(new Purge(Purge.Target.KEYS, List.of(key), false));
    }

    @Test
    void aPauseOfTheWholeNodeIsNotTakenForAStall() throws IOException {
        stall();
        Call miss = rig.begin("/cache/a");
        rig.suspend(ResponseStore.WRITE_TIMEOUT.multipliedBy(10));
        resume();
        assertEquals(miss.get().body(), rig.get("/cache/a").body());
        assertEquals(0, rig.edge().counters().diskWritesLate.sum());
    }

    @Test
    void onlyEarlyMissesWaitAndCachingResumesAfterAStall() throws IOException {
        rig.get("/cache/hot");
        stall();
        List<Call> first = List.of(rig.begin("/cache/a"), rig.begin("/cache/a"));
        assertTrue(rig.begin("/cache/hot").isDone());
        rig.pass(ResponseStore.WRITE_TIMEOUT);
        assertTrue(first.stream().allMatch(Call::isDone));
        assertEquals(first.getFirst().get().body(), first.getLast().get().body());
        assertTrue(rig.begin("/cache/b").isDone());
        assertEquals(3, origin.requests());
        assertEquals(1, rig.edge().counters().diskWritesLate.sum());
        resume();
        rig.get("/cache/b");
        rig.get("/cache/b");
        assertEquals(4, origin.requests());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Vary: Accept-Language\r\n"})
    void aPurgedKeyIsHiddenUntilItIsRemoved(String fields) throws IOException {
        origin.adds(fields);
        String old = rig.get("/cache/a").body();
        stall();
        assertEquals(204, rig.send("DELETE", "/cache/a", "").statusCode());
        assertEquals(404, rig.send("DELETE", "/cache/a", "").statusCode());
        assertNotEquals(old, rig.get("/cache/a").body());
        resume();
        assertEquals(0, rig.edge().objectCount());
    }

    @Test
    void lateWriteDoesNotRestoreAPurgedObject() throws IOException {
        stall();
        String old = rig.get("/cache/a").body();
        purge("a");
        resume();
        assertNotEquals(old, rig.get("/cache/a").body());
    }

    @Test
    void aCheckpointIncludesThePendingPurges() throws IOException {
        String old = rig.get("/cache/a").body();
        rig.holdWorkers("edge-write");
        purge("a");
        rig.close();
        start();
        assertNotEquals(old, rig.get("/cache/a").body());
    }

    @Test
    void keepsTheOriginOfAResponseEndingBeforeItsFirstWrite() throws IOException {
        stall();
        Call call = rig.begin("/cache/a");
        resume();
        assertEquals(200, call.get().statusCode());
        var question = new RequestHead("GET", "http", "localhost", "/", Fields.EMPTY);
        var response = rig.edge().explain("a", question).history().response();
        assertEquals(
                origin.origin().address().hostAndPort(),
                Objects.requireNonNull(response).upstream());
    }

    @Test
    void rangesAreStoredAgainSoonAfterAStall() throws IOException {
        stall();
        rig.get("/cache/a");
        rig.get("/cache/b");
        resume();
        rig.pass(Duration.ofSeconds(30));
        rig.get("/cache/b", "Range", "bytes=0-0");
        assertEquals(1, rig.edge().counters().stored.sum());
    }

    @Test
    void aValidatedResponseIsServed() throws IOException {
        String body = rig.get("/cache/a").body();
        stall();
        rig.cluster().apply(new Purge(Purge.Target.KEYS, List.of("a"), true));
        assertEquals(body, rig.get("/cache/a").body());
        assertEquals(1, rig.edge().counters().revalidated.sum());
        rig.cluster().apply(new Purge(Purge.Target.ALL, List.of(), false));
        assertNotEquals(body, rig.get("/cache/a").body());
        resume();
    }

    @Test
    void aLongBodyArrivesWhole() throws IOException {
        String body = "0123456789".repeat(150_000);
        try (FakeOrigin large =
                FakeOrigin.inMemory(
                        FakeOrigin.always(
                                FakeOrigin.lines(
                                        "HTTP/1.1 200 OK",
                                        "Cache-Control: max-age=60",
                                        "Content-Length: " + body.length(),
                                        "",
                                        body)))) {
            rig.close();
            start(large);
            stall();
            assertEquals(body, rig.get("/cache/a").body());
            assertEquals(1, rig.edge().counters().diskWritesLate.sum());
            resume();
        }
    }

    @Test
    void onlyOneUploadCreatesAKeyDespiteLatePublishing() throws Exception {
        rig.cluster().holdPurges();
        Call first = rig.begin("PUT", "/cache/a", "first", "If-None-Match", "*");
        Call second = rig.begin("PUT", "/cache/a", "second", "If-None-Match", "*");
        stall();
        var entry = rig.cluster().nextHeld();
        entry.answer().accept(rig.cluster().applied(entry));
        assertEquals(201, first.get().statusCode());
        resume();
        assertEquals(1, rig.cluster().submitted().size());
        assertEquals(503, second.get().statusCode());
        assertEquals("first", rig.get("/cache/a").body());
    }

    @Test
    void aStallThatHasEndedIsNotReportedAsAFullCache() throws Exception {
        rig.cluster().holdPurges();
        Call first = rig.begin("PUT", "/cache/a", "first", "If-None-Match", "*");
        stall();
        Call second = rig.begin("PUT", "/cache/a", "second", "If-Match", "*");
        rig.pass(ResponseStore.UPLOAD_WRITE_TIMEOUT);
        resume();

        var entry = rig.cluster().nextHeld();
        entry.answer().accept(rig.cluster().applied(entry));

        assertThat(first.get().statusCode()).isEqualTo(201);
        assertThat(second.get().body()).contains("disk has stalled");
        assertThat(second.get().statusCode()).isEqualTo(503);
    }

    @Test
    void anUploadFailsAndChangesNothing() throws IOException {
        rig.send("PUT", "/cache/a", "old");
        stall();
        var response = rig.send("PUT", "/cache/a", "new");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("disk has stalled");
        assertTrue(rig.begin("PUT", "/cache/a", "newer").isDone());
        resume();
        assertEquals("old", rig.get("/cache/a").body());
    }
}
