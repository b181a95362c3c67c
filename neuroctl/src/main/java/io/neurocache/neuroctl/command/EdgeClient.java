package io.neurocache.neuroctl.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.admin.PredictionReport;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.protocol.Reply;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URL;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * An HTTP client for a single node's HTTP port. Each request uses a new connection. A token is sent
 * to another host only over TLS, even if the address specifies {@code http://}.
 *
 * <p>This class uses {@link HttpURLConnection} because it loads four times faster than {@code
 * java.net.http}. Instances are immutable.
 */
public final class EdgeClient {
    private static final Pattern ADDRESS = Pattern.compile("(https?://)?([^/]*?(:\\d+)?)/?");
    private static final CacheName NO_PAGE = CacheName.of("");
    private static final String HEALTHY_MEMBER = "healthy";
    private static final int PROBE_MILLIS = 500;
    private static final int MIN_HEALTH_MILLIS = 2_000;
    private static final int MAX_HEALTH_MILLIS = 15_000;
    private static final int MAX_ERROR_BYTES = 1000;
    private static final int MAX_BODY_BYTES = 64 << 20;
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    // These properties must be set early, because the JDK reads them only when HttpURLConnection is
    // first used.
    static {
        // Allow overriding Host, because a page request is sent to the node's address but must name
        // the page's host.
        System.setProperty("sun.net.http.allowRestrictedHeaders", "true");
        // Never retry a POST automatically, because a purge or reload may have been applied even
        // though no response arrived.
        System.setProperty("sun.net.http.retryPost", "false");
        // Disable keep-alive, because the node could close an idle connection just as it is being
        // reused.
        System.setProperty("http.keepAlive", "false");
    }

    private final Endpoint edge;
    private final String scheme;
    private final Settings settings;
    private final int timeoutMillis;

    /**
     * The cluster member to which {@link #edge} should relay requests, or an empty string if
     * requests are not relayed.
     */
    private final String member;

    /**
     * Creates a client without opening a connection.
     *
     * @param address the node's address, as HOST:PORT or as a URL
     */
    EdgeClient(String address, Settings settings) throws CommandException {
        Matcher parts = ADDRESS.matcher(address.strip());
        this.scheme = parts.matches() ? Objects.requireNonNullElse(parts.group(1), "") : "";
        this.settings = settings;
        this.timeoutMillis = (int) settings.timeout().toMillis();
        this.member = "";
        try {
            String port = isSecure() && parts.group(3) == null ? ":443" : "";
            this.edge = Endpoint.parse(parts.matches() ? parts.group(2) + port : address);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(
                    String.valueOf(e.getMessage()),
                    "use an address such as https://a.example.com:8080");
        }
    }

    private EdgeClient(EdgeClient other, int timeoutMillis, String member) {
        this.edge = other.edge;
        this.scheme = other.scheme;
        this.settings = other.settings;
        this.timeoutMillis = timeoutMillis;
        this.member = member;
    }

    /**
     * Returns a client for a member's HTTP port, as {@link #ofMember} does.
     *
     * @throws CommandException if the member has no usable HTTP address
     */
    public static EdgeClient of(Reply.Member member, Io io) throws CommandException {
        if (member.edge().isEmpty()) {
            throw cannotConnect(List.of("n" + member.id() + " has no HTTP address"));
        }
        return ofMember(member.edge(), io);
    }

    /**
     * Returns a client for the HTTP port of a cluster member. If neuroctl reaches the cluster
     * through one node's admin API, as it does after a login, that node relays the requests.
     *
     * @throws CommandException if the address is invalid or cannot be trusted with the token
     */
    public static EdgeClient ofMember(String address, Io io) throws CommandException {
        io.settings().checkEdgeOfMember(address);
        return io.config().relay() instanceof NodeRelay relay
                ? new EdgeClient(relay.node(), relay.node().timeoutMillis, address)
                : new EdgeClient(address, io.settings());
    }

    /**
     * Returns a client for the first node whose health check shows a working connection to the
     * cluster. If there is no such node, falls back to any reachable node, preferring one that has
     * not stalled. A single address is used without a health check.
     *
     * @throws CommandException if an address is invalid or no node can be reached
     */
    public static EdgeClient firstHealthy(List<String> addresses, Settings settings)
            throws CommandException {
        List<EdgeClient> fallbacks = new ArrayList<>();
        List<EdgeClient> stalled = new ArrayList<>();
        List<String> errors = new ArrayList<>();
        @Nullable CommandException permanent = null;
        for (String address : addresses) {
            EdgeClient client = new EdgeClient(address, settings);
            try {
                String raft = addresses.size() == 1 ? "ok" : client.raftState();
                if (raft.equals("ok")) {
                    return client;
                }
                (raft.equals("stalled") ? stalled : fallbacks).add(client);
            } catch (IOException e) {
                if (e instanceof CommandException known && known.exitCode() != ExitCode.TRY_LATER) {
                    permanent = known;
                }
                errors.add(
                        address + ": " + Objects.requireNonNullElse(e.getCause(), e).getMessage());
            }
        }
        fallbacks.addAll(stalled);
        if (fallbacks.isEmpty()) {
            throw permanent == null ? cannotConnect(errors) : permanent;
        }
        return fallbacks.getFirst();
    }

    /**
     * Returns a client that works around a stalled node. If this client's node has stalled but can
     * reach a healthy peer, the returned client asks the stalled node to relay all requests to that
     * peer. Otherwise this client is returned. Because the relaying node authenticates the peer,
     * neuroctl never has to send its token to a new address.
     */
    public EdgeClient bypassingStall() {
        try {
            if (!raftState().equals("stalled")) {
                return this;
            }
            EdgeClient relayed = new EdgeClient(this, timeoutMillis, HEALTHY_MEMBER);
            relayed.text("/health");
            return relayed;
        } catch (IOException _) {
            return this; // The actual request will report what is wrong with the node.
        }
    }

    private String raftState() throws IOException {
        int share = Math.clamp(timeoutMillis / 4, MIN_HEALTH_MILLIS, MAX_HEALTH_MILLIS);
        String health = withTimeout(Math.min(timeoutMillis, share)).get("/health").text();
        return Json.parse(health).at("/checks/raft").asString("");
    }

    /**
     * Returns whether an address speaks HTTP. This is used to detect an HTTP port that was given in
     * place of a Raft port.
     */
    public static boolean isHttp(String address) {
        try {
            URL url = URI.create("http://" + address + "/health/live").toURL();
            return open(url, PROBE_MILLIS).getResponseCode() > 0;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    private boolean isSecure() {
        return scheme.equals("https://");
    }

    /** Returns the address of the target node as HOST:PORT. */
    public String address() {
        return member.isEmpty() ? edge.toString() : member;
    }

    /**
     * Returns the base URL at which a browser can reach the node.
     *
     * @throws IOException if the host name cannot be resolved
     */
    public String url() throws IOException {
        boolean isPlain = !isSecure() && InetAddress.getByName(edge.host()).isLoopbackAddress();
        return (isPlain ? "http://" : "https://") + edge;
    }

    /**
     * Returns a copy of this client that uses the given connect and read timeout instead of {@code
     * --timeout}.
     */
    public EdgeClient withTimeout(int millis) {
        return new EdgeClient(this, millis, member);
    }

    /**
     * Adds the query parameters that ask the node to relay a request to another member. The relay
     * gets a slightly shorter timeout, so that it responds before this client gives up.
     */
    String relayed(String path, String to) {
        return query(path, "to", to, "timeout", Long.toString(timeoutMillis * 9L / 10));
    }

    /**
     * Appends a query string to a path.
     *
     * @param parameters alternating names and values. This method URL-encodes the values.
     */
    public static String query(String path, String... parameters) {
        StringJoiner query = new StringJoiner("&", path + "?", "");
        for (int i = 0; i < parameters.length; i += 2) {
            query.add(parameters[i] + "=" + URLEncoder.encode(parameters[i + 1], UTF_8));
        }
        return query.toString();
    }

    /**
     * Sends a GET request and returns the response body as text.
     *
     * @throws IOException if the request fails or the status is not 200
     */
    public String text(String path) throws IOException {
        return get(path).require(200).text();
    }

    /**
     * Sends a GET request and parses the JSON response into the given type.
     *
     * @throws IOException if the request fails, the status is not 200 or the body cannot be parsed
     */
    public <T> T json(String path, Class<T> type) throws IOException {
        return AdminJson.read(text(path), type);
    }

    /**
     * Fetches the list of sites that the node serves.
     *
     * @throws IOException if the request fails or is rejected
     */
    public List<AdminReply.Site> sites() throws IOException {
        return json("/admin/sites", AdminReply.Sites.class).sites();
    }

    /**
     * Fetches the traffic of the last day, which is long enough to judge a site with few visitors.
     * It waits only briefly for the other nodes.
     *
     * @throws IOException if the request fails or is rejected
     */
    public AdminReply.Traffic lastDay() throws IOException {
        return json("/admin/traffic?window=24h&limit=1&timeout=1000", AdminReply.Traffic.class);
    }

    /**
     * Fetches the figures of prediction. The node waits for its peers for half of this client's
     * timeout, so that one that is down does not fail the request.
     *
     * @throws IOException if the request fails or is rejected
     */
    public PredictionReport prediction() throws IOException {
        int millis = Math.clamp(timeoutMillis / 2, 1, MAX_HEALTH_MILLIS);
        return json("/admin/prediction?timeout=" + millis, PredictionReport.class);
    }

    /**
     * Fetches the node's metrics from {@code /metrics.json}.
     *
     * @throws IOException if the request fails or is rejected
     */
    public JsonNode metrics() throws IOException {
        return Json.parse(text("/metrics.json"));
    }

    /**
     * Sends a GET request and returns the response, regardless of its status.
     *
     * @throws IOException if no response is received
     */
    public Response get(String path) throws IOException {
        return finish(connect(new Head("GET", NO_PAGE, path, Map.of()), false), null);
    }

    /**
     * Requests a cached object. A page is requested with its own scheme and host. The first attempt
     * for a page omits the token, because a node that does not recognize the token would forward it
     * to the origin. If the node responds with 421 because its sites have dedicated listeners, the
     * request is repeated with the token.
     *
     * @throws IOException if no response is received
     */
    public Response get(CacheName object) throws IOException {
        Head head = new Head("GET", object, object.path(), Map.of(), !object.isPage());
        Response response = finish(connect(head, false), null);
        if (!object.isPage() || !response.isMisdirected()) {
            return response;
        }
        response.body().close();
        return finish(connect(new Head("GET", object, object.path(), Map.of()), false), null);
    }

    /**
     * Sends a POST request and returns the response, regardless of its status.
     *
     * @param json the request body, which may be empty
     * @throws IOException if no response is received
     */
    public Response post(String path, String json) throws IOException {
        Head head = new Head("POST", NO_PAGE, path, Map.of("Content-Type", "application/json"));
        return send(head, new ByteArrayInputStream(json.getBytes(UTF_8)));
    }

    /**
     * Sends a PUT request with the given headers and returns the response, regardless of its
     * status. The caller remains responsible for closing {@code body}.
     *
     * @throws IOException if the body cannot be read or sent, or no response is received
     */
    public Response put(String path, Map<String, String> fields, InputStream body)
            throws IOException {
        return send(new Head("PUT", NO_PAGE, path, fields), body);
    }

    /** Everything needed to send a request, except for its body. */
    private record Head(
            String method,
            CacheName object,
            String path,
            Map<String, String> fields,
            boolean sendsToken) {
        Head(String method, CacheName object, String path, Map<String, String> fields) {
            this(method, object, path, fields, true);
        }
    }

    private Response send(Head head, InputStream body) throws IOException {
        byte[] start = body.readNBytes(BUFFER_BYTES);
        // Stream only large bodies, because in streaming mode the JDK discards the error message of
        // a rejected request.
        HttpURLConnection connection = connect(head, start.length == BUFFER_BYTES);
        return finish(connection, new SequenceInputStream(new ByteArrayInputStream(start), body));
    }

    /** Opens a connection for a POST request, but sends nothing. */
    HttpURLConnection connect(String path) throws CommandException {
        return connect(new Head("POST", NO_PAGE, path, Map.of()), false);
    }

    private HttpURLConnection connect(Head head, boolean isStreamed) throws CommandException {
        String relayed =
                relayed("/admin/relay", member) + "&path=" + URLEncoder.encode(head.path, UTF_8);
        String path = member.isEmpty() ? head.path : relayed;
        try {
            HttpURLConnection connection = prepare(head, path);
            connection.setRequestMethod(head.method);
            head.fields.forEach(connection::setRequestProperty);
            connection.setDoOutput(!head.method.equals("GET"));
            if (isStreamed) {
                connection.setChunkedStreamingMode(CHUNK_BYTES);
                connection.setRequestProperty("Expect", "100-continue");
            }
            connection.connect();
            return connection;
        } catch (CommandException e) {
            throw e;
        } catch (SSLException e) {
            throw EdgeTls.explain(e, edge);
        } catch (IOException e) {
            throw cannotConnect(List.of(edge + ": " + e.getMessage())).causedBy(e);
        }
    }

    /** Sends the request on an open connection and waits for the response headers. */
    Response finish(HttpURLConnection connection, @Nullable InputStream body) throws IOException {
        try {
            if (body != null) {
                upload(body, connection);
            }
            if (connection.getResponseCode() < 0) {
                throw notHttp();
            }
            return new Response(edge, connection, connection.getResponseCode());
        } catch (SocketTimeoutException e) {
            throw noResponse(e);
        } catch (SocketException e) {
            throw notHttp().causedBy(e);
        }
    }

    @SuppressWarnings("deprecation") // URI rejects characters that browsers send, such as |.
    private HttpURLConnection prepare(Head head, String path) throws IOException {
        CacheName object = head.object;
        // Resolve the name only once, so that a second DNS lookup cannot redirect a local token to
        // another host.
        InetAddress address = InetAddress.getByName(edge.host());
        boolean isLocal = LocalNode.isHere(address);
        String token = settings.token(edge, new InetSocketAddress(address, edge.port()));
        if (!token.matches("[!-~]*")) {
            throw CommandException.usage(
                    "the token is not valid",
                    "a token must consist of printable ASCII characters without spaces");
        }
        // Even a local node must prove its identity before it gets a cluster-wide token, because
        // any user on this host can bind the port while the node is down.
        boolean mustAuthenticateNode =
                !isLocal || (scheme.isEmpty() && EdgeTls.isOfCluster(settings, token));
        // Send local readiness probes without the token so that they do not need TLS, because a
        // node's CA changes when it joins or leaves a cluster.
        boolean isProbe = isLocal && mustAuthenticateNode && path.equals("/health/ready");
        boolean hasToken = !token.isEmpty() && head.sendsToken && !isProbe;
        boolean isTls =
                isSecure() || object.scheme().equals("https") || (hasToken && mustAuthenticateNode);
        URL url = new URL(isTls ? "https" : "http", address.getHostAddress(), edge.port(), path);
        HttpURLConnection connection = open(url, timeoutMillis);
        String host = object.isPage() ? object.host() : edge.toString();
        connection.setRequestProperty("Host", host);
        if (hasToken) {
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        if (connection instanceof HttpsURLConnection secure) {
            EdgeTls.configure(secure, host, EdgeTls.trust(settings, token, isLocal));
        }
        return connection;
    }

    private static HttpURLConnection open(URL url, int timeoutMillis) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        connection.setInstanceFollowRedirects(false);
        return connection;
    }

    private void upload(InputStream body, HttpURLConnection connection) throws IOException {
        OutputStream out;
        try {
            out = connection.getOutputStream();
        } catch (ProtocolException _) {
            // The node rejected the request early. The caller will see why from the status.
            return;
        }
        // Leave the stream open after an error, because closing it would make a truncated body look
        // complete.
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int n = body.read(chunk); n >= 0; n = body.read(chunk)) {
            try {
                out.write(chunk, 0, n);
            } catch (IOException e) {
                throw CommandException.failed(
                                "the node aborted the upload (" + edge + ")",
                                member.isEmpty()
                                        ? "the object may be too large for the node; see neuroctl"
                                                + " logs"
                                        : "this node has stalled and can forward only small"
                                                + " objects; run the command on another node")
                        .causedBy(e);
            }
        }
        out.close();
    }

    private static CommandException cannotConnect(List<String> errors) {
        return CommandException.tryLater(
                errors.isEmpty()
                        ? "no node has a known HTTP address"
                        : "cannot connect to a node (" + String.join("; ", errors) + ")",
                "check that neurod is running at that address, or select another node with neuroctl"
                        + " login or --edge");
    }

    private CommandException notHttp() {
        return CommandException.failed(
                "the response is not from a node (" + edge + ")",
                "use the HTTP port (8080 by default), not the Raft port (7000)");
    }

    private CommandException noResponse(IOException e) {
        return CommandException.tryLater(
                "no response from the node (" + edge + ": " + e.getMessage() + ")",
                "the request may have been applied; check before retrying");
    }

    /**
     * An HTTP response from a node. The connection is closed once the body has been read or closed.
     */
    public record Response(Endpoint edge, HttpURLConnection connection, int status) {

        /**
         * Returns whether the node itself responded with 421. A response from an origin would have
         * a {@code Cache-Status} header.
         */
        private boolean isMisdirected() {
            return status == 421 && field("Cache-Status", "").isEmpty();
        }

        /**
         * Returns the value of a response header, or {@code defaultValue} if the header is absent.
         */
        public String field(String name, String defaultValue) {
            return Objects.requireNonNullElse(connection.getHeaderField(name), defaultValue);
        }

        /**
         * Returns the body as a stream, which the caller must close. Reading from the stream fails
         * if the body is truncated.
         *
         * @throws IOException if the stream cannot be opened
         */
        public InputStream body() throws IOException {
            return status < 400
                    ? connection.getInputStream()
                    : Objects.requireNonNullElse(
                            connection.getErrorStream(), InputStream.nullInputStream());
        }

        /**
         * Reads up to 64 MiB of the body and closes it.
         *
         * @throws IOException if reading fails or times out
         */
        public byte[] bytes() throws IOException {
            try (InputStream in = body()) {
                return in.readNBytes(MAX_BODY_BYTES);
            }
        }

        /**
         * Reads up to 64 MiB of the body as UTF-8 text and closes it.
         *
         * @throws IOException if reading fails or times out
         */
        public String text() throws IOException {
            return new String(bytes(), UTF_8);
        }

        /**
         * Returns this response if its status is one of the expected values.
         *
         * @throws CommandException if the status is unexpected, with the node's error message and a
         *     matching exit code
         * @throws IOException if the error message cannot be read
         */
        public Response require(int... expected) throws IOException {
            if (Arrays.stream(expected).anyMatch(each -> each == status)) {
                return this;
            }
            String reason = Objects.requireNonNullElse(connection.getResponseMessage(), "");
            String text = ("the node responded with " + status + " " + reason).strip();
            try (InputStream in = body()) {
                String message = new String(in.readNBytes(MAX_ERROR_BYTES), UTF_8).strip();
                if (field("Content-Type", "").startsWith("text/plain") && !message.isEmpty()) {
                    text = message;
                }
            }
            throw failure(text);
        }

        private CommandException failure(String text) {
            return switch (status) {
                case 400 -> CommandException.usage(text);
                case 401, 403 ->
                        new CommandException(
                                ExitCode.UNAUTHORIZED,
                                "Unauthorized: " + text,
                                CommandException.CREDENTIAL_HINT
                                        + " or NEURO_TOKEN; to get a token, run neuroctl token"
                                        + " create");
                case 404 ->
                        CommandException.notFound(
                                text,
                                switch (connection.getURL().getPath()) {
                                    case "/admin/traffic", "/admin/audit" ->
                                            "run neuroctl site list to see the configured sites";
                                    case "/admin/config" -> "see neuroctl config history";
                                    default -> "run neuroctl cache ls to list the cached objects";
                                });
                case 412 ->
                        new CommandException(
                                ExitCode.CAS_FAILED,
                                text,
                                "review the current version, then try again");
                case 424, 429, 502, 503, 504 ->
                        CommandException.tryLater(text, "try again in a moment");
                default ->
                        CommandException.failed(
                                text + " (" + edge + ", status " + status + ")",
                                "see docs/reference/api.md for the meaning of this response");
            };
        }
    }
}
