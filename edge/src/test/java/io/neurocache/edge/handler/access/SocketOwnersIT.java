package io.neurocache.edge.handler.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.server.HttpServer;
import io.neurocache.edge.server.IoThreads;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.Http3Clients;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.edge.testing.TestOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lookup of owners with real sockets, whose user is always the node's own. */
class SocketOwnersIT {
    private static final Path PROCESS = Path.of("/proc/self");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path folder;

    /** The lookups' background work, which runs only when the test says so. */
    private final BlockingQueue<Runnable> background = new LinkedBlockingQueue<>();

    private final BlockingQueue<String> arrived = new LinkedBlockingQueue<>();
    private final BlockingQueue<SocketOwner> found = new LinkedBlockingQueue<>();

    private final IoThreads threads = IoThreads.start(IoThreads.Transport.BEST, 1);

    @AfterEach
    void stop() {
        threads.close();
    }

    private HttpServer start(Path process, int maxQueuedLookups) throws Exception {
        var owners = new SocketOwners(new SocketTables(process), background::add, maxQueuedLookups);
        var options = TestOptions.on(new HostPort("127.0.0.1", 0)).build();
        return HttpServer.start(
                options,
                threads,
                exchange -> {
                    owners.find(
                            exchange,
                            owner -> {
                                found.add(owner);
                                exchange.send(200, Fields.EMPTY.toBuilder(), new byte[0]);
                            });
                    arrived.add(exchange.request().target());
                });
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(next).as("the next event").isNotNull();
        return next;
    }

    /** Connects as Java programs do, through an IPv6 socket if the host has IPv6. */
    private static Socket connect(HttpServer server) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), server.address().getPort());
    }

    private void send(Socket client) throws Exception {
        client.getOutputStream().write("DELETE / HTTP/1.1\r\nHost: a\r\n\r\n".getBytes(ISO_8859_1));
        assertThat(next(arrived)).isEqualTo("/");
    }

    @Test
    void aConnectionIsLookedUpOnceAndNotOnItsEventLoop() throws Exception {
        try (HttpServer server = start(PROCESS, 1);
                Socket client = connect(server)) {
            send(client);
            assertThat(found).isEmpty();
            next(background).run();
            assertThat(next(found)).isEqualTo(SocketOwner.TRUSTED);

            send(client);
            assertThat(found).containsExactly(SocketOwner.TRUSTED);
            assertThat(background).isEmpty();
        }
    }

    @Test
    void oneReadingServesAllWaitingConnectionsUpToALimit() throws Exception {
        try (HttpServer server = start(PROCESS, 2);
                Socket mapped = connect(server);
                SocketChannel ipv4 = SocketChannel.open(StandardProtocolFamily.INET);
                Socket late = connect(server)) {
            ipv4.connect(server.address());
            send(mapped);
            send(ipv4.socket());
            send(late);
            assertThat(next(found)).isEqualTo(SocketOwner.BUSY);

            next(background).run();
            assertThat(next(found)).isEqualTo(SocketOwner.TRUSTED);
            assertThat(next(found)).isEqualTo(SocketOwner.TRUSTED);
            assertThat(background).isEmpty();

            send(late);
            next(background).run();
            assertThat(next(found)).isEqualTo(SocketOwner.TRUSTED);
        }
    }

    @Test
    void aSocketThatIsClosedAfterItsRequestIsNotTrusted() throws Exception {
        try (HttpServer server = start(PROCESS, 1)) {
            try (Socket client = connect(server)) {
                send(client);
            }
            next(background).run();
            assertThat(next(found)).isEqualTo(SocketOwner.CLOSED);
        }
    }

    @Test
    void noClientIsTrustedIfTheTablesCannotBeRead() throws Exception {
        try (HttpServer server = start(folder, 1);
                Socket client = connect(server)) {
            send(client);
            next(background).run();
            assertThat(next(found)).isEqualTo(SocketOwner.UNKNOWN);
        }
    }

    @Test
    void theNodesUserNeedsATokenOnlyOverHttp3() throws Exception {
        try (EdgeRig rig = EdgeRig.start(folder, Routes.NONE);
                HttpClient http2 =
                        HttpClient.newBuilder().sslContext(TestCertificates.trustAll()).build()) {
            URI uri = URI.create("https://127.0.0.1:" + rig.port() + "/cache/a");
            HttpRequest.Builder put =
                    HttpRequest.newBuilder(uri)
                            .timeout(TIMEOUT)
                            .PUT(HttpRequest.BodyPublishers.ofString("new"));
            var text = HttpResponse.BodyHandlers.ofString();
            assertThat(rig.send("PUT", "/cache/a", "old").statusCode()).isEqualTo(201);

            HttpResponse<String> replaced = http2.send(put.build(), text);
            assertThat(replaced.version()).isEqualTo(HttpClient.Version.HTTP_2);
            assertThat(replaced.statusCode()).isEqualTo(204);

            HttpClient http3 = Http3Clients.connected(uri.resolve("/health"));
            HttpRequest.Builder delete = HttpRequest.newBuilder(uri).timeout(TIMEOUT).DELETE();
            assertThat(http3.send(delete.build(), text).body()).contains("HTTP/1.1 or HTTP/2");
            assertThat(rig.get("/cache/a").body()).isEqualTo("new");
            delete.header("Authorization", "Bearer " + EdgeRig.TOKEN);
            assertThat(http3.send(delete.build(), text).statusCode()).isEqualTo(204);
        }
    }
}
