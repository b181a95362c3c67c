package io.neurocache.neuroctl.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.neurocache.cluster.admin.AdminJson;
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
import java.net.NetworkInterface;
import java.net.ProtocolException;
import java.net.Proxy;
import java.net.Socket;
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
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Sends HTTP requests to one edge, each on a connection of its own. It uses {@link
 * HttpURLConnection}, which loads in a quarter of the time of {@code java.net.http}.
 */
public final class EdgeClient {
    private static final String HTTPS = "https://";
    private static final CacheName NO_PAGE = CacheName.of("");
    private static final int PROBE_MILLIS = 500;
    private static final int MAX_ERROR_BYTES = 1000;
    private static final int MAX_BODY_BYTES = 64 << 20;
    private static final int BUFFER_BYTES = 1 << 20;
    private static final int CHUNK_BYTES = 64 << 10;

    // The JDK reads these once, when HttpURLConnection is first used.
    static {
        // A request for a page goes to an edge, but names the page's host.
        System.setProperty("sun.net.http.allowRestrictedHeaders", "true");
        // A purge or a reload without a response may have been applied.
        System.setProperty("sun.net.http.retryPost", "false");
        // The edge may close an idle connection just when it is used again.
        System.setProperty("http.keepAlive", "false");
    }

    private final Endpoint edge;
    private final boolean isSecure;
    private final Io io;
    private int timeoutMillis;

    /**
     * Creates a client, but no connection.
     *
     * @param address HOST:PORT, after {@code https://} if requests are to be encrypted
     */
    public EdgeClient(String address, Io io) throws CommandException {
        this.isSecure = address.startsWith(HTTPS);
        this.io = io;
        this.timeoutMillis = (int) Math.min(Integer.MAX_VALUE, io.config().timeout().toMillis());
        try {
            this.edge = Endpoint.parse(isSecure ? address.substring(HTTPS.length()) : address);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()), "--edge takes HOST:PORT");
        }
    }

    /** Returns a client for the edge of a member. */
    public static EdgeClient of(Reply.Member member, Io io) throws CommandException {
        if (member.edge().isEmpty()) {
            throw cannotConnect(List.of("n" + member.id() + " has no HTTP address"));
        }
        return new EdgeClient(member.edge(), io);
    }

    /** Returns a client for the first of these edges that accepts a connection. */
    public static EdgeClient firstReachable(List<String> addresses, Io io) throws CommandException {
        List<String> errors = new ArrayList<>();
        for (String address : addresses) {
            EdgeClient client = new EdgeClient(address, io);
            try (Socket socket = new Socket()) {
                socket.connect(
                        new InetSocketAddress(client.edge.host(), client.edge.port()),
                        client.timeoutMillis);
                return client;
            } catch (IOException e) {
                errors.add(address + ": " + e.getMessage());
            }
        }
        throw cannotConnect(errors);
    }

    /** Returns whether an address speaks HTTP, to explain why it ignores a Raft client. */
    public static boolean isHttp(String address) {
        try {
            URL url = URI.create("http://" + address + "/health/live").toURL();
            HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(PROBE_MILLIS);
            connection.setReadTimeout(PROBE_MILLIS);
            connection.setInstanceFollowRedirects(false);
            return connection.getResponseCode() > 0;
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /** Returns HOST:PORT. */
    public String address() {
        return edge.toString();
    }

    /** Replaces {@code --timeout} as the limit of each wait. */
    public EdgeClient withTimeout(int millis) {
        timeoutMillis = millis;
        return this;
    }

    /** Returns a path with a query of one parameter, whose value it encodes. */
    public static String query(String path, String name, String value) {
        return path + "?" + name + "=" + URLEncoder.encode(value, UTF_8);
    }

    /** Returns the text at a path of the node; fails unless the status is 200. */
    public String text(String path) throws IOException {
        return get(path).require(200).text();
    }

    /** Returns the JSON at a path of the node; fails unless the status is 200. */
    public <T> T json(String path, Class<T> type) throws IOException {
        return AdminJson.read(text(path), type);
    }

    /** Returns the node's {@code /metrics.json}. */
    public JsonNode metrics() throws IOException {
        return Json.parse(text("/metrics.json"));
    }

    /** Sends a GET request for a path of the node. */
    public Response get(String path) throws IOException {
        return send("GET", NO_PAGE, path, Map.of(), null);
    }

    /** Requests a cached object. A page is requested with its own scheme and host, and no token. */
    public Response get(CacheName object) throws IOException {
        return send("GET", object, object.path(), Map.of(), null);
    }

    /** Sends a POST request with JSON, or with an empty body. */
    public Response post(String path, String json) throws IOException {
        InputStream body = new ByteArrayInputStream(json.getBytes(UTF_8));
        return send("POST", NO_PAGE, path, Map.of("Content-Type", "application/json"), body);
    }

    /** Sends a PUT request with these header fields. */
    public Response put(String path, Map<String, String> fields, InputStream body)
            throws IOException {
        return send("PUT", NO_PAGE, path, fields, body);
    }

    private Response send(
            String method,
            CacheName object,
            String path,
            Map<String, String> fields,
            @Nullable InputStream body)
            throws IOException {
        byte[] start = body == null ? new byte[0] : body.readNBytes(BUFFER_BYTES);
        HttpURLConnection connection;
        try {
            connection = prepare(object, path);
            connection.setRequestMethod(method);
            fields.forEach(connection::setRequestProperty);
            connection.setDoOutput(body != null);
            if (start.length == BUFFER_BYTES) {
                // Only large bodies are streamed: the JDK then discards the message of a rejection.
                connection.setChunkedStreamingMode(CHUNK_BYTES);
                connection.setRequestProperty("Expect", "100-continue");
            }
            connection.connect();
        } catch (CommandException e) {
            throw e;
        } catch (SSLHandshakeException e) {
            throw CommandException.failed(
                            "the edge's certificate is not trusted here: " + e.getMessage(),
                            "give the edge one from a known authority, or run this on its host")
                    .causedBy(e);
        } catch (IOException e) {
            throw cannotConnect(List.of(edge + ": " + e.getMessage())).causedBy(e);
        }
        try {
            if (body != null) {
                upload(new SequenceInputStream(new ByteArrayInputStream(start), body), connection);
            }
            if (connection.getResponseCode() < 0) {
                throw notHttp();
            }
            return new Response(connection, connection.getResponseCode());
        } catch (SocketTimeoutException e) {
            throw noResponse(e);
        } catch (SocketException e) {
            throw notHttp().causedBy(e);
        }
    }

    @SuppressWarnings("deprecation") // URI rejects characters that browsers send, such as |.
    private HttpURLConnection prepare(CacheName object, String path) throws IOException {
        // Resolved once, so that a local token cannot be sent to another host.
        InetAddress address = InetAddress.getByName(edge.host());
        String scheme = isSecure || object.scheme().equals("https") ? "https" : "http";
        URL url = new URL(scheme, address.getHostAddress(), edge.port(), path);
        HttpURLConnection connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        connection.setInstanceFollowRedirects(false);
        String host = object.isPage() ? object.host() : edge.toString();
        connection.setRequestProperty("Host", host);

        boolean isLocal =
                address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        String token = object.isPage() ? "" : io.settings().token(isLocal);
        if (!token.isEmpty()) {
            connection.setRequestProperty("Authorization", "Bearer " + token);
        }
        if (connection instanceof HttpsURLConnection secure) {
            EdgeTls.configure(secure, host, address);
        }
        return connection;
    }

    private void upload(InputStream body, HttpURLConnection connection) throws IOException {
        OutputStream out;
        try {
            out = connection.getOutputStream();
        } catch (ProtocolException _) {
            return; // The edge has rejected the request by its head, and the status says why.
        }
        // After an error the stream stays open: closing it would complete a truncated body.
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int n = body.read(chunk); n >= 0; n = body.read(chunk)) {
            try {
                out.write(chunk, 0, n);
            } catch (IOException e) {
                throw CommandException.failed(
                                "the edge ended the upload (" + edge + ")",
                                "the object may be too large for it; see neuroctl logs")
                        .causedBy(e);
            }
        }
        out.close();
    }

    private static CommandException cannotConnect(List<String> errors) {
        return CommandException.tryLater(
                errors.isEmpty()
                        ? "the members have no edge addresses"
                        : "cannot connect to an edge (" + String.join("; ", errors) + ")",
                "use --edge HOST:PORT to select one");
    }

    private CommandException notHttp() {
        return CommandException.failed(
                "the response is not from an edge (" + edge + ")",
                "use the HTTP port (8080 by default), not the Raft port (7000)");
    }

    private CommandException noResponse(IOException e) {
        return CommandException.tryLater(
                "no response from the edge (" + edge + ": " + e.getMessage() + ")",
                "the request may have been applied; check before you retry it");
    }

    /** A response. Its connection ends when its body is read or closed. */
    public final class Response {
        private final HttpURLConnection connection;
        private final int status;

        private Response(HttpURLConnection connection, int status) {
            this.connection = connection;
            this.status = status;
        }

        public int status() {
            return status;
        }

        /** Returns the value of a header field, or a default if it is missing. */
        public String field(String name, String defaultValue) {
            return Objects.requireNonNullElse(connection.getHeaderField(name), defaultValue);
        }

        /** Returns the body, which the caller closes. Reading a truncated one fails. */
        public InputStream body() throws IOException {
            return status < 400
                    ? connection.getInputStream()
                    : Objects.requireNonNullElse(
                            connection.getErrorStream(), InputStream.nullInputStream());
        }

        /** Reads the body, up to 64 MiB. */
        public byte[] bytes() throws IOException {
            try (InputStream in = body()) {
                return in.readNBytes(MAX_BODY_BYTES);
            }
        }

        /** Reads the body as text, up to 64 MiB. */
        public String text() throws IOException {
            return new String(bytes(), UTF_8);
        }

        /** Returns this response if it has one of these statuses; else fails with its message. */
        public Response require(int... expected) throws IOException {
            if (Arrays.stream(expected).anyMatch(each -> each == status)) {
                return this;
            }
            String reason = Objects.requireNonNullElse(connection.getResponseMessage(), "");
            String text = ("the edge responded with " + status + " " + reason).strip();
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
                case 400 ->
                        CommandException.usage(
                                text, "docs/reference/http.md describes the requests");
                case 401, 403 ->
                        new CommandException(
                                ExitCode.UNAUTHORIZED,
                                "Unauthorized: " + text,
                                "name a file with a token in --token-file; neuroctl token create"
                                        + " makes one");
                case 404 ->
                        CommandException.notFound(
                                text, "neuroctl cache ls lists the cached objects");
                case 412 ->
                        new CommandException(
                                ExitCode.CAS_FAILED,
                                text,
                                "neuroctl cache get prints the current object");
                case 429, 502, 503, 504 -> CommandException.tryLater(text, "try again in a moment");
                default ->
                        CommandException.failed(
                                text + " (" + edge + ", status " + status + ")",
                                "docs/reference/http.md describes the responses of an edge");
            };
        }
    }
}
