package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests sites with their own listeners, from the point of view of visitors and operators. */
@Order(5)
@Tag("long")
class SitesIT {
    private static final Pattern BOUND =
            Pattern.compile("sites are served on (https://\\S+), (http://\\S+)");

    @TempDir Path folder;
    private int httpsPort;
    private int httpPort;

    @Test
    void separatesSitesFromBuiltInPages() throws Exception {
        String page =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 4\r\n\r\nshop";
        Path data = folder.resolve("data");
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(page));
                NeurodProcess node =
                        NeurodProcess.start(
                                data, "--origins", write("shop.example", origin).toString())) {
            node.await(() -> BOUND.matcher(node.log()).find(), "the sites are served");
            Matcher bound = BOUND.matcher(node.log());
            assertTrue(bound.find());
            httpsPort = URI.create(bound.group(1)).getPort();
            httpPort = URI.create(bound.group(2)).getPort();
            SSLContext trusting = trusting(data.resolve("tls/ca.pem"));

            assertThat(https(trusting, httpsPort, "shop.example", "/health")).endsWith("shop");
            assertEquals(200, node.get("/health").statusCode());
            String redirect = http("shop.example");
            assertThat(redirect).startsWith("HTTP/1.1 308 ");
            assertThat(redirect).contains("https://shop.example:" + httpsPort + "/");

            write("blog.example", origin);
            node.signal("HUP");
            node.await(() -> node.log().contains("active configuration"), "the reload");
            assertThat(https(trusting, httpsPort, "blog.example", "/")).endsWith("shop");
            assertThrows(SSLException.class, () -> https(trusting, httpsPort, "shop.example", "/"));
            node.stop();
            String log = Files.readString(data.resolve("access.log"));
            assertThat(log).contains("\"host\":\"shop.example\",\"uri\":\"/health\"");
            assertThat(log).contains("\"status\":308");
        }
    }

    @Test
    void purgeExplainAndStatUnderstandTheSameNames() throws Exception {
        String page = "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: 0\r\n\r\n";
        Path data = folder.resolve("data");
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(page));
                NeurodProcess node =
                        NeurodProcess.start(
                                data, "--origins", write("example.com", origin).toString())) {
            node.await(() -> BOUND.matcher(node.log()).find(), "the sites are served");
            int port =
                    URI.create(
                                    BOUND.matcher(node.log())
                                            .results()
                                            .findFirst()
                                            .orElseThrow()
                                            .group(1))
                            .getPort();
            SSLContext trusting = trusting(data.resolve("tls/ca.pem"));
            for (String start :
                    List.of("/img/", "img/", "example.com/img/", "https://example.com/img/")) {
                https(trusting, port, "example.com", "/img/a.jpg");
                // The head of a response reaches its client before the object is published.
                String stat = "/admin/object?key=" + start + "a.jpg";
                node.await(
                        () -> assertDoesNotThrow(() -> node.get(stat)).statusCode() == 200, stat);
                String explanation =
                        new String(
                                node.get("/admin/explain?url=" + start + "a.jpg").body(),
                                ISO_8859_1);
                assertThat(explanation).contains("\"stored\":{");

                String reply =
                        new String(
                                node.post("/purge", "{\"prefix\":\"" + start + "*\"}").body(),
                                ISO_8859_1);
                assertTrue(reply.strip().matches("\\{\"index\":\\d+}"), reply);
                String response = https(trusting, port, "example.com", "/img/a.jpg");
                assertThat(response).contains("fwd=uri-miss");
            }

            assertEquals(
                    400, node.post("/purge", "{\"prefix\":\"www.example.com/\"}").statusCode());
            assertEquals(400, node.get("/admin/explain?url=www.example.com/").statusCode());
            assertEquals(400, node.get("/admin/objects?prefix=www.example.com/").statusCode());
        }
    }

    @Test
    void archivesOperatorPurgesButNotVisitorPurges() throws Exception {
        String page = "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: 0\r\n\r\n";
        try (FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(page));
                NeurodProcess node =
                        NeurodProcess.start(
                                folder.resolve("data"),
                                "--origins",
                                NeurodProcess.origins(folder, origin.address()).toString())) {
            for (String path : List.of("/visited", "/purged")) {
                node.get(path);
                awaitText(node, "/admin/explain?url=" + node.uri(path), "\"stored\":{");
            }
            node.post("/visited", "");
            // The second PUT removes an object from this node, as an invalidation from another node
            // would.
            node.put("/cache/visited", new byte[1]);
            node.put("/cache/visited", new byte[2]);
            String keys = "{\"keys\":[\"" + node.uri("/purged") + "\"]}";
            String reply = new String(node.post("/purge", keys).body(), ISO_8859_1);
            assertThat(reply).contains("\"found\":true");
            awaitText(node, "/admin/events?kinds=purge", "purged");
            assertThat(text(node, "/admin/events?kinds=purge")).doesNotContain("visited");
        }
    }

    private static void awaitText(NeurodProcess node, String path, String part) {
        node.await(() -> text(node, path).contains(part), part);
    }

    private static String text(NeurodProcess node, String path) {
        return new String(assertDoesNotThrow(() -> node.get(path)).body(), ISO_8859_1);
    }

    /** The certificate is checked before the logging settings are known. */
    @Test
    void aSiteWithACertificateKeepsTheSettingsOfTheLog() throws Exception {
        Path data = folder.resolve("data");
        try (NeurodProcess node = NeurodProcess.start(data)) {
            node.stop();
        }
        Path origins =
                Files.writeString(
                        folder.resolve("origins.yaml"),
                        """
                        sites:
                          - hosts: localhost
                            origin: http://127.0.0.1:1
                            cert: data/tls/cert.pem
                            key: data/tls/key.pem
                        listen:
                          - https: 127.0.0.1:0
                        """);
        try (NeurodProcess node = NeurodProcess.start(data, "--origins", origins.toString())) {
            assertThat(node.log()).contains(" n1 Daemon ready ");
        }
    }

    private Path write(String host, FakeOrigin origin) throws IOException {
        return Files.writeString(
                folder.resolve("origins.yaml"),
                """
                sites:
                  %s: %s
                listen:
                  - http: 127.0.0.1:0
                  - https: 127.0.0.1:0
                """
                        .formatted(host, origin.address()));
    }

    /** Returns a context that trusts the authorities of a file and no others. */
    static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            trusted.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory managers =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        managers.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        return context;
    }

    /** Requests a page like a browser: with the server name, whose certificate is checked. */
    static String https(SSLContext trusting, int port, String host, String path)
            throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                SSLSocket tls =
                        (SSLSocket)
                                trusting.getSocketFactory()
                                        .createSocket(socket, host, port, true)) {
            SSLParameters parameters = tls.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            tls.setSSLParameters(parameters);
            return get(tls, host, path);
        }
    }

    private String http(String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), httpPort)) {
            return get(socket, host, "/");
        }
    }

    private static String get(Socket socket, String host, String path) throws IOException {
        socket.setSoTimeout(TestTimeouts.MILLIS);
        String head =
                "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
        socket.getOutputStream().write(head.getBytes(ISO_8859_1));
        return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
    }
}
