package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.neurocache.base.x509.CertificateIssuer;
import io.neurocache.base.x509.Der;
import io.neurocache.base.x509.Pem;
import io.neurocache.edge.testing.FakeOrigin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients that send hostile input, or stop in the middle of a request or response, do not affect
 * others.
 */
@Order(5)
@Tag("long")
class BadClientIT {
    private static final int SMALL_BUFFER = 16 << 10;
    private static final int READERS = 20;
    private static final byte[] BIG = Bytes.of(20, 20 << 20);

    @TempDir static Path folder;
    private static FakeOrigin origin;
    private static NeurodProcess node;

    @BeforeAll
    static void start() throws Exception {
        String head =
                "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: " + BIG.length;
        origin =
                FakeOrigin.start(
                        FakeOrigin.each((_, with) -> {
                            with.send(head + "\r\n\r\n");
                            with.send(BIG);
                        }));
        node =
                NeurodProcess.start(
                        folder.resolve("data"),
                        "--slab-size",
                        "128m",
                        "--origins",
                        NeurodProcess.origins(folder, origin.address()).toString(),
                        "--limit",
                        // This timeout also applies to the ordinary client, whose first request is
                        // slow.
                        "header-timeout=5s");
        assertArrayEquals(BIG, node.get("/warm-up").body());
    }

    @AfterAll
    static void stop() throws Exception {
        try (FakeOrigin _ = origin;
                NeurodProcess _ = node) {
            node.stop();
            assertEquals(List.of(), node.complaints());
        }
    }

    @AfterEach
    void assertNodeWorks() throws Exception {
        assertEquals(200, node.get("/health").statusCode());
        assertArrayEquals(BIG, node.get("/big").body());
    }

    /**
     * An empty extension is malformed, so the node would send an alert if it parsed the extension.
     */
    @ParameterizedTest
    // These are server_name, certificate_authorities and status_request.
    @ValueSource(strings = {"0000", "002f", "0005"})
    void theRaftPortIgnoresTlsExtensionsThatContainNames(String type) throws Exception {
        String hello =
                String.join(
                        "",
                        "1603030074010000700303", // The headers and legacy version.
                        "00".repeat(33), // The random value and an empty session ID.
                        "0002130101000045", // One cipher suite, then 69 bytes of extensions.
                        "002b0003020304", // TLS 1.3.
                        "000a00040002001d", // The group X25519.
                        "000d000400020403", // ECDSA signatures.
                        "003300260024001d0020" + "09".repeat(32), // The key share.
                        type + "0000");
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), node.raftPort())) {
            socket.getOutputStream().write(HexFormat.of().parseHex(hello));

            assertEquals(0x16, socket.getInputStream().read(), "expected a handshake record");
        }
    }

    /**
     * Handshakes use the same parser as files. This test uses a file because a Java client would
     * have to parse the certificate before it could send it.
     */
    @Test
    void aCertificateWithNestedAlgorithmsIsNotParsed() throws Exception {
        byte[] algorithm = Der.sequence();
        for (int i = 0; i < 60; i++) {
            algorithm = Der.sequence(Der.oid("1.2.840.10045.4.3"), algorithm);
        }
        byte[] der = Der.sequence(Der.sequence(), algorithm, Der.bitString(0, new byte[1]));
        Path ca = Files.writeString(folder.resolve("ca.pem"), Pem.encode("CERTIFICATE", der));
        String sites = "sites: [{hosts: a.test, origin: 'localhost:1', client-ca: '" + ca + "'}]";
        String file = Files.writeString(folder.resolve("nested.yaml"), sites).toString();

        try (var check = NeurodProcess.launch("--check-config", "--origins", file)) {
            assertEquals(2, check.exitCode());
            assertTrue(check.log().contains("nested too deeply"), check.log());
        }
    }

    /** The second lookup would not reach the resolver if the first failure had been cached. */
    @Test
    void hostsInCertificatesAreNeitherResolvedNorCachedAsUnknown() throws Exception {
        try (var target =
                NeurodProcess.start(
                        folder.resolve("lookups"), "--slab-size", "64m", "--log-level", "debug")) {
            for (int i = 0; i < 2; i++) {
                assertThrows(
                        IOException.class,
                        () -> connectAs("https://example.com./", target.raftPort()));
            }
            target.stop();

            String refusal = "refused a DNS lookup for a host in a certificate: example.com.";
            assertThat(target.log()).containsSubsequence(refusal, refusal);
        }
    }

    /** Presents a new self-signed certificate for the URI, and waits for the server's reaction. */
    private static void connectAs(String uri, int port) throws Exception {
        var issuer = new CertificateIssuer(new SecureRandom());
        var keys = issuer.newKeys();
        var valid = new CertificateIssuer.Validity(Instant.EPOCH, Instant.now());
        byte[] name = CertificateIssuer.name("client");
        byte[] uris = Der.sequence(Der.implicit(6, uri.getBytes(US_ASCII)));
        byte[] alternativeNames = Der.sequence(Der.oid("2.5.29.17"), Der.octetString(uris));
        var certificate =
                issuer.signed(
                        name,
                        name,
                        keys.getPublic(),
                        valid,
                        Der.sequence(alternativeNames),
                        keys.getPrivate());
        var tls =
                (JdkSslContext)
                        SslContextBuilder.forClient()
                                .sslProvider(SslProvider.JDK)
                                .keyManager(keys.getPrivate(), certificate)
                                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                                .build();
        try (var socket = tls.context().getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.getInputStream().readAllBytes();
        }
    }

    @Test
    void aStalledReaderOfAMissDoesNotDelayOthers() throws Exception {
        stopReading("/miss");
    }

    @Test
    void aStalledReaderOfAHitDoesNotDelayOthers() throws Exception {
        assertArrayEquals(BIG, node.get("/hit").body());
        stopReading("/hit");
    }

    private static void stopReading(String path) throws Exception {
        long before = node.metric("memory_anonymous_bytes");
        try (RawConnection client = new RawConnection(node.address(), SMALL_BUFFER)) {
            client.send("GET " + path + " HTTP/1.1", "Host: 127.0.0.1:" + node.port(), "");
            String head = client.readHead();
            assertThat(head).startsWith("HTTP/1.1 200");
            client.read(1000);
            assertArrayEquals(BIG, node.get(path).body(), "another client");
            long growth = node.metric("memory_anonymous_bytes") - before;
            System.out.printf(
                    "%s: a reader of 20 MB stopped: RssAnon %+d KB%n", path, growth >> 10);
            byte[] rest = client.read(BIG.length - 1000);
            assertArrayEquals(
                    Arrays.copyOfRange(BIG, 1000, BIG.length), rest, "the rest of the body");
        }
    }

    @Test
    void stalledReadersOfOneMissShareItsBytes() throws Exception {
        long before = node.metric("memory_anonymous_bytes");
        List<RawConnection> readers = new ArrayList<>();
        try {
            for (int i = 0; i < READERS; i++) {
                RawConnection reader = new RawConnection(node.address(), SMALL_BUFFER);
                readers.add(reader);
                reader.send("GET /rush HTTP/1.1", "Host: 127.0.0.1:" + node.port(), "");
            }
            for (RawConnection reader : readers) {
                reader.readHead();
            }
            assertArrayEquals(BIG, node.get("/rush").body());
            long growth = node.metric("memory_anonymous_bytes") - before;
            System.out.printf("%d readers stopped: RssAnon %+d KB%n", READERS, growth >> 10);
            assertTrue(growth < 2L * BIG.length, "each reader has its own copy");
        } finally {
            for (RawConnection reader : readers) {
                reader.close();
            }
        }
    }

    @Test
    void anIncompleteRequestTimesOut() throws Exception {
        try (RawConnection client = new RawConnection(node.address(), SMALL_BUFFER)) {
            client.send("GET /big HTTP/1.1", "Host: 127.0.0.1");
            String response = client.readToEnd();
            System.out.println("incomplete request: " + response.lines().toList());
            assertThat(response).startsWith("HTTP/1.1 408");
        }
    }

    @Test
    void anIncompleteUploadIsNotStored() throws Exception {
        try (RawConnection client = new RawConnection(node.address(), SMALL_BUFFER)) {
            client.send(
                    "PUT /cache/half HTTP/1.1",
                    "Host: 127.0.0.1:" + node.port(),
                    "Content-Length: 1000",
                    "",
                    "x".repeat(500));
        }
        int status =
                node.send("GET", "/cache/half", new byte[0], "Cache-Control", "only-if-cached")
                        .statusCode();
        assertEquals(504, status);
    }
}
