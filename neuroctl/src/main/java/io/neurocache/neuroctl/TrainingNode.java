package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.ClusterAuthority;
import io.neurocache.base.x509.SubjectNames;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.RequestReader;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Frames;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * A stand-in for a node that gives fixed replies to the commands of the {@link AotTrainingRun}. It
 * listens on free loopback ports until it is closed.
 */
final class TrainingNode implements Closeable {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /** The response bodies by path. One body serves all the requests of a configuration change. */
    private static final Map<String, String> BODIES =
            Map.of(
                    "/health",
                    "{\"checks\":{\"raft\":\"ok\"}}",
                    "/metrics.json",
                    """
                    {"node":{"uptime_s":1},"cache":{"requests":1},
                     "recent":{"requests_per_s":0.0123456789,"hit_ratio":0.5},
                     "storage":{"used_bytes":1,"slab_bytes":10000000000},
                     "problems":[{"id":"a","severity":"warning"}]}\
                    """,
                    "/admin/traffic",
                    """
                    {"seconds":1,"missing_nodes":[],"paths":[{"name":"/"}],
                     "sites":[{"site":"*","requests":2,"cached":1,"history":[{"requests":2}],
                       "pages":{"requests":2,"views":2,"cached":1,"obstacle":{"fixes":[{}]}},
                       "hosts":[{"application":{},"settings":{},"missing_certificate":null}]}]}\
                    """,
                    "/admin/config",
                    "{\"changes\":[\"a\"],\"version\":1,\"nodes\":[{\"node\":1}]}",
                    "/purge",
                    "{\"index\":1,\"found\":true}");

    private final ClusterAuthority authority =
            new ClusterAuthority(List.of(new byte[ClusterAuthority.SEED_BYTES]));
    private final ServerSocket raft = new ServerSocket(0, 0, LOOPBACK);
    private final HttpServer http = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    private final HttpsServer https = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    private final Path data = Files.createTempDirectory("neuroctl-training");

    TrainingNode() throws IOException, GeneralSecurityException {
        https.setHttpsConfigurator(new HttpsConfigurator(tls()));
        for (HttpServer server : List.of(http, https)) {
            server.createContext("/", this::respond);
            server.start();
        }
        Thread.ofPlatform().daemon().start(this::accept);
    }

    /**
     * Returns the environment in which neuroctl finds this node through its data directory.
     *
     * @throws IOException if the directory cannot be written
     */
    Map<String, String> asLocalNode() throws IOException {
        Files.writeString(data.resolve("address"), http());
        Files.writeString(data.resolve("bound"), http() + "," + raft());
        Files.writeString(data.resolve("lock"), Long.toString(ProcessHandle.current().pid()));
        Files.writeString(data.resolve("local-token"), "training");
        return Map.of("NEURO_DATA_DIR", data.toString(), "XDG_CONFIG_HOME", data.toString());
    }

    /** Returns the environment in which neuroctl uses TLS and verifies this node's certificate. */
    Map<String, String> asRemoteNode() {
        String token = "nc_training." + authority.hash().substring(0, 32);
        return Map.of("NEURO_URL", address(https.getAddress().getPort()), "NEURO_TOKEN", token);
    }

    /** Returns the environment in which neuroctl connects to this node's Raft port. */
    Map<String, String> asRaftPort() {
        return Map.of("NEURO_ENDPOINTS", raft());
    }

    private String raft() {
        return address(raft.getLocalPort());
    }

    private String http() {
        return address(http.getAddress().getPort());
    }

    private static String address(int port) {
        return LOOPBACK.getHostAddress() + ":" + port;
    }

    private SSLContext tls() throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        Instant now = Instant.now();
        Duration day = Duration.ofDays(1);
        var validity = new CertificateIssuer.Validity(now.minus(day), now.plus(day));
        var chain = authority.edge(keys.getPublic(), SubjectNames.ofHost("localhost"), validity);
        SSLContext context = SSLContext.getInstance("TLS");
        var managers = Certificates.presenting(keys.getPrivate(), chain).getKeyManagers();
        context.init(managers, new TrustManager[0], null);
        return context;
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] request = exchange.getRequestBody().readAllBytes();
            // The commands relay only their requests for metrics.
            String path =
                    exchange.getRequestURI().getPath().equals("/admin/relay")
                            ? "/metrics.json"
                            : exchange.getRequestURI().getPath();
            ByteSink body = new ByteSink();
            if (path.equals("/admin/raft")) {
                reply(request).write(body);
            } else {
                body.write(ByteString.wrap(BODIES.getOrDefault(path, "{}").getBytes(UTF_8)));
            }
            exchange.getResponseHeaders().set("ETag", "\"1\"");
            // A length of 0 selects chunks, in which a node sends its larger responses.
            exchange.sendResponseHeaders(200, path.equals("/metrics.json") ? 0 : body.length());
            exchange.getResponseBody().write(body.array(), 0, body.length());
        }
    }

    private void accept() {
        while (!raft.isClosed()) {
            try (Socket socket = raft.accept()) {
                serve(socket);
            } catch (IOException _) {
                // The command has closed its connection, so wait for the next command to connect.
            }
        }
    }

    private void serve(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            byte[] request = in.readNBytes(Frames.checked(in.readInt()));
            ByteSink sink = new ByteSink().frame(reply(request)::write);
            socket.getOutputStream().write(sink.array(), 0, sink.length());
        }
    }

    private ReplyFrame reply(byte[] payload) throws IOException {
        Request request = new RequestReader().read(payload, 0, payload.length);
        return new ReplyFrame(request.id(), reply(request));
    }

    private Reply reply(Request request) {
        ByteString one = ByteString.utf8("1");
        return switch (request) {
            case KvRequest.Get _ -> new Reply.Found(one, 1);
            case KvRequest.Scan _ ->
                    new Reply.Scanned(List.of(new Reply.Item(one, new Content.Value(one))), false);
            case KvRequest.Put _, KvRequest.Cas _ -> new Reply.Written(1);
            case ServerRequest.Status _ ->
                    new Reply.Status(
                            new NodeStatus(
                                    1, "1", 1, "leader", 1, 1, 1, 1, 1, 0, 1, 1, 1, List.of(), 1,
                                    1));
            case ServerRequest.Members _ ->
                    new Reply.Members(
                            List.of(
                                    new Reply.Member(
                                            1, raft(), http(), Reply.MemberKind.VOTER, false)));
            default -> new Reply.Done();
        };
    }

    @Override
    public void close() throws IOException {
        http.stop(0);
        https.stop(0);
        raft.close();
        try (Stream<Path> files = Files.list(data)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(data);
    }
}
