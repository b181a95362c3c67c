package io.neurocache.neurod.monitoring.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.server.ClusterListener;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.edge.Edge;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.testing.EndedResponse;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.neurod.common.http.FakeExchange;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.common.json.JsonReader;
import io.neurocache.neurod.config.Eviction;
import io.neurocache.neurod.monitoring.events.archive.EventArchive;
import io.neurocache.neurod.monitoring.events.journal.Event;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.monitoring.events.journal.EventText;
import io.neurocache.neurod.monitoring.health.Problem;
import io.neurocache.neurod.prediction.eviction.EvictionManager;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.server.RaftServerConfig;
import io.neurocache.raft.wire.JsonRecords;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a complete event bus with an edge that does not listen and a simulated peer. */
@Timeout(TestTimeouts.TEST_SECONDS)
class NodeEventsTest {

    @TempDir Path folder;

    private static List<String> journal(NodeEvents events, EventLoop loop) throws RequestException {
        FakeExchange exchange = new FakeExchange(loop, "GET", "/wire/history");
        events.bus().history(exchange);
        return exchange.awaitEnd().body().lines().toList();
    }

    private static Set<String> types(List<String> lines) throws IOException {
        Set<String> types = new TreeSet<>();
        for (String line : lines) {
            types.add(JsonReader.text(JsonReader.object(line), "type"));
        }
        return types;
    }

    private static Reply.Member member(int id) {
        return new Reply.Member(id, "h:700" + id, "", Reply.MemberKind.VOTER, false);
    }

    private ClusterServerConfig config() {
        return ClusterServerConfig.of(
                RaftServerConfig.of(
                        1,
                        new InetSocketAddress(0),
                        List.of(),
                        folder.resolve("raft"),
                        PortSecurity.NONE,
                        Duration.ZERO),
                "0.1.0",
                ClusterServerConfig.LEASE);
    }

    @Test
    void allEventsConformToTheSchema() throws Exception {
        List<String> lines = List.of();
        EventLoop loop = new DefaultEventLoop();
        EvictionManager eviction =
                new EvictionManager(
                        Eviction.PPO, TestEdge.SLAB_BYTES, folder.resolve("eviction.model"));
        Path journal = folder.resolve("events");
        try (Edge edge = TestEdge.open(folder, eviction);
                NodeEvents events =
                        new NodeEvents(
                                config(),
                                new FakeClusterAccess(),
                                eviction,
                                journal,
                                Clock.systemUTC())) {
            ClusterListener raft = events.raftListener(_ -> {});
            events.purged(1, new Purge(Purge.Target.ALL, List.of(), false), 3);
            raft.membersChanged(List.of(member(1), member(2)));
            raft.leaderChanged(7, 1);
            events.start(edge, () -> TestEdge.metrics("{\"kv\":{},\"process\":{}}"), (_, _) -> {});
            events.bus().publish(new EventBody.Reload(true, "2 routes", ""));
            String error = "origins.yaml:1:28: unknown key \"orign\"\r\n<b>";
            events.bus().publish(new EventBody.Reload(false, "", error));
            Problem problem =
                    new Problem(
                            "origin-failing:http://a",
                            Problem.Severity.ERROR,
                            "http://a",
                            1,
                            2,
                            0,
                            0,
                            "it fails: \"<b>\"",
                            "",
                            "");
            events.bus().publish(problem.alert("started"));
            events.annotate("Deployed \"shop\"");
            events.purged(2, new Purge(Purge.Target.ALL, List.of(), false), 4);
            raft.receivedSideChannel(2, ByteString.utf8("{\"after\":-1,\"version\":\"0.2.0\"}"));
            raft.receivedSideChannel(
                    2,
                    ByteString.wrap(
                            JsonRecords.bytes(
                                    new PeerEventSync.Batch(
                                            -1,
                                            41,
                                            List.of(
                                                    EventText.line(
                                                            41,
                                                            new Event(
                                                                    1,
                                                                    2,
                                                                    0,
                                                                    new EventBody.Vote(
                                                                            2, 1, 7, true,
                                                                            false)))),
                                            List.of()))));
            events.objects().served("a", true);
            edge.traffic().responseEnded(EndedResponse.to("/"));
            Set<String> expected =
                    Set.of(
                            "snapshot",
                            "leader",
                            "reload",
                            "alert",
                            "annotation",
                            "archived",
                            "purge",
                            "node-up",
                            "vote",
                            "hit",
                            "commit",
                            "stats",
                            "slab",
                            "policy");
            long end = System.nanoTime() + TestTimeouts.WAIT.toNanos();
            while (!types(lines).containsAll(expected)) {
                if (System.nanoTime() > end) {
                    fail("missing events, found only: " + types(lines));
                }
                LockSupport.parkNanos(5_000_000);
                lines = journal(events, loop);
            }
            assertEquals(0, events.bus().readers());
            assertEquals(0, events.bus().dropped());
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
        WireSchema schema = WireSchema.read();

        for (String line : lines) {
            assertEquals(List.of(), schema.lineErrors(line), line);
        }
        assertThat(lines).anyMatch(line -> line.contains("\"node\":2,\"src\":41,"));
        // The purge before the start was published by the previous process.
        assertEquals(1, lines.stream().filter(line -> line.contains("\"type\":\"purge\"")).count());
        assertThat(lines).noneMatch(line -> line.contains("\"count\":3,\"index\""));
        var next = new EventArchive(journal, 1, Clock.systemUTC());
        assertEquals(
                Set.of(
                        "n1 became leader",
                        "n1 started",
                        "Deployed \"shop\"",
                        "Purged everything",
                        "n1 stopped"),
                next.find(Query.of("/")).events().stream()
                        .map(EventBody.Archived::text)
                        .collect(Collectors.toSet()));
    }
}
