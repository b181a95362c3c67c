package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.Pem;
import io.neurocache.base.x509.SubjectNames;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.RequestReader;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.raft.wire.ByteSink;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests logging in to nodes whose certificates come from the cluster's CA, and sending commands
 * through them.
 */
@Tag("long")
class LoginIT {
    @TempDir Path folder;

    private final Map<String, String> environment = new HashMap<>();
    private final List<HttpServer> nodes = new ArrayList<>();

    /** Port, target and Authorization of each request, except those for /health. */
    private final List<String> seen = new CopyOnWriteArrayList<>();

    private final List<Request> relayed = new CopyOnWriteArrayList<>();

    /**
     * The results for upcoming requests. Each is either a reply or an HTTP status for the relay to
     * return.
     */
    private final Queue<Object> replies = new ConcurrentLinkedQueue<>();

    private SharedSecret secret;
    private String token;
    private String out = "";
    private String err = "";

    @BeforeEach
    void createCluster() throws IOException {
        environment.put("XDG_CONFIG_HOME", folder.toString());
        SharedSecret.createIfMissing(folder.resolve("secret"));
        secret = SharedSecret.read(folder.resolve("secret"));
        token = "nc_secret." + secret.authority().hash().substring(0, 32);
    }

    @AfterEach
    void stopNodes() {
        nodes.forEach(node -> node.stop(0));
    }

    private int run(String stdin, String line) {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        int code =
                TestNeuroctl.create(
                                new ByteArrayInputStream(stdin.getBytes(UTF_8)),
                                data,
                                new PrintStream(messages, true),
                                Io.Terminals.NONE,
                                environment)
                        .run(List.of(line.split(" ")));
        out = data.toString(UTF_8);
        err = messages.toString(UTF_8);
        return code;
    }

    /** Starts a node whose certificate is for localhost, and returns its URL. */
    private String node(String raftCheck) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        var validity =
                new CertificateIssuer.Validity(Instant.EPOCH, Instant.now().plusSeconds(3600));
        SubjectNames names = new SubjectNames(List.of("localhost"), List.of());
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        Certificate[] chain =
                secret.authority()
                        .edge(keys.getPublic(), names, validity)
                        .toArray(Certificate[]::new);
        store.setKeyEntry("edge", keys.getPrivate(), new char[0], chain);
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        HttpsServer node = HttpsServer.create();
        node.setHttpsConfigurator(new HttpsConfigurator(context));
        return "https://" + start(node, raftCheck);
    }

    private String start(HttpServer node, String raftCheck) throws IOException {
        node.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        String health = "{\"checks\":{\"raft\":\"" + raftCheck + "\"}}";
        node.createContext("/health", exchange -> respond(exchange, 200, health.getBytes(UTF_8)));
        node.createContext("/admin/", this::serve);
        node.start();
        nodes.add(node);
        return "127.0.0.1:" + node.getAddress().getPort();
    }

    private void serve(HttpExchange exchange) throws IOException {
        seen.add(
                exchange.getLocalAddress().getPort()
                        + " "
                        + exchange.getRequestURI().toString().replaceFirst("&timeout=\\d+", "")
                        + " "
                        + exchange.getRequestHeaders().getFirst("Authorization"));
        if (!exchange.getRequestURI().getPath().equals("/admin/raft")) {
            String page =
                    "{\"scope\":\"admin\",\"ca\":\"%s\",\"lines\":[],\"last\":0}"
                            .formatted(secret.authority().hash());
            respond(exchange, 200, page.getBytes(UTF_8));
            return;
        }
        byte[] body = exchange.getRequestBody().readAllBytes();
        Request request = new RequestReader().read(body, 0, body.length);
        relayed.add(request);
        Object next = replies.isEmpty() ? reply(request) : replies.remove();
        ByteSink sink = new ByteSink();
        if (next instanceof Reply reply) {
            new ReplyFrame(request.id(), reply).write(sink);
        }
        int status = next instanceof Integer failure ? failure : 200;
        respond(exchange, status, Arrays.copyOf(sink.array(), sink.length()));
    }

    private static Reply reply(Request request) {
        Reply.Member member =
                new Reply.Member(1, "a:7000", "a:8080", Reply.MemberKind.VOTER, false);
        return switch (request) {
            case ServerRequest.Members _ -> new Reply.Members(List.of(member));
            case KvRequest.Get _ -> new Reply.Found(ByteString.EMPTY, 1);
            case EdgeRequest.Purge _ -> new Reply.Purged(1, false, List.of());
            default -> new Reply.Written(1);
        };
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, 0);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private static String port(String url) {
        return url.substring(url.lastIndexOf(':') + 1);
    }

    @Test
    void aLoginIsPrivateAndLastsUntilTheLogout() throws Exception {
        String url = node("ok");
        assertEquals(0, run(token + "\n", "login " + url), err);
        Path file = folder.resolve("neuroctl/login");
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(0, run("", "logs"), err);
        assertEquals(
                port(url)
                        + " /admin/relay?to=a%3A8080&path=%2Fadmin%2Flogs%3Flevel%3Dinfo%26after%3D0"
                        + " Bearer "
                        + token,
                seen.getLast());
        assertEquals(0, run("", "settings"));
        assertThat(out).doesNotContain(token);

        environment.put("NEURO_URL", node("ok"));
        assertEquals(0, run("", "put a 1"), err);
        assertThat(seen.getLast()).as("another cluster must not get the token").endsWith(" null");

        assertEquals(0, run("", "logout"));
        assertFalse(Files.exists(file));
        assertEquals(3, run("", "logout"));
    }

    @Test
    void sendsNothingToADifferentCluster() throws Exception {
        String url = node("ok");
        String other = "nc_secret." + "0".repeat(32);
        String error =
                "error: the certificate of 127.0.0.1:%s was not issued by this cluster or a trusted CA, so nothing was sent\n"
                        .formatted(port(url));
        assertEquals(1, run(other, "login " + url));
        assertThat(err).startsWith(error);
        environment.putAll(Map.of("NEURO_URL", url, "NEURO_TOKEN", other));
        assertEquals(1, run("", "put a 1"));
        assertThat(err).startsWith(error);
        assertEquals(List.of(), seen);
        assertFalse(Files.exists(folder.resolve("neuroctl")));
    }

    @Test
    void verifiesTheHostNameWithAnExplicitCa() throws Exception {
        String url = node("ok");
        byte[] authority = secret.authority().certificates().getFirst().getEncoded();
        Path file =
                Files.writeString(folder.resolve("ca.pem"), Pem.encode("CERTIFICATE", authority));
        assertEquals(1, run("own-token", "login " + url + " --ca " + file));
        assertThat(err).contains("is for a different host");
        assertEquals(
                0, run("own-token", "login https://localhost:" + port(url) + " --ca " + file), err);
    }

    @Test
    void tokenIdentifiesItsClusterAndSecretWorksAsAToken() throws Exception {
        String url = node("ok");
        environment.put("NEURO_URL", url);
        assertEquals(
                0,
                run("", "token create --scope read --secret-file " + folder.resolve("secret")),
                err);
        assertThat(seen.getLast()).as(seen::toString).endsWith(secret.adminTokens().getFirst());
        assertThat(out.strip()).as(out).endsWith(token.substring(token.indexOf('.')));
        assertThat(err).endsWith("neuroctl login " + url + "\n");
    }

    @Test
    void clusterTokenIsEncryptedEvenLocally() throws Exception {
        environment.put("NEURO_URL", node("ok").replace("https://", ""));
        assertEquals(0, run("", "put a 1 --secret-file " + folder.resolve("secret")), err);
        environment.put("NEURO_TOKEN", token);
        assertEquals(0, run("", "put a 1"), err);
    }

    @Test
    void aStalledNodeIsTheLastChoice() throws Exception {
        String electing = node("no leader");
        environment.put("NEURO_URL", node("stalled") + "," + electing);
        environment.put("NEURO_TOKEN", token);

        assertEquals(0, run("", "put a 1"), err);

        assertThat(seen.getFirst()).startsWith(port(electing) + " ");
    }

    @Test
    void aWriteSkipsFailedNodesAndKeepsItsId() throws Exception {
        String down = "https://127.0.0.1:1";
        String healthy = node("ok");
        environment.put(
                "NEURO_URL",
                String.join(
                        ",", down, node("stalled"), node("no lease"), node("no leader"), healthy));
        environment.put("NEURO_TOKEN", token);
        replies.addAll(List.of(new Reply.NotLeader("b:7000", "not the leader"), 504));

        assertEquals(0, run("", "put a 1"), err);

        assertEquals(port(healthy) + " /admin/raft?to= Bearer " + token, seen.get(0));
        assertEquals(port(healthy) + " /admin/raft?to=b%3A7000 Bearer " + token, seen.get(1));
        assertEquals(3, relayed.size());
        assertEquals(1, relayed.stream().distinct().count(), relayed::toString);
    }

    @Test
    void doesNotRetryAMemberChangeWithUnknownOutcome() throws Exception {
        environment.put("NEURO_URL", node("ok") + "," + node("ok"));
        replies.addAll(List.of(424, 504));
        assertEquals(4, run("", "cluster promote 2"));
        assertEquals(2, relayed.size());
        assertThat(err).contains("may have been applied");
        replies.addAll(List.of(403, 403));
        assertEquals(5, run("", "cluster promote 2"));
    }

    @Test
    void aDataDirectoryWithoutANodeDoesNotSelectTheDefaultPort() {
        Path misspelled = folder.resolve("stagign");
        environment.put("NEURO_DATA_DIR", misspelled.toString());
        for (String command : List.of("get a", "cache purge --all --dry-run", "status")) {
            assertThat(run("", command)).as(command).isEqualTo(4);
            assertThat(out + err).contains("no node was found in " + misspelled);
        }
    }

    @Test
    void localNodeNeedsNoOptions() throws IOException {
        environment.put("NEURO_DATA_DIR", folder.toString());
        Files.writeString(folder.resolve("address"), start(HttpServer.create(), "ok") + "\n");
        Path own = Files.writeString(folder.resolve("local-token"), "own-token\n");
        assertEquals(0, run("", "put a 1"), err);
        assertThat(seen.getLast()).as(seen::toString).endsWith("/admin/raft?to= Bearer own-token");

        Files.delete(own);
        Files.createSymbolicLink(own, folder.resolve("secret"));
        assertEquals(0, run("", "put a 1"), err);
        assertThat(seen.getLast()).as("a link is not followed").endsWith(" null");
    }
}
