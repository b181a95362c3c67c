package io.neurocache.neurod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.sim.QuietLogs;
import io.neurocache.cluster.sim.ScriptedCluster;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.SimHost;
import io.neurocache.cluster.sim.World;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.insight.UploadStatus;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Six simulated nodes lose the holders of their uploads. Nodes 4 to 6 are learners. */
@ExtendWith(QuietLogs.class)
@SuppressWarnings("NullAway.Init") // Initialized by simulate().
class UploadRepairSimulationTest {

    private static final int UPLOADS = 24;
    private static final List<Integer> LEARNERS = List.of(4, 5, 6);

    /** The node that receives all uploads, and so has a copy of each. */
    private static final int FIRST = 4;

    @TempDir Path folder;

    private ScriptedCluster cluster;
    private NodeSimulation nodes;
    private int unanswered;

    @SeededTest
    void theCopiesOfADeadNodeAreReplacedAfterAMinute(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    cluster.kill(FIRST);
                    cluster.runFor(50);
                    assertThat(sum(edge -> edge.counters().uploadsRepaired.sum())).isZero();
                    awaitTwoCopies(40);
                    assertThat(sum(edge -> edge.counters().uploadsRepaired.sum()))
                            .isEqualTo(UPLOADS);
                    cluster.kill(5);
                    expectEverywhere(_ -> "first");
                });
    }

    @SeededTest
    @Tag("long")
    void theCopiesOfANodeWithoutALeaseAreReplaced(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    cluster.simulation().network().blockRaftPort(FIRST);
                    cluster.runFor(110);
                    assertThat(sum(edge -> edge.counters().uploadsRepaired.sum()))
                            .isEqualTo(UPLOADS);
                });
    }

    @SeededTest
    @Tag("long")
    void anUploadThroughANodeWithASlowClockDoesNotExpireEarly(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    cluster.simulation().host(FIRST).setWallError(Duration.ofHours(-2));
                    replaceUploads("max-age=3600");
                    LEARNERS.forEach(cluster::kill);
                    int[] away = IntStream.range(0, UPLOADS).filter(i -> copies(i) == 0).toArray();
                    send(
                            1,
                            new RequestHead(
                                    "GET", "https", Key.HOST, "/cache/u" + away[0], Fields.EMPTY),
                            "",
                            (status, _) -> assertThat(status).isEqualTo(503));
                    awaitResponses();
                    awaitStatus(new UploadStatus(away.length, 0));
                });
    }

    @SeededTest
    @Tag("long")
    void theHoldersRemoveExpiredUploadsFromTheCatalog(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    replaceUploads("max-age=15");
                    cluster.kill(FIRST);
                    cluster.runFor(20);
                    cluster.start(FIRST);
                    cluster.runFor(5);
                    expectEverywhere(_ -> "404");
                    assertThat(sum(edge -> edge.counters().uploadsLost.sum())).isZero();
                });
    }

    @SeededTest
    @Tag("long")
    void oneHolderUnlistsAnExpiredUploadWhileTheOtherIsDead(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    replaceUploads("max-age=15");
                    cluster.kill(FIRST);
                    cluster.runFor(20);
                    // A request reveals the expiry of one upload, and the review finds the others.
                    send(
                            1,
                            new RequestHead("GET", "https", Key.HOST, "/cache/u0", Fields.EMPTY),
                            "",
                            (status, _) -> assertThat(status).isEqualTo(404));
                    awaitResponses();
                    cluster.runFor(65);
                    awaitStatus(new UploadStatus(0, 0));
                    expectEverywhere(_ -> "404");
                    assertThat(sum(edge -> edge.counters().uploadsLost.sum())).isZero();
                });
    }

    @SeededTest
    @Tag("long")
    void aHolderThatRebootsWithAFastClockExpiresOnlyItsOwnCopies(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    replaceUploads("max-age=3600");
                    cluster.runFor(5);
                    SimHost host = cluster.simulation().host(FIRST);
                    host.losePower();
                    host.setWallError(Duration.ofHours(2));
                    host.heal();
                    cluster.runFor(70);
                    expectEverywhere(_ -> "second");
                });
    }

    @SeededTest
    @Tag("long")
    void theCopiesOfEmptiedDisksAreReplacedOrReportedAsLost(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    emptyDisks(List.of(FIRST));
                    awaitTwoCopies(30);
                    assertThat(sum(edge -> edge.counters().uploadsLost.sum())).isZero();
                    emptyDisks(List.of(1, 2, 3, 4, 5, 6));
                    cluster.simulation()
                            .await(
                                    "the loss is not reported",
                                    30,
                                    () ->
                                            sum(edge -> edge.counters().uploadsLost.sum())
                                                    >= UPLOADS);
                });
    }

    @SeededTest
    @Tag("long")
    void reportsUploadsAsUnavailableUntilTheirHoldersReturn(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    LEARNERS.forEach(cluster::kill);
                    int away =
                            (int) IntStream.range(0, UPLOADS).filter(i -> copies(i) == 0).count();
                    assertThat(away).isPositive();
                    awaitStatus(new UploadStatus(away, 0));
                    LEARNERS.forEach(cluster::remove);
                    awaitStatus(new UploadStatus(0, away));
                    // The leader cleans up the catalog once a minute.
                    cluster.runFor(65);
                    LEARNERS.forEach(cluster::addLearner);
                    LEARNERS.forEach(cluster::start);
                    awaitStatus(new UploadStatus(0, 0));
                    cluster.runFor(10);
                    expectEverywhere(_ -> "first");
                });
    }

    @SeededTest
    @Tag("long")
    void repairDoesNotUndoConcurrentChanges(Seeds seeds) {
        simulate(
                seeds,
                4,
                () -> {
                    cluster.kill(FIRST);
                    cluster.runFor(12);
                    cluster.remove(FIRST);
                    cluster.simulation()
                            .await(
                                    "no repair starts",
                                    30,
                                    () -> sum(edge -> edge.counters().uploadsRepaired.sum()) > 0);
                    for (int i = 0; i < UPLOADS; i++) {
                        switch (i % 3) {
                            case 0 -> write(1, "PUT", "/cache/u" + i, "second");
                            case 1 -> write(1, "DELETE", "/cache/u" + i, "");
                            default ->
                                    write(
                                            1,
                                            "POST",
                                            "/purge",
                                            "{\"tags\":[\"/cache/u" + i + "\"]}");
                        }
                    }
                    awaitResponses();
                    cluster.runFor(10);
                    expectEverywhere(i -> i % 3 == 0 ? "second" : "404");
                    assertThat(sum(edge -> edge.counters().uploadsLost.sum())).isZero();
                });
    }

    @SeededTest
    @Tag("long")
    void aNodeThatIsBusyCopyingReportsTheRisk(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    cluster.kill(FIRST);
                    cluster.remove(FIRST);
                    cluster.simulation()
                            .await(
                                    "no repair starts",
                                    30,
                                    () -> sum(edge -> edge.counters().uploadsRepaired.sum()) > 0);

                    assertThat(nodes.edges())
                            .map(SimEdge::core)
                            .filteredOn(edge -> edge.counters().uploadsRepaired.sum() > 0)
                            .allSatisfy(edge -> assertThat(edge.uploads().atRisk()).isPositive());
                    awaitStatus(new UploadStatus(0, 0));
                });
    }

    @SeededTest
    @Tag("long")
    void drainedNodesCanBeRemovedTogetherAfterTwoMinutes(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    LEARNERS.forEach(cluster::drain);
                    cluster.runFor(120);
                    awaitStatus(new UploadStatus(0, 0));
                    LEARNERS.forEach(cluster::kill);
                    LEARNERS.forEach(cluster::remove);
                    expectEverywhere(_ -> "first");
                });
    }

    @SeededTest
    @Tag("long")
    void anotherNodeTakesOverFromOneThatCannotStoreTheCopy(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    Objects.requireNonNull(nodes.edge(3)).failDisk();
                    awaitTwoCopies(90);
                });
    }

    @SeededTest
    @Tag("long")
    void promotesACachedCopyWhenTheHoldersAreGone(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    expectEverywhere(_ -> "first");
                    cluster.runFor(65);
                    assertThat(sum(edge -> edge.counters().uploadsRepaired.sum())).isZero();
                    LEARNERS.forEach(cluster::kill);
                    LEARNERS.forEach(cluster::remove);
                    cluster.runFor(65);
                    assertThat(sum(edge -> edge.counters().uploadsRepaired.sum())).isPositive();
                });
    }

    @SeededTest
    @Tag("long")
    void purgeAllIsNotReportedAsLoss(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    cluster.kill(FIRST);
                    write(1, "POST", "/purge", "{\"all\":true}");
                    cluster.runFor(15);
                    assertThat(sum(edge -> edge.counters().uploadsLost.sum())).isZero();
                    assertThat(sum(edge -> edge.uploads().orphaned())).isZero();
                });
    }

    @SeededTest
    @Tag("long")
    void evictionIsNotAProblemEvenIfTheRemainingHolderDies(Seeds seeds) {
        simulate(
                seeds,
                1,
                () -> {
                    // Drained nodes make no copies, just like nodes whose caches are full.
                    List.of(1, 2, 3, 4, 5, 6).forEach(cluster::drain);
                    cluster.runFor(2);
                    for (int i = 0; i < UPLOADS; i++) {
                        Objects.requireNonNull(nodes.edge(FIRST)).evictUpload("u" + i);
                    }
                    cluster.runFor(15);
                    assertThat(sum(edge -> edge.uploads().atRisk())).isZero();
                    assertThat(sum(edge -> edge.counters().uploadsLost.sum())).isZero();

                    List.of(5, 6).forEach(cluster::kill);
                    assertThat(IntStream.range(0, UPLOADS)).anyMatch(i -> copies(i) == 0);
                    expectEverywhere(i -> copies(i) == 0 ? "404" : "first");
                    List.of(5, 6).forEach(cluster::remove);
                    cluster.runFor(15);
                    assertThat(sum(edge -> edge.uploads().orphaned())).isZero();
                });
    }

    /** The seed is fixed, because some seeds choose a size limit that rejects the large upload. */
    @Test
    @Tag("long")
    void throttlesCopyingBySize() {
        simulate(
                1,
                () -> {
                    // Between zones, a transfer would take longer than the pause.
                    cluster.moveTogether();
                    // This key comes first in the catalog. At 25 MB a second, it takes 40 ms.
                    write(FIRST, "PUT", "/cache/large", "x".repeat(1_000_000));
                    awaitResponses();
                    cluster.runFor(2);
                    cluster.kill(FIRST);
                    nodes.edges().forEach(edge -> new PauseCheck(edge.core()).run());
                    cluster.remove(FIRST);
                    awaitTwoCopies(30);
                });
    }

    /** Looks at a node every millisecond, and fails if a copy follows the previous one too soon. */
    private final class PauseCheck implements Runnable {
        /** Allows for the sampling interval and for clocks that run fast. */
        private static final int TOLERANCE_MILLIS = 2;

        private final EdgeCore edge;
        private long copies;
        private boolean hasLarge;
        private int pauseLeftMillis;

        PauseCheck(EdgeCore edge) {
            this.edge = edge;
            this.hasLarge = edge.inspector().find("large") != null;
        }

        @Override
        public void run() {
            pauseLeftMillis--;
            if (edge.counters().uploadsRepaired.sum() > copies) {
                assertThat(pauseLeftMillis).isLessThanOrEqualTo(TOLERANCE_MILLIS);
                copies++;
                boolean wasLarge = !hasLarge && edge.inspector().find("large") != null;
                hasLarge |= wasLarge;
                pauseLeftMillis = wasLarge ? 40 : 10;
            }
            cluster.simulation().world().after(World.MILLI, this);
        }
    }

    /** Runs a script for each seed, in a new cluster that has two copies of each upload. */
    private void simulate(Seeds seeds, int count, Runnable script) {
        seeds.forEach(count, seed -> simulate(seed, script));
    }

    private void simulate(long seed, Runnable script) {
        Path directory = folder.resolve("seed" + seed);
        try (var started =
                new ScriptedCluster(
                        seed,
                        LEARNERS.size(),
                        directory,
                        simulation ->
                                nodes = NodeSimulation.scripted(simulation, seed, directory))) {
            cluster = started;
            unanswered = 0;
            // The repair learns from the health checks which holders are unavailable.
            var _ = new WatchedNodes(cluster.simulation(), List.of(1, 2, 3, 4, 5, 6));
            cluster.runFor(6);
            for (int i = 0; i < UPLOADS; i++) {
                write(FIRST, "PUT", "/cache/u" + i, "first");
            }
            awaitResponses();
            awaitTwoCopies(10);
            script.run();
        }
        NodeSimulation.unchecked(() -> ServerSimulation.delete(directory));
    }

    private void replaceUploads(String cacheControl) {
        Fields fields =
                Fields.of(
                        "Authorization", "Bearer " + SimEdge.TOKEN, "Cache-Control", cacheControl);
        for (int i = 0; i < UPLOADS; i++) {
            send(
                    FIRST,
                    new RequestHead("PUT", "https", Key.HOST, "/cache/u" + i, fields),
                    "second",
                    (status, body) -> assertThat(status).as(body).isEqualTo(204));
        }
        awaitResponses();
        awaitTwoCopies(10);
    }

    private void emptyDisks(List<Integer> ids) {
        ids.forEach(cluster::kill);
        ids.forEach(nodes::emptySlab);
        ids.forEach(cluster::start);
    }

    private long sum(ToLongFunction<EdgeCore> number) {
        return nodes.edges().stream().map(SimEdge::core).mapToLong(number).sum();
    }

    private long copies(int upload) {
        return sum(edge -> edge.inspector().find("u" + upload) == null ? 0 : 1);
    }

    /** Waits for the copies, and then until the catalog lists them. */
    private void awaitTwoCopies(int seconds) {
        cluster.simulation()
                .await(
                        "some uploads lack a copy",
                        seconds,
                        () -> IntStream.range(0, UPLOADS).allMatch(i -> copies(i) >= 2));
        cluster.runFor(2);
    }

    private void awaitStatus(UploadStatus status) {
        cluster.simulation()
                .await(
                        "not all nodes report " + status,
                        100,
                        () ->
                                nodes.edges().stream()
                                        .allMatch(edge -> edge.core().uploads().equals(status)));
    }

    /** Reads each upload at each running node, and expects a body or the status of an error. */
    private void expectEverywhere(IntFunction<String> expected) {
        for (int node = 1; node <= nodes.maxId(); node++) {
            for (int i = 0; i < UPLOADS && nodes.edge(node) != null; i++) {
                String wanted = expected.apply(i);
                String what = "upload " + i + " at n" + node;
                send(
                        node,
                        new RequestHead("GET", "https", Key.HOST, "/cache/u" + i, Fields.EMPTY),
                        "",
                        (status, body) ->
                                assertThat(status == 200 ? body : status.toString())
                                        .as(what)
                                        .isEqualTo(wanted));
            }
        }
        awaitResponses();
    }

    /** Sends a write. An upload gets its path as its tag. */
    private void write(int node, String method, String path, String content) {
        Fields fields = Fields.of("Authorization", "Bearer " + SimEdge.TOKEN, "Cache-Tag", path);
        send(
                node,
                new RequestHead(method, "https", Key.HOST, path, fields),
                content,
                (status, body) -> assertThat(status).as(body).isBetween(200, 204));
    }

    private void send(
            int node, RequestHead request, String content, BiConsumer<Integer, String> check) {
        unanswered++;
        nodes.traffic()
                .send(
                        node,
                        request,
                        content,
                        (head, body, _) -> {
                            check.accept(head.status(), body);
                            unanswered--;
                        });
    }

    private void awaitResponses() {
        cluster.simulation().await("requests are not answered", 60, () -> unanswered == 0);
    }
}
