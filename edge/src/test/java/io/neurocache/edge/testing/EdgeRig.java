package io.neurocache.edge.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.neurocache.edge.CacheInspector;
import io.neurocache.edge.Edge;
import io.neurocache.edge.EdgeConfig;
import io.neurocache.edge.EdgeCore;
import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.PeerAddress;
import io.neurocache.edge.client.PeerOptions;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.coherence.ObjectCatalog;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.edge.model.eviction.ObjectWords;
import io.neurocache.edge.model.exchange.ExchangeHandler;
import io.neurocache.edge.model.insight.CacheObserver;
import io.neurocache.edge.model.tls.PeerKey;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * An edge on a free port with a slab in a test's folder, and a client for it. It is for protocols,
 * TLS and peers: tests of caching use {@link VirtualEdge}.
 */
public final class EdgeRig implements AutoCloseable {
    /** The header lines by which the node recognizes a browser. */
    public static final List<String> BROWSER =
            List.of("User-Agent: Mozilla/5.0", "Sec-Fetch-Dest: document");

    public static final long SLAB_BYTES = 64L << 20;
    static final ServerCertificate CERTIFICATE = certificate();

    /** The token of the edge. */
    public static final String TOKEN = "a-token-for-the-tests-0123";

    private final Edge edge;
    private final Cluster cluster;
    private final HttpClient client = HttpClient.newHttpClient();

    /** Applies the purges of a cluster, as {@link Edge#apply} does. */
    public interface PurgeExecutor {
        /** Applies a purge. Returns how many of the keys that it names were found. */
        int apply(long index, Purge purge);
    }

    private EdgeRig(Edge edge, Cluster cluster) {
        this.edge = edge;
        this.cluster = cluster;
    }

    /** Starts an edge that routes every path to one origin. */
    public static EdgeRig start(Path folder, FakeOrigin origin) throws IOException {
        return start(folder, routes(origin.address()));
    }

    public static EdgeRig start(Path folder, Routes routes) throws IOException {
        return start(folder, routes, Limits.DEFAULTS, SLAB_BYTES);
    }

    public static EdgeRig start(Path folder, Routes routes, Limits limits, long slabBytes)
            throws IOException {
        return start(
                folder,
                routes,
                limits,
                slabBytes,
                edge -> new StandaloneCluster(edge::apply, System.currentTimeMillis()));
    }

    /** Starts an edge in a cluster that the test controls. */
    public static EdgeRig start(
            Path folder, Routes routes, Function<PurgeExecutor, Cluster> cluster)
            throws IOException {
        return start(folder, routes, Limits.DEFAULTS, SLAB_BYTES, cluster);
    }

    public static EdgeRig start(
            Path folder,
            Routes routes,
            Limits limits,
            long slabBytes,
            Function<PurgeExecutor, Cluster> clusterOf)
            throws IOException {
        return start(folder, routes, limits, slabBytes, clusterOf, LocalCatalog::new);
    }

    /** Starts an edge with a catalog that the test controls. */
    public static EdgeRig start(
            Path folder,
            Routes routes,
            Limits limits,
            long slabBytes,
            Function<PurgeExecutor, Cluster> clusterOf,
            Function<Cluster, ObjectCatalog> directoryOf)
            throws IOException {
        return start(
                folder,
                routes,
                limits,
                slabBytes,
                clusterOf,
                directoryOf,
                LruPolicy::new,
                Unobserved.CACHE,
                OriginOptions.defaults(),
                PeerTransport.HTTP3);
    }

    /** Starts an edge in a {@link FakeCluster} that reaches its peers over the given transport. */
    public static EdgeRig startPeer(
            PeerTransport transport,
            Path folder,
            Routes routes,
            Limits limits,
            long slabBytes,
            Function<Cluster, ObjectCatalog> directoryOf)
            throws IOException {
        return start(
                folder,
                routes,
                limits,
                slabBytes,
                edge -> new FakeCluster(edge::apply),
                directoryOf,
                LruPolicy::new,
                Unobserved.CACHE,
                OriginOptions.defaults(),
                transport);
    }

    /** Starts a standalone edge with the given options for its connections to origins. */
    public static EdgeRig start(Path folder, Routes routes, OriginOptions origins)
            throws IOException {
        return start(
                folder,
                routes,
                Limits.DEFAULTS,
                SLAB_BYTES,
                edge -> new StandaloneCluster(edge::apply, System.currentTimeMillis()),
                LocalCatalog::new,
                LruPolicy::new,
                Unobserved.CACHE,
                origins,
                PeerTransport.HTTP3);
    }

    /** Starts a standalone edge with an eviction policy. */
    public static EdgeRig startKeeping(
            Path folder, Routes routes, Function<ObjectWords, EvictionPolicy> policy)
            throws IOException {
        return start(
                folder,
                routes,
                Limits.DEFAULTS,
                SLAB_BYTES,
                edge -> new StandaloneCluster(edge::apply, System.currentTimeMillis()),
                LocalCatalog::new,
                policy,
                Unobserved.CACHE,
                OriginOptions.defaults(),
                PeerTransport.HTTP3);
    }

    private static EdgeRig start(
            Path folder,
            Routes routes,
            Limits limits,
            long slabBytes,
            Function<PurgeExecutor, Cluster> clusterOf,
            Function<Cluster, ObjectCatalog> directoryOf,
            Function<ObjectWords, EvictionPolicy> policy,
            CacheObserver observer,
            OriginOptions origins,
            PeerTransport transport)
            throws IOException {
        EdgeConfig config = config(limits);
        SlabConfig slab = SlabConfig.of(folder.resolve("slab"), slabBytes);
        AtomicReference<Edge> opened = new AtomicReference<>();
        Cluster cluster = clusterOf.apply((index, purge) -> opened.get().apply(index, purge));
        Edge edge =
                Edge.open(
                        config,
                        slab,
                        policy,
                        origins,
                        patientWithPeers().withTransport(transport),
                        cluster,
                        directoryOf.apply(cluster),
                        new EdgeObservers(
                                observer, Unobserved.EVICTIONS, _ -> {}, Unobserved.RESPONSES));
        opened.set(edge);
        edge.listen(routes, CERTIFICATE, noOperations());
        return new EdgeRig(edge, cluster);
    }

    /**
     * By default, a node asks the origin if the handshake with a peer takes a second, which happens
     * on a busy machine. These timeouts still expire before those of the rig's client, because a
     * node may miss the last packet of a peer that a test stops.
     */
    private static PeerOptions patientWithPeers() {
        Duration wait = Duration.ofSeconds(10);
        PeerOptions usual = PeerOptions.defaults();
        return ClientOptions.with(
                usual,
                new ClientOptions.Times(
                        wait,
                        wait,
                        usual.head(),
                        usual.stall(),
                        wait,
                        usual.pooling().idleTimeout()));
    }

    static EdgeConfig config(Limits limits) {
        return new EdgeConfig(HostPort.parse("127.0.0.1:0"), true, AccessToken.of(TOKEN), limits);
    }

    public static Routes routes(OriginAddress... origins) {
        return new Routes(List.of(Rules.of(Glob.of("**"), List.of(origins))));
    }

    static ExchangeHandler noOperations() {
        return exchange ->
                exchange.respond(
                        new ResponseHead(404, Fields.of("Content-Length", "0")),
                        Unpooled.EMPTY_BUFFER,
                        false);
    }

    private static ServerCertificate certificate() {
        try {
            Path folder = java.nio.file.Files.createTempDirectory("edge-tls");
            return TestCertificates.in(folder).ofEdge();
        } catch (IOException failed) {
            throw new java.io.UncheckedIOException(failed);
        }
    }

    /** Returns the cluster that the test controls. */
    public FakeCluster cluster() {
        return (FakeCluster) cluster;
    }

    /** Returns the address under which peers reach this node. */
    public PeerAddress peerAddress() {
        return new PeerAddress(
                "127.0.0.1",
                port(),
                Set.of(CERTIFICATE.fingerprint(), CERTIFICATE.peerKey().fingerprint()));
    }

    /**
     * Makes this node accept requests from another node, and returns the header line that the other
     * node must send.
     *
     * @param routeHash the settings hash of the other node's route
     */
    public String expectPeer(long routeHash) {
        return expectPeer(edge, routeHash);
    }

    static String expectPeer(EdgeCore edge, long routeHash) {
        PeerKey key = CERTIFICATE.peerKey();
        edge.replacePeers(
                new PeerSet(
                        1,
                        List.of(),
                        Set.of(key.fingerprint()),
                        0,
                        List.of(),
                        Set.of(),
                        PeerSet.Place.DEFAULT,
                        _ -> true));
        return PeerRequestInfo.NAME
                + ": "
                + new PeerRequestInfo(2, 0, routeHash, true, false, 0, key.text()).fieldValue();
    }

    public Edge edge() {
        return edge;
    }

    public int port() {
        return edge.address().getPort();
    }

    public URI uri(String path) {
        return URI.create("http://127.0.0.1:" + port() + path);
    }

    public HttpResponse<String> get(String path, String... fields) throws Exception {
        return send("GET", path, "", fields);
    }

    public HttpResponse<String> send(String method, String path, String body, String... fields)
            throws Exception {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri(path))
                        .version(HttpClient.Version.HTTP_1_1)
                        .timeout(Duration.ofSeconds(20))
                        .method(
                                method,
                                body.isEmpty()
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofString(body));
        if (fields.length > 0) {
            request.headers(fields);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /**
     * Sends a request as it is written here, with any Host, and returns the response.
     *
     * @param fields lines such as {@code Accept: text/html}
     */
    public String ask(String method, String host, String target, String... fields)
            throws IOException {
        String head = head(method, host, target, List.of(fields));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
            byte[] response = socket.getInputStream().readAllBytes();
            return new String(response, StandardCharsets.ISO_8859_1);
        }
    }

    static String head(String method, String host, String target, List<String> fields) {
        List<String> lines = new ArrayList<>(List.of(method + " " + target + " HTTP/1.1"));
        lines.add("Host: " + host);
        lines.addAll(fields);
        lines.add("Connection: close");
        return String.join("\r\n", lines) + "\r\n\r\n";
    }

    public HttpClient client() {
        return client;
    }

    public static String status(HttpResponse<?> response) {
        return response.headers().firstValue("Cache-Status").orElse("");
    }

    /** Stops the edge without a graceful shutdown. */
    public void kill() throws IOException {
        client.close();
        edge.close();
    }

    /** Stops the edge. Fails the test if a request has leaked anything. */
    @Override
    public void close() throws IOException {
        client.close();
        try {
            Await.promptly(
                    () -> edge.inspector().inUse().equals(CacheInspector.InUse.NOTHING),
                    () -> "left over: " + edge.inspector().inUse());
            Await.promptly(
                    () -> edge.originCounters().holding.sum() == 0,
                    () -> "calls to origins left over: " + edge.originCounters().holding.sum());
        } finally {
            edge.close();
        }
        assertEquals(0, edge.memory().usedBytes(), "bytes left in the memory budget");
    }
}
