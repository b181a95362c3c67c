package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.status.HealthTest;
import io.neurocache.raft.wire.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Creates and revokes tokens on a server that stores one key. */
class TokenCommandsIT {
    private static final String CA = "0123456789abcdef".repeat(2);

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private volatile Content stored = new Content.Absent();
    private volatile List<Reply.PendingNode> pending = List.of();
    private volatile long purgeIndex = 2;
    private volatile int clusterVersion = TokenList.SITE_SINCE;
    private FakeServer server;
    private HttpServer edge;

    @BeforeEach
    void start() throws IOException {
        edge = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        edge.createContext(
                "/",
                exchange -> {
                    byte[] session =
                            "{\"scope\":\"admin\",\"ca\":\"%s\"}"
                                    .formatted(CA + CA)
                                    .getBytes(UTF_8);
                    exchange.sendResponseHeaders(200, session.length);
                    exchange.getResponseBody().write(session);
                    exchange.close();
                });
        serve("/admin/sites", _ -> "{\"sites\":[{\"host\":\"a.test\"},{\"host\":\"any.test\"}]}");
        serve(
                "/admin/traffic",
                query ->
                        "{\"sites\":[{\"hosts\":[{\"host\":\"%s\"}]}]}"
                                .formatted(query.contains("any.test") ? "*" : "a.test"));
        edge.start();
        server = new FakeServer(request -> Optional.of(reply(request)));
    }

    private void serve(String path, UnaryOperator<String> byQuery) {
        edge.createContext(
                path,
                exchange -> {
                    String query = String.valueOf(exchange.getRequestURI().getQuery());
                    byte[] body = byQuery.apply(query).getBytes(UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        edge.stop(0);
    }

    private Reply reply(Request request) {
        return switch (request) {
            case KvRequest.Get _ when stored instanceof Content.Value(var value) ->
                    new Reply.Found(value, 1);
            case KvRequest.Get _ -> new Reply.Failed(ErrorCode.NOT_FOUND, "no such key");
            case KvRequest.Cas cas when cas.expect().equals(stored) -> {
                stored = new Content.Value(cas.value());
                yield new Reply.Written(1);
            }
            case KvRequest.Cas _ -> new Reply.CasFailed(stored, "changed");
            case ServerRequest.Members _ ->
                    new Reply.Members(
                            List.of(
                                    new Reply.Member(
                                            1,
                                            server.endpoint().toString(),
                                            "127.0.0.1:" + edge.getAddress().getPort(),
                                            Reply.MemberKind.VOTER,
                                            false)));
            case ServerRequest.Status _ ->
                    new Reply.Status(
                            new NodeStatus(
                                    1,
                                    "1",
                                    5,
                                    "leader",
                                    7,
                                    1,
                                    9,
                                    9,
                                    9,
                                    0,
                                    2,
                                    1,
                                    0,
                                    List.of(),
                                    clusterVersion,
                                    2));
            default -> new Reply.Purged(purgeIndex, false, pending);
        };
    }

    private int run(String... args) {
        String[] all = Arrays.copyOf(args, args.length + 2);
        all[args.length] = "--endpoints";
        all[args.length + 1] = server.endpoint().toString();
        out.reset();
        return TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        out,
                        new PrintStream(err, true),
                        Io.Terminals.NONE,
                        Map.of())
                .run(List.of(all));
    }

    @Test
    void onlyTheHashOfATokenIsStored() {
        assertEquals(0, run("token", "create", "--scope", "purge", "--name", "the shop"));
        String secret = out.toString(UTF_8).strip();
        assertTrue(secret.matches("nc_[A-Za-z0-9_-]{43}\\." + CA), secret);
        List<TokenList.Token> tokens = TokenList.of(stored).tokens();
        assertEquals(1, tokens.size());
        assertEquals("purge", tokens.getFirst().scope());
        assertTrue(tokens.getFirst().sha256().matches("[0-9a-f]{64}"));
        assertEquals(CA, tokens.getFirst().authority());
        assertThat(stored.toString()).doesNotContain(secret);
        // The purge returns when all nodes have applied the change.
        assertTrue(
                server.requests().getLast() instanceof EdgeRequest.Purge,
                server.requests()::toString);
    }

    @Test
    void tokensAreListedAndRevokedById() {
        assertEquals(0, run("token", "create", "--scope", "read", "-q"));
        assertEquals(0, run("token", "create", "--scope", "admin", "-q"));
        assertEquals(0, run("token", "list", "-o", "name"));
        List<String> ids = out.toString(UTF_8).lines().toList();
        assertEquals(2, ids.size());
        assertEquals(0, run("token", "revoke", ids.getFirst()));
        assertEquals(ids.getLast(), TokenList.of(stored).tokens().getFirst().id());
        assertEquals(3, run("token", "revoke", ids.getFirst()));
        assertEquals(2, run("token", "create", "--scope", "root"));
        assertEquals(2, run("token", "create", "--scope", "read", "--name", "a\nb"));
    }

    @Test
    void aRevocationIsPendingEvenIfThePurgeDidNotWaitForTheLaggingNode() {
        assertEquals(0, run("token", "create", "--scope", "admin"));
        purgeIndex = HealthTest.status(1, "leader").applied() + 2;
        assertEquals(8, run("token", "revoke", TokenList.of(stored).tokens().getFirst().id()));
        assertThat(err.toString(UTF_8)).contains("n1 may still accept it");
    }

    @Test
    void aRevocationThatANodeHasNotConfirmedIsPending() {
        pending = List.of(new Reply.PendingNode(3, 10_000, 60_000));
        assertEquals(0, run("token", "create", "--scope", "admin"));
        String id = TokenList.of(stored).tokens().getFirst().id();
        assertEquals(8, run("token", "revoke", id, "--quiet"));
        assertThat(err.toString(UTF_8)).contains("n3 may still accept it");
        assertThat(TokenList.of(stored).tokens()).isEmpty();
    }

    @Test
    void tokensAreListedEvenIfTheHttpPortIsClosed() {
        assertEquals(0, run("token", "create", "--scope", "read"));
        edge.stop(0);
        assertEquals(0, run("token", "list"));
        assertThat(out.toString(UTF_8)).contains("unknown");
    }

    @Test
    void aLoopbackAddressIsNotOfferedToOtherMachines() {
        assertEquals(0, run("token", "create", "--scope", "purge"));
        assertThat(err.toString(UTF_8))
                .contains("--edge-listen", "on this machine: neuroctl login https://127.0.0.1:")
                .doesNotContain("on another machine");
    }

    @Test
    void aSiteBecomesPartOfTheScope() {
        assertEquals(0, run("token", "create", "--scope=purge", "--site=A.test"));
        assertEquals(0, run("token", "create", "--scope=read", "--site=a.test"));
        assertEquals(2, run("token", "create", "--scope=admin", "--site=a.test"));
        assertEquals(2, run("token", "create", "--scope=upload", "--site=a.test"));
        assertEquals(2, run("token", "create", "--scope=read", "--site=a.test", "--prefix=a/"));
        assertEquals(2, run("token", "create", "--scope=read", "--site=a.test", "--site=b.test"));
        assertEquals(2, run("token", "create", "--scope=read", "--site=any.test"));
        for (String unknown : List.of("", "b.test", "https://a.test", "a.test b")) {
            assertEquals(3, run("token", "create", "--scope=purge", "--site", unknown));
        }
        assertThat(TokenList.of(stored).tokens())
                .map(TokenList.Token::scope)
                .containsExactly("purge:site:a.test", "read:site:a.test");
    }

    /** An older node would confirm the token's purges by tag without removing anything. */
    @Test
    void aSitesTokenWaitsUntilNoOlderNodeCanBeInTheCluster() {
        clusterVersion = TokenList.SITE_SINCE - 1;
        assertEquals(4, run("token", "create", "--scope=purge", "--site=a.test"));
        assertThat(err.toString(UTF_8)).contains("neuroctl cluster finalize");
        assertThat(TokenList.of(stored).tokens()).isEmpty();
    }

    @Test
    void aPrefixBecomesPartOfTheScope() {
        assertEquals(0, run("token", "create", "--scope", "upload"));
        assertEquals(0, run("token", "create", "--scope", "upload", "--prefix", "a/"));
        assertEquals(0, run("token", "create", "--scope", "read", "--prefix", "/cache/a/"));
        assertEquals(2, run("token", "create", "--scope", "admin", "--prefix", "a/"));
        for (String invalid : List.of("", "a b", "a/*", "/a/")) {
            assertEquals(2, run("token", "create", "--scope", "upload", "--prefix", invalid));
        }
        assertThat(TokenList.of(stored).tokens())
                .map(TokenList.Token::scope)
                .containsExactly("upload:/cache/", "upload:/cache/a/", "read:/cache/a/");
    }
}
