package io.neurocache.cluster.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.x509.ClusterTrust;
import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.GuestClient;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.client.TestStream;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.AuthException;
import io.neurocache.raft.auth.ClusterTls;
import io.neurocache.raft.auth.GuestHandler;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.raft.transport.PendingHandshakes;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.MayLogError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A port that requires the cluster's secret, and clients without it. */
@Tag("long")
class PortSecretIT {
    private static final String HELLO =
            "{\"rpc\":\"Hello\",\"protocol\":2,\"cluster\":\"test\",\"from\":2,\"to\":1,\"directory\":3}";
    private static final String VOTE =
            "{\"rpc\":\"RequestVote\",\"term\":99,\"candidateId\":2,\"to\":1,\"lastLogIndex\":99,"
                    + "\"lastLogTerm\":99,\"transfer\":false}";
    private static final String TEXT = "the-secret-of-this-cluster-in-a-test";
    private static final String OTHER_TEXT = "the-secret-of-another-cluster-in-a-test";
    private static final PortSecurity SECRET = PortSecurity.ofNode(secret(TEXT));
    private static final PortSecurity OTHER = PortSecurity.ofNode(secret(OTHER_TEXT));
    private static final PortSecurity OPERATOR = PortSecurity.ofOperator(secret(TEXT));
    private static final String HASH = SECRET.requireSecret().authority().hash();
    private static final PortSecurity GUEST = new PortSecurity(null, ClusterTls.ofGuest(HASH));
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir Path folder;

    private Servers servers;

    private static SharedSecret secret(String... lines) {
        return SharedSecret.of(List.of(lines));
    }

    private void start(int count) throws IOException {
        servers = new Servers(folder, count);
        servers.configure(config -> Configs.withSecurity(config, SECRET));
        for (int id = 1; id <= count; id++) {
            servers.start(id);
        }
    }

    @AfterEach
    void stop() throws IOException {
        servers.close();
    }

    private RaftClient client(PortSecurity security, int millis) throws IOException {
        return new RaftClient(
                new ClientConfig(
                        List.of(Endpoint.parse(servers.address(1))),
                        Duration.ofMillis(millis),
                        security));
    }

    /** Checks that rejected clients had no effect, and that others are served. */
    private void assertServes() throws IOException {
        try (RaftClient client = client(OPERATOR, 30_000)) {
            ByteString key = ByteString.utf8("proof");
            client.put(key, key);
            assertEquals(key, client.get(key, Consistency.LINEARIZABLE).orElseThrow().value());
            assertTrue(
                    client.status().term() < 99,
                    "the vote of an unauthenticated server was accepted");
        }
    }

    private static String assertUnauthorized(RaftClient client) {
        RaftClientException e = assertThrows(RaftClientException.class, client::status);
        assertEquals(RaftClientException.Reason.UNAUTHORIZED, e.reason(), e::toString);
        return String.valueOf(e.getMessage());
    }

    @Test
    void membersAndClientsWithTheSecretAreServed() throws IOException {
        start(3);
        servers.leader();
        assertServes();
        try (RaftClient client = client(SECRET, 30_000)) {
            assertEquals(3, client.members().size());
        }
        int leader = servers.leader();
        Servers.await(
                () ->
                        servers.status(leader).peers().stream()
                                .allMatch(peer -> peer.rttMicros() > 0),
                () -> "no round trips: " + servers.states());
    }

    @Test
    void memberWithAnotherSecretIsExcluded() throws IOException {
        start(3);
        servers.leader();
        servers.stop(3);
        servers.leader();
        servers.configure(config -> Configs.withSecurity(config, OTHER));
        long term = servers.start(3).status().term();
        assertServes();
        for (int id : List.of(1, 3)) {
            Servers.await(
                    () ->
                            servers.running(id)
                                    .rejections()
                                    .containsValue(ClusterTrust.OTHER_AUTHORITY),
                    () ->
                            "n"
                                    + id
                                    + " does not report the reason: "
                                    + servers.running(id).rejections());
        }
        assertEquals(0, servers.status(3).leader(), "the excluded member knows a leader");
        // The others may hold an unrelated election, so check this member's term. It could cause an
        // election only by raising its own term.
        assertEquals(term, servers.status(3).term(), "the excluded member raised the term");
    }

    @Test
    void requestsWithoutTheSecretAreRejected() throws IOException {
        start(1);
        servers.leader();
        try (Client plain = servers.client(1)) {
            assertEquals(ErrorCode.UNAUTHORIZED, ((Reply.Failed) plain.put("a", "1")).code());
            assertTrue(plain.isAtEnd());
        }
        try (RaftClient plain = client(PortSecurity.NONE, 5_000);
                RaftClient other = client(OTHER, 5_000)) {
            assertThat(assertUnauthorized(plain))
                    .contains("requires TLS with the cluster's secret");
            assertThat(assertUnauthorized(other)).contains(ClusterTrust.OTHER_AUTHORITY);
        }
        assertServes();
    }

    @Test
    void anOperatorCannotPoseAsANode() throws IOException {
        start(1);
        servers.leader();
        try (TestStream peer = TestStream.open(servers.port(1), OPERATOR)) {
            assertThat(peer.ask(HELLO)).contains("the peer's certificate is for clients only");
        }
        assertServes();
    }

    @Test
    void guestsAreRejectedWithoutAHandler() throws IOException {
        start(1);
        servers.leader();
        for (String frame : List.of(HELLO, VOTE, "{\"id\":7,\"op\":\"status\"}")) {
            try (TestStream guest = TestStream.open(servers.port(1), GUEST)) {
                assertThat(guest.ask(frame)).contains("Unauthorized");
                assertTrue(guest.isAtEnd());
            }
        }
        assertServes();
    }

    /** Starts a server whose handler records the requests of guests. */
    private List<String> startForGuests(CompletableFuture<byte[]> reply) throws IOException {
        start(1);
        servers.leader();
        List<String> requests = new CopyOnWriteArrayList<>();
        servers.running(1)
                .serveGuests(request -> {
                    requests.add(new String(request, UTF_8));
                    return reply;
                });
        return requests;
    }

    private String askAsGuest(String hash, String request) throws IOException {
        Endpoint endpoint = Endpoint.parse(servers.address(1));
        return new String(
                GuestClient.exchange(endpoint, hash, request.getBytes(UTF_8), TIMEOUT), UTF_8);
    }

    @Test
    void aGuestGetsOneReplyFromTheHandler() throws IOException {
        List<String> requests =
                startForGuests(CompletableFuture.completedFuture("welcome".getBytes(UTF_8)));
        String largest = "x".repeat(GuestHandler.MAX_REQUEST_BYTES);

        assertEquals("welcome", askAsGuest(HASH.substring(0, 32), largest));
        assertThat(askAsGuest(HASH, largest + "x")).contains("Unauthorized");
        try (TestStream guest = TestStream.open(servers.port(1), GUEST)) {
            assertEquals("welcome", guest.ask(VOTE));
            assertTrue(guest.isAtEnd());
        }
        assertServes();
        assertEquals(List.of(largest, VOTE), requests);
    }

    @Test
    void doesNotDecryptOversizedGuestInput() throws IOException {
        var _ = startForGuests(new CompletableFuture<>());

        assertThrows(
                IOException.class,
                () -> askAsGuest(HASH, "x".repeat(2 * GuestHandler.MAX_REQUEST_BYTES)));
    }

    @Test
    void aGuestSendsNothingToAnotherCluster() throws IOException {
        List<String> requests = startForGuests(new CompletableFuture<>());
        String other = OTHER.requireSecret().authority().hash();

        AuthException e = assertThrows(AuthException.class, () -> askAsGuest(other, "invitation"));
        assertEquals(ClusterTrust.OTHER_AUTHORITY, e.getMessage());
        assertEquals(List.of(), requests);
    }

    @Test
    void handshakeCloseIsNotMistakenForAnotherCluster() throws Exception {
        servers = new Servers(folder, 1);
        byte[] closeNotify = {0x15, 3, 3, 0, 2, 1, 0};
        try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Endpoint endpoint = new Endpoint("127.0.0.1", port.getLocalPort());
            var call =
                    new FutureTask<>(
                            () -> GuestClient.exchange(endpoint, HASH, new byte[1], TIMEOUT));
            Thread.ofVirtual().start(call);
            try (Socket accepted = port.accept()) {
                accepted.getOutputStream().write(closeNotify);
                Throwable failure = assertThrows(ExecutionException.class, call::get).getCause();
                assertInstanceOf(IOException.class, failure);
                assertFalse(failure instanceof AuthException, String.valueOf(failure));
            }
        }
    }

    @Test
    void aSecondFrameOfAGuestIsRejected() throws IOException {
        List<String> requests = startForGuests(new CompletableFuture<>());
        try (TestStream guest = TestStream.open(servers.port(1), GUEST)) {
            guest.send("first");
            assertThat(guest.ask("second")).contains("Unauthorized");
            assertTrue(guest.isAtEnd());
        }
        assertEquals(List.of("first"), requests);
    }

    @Test
    @MayLogError("IOException: injected")
    void aHandlerThatFailsEndsOnlyThatRequest() throws IOException {
        var _ = startForGuests(CompletableFuture.failedFuture(new IOException("injected")));
        assertThat(askAsGuest(HASH, "invitation")).contains("Internal");
        assertServes();
    }

    @Test
    void idleConnectionsDoNotBlockOthers() throws IOException {
        start(1);
        servers.leader();
        List<Client> silent = new ArrayList<>();
        try {
            for (int i = 0; i < PendingHandshakes.MAX_CONNECTIONS + 50; i++) {
                silent.add(servers.client(1));
            }
            assertServes();
            try (TestStream guest = TestStream.open(servers.port(1), GUEST)) {
                assertTrue(guest.isAtEnd(), "a silent guest was not closed after the timeout");
            }
            assertTrue(silent.getFirst().isAtEnd(), "the oldest was closed");
            assertTrue(silent.getLast().isAtEnd(), "the latest was not closed after the timeout");
        } finally {
            for (Client one : silent) {
                one.close();
            }
        }
    }

    @Test
    void rotationKeepsConnectionsAndOperatorAccess() throws IOException {
        start(1);
        servers.leader();
        try (RaftClient open = client(OPERATOR, 30_000)) {
            open.status();
            for (SharedSecret step : List.of(secret(TEXT, OTHER_TEXT), secret(OTHER_TEXT, TEXT))) {
                servers.running(1).replaceSecurity(PortSecurity.ofNode(step));
                assertServes();
            }
            servers.running(1).replaceSecurity(OTHER);
            assertEquals(1, open.status().leader(), "only the first connection has been accepted");
        }
    }

    @Test
    void secretCanBeReplacedAtRuntime() throws IOException {
        start(1);
        servers.leader();
        try (RaftClient old = client(SECRET, 20_000)) {
            old.status();
            servers.running(1).replaceSecurity(OTHER);
            old.status();
            try (RaftClient late = client(SECRET, 5_000);
                    RaftClient other = client(OTHER, 20_000)) {
                assertUnauthorized(late);
                other.status();
            }
        }
    }

    @Test
    void clientWithASecretRejectsAServerWithout() throws IOException {
        servers = Servers.started(folder, 1);
        try (RaftClient client = client(SECRET, 5_000)) {
            assertUnauthorized(client);
        }
    }

    @Test
    void limitsRequestsOfAllClientsTogether() throws IOException {
        servers = new Servers(folder, 1);
        servers.configure(config -> Configs.withMaxRequests(config, 4));
        servers.start(1);
        servers.leader();
        try (Client client = servers.client(1)) {
            ByteSink sink = new ByteSink();
            for (int i = 1; i <= 100; i++) {
                ByteString key = ByteString.utf8("k" + i);
                sink.frame(new KvRequest.Put(i, key, key, WriteId.NONE)::write);
            }
            client.sendRaw(java.util.Arrays.copyOf(sink.array(), sink.length()));
            int written = 0;
            for (int i = 0; i < 100; i++) {
                Reply reply = client.receive();
                if (reply instanceof Reply.Written) {
                    written++;
                } else {
                    assertEquals(ErrorCode.OVERLOADED, ((Reply.Failed) reply).code());
                }
            }
            assertTrue(written >= 4 && written < 100, written + " were written");
            assertInstanceOf(
                    Reply.Written.class, client.put("after", "1"), "requests are accepted again");
        }
        assertArrayEquals(new Object[0], servers.failures().toArray());
    }
}
