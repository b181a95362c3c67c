package io.neurocache.edge.cache.purging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests which purges are written to the Raft log when visitors send unsafe requests, such as POST.
 */
class InvalidatorTest {
    private static final String FLOODER = "192.0.2.66";
    private static final String VISITOR = "192.0.2.1";

    /** The names of this many pages exceed the 76 KiB that a node may purge in six seconds. */
    private static final int FLOOD = 400;

    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.always(
                            "HTTP/1.1 200 OK\r\nCache-Control: max-age=86400\r\n"
                                    + "Content-Length: 2\r\n\r\nok"));
    private VirtualEdge rig;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        Routes routes =
                new Routes(
                        new HostMap<>(Map.of()),
                        EdgeRig.routes(origin.address()).list(),
                        List.of(AddressRange.parse("127.0.0.0/8")));
        rig = VirtualEdge.start(folder, routes, edge -> new FakeCluster(edge::apply));
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            rig.close();
        }
    }

    /** A node without peers purges only what it has stored. */
    private void change(String target, String address) throws IOException {
        rig.get(target);
        rig.send("POST", target, "x", "X-Forwarded-For", address);
    }

    private boolean isHit(String target) throws IOException {
        return rig.get(target).headers().firstValue("Cache-Status").orElseThrow().contains("; hit");
    }

    private List<String> purgedNames() {
        return rig.cluster().submitted().stream().flatMap(each -> each.names().stream()).toList();
    }

    @Test
    void purgesALongUrlByItsUniqueDigest() throws IOException {
        String target = "/?" + "a".repeat(8000);
        change(target, VISITOR);
        rig.pass(Duration.ofSeconds(2));
        assertEquals(List.of(47), purgedNames().stream().map(String::length).toList());

        // Cache the pages now, to simulate another node that holds them when it applies the purge.
        Purge purge = rig.cluster().submitted().getFirst();
        for (String stored : List.of(target, target + "b", "/")) {
            rig.get(stored);
        }
        assertTrue(isHit(target));
        rig.cluster().purge(purge, _ -> {});
        assertFalse(isHit(target));
        assertTrue(isHit(target + "b"));
        assertTrue(isHit("/"));
    }

    @Test
    @Tag("long")
    void aFloodIsPacedInBytesAndDoesNotDelayOtherClients() throws IOException {
        for (int i = 0; i < FLOOD; i++) {
            change("/" + i + "a".repeat(200), FLOODER);
        }
        rig.pass(Duration.ofSeconds(5));
        change("/article", VISITOR);
        rig.pass(Duration.ofSeconds(1));

        assertThat(purgedNames()).contains("//127.0.0.1:8080/article");
        int bytes = purgedNames().stream().mapToInt(String::length).sum();
        assertTrue(bytes < (64 + 6 * 2) << 10, bytes + " bytes");
        rig.pass(Duration.ofMinutes(1));
        assertEquals(FLOOD + 1, purgedNames().size());
    }

    @Test
    @Tag("long")
    void storedPageInvalidationSkipsTheBacklog() throws IOException {
        for (int i = 0; i < FLOOD; i++) {
            change("/" + i + "a".repeat(200), "10.0." + i / 256 + "." + i % 256);
        }
        rig.pass(Duration.ofSeconds(1));
        change("/article", VISITOR);
        rig.pass(Duration.ofSeconds(1));

        assertThat(purgedNames()).contains("//127.0.0.1:8080/article");
    }

    @Test
    @Tag("long")
    void fullQueueShedsTheLargestClient() throws IOException {
        for (int i = 0; i < 1100; i++) {
            change("/" + i + "a".repeat(8000), FLOODER);
        }
        change("/article", VISITOR);
        rig.pass(Duration.ofMinutes(1));

        assertThat(purgedNames()).contains("//127.0.0.1:8080/article");
        assertTrue(purgedNames().size() < 1050, purgedNames().size() + " names");
    }
}
