package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the basic promises of a cluster with three real processes, which the tests share. */
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(TestTimeouts.TEST_SECONDS)
final class ThreeNodesIT {
    private static final String KEY = "news/today";

    private VersionedOrigin origin;
    private NeurodCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        origin = new VersionedOrigin();
        Path routes = NeurodProcess.origins(folder, origin.address());
        cluster = NeurodCluster.start(folder, 3, "--origins", routes.toString());
    }

    @AfterAll
    void stop() {
        origin.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void aPurgeIsConfirmedOnlyOnceEveryNodeHasAppliedIt() throws Exception {
        origin.publish(KEY, 1);
        assertEveryNodeServes("1");
        // The second request makes every node store its own copy.
        assertEveryNodeServes("1");
        int leader = cluster.awaitLeader();
        NeurodProcess follower = cluster.node((leader + 1) % 3);

        follower.signal("STOP");
        origin.publish(KEY, 2);
        HttpResponse<byte[]> purge =
                cluster.node(leader).post("/purge", "{\"tags\":[\"tag-news\"]}");
        follower.signal("CONT");

        assertThat(purge.statusCode()).as(new String(purge.body(), UTF_8)).isEqualTo(202);
        cluster.node(leader).awaitConfirmed(purge.headers().firstValue("Location").orElseThrow());
        assertEveryNodeServes("2");
    }

    @Test
    @Order(2)
    void aWriteSurvivesTheDeathOfTheLeader() throws Exception {
        ByteString key = ByteString.utf8("greeting");
        ByteString value = ByteString.utf8("hello");
        try (RaftClient client = cluster.client(TestTimeouts.WAIT)) {
            client.put(key, value);

            cluster.node(cluster.awaitLeader()).kill();

            assertThat(client.get(key, Consistency.LINEARIZABLE))
                    .map(Reply.Found::value)
                    .contains(value);
        }
    }

    private void assertEveryNodeServes(String version) throws Exception {
        for (int node = 0; node < cluster.size(); node++) {
            assertThat(cluster.node(node).get("/cache/" + KEY).body())
                    .asString(UTF_8)
                    .isEqualTo(version);
        }
    }
}
