package io.neurocache.edge.handler.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.cache.upstream.PeerSet.Peer;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.PeerSets;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.SharedCatalog;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how uploads are replicated to a second node, and how other nodes locate them. */
@Tag("long")
@ParameterizedClass
@EnumSource(PeerTransport.class)
class UploadCopiesIT {
    private static final String PATH = "/cache/k";
    private static final long SMALL = 8L << 20;
    private static final long LARGE = 32L << 20;

    /** A body that is too large for a small slab. */
    private static final String LONG = "x".repeat(3 << 20);

    @TempDir Path folder;

    @Parameter PeerTransport transport = PeerTransport.HTTP3;
    private final SharedCatalog catalog = new SharedCatalog();
    private final List<EdgeRig> running = new ArrayList<>();
    private final List<EdgeRig> edges = new ArrayList<>();
    private final List<Peer> peers = new ArrayList<>();

    private void start(long... slabBytes) throws IOException {
        for (long bytes : slabBytes) {
            int member = edges.size() + 1;
            EdgeRig rig =
                    EdgeRig.startPeer(
                            transport,
                            Files.createDirectory(folder.resolve("edge-" + member)),
                            Routes.NONE,
                            Limits.DEFAULTS,
                            bytes,
                            cluster -> catalog.of(member, cluster));
            edges.add(rig);
            running.add(rig);
            peers.add(new Peer(member, rig.peerAddress(), PeerSet.Place.DEFAULT));
        }
        for (int member = 1; member <= edges.size(); member++) {
            edge(member).edge().replacePeers(PeerSets.of(member, peers));
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (EdgeRig rig : running) {
            rig.close();
        }
    }

    private EdgeRig edge(int member) {
        return edges.get(member - 1);
    }

    private void kill(int member) throws IOException {
        running.remove(edge(member));
        edge(member).kill();
    }

    private static String copies(HttpResponse<?> response) {
        return response.headers().firstValue("NeuroCache-Copies").orElse("none");
    }

    @Test
    void uploadSurvivesLossOfTheReceivingEdge() throws Exception {
        start(LARGE, LARGE, LARGE);
        HttpResponse<String> put = edge(1).send("PUT", PATH, LONG, "Content-Type", "a/b");
        assertEquals(201, put.statusCode());
        assertEquals("2", copies(put));
        kill(1);

        for (EdgeRig rig : running) {
            HttpResponse<String> got = rig.get(PATH);
            assertTrue(LONG.equals(got.body()), "status " + got.statusCode());
            assertEquals(put.headers().allValues("ETag"), got.headers().allValues("ETag"));
            assertEquals(List.of("a/b"), got.headers().allValues("Content-Type"));
        }
    }

    @Test
    void everyEdgeOfAClusterRejectsConditionalWrites() throws Exception {
        start(SMALL, SMALL, SMALL);
        String tag = edge(1).send("PUT", PATH, "old").headers().firstValue("ETag").orElseThrow();

        for (EdgeRig rig : edges) {
            assertEquals(501, rig.send("PUT", PATH, "new", "If-None-Match", "*").statusCode());
            assertEquals(501, rig.send("PUT", PATH, "new", "If-Match", tag).statusCode());
            assertEquals(501, rig.send("DELETE", PATH, "", "If-None-Match", tag).statusCode());
        }
        assertEquals("old", edge(1).get(PATH).body());
    }

    @Test
    void singleEdgeReportsOneCopy() throws Exception {
        start(SMALL);
        assertEquals("1", copies(edge(1).send("PUT", PATH, "alone")));
    }

    @Test
    void aPeerWithoutSpaceIsSkipped() throws Exception {
        start(LARGE, SMALL, LARGE);
        for (int i = 0; i < 4; i++) {
            assertEquals("2", copies(edge(1).send("PUT", PATH + i, LONG)));
        }
        // A disk thread renames the staged copy, which counts twice for a moment.
        Await.until(() -> edge(3).edge().storage().objects() == 4, () -> "not four copies");
    }

    @Test
    void fullEdgeServesAPeersUploadForAnyRequest() throws Exception {
        start(LARGE, SMALL, LARGE);
        edge(1).send("PUT", PATH, LONG);
        assertEquals(LONG.substring(0, 4), edge(2).get(PATH, "Range", "bytes=0-3").body());

        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("of the origin"))) {
            Rule rule = Rules.of(Glob.of("**"), List.of(origin.address()));
            edge(2).edge().replaceRoutes(new Routes(List.of(rule)));
            assertTrue(LONG.equals(edge(2).get(PATH, "If-None-Match", "\"old\"").body()));
            assertEquals(List.of(), origin.requests());
        }
    }

    @Test
    void anUploadIsRejectedIfNoPeerHasSpace() throws Exception {
        start(LARGE, SMALL);
        edge(1).send("PUT", PATH, "old");

        assertEquals(507, edge(1).send("PUT", PATH, LONG).statusCode());
        assertEquals("old", edge(1).get(PATH).body());
        Await.until(() -> edge(1).edge().storage().objects() == 1, () -> "still staged");
    }

    @Test
    void anUploadIsRejectedIfNoPeerCanBeReached() throws Exception {
        start(SMALL, SMALL);
        kill(2);
        // With a lease, the node would keep retrying for several seconds.
        edge(1).cluster().loseLease(0);

        HttpResponse<String> put = edge(1).send("PUT", PATH, "new");

        assertEquals(503, put.statusCode());
        assertThat(put.body()).contains("second copy");
        Await.until(() -> edge(1).edge().storage().objects() == 0, () -> "still staged");
    }

    @Test
    void theCopyOfARejectedUploadIsDropped() throws Exception {
        start(SMALL, SMALL);
        edge(1).cluster().rejectPurges(new Cluster.Outcome.Unknown(Cluster.Reason.REJECTED, "no"));

        assertEquals(503, edge(1).send("PUT", PATH, "new").statusCode());
        Await.until(() -> edge(2).edge().storage().objects() == 0, () -> "still staged");
    }

    @Test
    void aDrainedEdgeAcceptsUploads() throws Exception {
        start(SMALL, SMALL);
        Peer drained = peers.getFirst();
        edge(2).edge()
                .replacePeers(
                        new PeerSet(
                                2,
                                List.of(),
                                Set.copyOf(drained.address().accepted()),
                                0,
                                List.of(drained),
                                Set.of(),
                                PeerSet.Place.DEFAULT,
                                _ -> true));

        assertEquals("2", copies(edge(1).send("PUT", PATH, "new")));
        assertEquals(501, edge(2).send("PUT", PATH, "newer", "If-Match", "*").statusCode());
    }

    @Test
    void uploadedKeyIsNeverFetchedFromTheOrigin() throws Exception {
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("of the origin"))) {
            start(SMALL, SMALL, SMALL);
            Rule rule =
                    Rules.of(Glob.of("**"), List.of(origin.address()))
                            .with(RouteKey.ALLOW, List.of(AddressRange.parse("127.0.0.1")));
            for (EdgeRig rig : edges) {
                rig.edge().replaceRoutes(new Routes(List.of(rule)));
            }

            for (String method : List.of("HEAD", "GET")) {
                edge(1).send("PUT", PATH, "upload");
                for (EdgeRig rig : edges) {
                    assertEquals(
                            List.of("6"),
                            rig.send(method, PATH, "").headers().allValues("Content-Length"));
                }
            }
            assertEquals(List.of(), origin.requests());
        }
    }

    @Test
    void clientCannotSendReplicationRequests() throws Exception {
        start(SMALL, SMALL);
        String forged =
                "member=2, ordered=0, origins=0, key=:a2V5:, upload=\"COPY\", version=1, index=0";
        assertEquals(504, edge(1).get(PATH, "NeuroCache-Peer", forged).statusCode());
    }
}
