package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.RandomRequests;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that client requests cannot crash a server, either immediately or when the log is
 * replayed.
 */
@Timeout(120)
class RandomRequestsSlowIT {
    private static final int REQUESTS = 1_000;
    private static final int BATCH = 20;

    /** Some requests wait for a member that never responds. */
    private static final Duration TIMEOUT = Duration.ofMillis(100);

    @TempDir Path directory;

    private static void assertNoInternalErrors(Servers servers, int id) {
        assertEquals(0, servers.running(id).counters().internalErrors.sum(), "internal errors");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void everyRequestGetsAReplyAndTheLogCanBeReplayed(long seed) throws IOException {
        try (Servers servers = new Servers(directory, 1)) {
            servers.configure(config -> Configs.withTimeout(config, TIMEOUT));
            servers.start(1);
            servers.leader();
            RandomRequests requests = new RandomRequests(new SplittableRandom(seed));
            try (Client client = servers.client(1)) {
                for (int sent = 0; sent < REQUESTS; sent += BATCH) {
                    for (int i = 0; i < BATCH; i++) {
                        client.sendFrame(requests.next(sent + i));
                    }
                    for (int i = 0; i < BATCH; i++) {
                        String reply = client.receiveText();
                        assertThat(reply).contains("\"ok\":");
                    }
                }
            }
            assertNoInternalErrors(servers, 1);
            servers.put("before", "1");
            // Copying the files of a running server has the same result as a crash.
            Path crashed = directory.resolve("crashed");
            Configs.copy(servers.directory(1), crashed.resolve("n1"));
            try (Servers again = new Servers(crashed, 1)) {
                again.start(1);
                again.put("after", "2");
                try (Client client = again.client(again.leader())) {
                    assertEquals(
                            ByteString.utf8("1"),
                            assertInstanceOf(Reply.Found.class, client.get("before")).value());
                }
            }
        }
    }

    @Test
    void serverSurvivesOverlappingMembershipChanges() throws IOException {
        try (Servers servers = Servers.started(directory, 3)) {
            int leader = servers.leader();
            int removed = servers.follower();
            try (Client client = servers.client(leader)) {
                client.send(new MemberRequest.RemoveMember(1, removed));
                client.send(new MemberRequest.AddMember(2, 4, "127.0.0.1:1", "", true));
                client.send(new MemberRequest.AddMember(3, removed, "127.0.0.1:1", "", true));
                for (int i = 0; i < 3; i++) {
                    assertThat(client.receiveFrame().id()).isPositive();
                }
            }
            assertNoInternalErrors(servers, leader);
            servers.stop(removed);
            servers.put("a", "1");
        }
    }

    @Test
    void isolatedLeaderRejectsMembershipChanges() throws IOException {
        try (Servers servers = new Servers(directory, 3)) {
            servers.configure(config -> Configs.withTimeout(config, TIMEOUT));
            for (int id = 1; id <= 3; id++) {
                servers.start(id);
            }
            int leader = servers.leader();
            for (int id = 1; id <= 3; id++) {
                if (id != leader) {
                    servers.stop(id);
                }
            }
            int removed = leader == 1 ? 2 : 1;
            try (Client client = servers.client(leader)) {
                client.call(new MemberRequest.RemoveMember(1, removed));
                // The leader has stepped down, but the last entry in its log is an unfinished
                // change.
                for (Request request :
                        new Request[] {
                            new MemberRequest.AddMember(2, 4, "127.0.0.1:1", "", false),
                            new MemberRequest.RemoveMember(3, removed),
                            new MemberRequest.PromoteMember(4, removed),
                            new MemberRequest.TransferLeader(5, removed)
                        }) {
                    assertInstanceOf(Reply.Failed.class, client.call(request));
                }
            }
            assertNoInternalErrors(servers, leader);
        }
    }
}
