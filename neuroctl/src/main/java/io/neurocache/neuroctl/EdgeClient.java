package io.neurocache.neuroctl;

import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.protocol.Reply;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * An HTTP/1.1 client for requests to an edge, one after another on a connection of its own. The
 * body of a response must be read before the next request. Loading the JDK's HTTP client would take
 * longer than a request. Confined to one thread.
 */
final class EdgeClient implements AutoCloseable {
    /** Limit for a line of the response head; edges send no longer ones. */
    private static final int MAX_LINE_BYTES = 64 << 10;

    private static final String HTTPS = "https://";
    private static final int MAX_LINES = 200;
    private static final int PROBE_MILLIS = 500;
    private static final int MAX_ERROR_BYTES = 1000;
    private static final int MAX_TEXT_BYTES = 64 << 20;
    private static final int BUFFER_BYTES = 64 << 10;

    private final Endpoint edge;
    private final String host;
    private final String token;
    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;

    private EdgeClient(Endpoint edge, String host, String token, Socket socket) throws IOException {
        this.edge = edge;
        this.host = host;
        this.token = token;
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream());
        this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    /**
     * A response.
     *
     * @param fields by lower-case name; if a name occurs more than once, the last one
     * @param body must be read before the client is closed
     */
    record Response(int status, Map<String, String> fields, InputStream body) {}

    /** Connects to the named edge, or else to the first member's edge that accepts. */
    static EdgeClient connect(String named, Io io) throws IOException {
        return connect(named, CacheName.of(""), io);
    }

    /**
     * Connects to get an object.
     *
     * @param object if it is a page, requests go to its host, over TLS if its URL has https
     */
    static EdgeClient connect(String named, CacheName object, Io io) throws IOException {
        int timeoutMillis = (int) Math.min(Integer.MAX_VALUE, io.config().timeout().toMillis());
        List<String> tried = new ArrayList<>();
        for (String address : named.isEmpty() ? memberEdges(io) : List.of(named)) {
            try {
                return open(address, object, timeoutMillis, io);
            } catch (CommandException e) {
                throw e;
            } catch (IOException e) {
                tried.add(address + ": " + e.getMessage());
            }
        }
        throw new CommandException(
                ExitCode.TRY_LATER,
                tried.isEmpty()
                        ? "the members have no edge addresses"
                        : "cannot connect to an edge (" + String.join("; ", tried) + ")",
                "use --edge HOST:PORT to select one");
    }

    /**
     * Connects to one edge.
     *
     * @param address HOST:PORT, after {@code https://} if the connection is to be encrypted
     * @param timeoutMillis for each wait
     */
    static EdgeClient open(String address, CacheName object, int timeoutMillis, Io io)
            throws IOException {
        boolean isSecure = object.scheme().equals("https") || address.startsWith(HTTPS);
        Endpoint edge;
        try {
            edge =
                    Endpoint.parse(
                            address.startsWith(HTTPS)
                                    ? address.substring(HTTPS.length())
                                    : address);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()), "--edge takes HOST:PORT");
        }
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(edge.host(), edge.port()), timeoutMillis);
            socket.setSoTimeout(timeoutMillis);
            boolean isLocal = socket.getInetAddress().equals(socket.getLocalAddress());
            String host = object.isPage() ? object.host() : edge.toString();
            return new EdgeClient(
                    edge,
                    host,
                    object.isPage() ? "" : io.settings().token(isLocal),
                    isSecure ? EdgeTls.secure(socket, host) : socket);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static List<String> memberEdges(Io io) throws IOException {
        return io.client().members().stream()
                .map(Reply.Member::edge)
                .filter(edge -> !edge.isEmpty())
                .toList();
    }

    /**
     * Returns whether an address speaks HTTP, to explain why it does not speak to a Raft client.
     */
    static boolean isHttp(String address) {
        try (Socket socket = new Socket()) {
            Endpoint edge = Endpoint.parse(address);
            socket.connect(new InetSocketAddress(edge.host(), edge.port()), PROBE_MILLIS);
            socket.setSoTimeout(PROBE_MILLIS);
            String request = "GET /health/live HTTP/1.1\r\nHost: " + edge + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            byte[] start = socket.getInputStream().readNBytes(5);
            return new String(start, StandardCharsets.ISO_8859_1).equals("HTTP/");
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    /** Returns the address, as in {@code --edge}. */
    String address() {
        return edge.toString();
    }

    /** Changes how long to wait for the next bytes. */
    void setTimeout(int millis) throws IOException {
        socket.setSoTimeout(millis);
    }

    /** Returns the lines at a path of the node, which may be sent without an end. */
    BufferedReader lines(String path) throws IOException {
        Response response = get(path);
        if (response.status() != 200) {
            throw failure(response);
        }
        return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    }

    /** Returns the text at a path of the node, whatever the status of the response. */
    String anyText(String path) throws IOException {
        return new String(get(path).body().readNBytes(MAX_TEXT_BYTES), StandardCharsets.UTF_8);
    }

    /** Returns the text at a path of the node. */
    String text(String path, int maxBytes) throws IOException {
        Response response = get(path);
        if (response.status() != 200) {
            throw failure(response);
        }
        return new String(response.body().readNBytes(maxBytes), StandardCharsets.UTF_8);
    }

    /** Sends a GET request. */
    Response get(String path) throws IOException {
        head("GET", path, Map.of());
        return readResponse();
    }

    /** Sends a POST request without a body. */
    Response post(String path) throws IOException {
        return post(path, "");
    }

    /** Sends a POST request. */
    Response post(String path, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return send("POST", path, Map.of(), new ByteArrayInputStream(bytes));
    }

    /**
     * Sends a PUT request.
     *
     * @param fields header fields of the request
     */
    Response put(String path, Map<String, String> fields, InputStream body) throws IOException {
        return send("PUT", path, fields, body);
    }

    private Response send(String method, String path, Map<String, String> fields, InputStream body)
            throws IOException {
        Map<String, String> all = new TreeMap<>(fields);
        // Chunked, as the length of stdin is unknown.
        all.put("Transfer-Encoding", "chunked");
        head(method, path, all);
        byte[] chunk = new byte[BUFFER_BYTES];
        try {
            for (int n = body.read(chunk); n >= 0; n = body.read(chunk)) {
                if (n > 0) {
                    ascii(Integer.toHexString(n) + "\r\n");
                    out.write(chunk, 0, n);
                    ascii("\r\n");
                }
            }
            ascii("0\r\n\r\n");
            out.flush();
        } catch (IOException e) {
            // The edge may reject a body early, for example as too large. Its response says more
            // than this error.
            if (in.available() == 0) {
                throw unreachable(e);
            }
        }
        return readResponse();
    }

    private void head(String method, String path, Map<String, String> fields) throws IOException {
        StringBuilder head = new StringBuilder();
        head.append(method).append(' ').append(path).append(" HTTP/1.1\r\n");
        head.append("Host: ").append(host).append("\r\n");
        if (!token.isEmpty()) {
            head.append("Authorization: Bearer ").append(token).append("\r\n");
        }
        fields.forEach(
                (name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
        ascii(head.append("\r\n").toString());
        out.flush();
    }

    private void ascii(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    private Response readResponse() throws IOException {
        try {
            String[] status = line().split(" ", 3);
            Map<String, String> fields = new TreeMap<>();
            for (int n = 0; ; n++) {
                String line = line();
                if (line.isEmpty()) {
                    break;
                }
                int colon = line.indexOf(':');
                if (colon < 1 || n == MAX_LINES) {
                    throw notHttp();
                }
                fields.put(
                        line.substring(0, colon).toLowerCase(Locale.ROOT),
                        line.substring(colon + 1).strip());
            }
            if (status.length < 2 || !status[0].equals("HTTP/1.1")) {
                throw notHttp();
            }
            return new Response(Integer.parseInt(status[1]), fields, body(fields));
        } catch (NumberFormatException | EOFException e) {
            throw notHttp();
        } catch (SocketTimeoutException e) {
            throw unreachable(e);
        }
    }

    private InputStream body(Map<String, String> fields) {
        String length = fields.get("content-length");
        if ("chunked".equals(fields.get("transfer-encoding"))) {
            return new EdgeBody(in, EdgeBody.CHUNKED);
        }
        return new EdgeBody(in, length == null ? EdgeBody.UNTIL_CLOSE : Long.parseLong(length));
    }

    private String line() throws IOException {
        return EdgeBody.line(in, MAX_LINE_BYTES);
    }

    private CommandException notHttp() {
        return new CommandException(
                ExitCode.FAILED,
                "the response is not from an edge (" + edge + ")",
                "use the HTTP port (8080 by default), not the Raft port (7000)");
    }

    private CommandException unreachable(IOException e) {
        return new CommandException(
                ExitCode.TRY_LATER,
                "no response from the edge (" + edge + ": " + e.getMessage() + ")",
                "the request may have been applied; check before you retry it");
    }

    /** Converts an unexpected response into an error with the edge's own message. */
    CommandException failure(Response response) throws IOException {
        String type = response.fields().getOrDefault("content-type", "");
        byte[] message = response.body().readNBytes(MAX_ERROR_BYTES);
        String text =
                type.startsWith("text/plain")
                        ? new String(message, StandardCharsets.UTF_8).strip()
                        : "the edge responded with " + response.status();
        return switch (response.status()) {
            case 400 ->
                    CommandException.usage(text, "docs/reference/http.md describes the requests");
            case 401, 403 ->
                    new CommandException(
                            ExitCode.UNAUTHORIZED,
                            "Unauthorized: " + text,
                            "name a file with a token in --token-file; neuroctl token create makes"
                                    + " one");
            case 404 ->
                    new CommandException(
                            ExitCode.NOT_FOUND,
                            "NotFound: " + text,
                            "neuroctl cache ls lists the cached objects");
            case 412 ->
                    new CommandException(
                            ExitCode.CAS_FAILED,
                            text,
                            "neuroctl cache get prints the current object");
            case 429, 502, 503, 504 ->
                    new CommandException(ExitCode.TRY_LATER, text, "try again in a moment");
            default ->
                    new CommandException(
                            ExitCode.FAILED,
                            text + " (" + edge + ", status " + response.status() + ")",
                            "docs/reference/http.md describes the responses of an edge");
        };
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
