package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.neurocache.edge.http.address.OriginAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An origin with versioned objects. {@code /group/name} returns the version number, fresh for an
 * hour and tagged {@code tag-group-name} and {@code tag-group}. Its validator does not change with
 * the version, and every validation gets a 304. This class is thread-safe.
 */
final class VersionedOrigin implements AutoCloseable {
    /** The prefix of the keys whose bodies are padding, for filling a cache. */
    static final String LARGE = "giant/";

    private static final int LARGE_BYTES = 256 << 10;

    private final HttpServer server;
    private final Map<String, Integer> versions = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();
    private volatile boolean isDown;
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    /** Starts an origin on the loopback interface. */
    VersionedOrigin() throws IOException {
        this("127.0.0.1");
    }

    /** Starts an origin at an address of this machine. */
    VersionedOrigin(String host) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(host), 0), 0);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.createContext("/", this::respond);
        server.start();
    }

    OriginAddress address() {
        return OriginAddress.parse(
                "http://"
                        + server.getAddress().getHostString()
                        + ":"
                        + server.getAddress().getPort());
    }

    /** Sets the version of an object. */
    void publish(String key, int version) {
        versions.put(key, version);
    }

    /** Sets whether the origin closes connections without responding. */
    void setDown(boolean down) {
        isDown = down;
    }

    /** Delays all responses until the given future completes. */
    void holdUntil(CompletableFuture<Void> open) {
        gate = open;
    }

    long requests() {
        return requests.get();
    }

    private void respond(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        gate.join();
        if (isDown) {
            exchange.close();
            return;
        }
        String key = exchange.getRequestURI().getPath().substring(1);
        byte[] body =
                key.startsWith(LARGE)
                        ? new byte[LARGE_BYTES]
                        : String.valueOf(versions.getOrDefault(key, 0)).getBytes(UTF_8);
        String tag = "tag-" + key.replace('/', '-');
        exchange.getResponseHeaders().add("Cache-Control", "max-age=3600");
        exchange.getResponseHeaders()
                .add("Cache-Tag", tag + ", " + tag.substring(0, tag.lastIndexOf('-')));
        exchange.getResponseHeaders().add("ETag", "\"constant\"");
        if (exchange.getRequestHeaders().containsKey("If-None-Match")) {
            exchange.sendResponseHeaders(304, -1);
            exchange.close();
            return;
        }
        exchange.sendResponseHeaders(200, body.length);
        try (OutputStream out = exchange.getResponseBody()) {
            out.write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
