package io.neurocache.edge.handler.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.Cluster.Outcome;
import io.neurocache.edge.model.coherence.Cluster.PendingNode;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.Purges;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when an object that was PUT becomes visible. */
class OrderedPutTest {
    private static final String PATH = "/cache/img/k";

    @TempDir Path folder;

    @SuppressWarnings("NullAway.Init") // Initialized by start().
    private VirtualEdge rig;

    @BeforeEach
    void start() throws Exception {
        rig = VirtualEdge.start(folder, Routes.NONE, edge -> new FakeCluster(edge::apply));
    }

    @AfterEach
    void stop() throws Exception {
        rig.close();
    }

    private Call put(String body, String... fields) {
        return rig.begin("PUT", PATH, body, fields);
    }

    private static int status(Call answer) throws Exception {
        return answer.get().statusCode();
    }

    @Test
    void aRequestDuringAnOverwriteWaitsForTheNewObject() throws Exception {
        rig.send("PUT", PATH, "old");
        rig.cluster().holdPurges();
        Call put = put("new");
        FakeCluster.Held held = rig.cluster().nextHeld();
        assertEquals(Purges.key("img/k"), held.purge());
        assertEquals("old", rig.get(PATH).body());

        Outcome.Committed done = rig.cluster().applied(held);
        rig.cluster().cutOff(new PendingNode(7, 8000, 0));
        Call get = rig.begin(PATH);
        rig.pass(Duration.ofSeconds(1));
        assertFalse(get.isDone(), "another node may still serve the old one");
        assertFalse(put.isDone());

        held.answer().accept(done);
        assertEquals(204, status(put));
        assertEquals("new", get.get().body());
    }

    @Test
    void waitingRequestGetsItsVersionDespiteAnOverwrite() throws Exception {
        rig.cluster().cutOff(new PendingNode(7, 8000, 0));
        assertEquals(202, status(put("one")));
        Call get = rig.begin(PATH);
        assertEquals(202, status(put("two")));

        rig.cluster().cutOff();

        assertEquals("one", get.get().body());
        assertEquals("two", rig.get(PATH).body());
    }

    /**
     * The default lease lasts 21 s if a leader is elected just before it expires. The longest lease
     * that can be set lasts 62 s, including the allowance for clock drift.
     */
    @ParameterizedTest
    @ValueSource(ints = {21, 62})
    void requestsOutlastTheLeaseOfADeadNode(int leaseSeconds) throws Exception {
        Duration lease = Duration.ofSeconds(leaseSeconds);
        rig.cluster().cutOff(new PendingNode(7, lease.toMillis(), 0));
        assertThat(status(put("new"))).isEqualTo(202);
        Call uploaded = rig.begin(PATH);
        Call absent = rig.begin("/cache/absent");

        rig.pass(lease);
        rig.cluster().cutOff();

        assertThat(uploaded.get().body()).isEqualTo("new");
        assertThat(status(absent)).isEqualTo(404);
    }

    @Test
    void aRequestDoesNotWaitForAConfirmationForever() throws Exception {
        rig.cluster().cutOff(new PendingNode(7, 8000, 0));
        put("new").get();
        assertEquals(503, rig.get(PATH).statusCode());
    }

    @Test
    void aDeletedObjectIsAbsentOnlyWhenNoEdgeServesIt() throws Exception {
        put("old").get();
        rig.cluster().cutOff(new PendingNode(7, 8000, 0));
        rig.cluster().apply(Purges.key("img/k"));
        Call get = rig.begin(PATH);
        rig.pass(Duration.ofSeconds(1));
        assertFalse(get.isDone());

        rig.cluster().cutOff();
        assertEquals(404, status(get));
    }

    /** A node without a lease may be about to join a cluster, which would empty its cache. */
    @Test
    void doesNotAssumeASingleEdgeWithoutALease() throws Exception {
        rig.send("PUT", PATH, "old");
        rig.cluster().loseLease(0);
        assertEquals(503, status(put("rejected")));

        Call put = put("new");
        rig.pass(Duration.ofSeconds(1));
        assertFalse(put.isDone());
        rig.cluster().regainLease();
        assertEquals("old", rig.get(PATH).body());
        assertEquals(204, status(put));
    }

    @Test
    void doesNotReportNotFoundWithoutALease() throws Exception {
        rig.cluster().loseLease(0);
        assertEquals(503, rig.get(PATH).statusCode());
    }

    @Test
    void aPendingPutNamesTheNodesThatItWaitsFor() throws Exception {
        rig.cluster().holdPurges();
        Call put = put("new");
        FakeCluster.Held held = rig.cluster().nextHeld();
        long index = rig.cluster().applied(held).index();
        held.answer()
                .accept(new Outcome.Committed(index, true, List.of(new PendingNode(7, 8000, 0))));

        assertEquals(202, status(put));
        String body = put.get().body();
        assertThat(body).startsWith("{\"index\":11,\"pending\":[{\"node\":7,\"until\":\"20");
        assertEquals("new", rig.get(PATH).body());
    }

    @Test
    void aPutOfANewKeyReturns201() throws Exception {
        rig.cluster().holdPurges();
        Call put = put("new");
        FakeCluster.Held held = rig.cluster().nextHeld();
        rig.cluster().applied(held);
        held.answer().accept(new Outcome.Committed(11, false, List.of()));
        assertEquals(201, status(put));

        Call elsewhere = put("newer");
        FakeCluster.Held second = rig.cluster().nextHeld();
        long index = rig.cluster().applied(second).index();
        second.answer().accept(new Outcome.Committed(index, true, List.of()));
        assertEquals(204, status(elsewhere));
    }

    @ParameterizedTest
    @EnumSource
    void aLaterPurgeWins(Purge.Target target) throws Exception {
        rig.cluster().holdPurges();
        Call put = put("new", "Cache-Tag", "t");
        FakeCluster.Held held = rig.cluster().nextHeld();
        Outcome.Committed done = rig.cluster().applied(held);
        rig.cluster()
                .apply(
                        switch (target) {
                            case KEYS -> Purges.key("img/k");
                            case PREFIX -> new Purge(target, List.of("img/"), false);
                            case TAGS -> new Purge(target, List.of("t"), false);
                            case ALL -> new Purge(target, List.of(), false);
                        });
        held.answer().accept(done);

        assertEquals(201, status(put), "it was there, and is purged");
        assertEquals(404, rig.get(PATH).statusCode());
        assertEquals(1, rig.edge().counters().superseded.sum());
    }

    @Test
    void aPutSucceedsIfAReaderDiscardsItsObjectAfterALaterPurge() throws Exception {
        rig.cluster().holdPurges();
        Call put = put("new");
        FakeCluster.Held held = rig.cluster().nextHeld();
        Outcome.Committed done = rig.cluster().applied(held);
        rig.holdWorkers("edge-");
        held.answer().accept(done);
        Purge all = new Purge(Purge.Target.ALL, List.of(), false);
        rig.cluster().beforeNextPurgeCheck(() -> rig.cluster().apply(all));

        assertEquals(404, rig.get(PATH).statusCode());
        rig.releaseWorkers();

        assertEquals(201, status(put));
        assertEquals(404, rig.get(PATH).statusCode());
    }

    @Test
    void aPurgeOfAnotherKeyHasNoEffect() throws Exception {
        rig.cluster().holdPurges();
        Call put = put("new", "Cache-Tag", "t");
        FakeCluster.Held held = rig.cluster().nextHeld();
        Outcome.Committed done = rig.cluster().applied(held);
        for (int i = 0; i < 10_000; i += 500) {
            int from = i;
            rig.cluster()
                    .apply(
                            new Purge(
                                    Purge.Target.KEYS,
                                    java.util.stream.IntStream.range(from, from + 500)
                                            .mapToObj(n -> "other" + n)
                                            .toList(),
                                    false));
        }
        held.answer().accept(done);

        assertEquals(201, status(put));
        assertEquals("new", rig.get(PATH).body());
    }

    @Test
    void theLaterOfTwoPutsInTheLogWins() throws Exception {
        rig.cluster().holdPurges();
        Call one = put("one");
        FakeCluster.Held first = rig.cluster().nextHeld();
        Call two = put("two");
        FakeCluster.Held second = rig.cluster().nextHeld();
        // The second PUT is first in the log, but is confirmed last.
        Outcome.Committed ofSecond = rig.cluster().applied(second);
        Outcome.Committed ofFirst = rig.cluster().applied(first);
        first.answer().accept(ofFirst);
        status(one);
        second.answer().accept(ofSecond);
        status(two);

        assertEquals("one", rig.get(PATH).body());
    }

    @Test
    void aConditionalPutWaitsForAPutInProgress() throws Exception {
        rig.cluster().holdPurges();
        Call first = put("first", "If-None-Match", "*");
        FakeCluster.Held held = rig.cluster().nextHeld();
        Call second = put("second", "If-None-Match", "*");
        Call third = put("third", "If-None-Match", "*");
        held.answer().accept(rig.cluster().applied(held));

        assertEquals(201, status(first));
        assertEquals(412, status(second));
        assertEquals(412, status(third));
        assertEquals("first", rig.get(PATH).body());
    }

    @Test
    void aConditionalPutDoesNotOverlookAPendingPut() throws Exception {
        rig.cluster().cutOff(new PendingNode(7, 8000, 0));
        assertEquals(202, status(put("first")));

        assertEquals(503, status(put("second", "If-None-Match", "*")));

        rig.cluster().cutOff();
        assertEquals("first", rig.get(PATH).body());
        assertEquals(412, status(put("second", "If-None-Match", "*")));
    }

    @Test
    void aConditionalWriteRequiresALease() throws Exception {
        rig.send("PUT", PATH, "old");
        rig.cluster().loseLease(0);

        assertEquals(503, rig.send("DELETE", PATH, "", "If-Match", "*").statusCode());
    }

    @Test
    void aPutSurvivesTheReplayOfItsOwnPurge() throws Exception {
        rig.cluster().holdPurges();
        Call put = put("mine");
        FakeCluster.Held held = rig.cluster().nextHeld();
        Outcome.Committed done = rig.cluster().applied(held);
        held.answer().accept(done);
        status(put);

        assertEquals(0, rig.edge().apply(done.index(), held.purge()));
        assertEquals("mine", rig.get(PATH).body());
    }

    @Test
    void aRejectedPutIsFreed() throws Exception {
        long used = rig.edge().storage().usedBytes();
        String body = "x".repeat(1 << 20);
        rig.cluster().rejectPurges(new Outcome.Unknown(Cluster.Reason.OVERLOADED, "too much"));
        assertEquals(503, status(put(body)));
        assertEquals(412, status(put(body, "If-Match", "\"none\"")));

        assertEquals(used, rig.edge().storage().usedBytes());
    }

    @Test
    void aPutWithAnUnknownOutcomeStaysStaged() throws Exception {
        rig.send("PUT", PATH, "old");
        rig.cluster().rejectPurges(new Outcome.Unknown(Cluster.Reason.TIMEOUT, "too slow"));
        assertEquals(503, status(put("new")));
        assertEquals("old", rig.get(PATH).body());
        assertEquals(2, rig.edge().storage().objects());
    }

    @Test
    void aCompletePutIsPublishedAfterTheClientDisconnects() throws Exception {
        rig.cluster().holdPurges();
        Call put = put("mine");
        FakeCluster.Held held = rig.cluster().nextHeld();
        put.disconnect();
        held.answer().accept(rig.cluster().applied(held));

        rig.settle();
        assertEquals(1, rig.edge().counters().stored.sum());
        assertEquals("mine", rig.get(PATH).body());
    }
}
