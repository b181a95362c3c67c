package io.neurocache.edge.testing;

import io.neurocache.edge.http.address.OriginAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 origin on a loopback port that runs a script, even if it violates the protocol. Safe
 * from any thread.
 *
 * <pre>{@code
 * try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("hello"))) { … origin.address() … }
 * }</pre>
 *
 * <p>Each connection is served by a virtual thread of its own, which runs the script once. A script
 * that ends closes its connection; one that fails in any other way than by its socket or by being
 * interrupted fails {@link #close}.
 */
public final class FakeOrigin implements AutoCloseable {
    /** What to do with a connection. */
    @FunctionalInterface
    public interface Script {
        /** Serves one connection from its first byte to its end. */
        void serve(Conversation with) throws IOException, InterruptedException;
    }

    private static final int BACKLOG = 4096;
    private static final int MAX_REQUESTS = 100_000;

    /** The origins without a socket, by port. */
    private static final Map<Integer, FakeOrigin> IN_MEMORY = new ConcurrentHashMap<>();

    private static final AtomicInteger LAST_PORT_IN_MEMORY = new AtomicInteger();

    private final @Nullable ServerSocket server;
    private final int port;
    private final Script script;
    private final boolean tls;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger connections = new AtomicInteger();
    private final Deque<Conversation.Request> requests = new ArrayDeque<>();
    private final List<Throwable> mistakes = new CopyOnWriteArrayList<>();

    private FakeOrigin(@Nullable ServerSocket server, int port, Script script, boolean tls) {
        this.server = server;
        this.port = port;
        this.script = script;
        this.tls = tls;
    }

    /** Creates an origin that only a {@link VirtualEdge} can reach. */
    public static FakeOrigin inMemory(Script script) {
        return inMemoryAt(1024 + LAST_PORT_IN_MEMORY.incrementAndGet(), script);
    }

    /** Creates an origin in memory that takes over the port of a closed origin. */
    public static FakeOrigin inMemoryAt(int port, Script script) {
        FakeOrigin origin = new FakeOrigin(null, port, script, false);
        IN_MEMORY.put(port, origin);
        return origin;
    }

    /**
     * Passes a connection to the in-memory origin on the given port. Returns false if there is no
     * such origin.
     */
    static boolean connect(int port, Socket socket, VirtualTime time) {
        FakeOrigin origin = IN_MEMORY.get(port);
        if (origin != null) {
            origin.connections.incrementAndGet();
            origin.open.add(socket);
            time.start(() -> origin.serve(socket));
        }
        return origin != null;
    }

    /** Starts an origin on a free port of 127.0.0.1. */
    public static FakeOrigin start(Script script) {
        return startAt(0, script);
    }

    /** Starts an origin on the given port of 127.0.0.1, for example to replace a closed origin. */
    public static FakeOrigin startAt(int port, Script script) {
        try {
            return start(new ServerSocket(), port, script, false);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Starts another origin with the same port, on another address of the loopback network. */
    public FakeOrigin startBeside(String ip, Script other) throws IOException {
        ServerSocket socket = new ServerSocket(port, BACKLOG, InetAddress.ofLiteral(ip));
        FakeOrigin origin = new FakeOrigin(socket, port, other, false);
        Thread.ofVirtual().name("fake-origin").start(() -> origin.accept(socket));
        return origin;
    }

    /** Starts a TLS origin. The context's protocol name determines the highest TLS version. */
    public static FakeOrigin startTls(SSLContext context, Script script) {
        try {
            ServerSocket server = context.getServerSocketFactory().createServerSocket();
            if (server instanceof SSLServerSocket tls) {
                tls.setEnabledProtocols(context.getDefaultSSLParameters().getProtocols());
            }
            return start(server, 0, script, true);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns a script that responds to every request with 200 and this text. */
    public static Script ok(String body) {
        String head = "HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n";
        return each(
                (request, with) -> with.send(request.method().equals("HEAD") ? head : head + body));
    }

    /** Returns a script that reads each request with its body and responds to it. */
    public static Script each(Conversation.Answer answer) {
        return with -> {
            for (var request = with.next(); request != null; request = with.next()) {
                answer.to(request, with);
            }
        };
    }

    /** Returns a script that responds to every request with these bytes. */
    public static Script always(String latin1) {
        return each((request, with) -> with.send(latin1));
    }

    /** Returns a script that reads one request with its body, sends these bytes and closes. */
    public static Script once(String latin1) {
        return with -> {
            if (with.next() != null) {
                with.send(latin1);
            }
        };
    }

    /** Joins lines with CRLF. The last line gets no terminator, so that it can be a body. */
    public static String lines(String... lines) {
        return String.join("\r\n", lines);
    }

    private static FakeOrigin start(ServerSocket server, int port, Script script, boolean tls)
            throws IOException {
        server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), BACKLOG);
        FakeOrigin origin = new FakeOrigin(server, server.getLocalPort(), script, tls);
        Thread.ofVirtual().name("fake-origin").start(() -> origin.accept(server));
        return origin;
    }

    /** Returns the origin's address with the host {@code 127.0.0.1}. */
    public OriginAddress address() {
        return address("127.0.0.1");
    }

    /** Returns the origin's address with the given host name, which must resolve to loopback. */
    public OriginAddress address(String host) {
        return new OriginAddress(tls, host, port, "");
    }

    /** The connections accepted so far. */
    public int connections() {
        return connections.get();
    }

    /** The connections that are open now. */
    public int openConnections() {
        return open.size();
    }

    /**
     * Returns the last {@value #MAX_REQUESTS} requests that {@link Conversation#next} has read, in
     * order and with their bodies.
     */
    public List<Conversation.Request> requests() {
        synchronized (requests) {
            return List.copyOf(requests);
        }
    }

    private void record(Conversation.Request request) {
        synchronized (requests) {
            requests.addLast(request);
            if (requests.size() > MAX_REQUESTS) {
                requests.removeFirst();
            }
        }
    }

    /** Stops listening and ends all connections. */
    @Override
    public void close() {
        try {
            if (server == null) {
                IN_MEMORY.remove(port);
            } else {
                server.close();
            }
            for (Socket socket : open) {
                socket.close();
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        if (!mistakes.isEmpty()) {
            throw new AssertionError("a script failed", mistakes.getFirst());
        }
    }

    private void accept(ServerSocket server) {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                connections.incrementAndGet();
                open.add(socket);
                if (server.isClosed()) {
                    socket.close(); // close() may not have seen it
                    return;
                }
                Thread.ofVirtual().name("fake-origin-connection").start(() -> serve(socket));
            } catch (SocketException closed) {
                return;
            } catch (IOException failed) {
                mistakes.add(failed);
                return;
            }
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            script.serve(new Conversation(socket, this::record));
        } catch (IOException gone) {
            // The client has disconnected or the test has ended. Neither is an error in the origin.
            open.remove(socket);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | AssertionError mistake) {
            mistakes.add(mistake);
        } finally {
            open.remove(socket);
        }
    }
}
