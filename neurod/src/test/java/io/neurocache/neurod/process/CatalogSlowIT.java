package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply.CachedObject;
import io.neurocache.cluster.admin.AdminReply.Listing;
import io.neurocache.cluster.admin.AdminReply.Traffic;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.raft.ByteString;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an operator's view of the objects in a three-node cluster. */
class CatalogSlowIT {
    private static final int NODES = 3;

    @TempDir Path folder = Path.of("");

    @Test
    void catalogListsUploadsAndHotObjectsAndNodesTheRest() throws Exception {
        try (VersionedOrigin origin = new VersionedOrigin()) {
            Path routes =
                    Files.writeString(
                            folder.resolve("origins.yaml"),
                            "origins:\n  - { pattern: \"g/**\", origin: \""
                                    + origin.address()
                                    + "\" }\n");
            try (NeurodCluster cluster =
                            NeurodCluster.start(folder, NODES, "--origins", routes.toString());
                    RaftClient client = cluster.client(Duration.ofSeconds(20))) {
                run(cluster, client);
            }
        }
    }

    private void run(NeurodCluster cluster, RaftClient client) throws Exception {
        for (int i = 0; i < NODES; i++) {
            for (int key = 0; key < 4; key++) {
                // A node stores a peer's object on the second request.
                cluster.node(i).get("/cache/g/" + key);
                assertEquals(200, cluster.node(i).get("/cache/g/" + key).statusCode());
            }
        }
        put(cluster, 0, "h0");
        put(cluster, 1, "h1");
        awaitListing(
                cluster, "prefix=g/", "g/0[1, 2, 3] g/1[1, 2, 3] g/2[1, 2, 3] g/3[1, 2, 3] []");
        awaitListing(cluster, "after=g/0&limit=2", "g/1[1, 2, 3] g/2[1, 2, 3] more []");
        assertEquals(
                "{\"objects\":4,\"uploads\":0,\"edges\":[1,2,3],\"complete\":true,\"missing_nodes\":[]}",
                get(cluster, "/admin/purge?prefix=g/").replaceFirst("\"bytes\":\\d+,", ""));
        assertEquals(2, cluster.node(1).catalog().getLast().edges().size());
        assertThat(get(cluster, "/admin/explain?url=/cache/g/1"))
                .contains("{\"id\":3,\"stored\":true}");

        countsRequests(cluster);
        addsUpTheTraffic(cluster);
        client.purge(EdgeRequest.Purge.Target.KEYS, List.of(ByteString.utf8("g/1")), false);
        client.purge(EdgeRequest.Purge.Target.PREFIX, List.of(ByteString.utf8("g/2")), false);
        client.purge(EdgeRequest.Purge.Target.TAGS, List.of(ByteString.utf8("tag-g-3")), false);
        awaitListing(cluster, "prefix=g/", "g/0[1, 2, 3] []");

        losesItsSlab(cluster);
    }

    private static String get(NeurodCluster cluster, String path) {
        return new String(
                        assertDoesNotThrow(() -> cluster.node(1).get(path + "&timeout=20000"))
                                .body(),
                        UTF_8)
                .strip();
    }

    private static void awaitListing(NeurodCluster cluster, String query, String expected) {
        cluster.await(
                () -> listing(cluster, query).equals(expected),
                () -> expected + " expected, but found " + listing(cluster, query));
    }

    private static Listing search(NeurodCluster cluster, String query) {
        return assertDoesNotThrow(
                () -> AdminJson.read(get(cluster, "/admin/objects?" + query), Listing.class));
    }

    private static String listing(NeurodCluster cluster, String query) {
        Listing listing = search(cluster, query);
        return listing.objects().stream()
                        .map(each -> each.key() + each.edges() + " ")
                        .collect(Collectors.joining())
                + (listing.more() ? "more " : "")
                + listing.missingNodes();
    }

    private void countsRequests(NeurodCluster cluster) throws Exception {
        for (int i = 0; i < 20; i++) {
            assertEquals(200, cluster.node(2).get("/cache/g/0").statusCode());
        }

        cluster.await(
                () ->
                        get(cluster, "/admin/top?prefix=g/&limit=1")
                                .matches(".*\"g/0\".*\"requests\":2\\d,.*"),
                () -> get(cluster, "/admin/top?limit=9"));
        String object = get(cluster, "/admin/object?key=g/0");
        assertTrue(object.matches(".*\"requests\":2\\d,\"edges\":\\[1,2,3].*"), object);
    }

    /**
     * Each node has served eight requests, and the third node another 20. Requests between nodes do
     * not count.
     */
    private static void addsUpTheTraffic(NeurodCluster cluster) throws Exception {
        cluster.await(
                () -> traffic(cluster, "").statuses().getFirst().requests() == 44,
                () -> traffic(cluster, "").toString());
        Traffic all = traffic(cluster, "site=*");
        assertEquals(44, all.sites().getFirst().requests());
        assertEquals(44, all.sites().getFirst().cached() + all.sites().getFirst().misses());
        assertEquals(List.of(), all.missingNodes());
        String url = URLEncoder.encode(all.paths().getFirst().name(), UTF_8);
        assertEquals(22, traffic(cluster, "url=" + url).clients().getFirst().requests());
        assertEquals(List.of(), traffic(cluster, "by=errors").paths());
        assertEquals(
                "window must be one of 1h, 24h, 30d, 5m, 7d.",
                get(cluster, "/admin/traffic?window=2h"));
    }

    private static Traffic traffic(NeurodCluster cluster, String query) {
        return assertDoesNotThrow(
                () -> AdminJson.read(get(cluster, "/admin/traffic?" + query), Traffic.class));
    }

    private void losesItsSlab(NeurodCluster cluster) throws Exception {
        cluster.node(0).kill();
        try (var files = Files.walk(folder.resolve("node-1").resolve("slab"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
        awaitListing(cluster, "prefix=g/", "g/0[2, 3] [1]");
        assertEquals(List.of(1), traffic(cluster, "").missingNodes());
        assertThat(get(cluster, "/admin/object?key=none")).endsWith("[1] did not reply.");
        assertThat(holders(cluster.node(2).catalog()).get("h0")).contains(1);
        cluster.restart(0).awaitReady();
        awaitAccurateCatalog(cluster, "h0", "h1");
        // Another node restarts with its cache, and its catalog entries remain.
        cluster.node(1).kill();
        cluster.restart(1).awaitReady();
        put(cluster, 1, "h2");
        awaitAccurateCatalog(cluster, "h0", "h1", "h2");
        Map<String, List<Integer>> listed = holders(cluster.node(2).catalog());
        assertThat(listed.get("h1")).contains(2);
        assertThat(listed.get("h2")).contains(2);
    }

    private static void put(NeurodCluster cluster, int node, String key) throws Exception {
        byte[] body = "mine".getBytes(UTF_8);
        cluster.node(node).upload("/cache/" + key, body, 201);
    }

    /**
     * Waits until each upload has at least two copies, and the catalog lists exactly the nodes that
     * hold them. Any node may replace a lost copy, including the node that lost it.
     */
    private static void awaitAccurateCatalog(NeurodCluster cluster, String... uploads) {
        cluster.await(
                () -> {
                    Map<String, List<Integer>> stored =
                            holders(search(cluster, "prefix=h").objects());
                    return stored.keySet().equals(Set.of(uploads))
                            && stored.values().stream().allMatch(nodes -> nodes.size() >= 2)
                            && stored.equals(holders(cluster.node(2).catalog()));
                },
                () ->
                        "the catalog lists %s, and the nodes hold %s"
                                .formatted(
                                        holders(cluster.node(2).catalog()),
                                        listing(cluster, "prefix=h")));
    }

    /** Returns the IDs of the nodes that hold each upload, in ascending order. */
    private static Map<String, List<Integer>> holders(List<CachedObject> objects) {
        return objects.stream()
                .filter(object -> object.key().startsWith("h"))
                .collect(
                        Collectors.toMap(
                                CachedObject::key,
                                object -> object.edges().stream().sorted().toList()));
    }
}
