package io.neurocache.neurod.admin;

import io.neurocache.base.x509.Certificates;
import io.neurocache.base.x509.RejectingTrustManager;
import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.Relay;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.edge.cache.upstream.PeerSet;
import io.neurocache.edge.handler.access.AccessTokens.Scope;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.tls.KeyFingerprint;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.common.http.BlockingRequests;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.common.http.Responses;
import io.neurocache.neurod.common.http.StreamedResponse;
import io.neurocache.raft.wire.ByteSink;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Forwards operators' requests to other cluster members, so that an operator needs only one node's
 * address. A request is never retried, and never sent to an address outside the cluster. Status 424
 * means that the request was not sent, and 504 means that its outcome is unknown.
 *
 * <p>The handlers are called on an event loop after the client has been authorized, and hand their
 * work to other threads.
 */
final class RelayApi {
    /**
     * The maximum number of concurrent requests per access scope. Scopes are limited separately so
     * that read-only clients cannot crowd out administrators.
     */
    private static final int MAX_REQUESTS = 64;

    private static final int DEFAULT_TIMEOUT_MILLIS = 30_000;
    private static final int MAX_TIMEOUT_MILLIS = 60_000;

    /**
     * The longest timeout that an administrator may request. It is generous because taking a large
     * snapshot can take minutes.
     */
    private static final int MAX_ADMIN_TIMEOUT_MILLIS = 3_600_000;

    /**
     * Matches the operator endpoints to which requests may be forwarded. Any other path could
     * belong to a site, whose access rules would mistake this node for the client. Sign-in links
     * and sessions are excluded because they would be issued with this node's own privileges.
     */
    private static final String OPERATOR_PATHS =
            "/(health|metrics|metrics\\.json|wire/history|admin/(?!relay|raft|link|session)[a-z]+)(\\?[!-~]*)?";

    /** Matches the method and path of a request that starts a purge or checks its status. */
    private static final String PURGES = "POST /purge|GET /purge/\\d+";

    private static final String UPLOADS = "PUT /cache/[!-~]+";

    /**
     * The value of the {@code to} parameter that selects any member, other than this node, that can
     * accept writes.
     */
    private static final String HEALTHY = "healthy";

    private static final int SEARCH_SECONDS = 5;

    private static final List<String> REQUEST_HEADERS =
            List.of("Content-Type", "Cache-Control", "Cache-Tag", "If-Match", "If-None-Match");
    private static final List<String> RESPONSE_HEADERS =
            List.of("Content-Type", "ETag", "Location");

    private final ClusterServer raft;
    private final EdgeMembership edges;
    private final Map<Scope, BlockingRequests> requests = new ConcurrentHashMap<>();

    /**
     * The HTTP client for this node's own requests, which reuses its connections. It is created on
     * first use and guarded by {@code this}.
     */
    private @Nullable HttpClient ownClient;

    /**
     * Sends a request to a member and passes the response to the client. Implementations may block.
     */
    private interface Call {
        void run(Duration timeout) throws IOException, RequestException, InterruptedException;
    }

    /**
     * The sender of a request.
     *
     * @param token the client's token, or null if the client has no token that is valid on other
     *     nodes
     */
    record Client(Scope scope, @Nullable String token) {}

    RelayApi(ClusterServer raft, EdgeMembership edges) {
        this.raft = raft;
        this.edges = edges;
    }

    /**
     * Forwards a request to a member's Raft port. The {@code to} parameter is a Raft address or
     * {@code leader}, and defaults to this node. If this node's Raft thread has stalled, the
     * request is forwarded through a healthy member instead.
     */
    void toRaftPort(Exchange exchange, Query query, Client client, Request request)
            throws RequestException {
        if (raft.vitals().isLoopStalled()) {
            String to = query.text("to");
            boolean isAboutThisNode =
                    to.isEmpty()
                            && request instanceof ServerRequest
                            && !(request instanceof ServerRequest.Members);
            if (isAboutThisNode) {
                throw new RequestException(424, "this node has stalled: " + raft.vitals().stall());
            }
            HttpRequest.Builder copy = copyOf(exchange, client, request.encoded().array());
            String path = "/admin/raft?to=" + URLEncoder.encode(to, StandardCharsets.UTF_8);
            start(
                    exchange,
                    query,
                    client.scope(),
                    timeout -> fetch(copy.uri(uri(healthyEdge(), path)), timeout, exchange));
            return;
        }
        Call call =
                timeout -> {
                    Endpoint server = raftAddress(query.text("to"), members());
                    Reply reply = Relay.direct(raft.security()).exchange(server, request, timeout);
                    ByteSink sink = new ByteSink();
                    new ReplyFrame(request.id(), reply).write(sink);
                    Responses.ok(exchange, Responses.JSON, sink.copy().array());
                };
        start(exchange, query, client.scope(), call);
    }

    /**
     * Returns the scope that is required to send a request to the Raft port. Even reading the
     * key-value store or a snapshot requires the admin scope, because both contain tokens, private
     * keys, the configuration and application data.
     */
    static Scope neededScope(Request request) {
        return switch (request) {
            case KvRequest.Get get when get.key().text().startsWith(ClusterConfig.NODES) ->
                    Scope.READ;
            case ServerRequest.Status _, ServerRequest.Members _ -> Scope.READ;
            case EdgeRequest.Purge _, LeaseRequest.Pending _ -> Scope.PURGE;
            case KvRequest _,
                    MemberRequest _,
                    ServerRequest.Snapshot _,
                    ServerRequest.ReadSnapshot _,
                    ServerRequest.Finalize _,
                    ServerRequest.PlanRecovery _,
                    ServerRequest.Recover _,
                    EdgeRequest.Drain _,
                    EdgeRequest.Prefetch _,
                    LeaseRequest.Fence _ ->
                    Scope.ADMIN;
            // The Raft port rejects these requests anyway, no matter which client sends them.
            case Request.ServerWrite _, LeaseRequest.Renew _ -> Scope.ADMIN;
        };
    }

    /** Returns the members of the cluster, blocking until they have been read. */
    List<Reply.Member> members() throws IOException, InterruptedException {
        return CatalogApi.await(raft::readMembers);
    }

    private Endpoint raftAddress(String to, List<Reply.Member> members) throws RequestException {
        int self = raft.status().node();
        if (to.isEmpty() && members.stream().noneMatch(each -> each.id() == self)) {
            return listenAddress();
        }
        int id = to.isEmpty() ? self : raft.status().leader();
        boolean isAddress = !to.isEmpty() && !to.equals("leader");
        Reply.Member member =
                find(members, each -> isAddress ? each.raft().equals(to) : each.id() == id);
        // Reach this node by its listen address, because a restarted pod's name resolves to the old
        // address for a while. The name is needed only to verify certificates from an external CA.
        var tls = raft.security().tls();
        return member.id() == self && (tls == null || tls.acceptsGuests())
                ? listenAddress()
                : Endpoint.parse(connectable(member.raft()));
    }

    private Endpoint listenAddress() {
        InetSocketAddress own = raft.address();
        return Endpoint.parse(
                connectable(new Endpoint(own.getHostString(), own.getPort()).toString()));
    }

    /**
     * Returns the scope that is required to forward a request to a member's HTTP port. Purges and
     * object uploads must be authorized here, because a member on the same host may accept them
     * without a token.
     *
     * @throws RequestException with status 400 if this kind of request is never forwarded
     */
    static Scope neededScopeAtEdge(String method, String path) throws RequestException {
        String request = method + " " + path;
        if (request.matches(PURGES)) {
            return Scope.PURGE;
        } else if (request.matches(UPLOADS)) {
            return Scope.ADMIN;
        } else if (path.matches(OPERATOR_PATHS)) {
            return Scope.READ;
        }
        throw new RequestException(
                "The \"path\" parameter must be one of a node's API endpoints, such as"
                        + " /metrics.json.");
    }

    /**
     * Forwards a request to the HTTP address in the {@code to} parameter, using the {@code path}
     * parameter as its target. The receiving node checks the client's token again. The caller must
     * have checked {@link #neededScopeAtEdge}.
     */
    void toEdge(Exchange exchange, Query query, Client client, byte[] body)
            throws RequestException {
        HttpRequest.Builder request = copyOf(exchange, client, body);
        String to = query.text("to");
        Call call =
                timeout -> {
                    String edge =
                            to.equals(HEALTHY)
                                    ? healthyEdge()
                                    : find(members(), each -> each.edge().equals(to)).edge();
                    fetch(request.uri(uri(edge, query.text("path"))), timeout, exchange);
                };
        start(exchange, query, client.scope(), call);
    }

    private HttpRequest.Builder copyOf(Exchange exchange, Client client, byte[] body) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder()
                        .method(
                                exchange.request().method(),
                                HttpRequest.BodyPublishers.ofByteArray(body));
        for (String name : REQUEST_HEADERS) {
            exchange.request().fields().all(name).forEach(value -> request.header(name, value));
        }
        if (client.token() != null) {
            request.header("Authorization", "Bearer " + client.token());
        } else if (client.scope() == Scope.ADMIN) {
            request.header("Authorization", ownCredentials());
        }
        return request;
    }

    /**
     * Probes the other nodes and returns the HTTP address of the first to report a healthy Raft
     * state. This works even if this node's disk or Raft thread has stalled.
     */
    private String healthyEdge() throws RequestException, InterruptedException {
        List<Callable<String>> checks = new ArrayList<>();
        for (PeerSet.Peer peer : edges.peers().others()) {
            Endpoint edge = new Endpoint(peer.address().host(), peer.address().port());
            checks.add(() -> requireHealthy(edge.toString()));
        }
        if (checks.isEmpty()) {
            throw new RequestException(424, "no other node is in service");
        }
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads.invokeAny(checks, SEARCH_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException _) {
            throw new RequestException(424, "this node cannot reach any other healthy node");
        }
    }

    private String requireHealthy(String edge) throws IOException, InterruptedException {
        if (!get(edge, "/health", ObjectNode.class).at("/checks/raft").asString("").equals("ok")) {
            throw new IOException(edge + " cannot accept writes");
        }
        return edge;
    }

    private static URI uri(String edge, String path) {
        return URI.create("https://" + connectable(edge) + path);
    }

    private void fetch(HttpRequest.Builder builder, Duration timeout, Exchange exchange)
            throws IOException, InterruptedException {
        HttpRequest request = builder.timeout(timeout).build();
        long end = System.nanoTime() + timeout.toNanos();
        HttpClient client =
                HttpClient.newBuilder()
                        .sslContext(trustingMembers())
                        .sslParameters(Certificates.onlyTls13())
                        .build();
        // Enforce the deadline separately, because the request timeout only applies until the
        // response headers arrive.
        Future<?> limit =
                exchange.eventLoop()
                        .schedule(client::shutdownNow, timeout.toNanos(), TimeUnit.NANOSECONDS);
        try {
            HttpResponse<InputStream> response = client.send(request, BodyHandlers.ofInputStream());
            Fields.Builder fields = Responses.uncached();
            for (String name : RESPONSE_HEADERS) {
                response.headers().firstValue(name).ifPresent(value -> fields.add(name, value));
            }
            StreamedResponse.send(
                    exchange,
                    new ResponseHead(response.statusCode(), fields.build()),
                    response.body(),
                    end);
        } catch (IOException e) {
            throw new IOException(request.uri().getAuthority() + " did not respond", e);
        } finally {
            limit.cancel(false);
            client.shutdownNow();
        }
    }

    /**
     * Fetches JSON from a member's API, using this node's own credentials. The call has no timeout,
     * so the caller must interrupt the thread to abandon the call.
     */
    <T> T get(Reply.Member member, String path, Class<T> type)
            throws IOException, InterruptedException {
        return get(member.edge(), path, type);
    }

    private <T> T get(String edge, String path, Class<T> type)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(uri(edge, path))
                        .header("Authorization", ownCredentials())
                        .build();
        HttpResponse<String> response = ownClient().send(request, BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(edge + " responded with status " + response.statusCode());
        }
        return AdminJson.read(response.body(), type);
    }

    private String ownCredentials() {
        return "Bearer " + raft.security().requireSecret().adminTokens().getFirst();
    }

    private synchronized HttpClient ownClient() throws IOException {
        if (ownClient == null) {
            // Use HTTP/1.1 so that canceling a request also closes its connection, which may be
            // dead.
            ownClient =
                    HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .sslContext(trustingMembers())
                            .sslParameters(Certificates.onlyTls13())
                            .build();
        }
        return ownClient;
    }

    /**
     * Returns a TLS context that trusts a server if its key is registered in the Raft log,
     * regardless of who signed its certificate.
     */
    private SSLContext trustingMembers() throws IOException {
        TrustManager keys =
                new RejectingTrustManager() {
                    @Override
                    public void checkServerTrusted(
                            X509Certificate[] chain, String type, SSLEngine engine)
                            throws CertificateException {
                        if (!edges.hasKey(KeyFingerprint.of(chain[0]))) {
                            throw new CertificateException(
                                    "the server's key does not belong to any node of the cluster");
                        }
                    }
                };
        return Certificates.clientContext(keys);
    }

    private static Reply.Member find(List<Reply.Member> members, Predicate<Reply.Member> wanted)
            throws RequestException {
        return members.stream()
                .filter(wanted)
                .findFirst()
                .orElseThrow(() ->
                        new RequestException(
                                424, "the requested node is not known to be in the cluster"));
    }

    /**
     * Replaces a wildcard address with the loopback address. A standalone node may be listed under
     * the wildcard address that it listens on.
     */
    private static String connectable(String address) {
        return address.replaceFirst("^(0\\.0\\.0\\.0|\\[[0:]+]):", "127.0.0.1:");
    }

    private void start(Exchange exchange, Query query, Scope scope, Call call)
            throws RequestException {
        int max = scope == Scope.ADMIN ? MAX_ADMIN_TIMEOUT_MILLIS : MAX_TIMEOUT_MILLIS;
        long millis = Math.clamp(query.number("timeout", DEFAULT_TIMEOUT_MILLIS), 1, max);
        BlockingRequests.Handler handler =
                () -> {
                    try {
                        call.run(Duration.ofMillis(millis));
                    } catch (Relay.NotSentException | IllegalArgumentException e) {
                        throw new RequestException(424, String.valueOf(e.getMessage()));
                    } catch (IOException e) {
                        throw new RequestException(504, String.valueOf(e.getMessage()));
                    }
                };
        if (!requests.computeIfAbsent(scope, _ -> new BlockingRequests("relay", MAX_REQUESTS))
                .tryStart(exchange, handler)) {
            throw new RequestException(429, "Too many concurrent requests. Try again later.");
        }
    }
}
