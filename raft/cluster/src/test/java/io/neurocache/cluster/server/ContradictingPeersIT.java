package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that contradictory messages from peers do not crash a server. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class ContradictingPeersIT {
    @TempDir Path directory;

    @Test
    void aSecondLeaderInATermIsIgnored() throws IOException {
        Servers servers = new Servers(directory, 3);
        servers.start(1);
        try (Client client = servers.client(1);
                Client second = servers.client(1);
                Client third = servers.client(1)) {
            hello(second, 2);
            hello(third, 3);
            Servers.await(
                    () -> {
                        lead(second, 2);
                        lead(third, 3);
                        return servers.running(1).counters().ignoredMessages.sum() > 0;
                    },
                    servers::states);
            assertInstanceOf(Reply.Status.class, client.call(new ServerRequest.Status(1)));
            assertEquals(List.of(), List.copyOf(servers.failures()));
        } finally {
            servers.stop(1);
        }
    }

    private static void hello(Client client, int id) throws IOException {
        client.sendFrame(
                "{\"rpc\":\"Hello\",\"protocol\":2,\"cluster\":\"test\",\"from\":"
                        + id
                        + ",\"to\":1,\"directory\":7}");
        client.receiveText();
    }

    /** Claims again that this server leads; the connection may be closed already. */
    private static void lead(Client client, int id) {
        try {
            client.sendFrame(
                    "{\"rpc\":\"AppendEntries\",\"term\":50,\"leaderId\":"
                            + id
                            + ",\"to\":1,\"prevLogIndex\":0,\"prevLogTerm\":0,\"leaderCommit\":0,"
                            + "\"round\":1,\"entries\":[]}");
        } catch (IOException e) {
            // The connection is closed, as expected.
            assertTrue(e instanceof SocketException, () -> "unexpected: " + e);
        }
    }
}
