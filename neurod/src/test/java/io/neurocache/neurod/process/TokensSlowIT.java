package io.neurocache.neurod.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.client.RaftClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares what neuroctl reports about tokens with the tokens that real nodes accept. */
class TokensSlowIT {
    @TempDir Path folder;

    record Token(String id, String token) {}

    private static Token create(NeurodProcess node, Path data) throws Exception {
        return AdminJson.read(
                node.neuroctl(data, 0, "token", "create", "--scope=admin", "--json", "-q"),
                Token.class);
    }

    private static int statusWith(Token token, NeurodProcess node) {
        return assertDoesNotThrow(() ->
                        node.send(
                                "GET",
                                "/admin/config/source",
                                new byte[0],
                                "Authorization",
                                "Bearer " + token.token()))
                .statusCode();
    }

    @Test
    void aRevocationIsPendingUnlessEveryMemberRejectsTheToken() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, 3)) {
            int first = cluster.awaitLeader();
            int away = (first + 1) % 3;
            NeurodProcess leader = cluster.node(first);
            Path data = folder.resolve("node-" + (first + 1));
            Token confirmed = create(leader, data);
            Token pending = create(leader, data);
            cluster.allEver().forEach(node -> assertEquals(200, statusWith(confirmed, node)));

            var remote =
                    Map.of(
                            "NEURO_URL",
                            "https://127.0.0.1:" + leader.port(),
                            "NEURO_TOKEN",
                            pending.token());
            leader.neuroctl(remote, 0, "token", "revoke", confirmed.id());
            cluster.allEver().forEach(node -> assertEquals(401, statusWith(confirmed, node)));

            // Purges do not wait for a fenced node, but a revocation must still report it.
            NeurodProcess paused = cluster.node(away);
            paused.signal("STOP");
            try (RaftClient client = cluster.clientOf(first, Duration.ofSeconds(30))) {
                leader.post("/purge", "{\"keys\":[\"a\"]}");
                client.fence(away + 1, true);
            }
            assertThat(leader.neuroctl(data, 8, "token", "revoke", pending.id()))
                    .contains("but n" + (away + 1) + " may still accept it");
            assertEquals(401, statusWith(pending, leader));
            paused.signal("CONT");
            paused.await(() -> statusWith(pending, paused) == 401, "the token is rejected");
        }
    }

    @Test
    void aRemovedNodeDoesNotAcceptATokenThatIsRevokedLater() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, List.of("voter", "learner"));
                RaftClient client = cluster.clientOf(0, Duration.ofSeconds(30))) {
            NeurodProcess leader = cluster.node(cluster.awaitLeader());
            NeurodProcess removed = cluster.node(1);
            Path data = folder.resolve("node-1");
            Token token = create(leader, data);
            removed.await(() -> statusWith(token, removed) == 200, "the token is accepted");

            client.removeMember(2);
            removed.await(
                    () -> removed.log().contains("n2 was removed from the cluster"),
                    "it is removed");
            leader.neuroctl(data, 0, "token", "revoke", token.id());
            removed.await(() -> statusWith(token, removed) == 401, "the token is rejected");
        }
    }

    @Test
    void aRestartWithoutALeaderDoesNotReviveARevokedToken() throws Exception {
        try (NeurodCluster cluster = NeurodCluster.start(folder, 2)) {
            int first = cluster.awaitLeader();
            NeurodProcess leader = cluster.node(first);
            Path data = folder.resolve("node-" + (first + 1));
            Token kept = create(leader, data);
            Token revoked = create(leader, data);
            leader.neuroctl(data, 0, "snapshot", "save");
            leader.neuroctl(data, 0, "token", "revoke", revoked.id());
            cluster.node(0).kill();
            cluster.node(1).kill();

            NeurodProcess alone = cluster.restart(first);
            alone.awaitReady();
            alone.await(() -> statusWith(kept, alone) == 200, "the tokens are loaded");
            assertEquals(401, statusWith(revoked, alone));
        }
    }

    @Test
    void aTokenIsListedAsInvalidOnceItsSecretIsRetired() throws Exception {
        String old = "0123456789abcdef".repeat(4) + "\n";
        String next = "fedcba9876543210".repeat(4) + "\n";
        Path secret = Files.writeString(Files.createTempFile(folder, "secret", ""), old);
        Path data = folder.resolve("data");
        try (NeurodProcess node =
                NeurodProcess.start(data, "--raft-secret-file", secret.toString())) {
            Token token = create(node, data);

            Files.writeString(secret, next + old);
            assertEquals(200, node.post("/admin/reload", "").statusCode());
            assertEquals(200, statusWith(token, node));
            assertThat(node.neuroctl(data, 0, "token", "list")).containsPattern("\\bvalid");

            Files.writeString(secret, next);
            assertEquals(200, node.post("/admin/reload", "").statusCode());
            assertEquals(401, statusWith(token, node));
            assertThat(node.neuroctl(data, 0, "token", "list")).contains("invalid");
        }
    }
}
