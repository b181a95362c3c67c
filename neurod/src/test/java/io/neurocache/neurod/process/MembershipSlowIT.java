package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what happens to cached objects on nodes that join, leave or do not vote. */
class MembershipSlowIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final byte[] BODY = Bytes.of(7, 5_000);

    @TempDir Path folder;

    @Test
    void aLearnerIsPartOfTheCache() throws Exception {
        try (NeurodCluster cluster =
                        NeurodCluster.start(folder, List.of("voter", "learner", "learner"));
                RaftClient client = cluster.client(TIMEOUT)) {
            assertEquals(
                    List.of(
                            Reply.MemberKind.VOTER,
                            Reply.MemberKind.LEARNER,
                            Reply.MemberKind.LEARNER),
                    client.members().stream().map(Reply.Member::kind).toList());
            cluster.node(1).upload("/cache/a", BODY, 201);
            awaitFromPeer(cluster, cluster.node(2), "/cache/a");
            purge(client, "a");
            for (int i = 0; i < 3; i++) {
                awaitGone(cluster.node(i), "/cache/a");
            }
            // Two of three nodes are down. The only voter keeps working.
            cluster.node(1).kill();
            cluster.node(2).kill();
            client.fence(2, false);
            client.fence(3, false);
            assertEquals(List.of(), purge(client, "b").pending());
            client.put(name("k"), name("v"));
        }
    }

    @Test
    void anEdgeJoinsAndLeavesWithItsCache() throws Exception {
        List<String> roles = List.of("voter", "voter", "voter", "joins");
        try (NeurodCluster cluster = NeurodCluster.start(folder, roles);
                RaftClient client = cluster.client(TIMEOUT)) {
            cluster.node(0).upload("/cache/old", BODY, 201);
            NeurodProcess fourth = cluster.join();
            assertEquals(503, fourth.get("/health").statusCode());
            client.addLearner(4, cluster.endpoints().get(3).toString(), "");
            fourth.await(() -> NeurodCluster.isHealthy(fourth), "n4 is a member");
            awaitFromPeer(cluster, fourth, "/cache/old");
            awaitPut(cluster, fourth, "/cache/mine");
            awaitFromPeer(cluster, cluster.node(1), "/cache/mine");
            cluster.await(
                    () -> edgeOf(client, 3).equals("127.0.0.1:" + fourth.port()),
                    () -> "the members have the address that the edge of n4 has announced");
            purge(client, "old");
            awaitGone(fourth, "/cache/old");
            client.promoteMember(4);
            cluster.await(() -> isAt(cluster, "mine", 4), () -> "n4 has reported the object");

            // After a restart it has its cache, although nodes.yaml still has the role "joins".
            fourth.kill();
            NeurodProcess again = cluster.restart(3);
            again.awaitReady();
            again.await(() -> NeurodCluster.isHealthy(again), "n4 is back");
            assertArrayEquals(BODY, again.get("/cache/mine").body());

            client.removeMember(4);
            again.await(() -> status(again, "/health") == 503, "n4 was removed");
            // A node outside the cluster serves no uploads.
            again.await(() -> status(again, "/cache/mine") == 503, "the lease has expired");
            assertEquals(0, again.metric("held"));
            assertEquals(1, cluster.node(0).metric("held"));
            cluster.await(() -> !isAt(cluster, "mine", 4), () -> "the catalog no longer lists n4");
            assertArrayEquals(BODY, cluster.node(1).get("/cache/mine").body());
            // n4 returns its lease, so this does not take an hour.
            cluster.node(0).awaitConfirmed("/purge/" + purge(client, "mine").index());
            assertEquals(404, cluster.node(1).get("/cache/mine").statusCode());
        }
    }

    @Test
    void drainKeepsUploadsAndPersistsUntilUndone() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, 3);
                RaftClient client = cluster.client(TIMEOUT)) {
            NeurodProcess drained = cluster.node(1);
            drained.upload("/cache/a", BODY, 201);
            awaitFromPeer(cluster, cluster.node(2), "/cache/a");
            cluster.await(() -> isKnown(client, 2), () -> "the edge of n2 is known");
            client.drain(2);
            drained.await(
                    () -> health(drained).contains("draining"), "n2 reports that it is draining");
            assertTrue(client.members().get(1).isDrained());
            assertArrayEquals(BODY, drained.get("/cache/a").body());
            awaitPut(cluster, drained, "/cache/b");
            // Uploads are the only objects for which peers still ask a drained node.
            cluster.await(() -> isAt(cluster, "b", 2), () -> "n2 has reported b");

            awaitFromPeer(cluster, cluster.node(0), "/cache/b");
            awaitFromPeer(cluster, cluster.node(2), "/cache/b");

            drained.kill();
            NeurodProcess again = cluster.restart(1);
            again.awaitReady();
            again.await(
                    () -> health(again).contains("draining"),
                    "n2 is still draining after a restart");
            client.undrain(2);
            again.await(() -> NeurodCluster.isHealthy(again), "n2 was restored");
            assertFalse(client.members().get(1).isDrained());
        }
    }

    private static String edgeOf(RaftClient client, int index) {
        try {
            return client.members().get(index).edge();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static io.neurocache.raft.ByteString name(String text) {
        return io.neurocache.raft.ByteString.utf8(text);
    }

    private static Reply.Purged purge(RaftClient client, String key) throws IOException {
        return client.purge(EdgeRequest.Purge.Target.KEYS, List.of(name(key)), false);
    }

    private static void awaitPut(NeurodCluster cluster, NeurodProcess node, String path) {
        cluster.await(() -> put(node, path) == 201, () -> path + " is stored");
    }

    /** Waits until a peer serves the object, which requires the peer list and the catalog. */
    private static void awaitFromPeer(NeurodCluster cluster, NeurodProcess node, String path) {
        cluster.await(() -> status(node, path) == 200, () -> path + " comes from another node");
    }

    /**
     * Waits until no node serves it. A node that reported its copy during the purge stays in the
     * catalog until it reports the removal. Until then, other nodes try it and return 503.
     */
    private static void awaitGone(NeurodProcess node, String path) {
        node.await(
                () -> {
                    int status = status(node, path);
                    assertTrue(status == 404 || status == 503, () -> path + ": " + status);
                    return status == 404;
                },
                path + " is on no node");
    }

    private static boolean isAt(NeurodCluster cluster, String key, int member) {
        return cluster.node(0).catalog().stream()
                .anyMatch(each -> each.key().equals(key) && each.edges().contains(member));
    }

    private static boolean isKnown(RaftClient client, int member) {
        try {
            client.undrain(member);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static String health(NeurodProcess node) {
        return new String(get(node, "/health").body(), UTF_8);
    }

    private static int status(NeurodProcess node, String path) {
        return get(node, path).statusCode();
    }

    private static HttpResponse<byte[]> get(NeurodProcess node, String path) {
        try {
            return node.get(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    private static int put(NeurodProcess node, String path) {
        try {
            return node.put(path, BODY).statusCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}
