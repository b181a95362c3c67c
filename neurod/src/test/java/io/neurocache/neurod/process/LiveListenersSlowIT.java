package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.testing.FreePorts;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that gains and loses a site with its own ports, none of which needs privileges. */
class LiveListenersSlowIT {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String SHOP = "www.example.com";
    private static final Duration BETWEEN_VISITS = Duration.ofMillis(10);

    @TempDir Path folder;
    private int local;
    private int http;
    private int https;

    @Test
    void aSecondSiteComesAndGoesWithoutDisturbingTheFirst() throws Exception {
        Pebble.assumeInstalled();
        local = FreePorts.next();
        http = FreePorts.next();
        https = FreePorts.next();
        try (FakeOrigin draft = FakeOrigin.start(FakeOrigin.ok("draft"));
                FakeOrigin shop = FakeOrigin.start(FakeOrigin.ok("shop"));
                Pebble pebble = new Pebble(folder.resolve("pebble"), http, https);
                NeurodProcess node =
                        NeurodProcess.start(
                                folder.resolve("data"),
                                draft.address().toString(),
                                "--listen",
                                "127.0.0.1:" + local,
                                "--file-dirs",
                                folder.resolve("pebble").toString(),
                                "--log-level",
                                "info")) {
            SSLContext trusting = pebble.trustingIssued();
            var stop = new Semaphore(0);
            var visitor = new FutureTask<>(() -> visitUntil(stop));
            Thread.startVirtualThread(visitor);
            try {
                apply(
                        node,
                        0,
                        """
                        listen: [{ http: "127.0.0.1:%d" }]
                        acme: { email: ops@example.com, directory: "%s", ca: "%s" }
                        sites:
                          "*": { origin: "%s", http: serve }
                          %s:
                            origin: "%s"
                            listen: [{ http: "127.0.0.1:%d" }, { https: "127.0.0.1:%d" }]
                        """
                                .formatted(
                                        local,
                                        pebble.directory(),
                                        pebble.authority(),
                                        draft.address(),
                                        SHOP,
                                        shop.address(),
                                        http,
                                        https));
                node.await(() -> servesShop(trusting), "the shop has a trusted certificate");
                assertSitesAreApart(trusting);

                apply(node, 1, new String(node.get("/admin/config?version=0").body(), UTF_8));
                assertThatThrownBy(() -> get(http, SHOP)).isInstanceOf(ConnectException.class);
                assertThatThrownBy(() -> get(https, SHOP)).isInstanceOf(ConnectException.class);
                new DatagramSocket(https, LOOPBACK).close();
                assertThat(get(local, SHOP)).endsWith("draft");
            } finally {
                stop.release();
            }
            assertThat(visitor.get(TestTimeouts.MILLIS, TimeUnit.MILLISECONDS)).isGreaterThan(1);
        }
    }

    private void assertSitesAreApart(SSLContext trusting) throws IOException {
        assertThat(get(http, SHOP)).contains("Location: https://" + SHOP + ":" + https + "/");
        assertThat(get(local, SHOP)).startsWith("HTTP/1.1 421");
        assertThat(get(http, "localhost")).startsWith("HTTP/1.1 421");
        assertThatThrownBy(() -> SitesIT.https(trusting, https, "draft.example.com", "/"))
                .isInstanceOf(SSLException.class)
                .hasMessageContaining("unrecognized_name");
    }

    /** Requests the first site again and again, and returns how often. Any failure ends it. */
    private int visitUntil(Semaphore stop) throws IOException, InterruptedException {
        int visits = 0;
        do {
            assertThat(get(local, "localhost")).startsWith("HTTP/1.1 200").endsWith("draft");
            visits++;
        } while (!stop.tryAcquire(BETWEEN_VISITS.toMillis(), TimeUnit.MILLISECONDS));
        return visits;
    }

    private boolean servesShop(SSLContext trusting) {
        try {
            return SitesIT.https(trusting, https, SHOP, "/").endsWith("shop");
        } catch (IOException _) {
            // The node presents a development certificate until the order is complete.
            return false;
        }
    }

    private static void apply(NeurodProcess node, int base, String text) throws Exception {
        try (HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response =
                    client.send(
                            node.request("/admin/config")
                                    .header("If-Match", "" + base)
                                    .PUT(BodyPublishers.ofString(text))
                                    .build(),
                            BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        }
    }

    private static String get(int port, String host) throws IOException {
        try (Socket socket = new Socket(LOOPBACK, port)) {
            socket.setSoTimeout(TestTimeouts.MILLIS);
            String head = "GET / HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }
}
