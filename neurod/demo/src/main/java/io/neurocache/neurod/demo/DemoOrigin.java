package io.neurocache.neurod.demo;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.neurocache.base.Check;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A demo website to run behind NeuroCache. It serves pages with realistic caching headers, a large
 * file, and endpoints that deliberately respond slowly or fail. The {@code /stats} endpoint reports
 * how often each path was requested, so you can see how many requests the cache absorbed.
 *
 * <p>The server listens only on the loopback address and handles each request on a virtual thread.
 */
public final class DemoOrigin implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DemoOrigin.class);
    private static final String USAGE =
            "usage: DemoOrigin [--port PORT]   (default 0: any free port)";
    private static final int BACKLOG = 1_024;

    private final HttpServer server;
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("demo-", 0).factory());
    private final RequestCounts counts = new RequestCounts();
    private final Site site = new Site(counts);
    private final AtomicLong requests = new AtomicLong();

    private DemoOrigin(int port) throws IOException {
        InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
        server = HttpServer.create(new InetSocketAddress(loopback, port), BACKLOG);
    }

    /**
     * Starts a demo origin, which the caller must close.
     *
     * @param port the TCP port to bind on 127.0.0.1, or 0 to pick a free port
     * @throws IOException if the port cannot be bound or the site's files cannot be loaded
     */
    public static DemoOrigin start(int port) throws IOException {
        DemoOrigin origin = new DemoOrigin(port);
        origin.server.createContext("/", origin::handle);
        origin.server.setExecutor(origin.threads);
        origin.server.start();
        return origin;
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /** Stops immediately and aborts requests in progress. */
    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            // Opening the empty request body lets the server reuse the connection.
            exchange.getRequestBody();
            String method = exchange.getRequestMethod();
            DemoResponse demoResponse = site.respond(exchange);
            String target = exchange.getRequestURI().toString();
            if (!exchange.getRequestURI().getPath().equals("/stats")) {
                // The archive has so many files that they would crowd out all other counts.
                counts.add(
                        target.startsWith(Site.ARCHIVE) ? Site.ARCHIVE : target,
                        demoResponse.status());
                LOG.info("{} {} {}", method, "%.128s".formatted(target), demoResponse.status());
                // Number each response. The cache stores the Demo-Request header, so a client can
                // tell which origin response it was served.
                exchange.getResponseHeaders()
                        .set("Demo-Request", Long.toString(requests.incrementAndGet()));
            }
            demoResponse.send(exchange);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // The server is shutting down.
        }
    }

    /**
     * Starts a demo origin, prints its URL, and serves requests until the process is killed.
     *
     * @throws IOException if the site's files cannot be loaded
     */
    public static void main(String[] args) throws IOException {
        // Disable Nagle's algorithm, which would make small responses on a reused connection wait
        // for the client's delayed ACK.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        try {
            System.out.println("http://127.0.0.1:" + start(port(args)).port());
        } catch (IllegalArgumentException e) {
            System.err.println("demo origin: " + e.getMessage() + "\n" + USAGE);
            System.exit(2);
        } catch (BindException e) {
            System.err.println(
                    "demo origin: cannot listen on 127.0.0.1:"
                            + port(args)
                            + ": "
                            + e.getMessage());
            System.exit(1);
        }
    }

    static int port(String[] args) {
        if (args.length == 0) {
            return 0;
        }
        Check.argument(args.length == 2 && args[0].equals("--port"), "unknown argument " + args[0]);
        boolean isPort = args[1].matches("\\d{1,5}") && Integer.parseInt(args[1]) <= 65_535;
        Check.argument(isPort, "the port must be between 0 and 65535, not " + args[1]);
        return Integer.parseInt(args[1]);
    }
}
