package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http3Clients;
import io.neurocache.edge.testing.TestCertificates;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that every protocol delivers the same bytes, for both misses and hits. */
class ProtocolsIT {
    private static final int PATTERN_BYTES = 64 * 1024;
    private static final long SLAB_BYTES = 1L << 30;

    @TempDir Path folder;

    /**
     * Serves N bytes for {@code /N}, in a repeating pattern whose length differs from all buffer
     * sizes.
     */
    private static FakeOrigin.Script sized() {
        return FakeOrigin.each((request, with) -> {
            long length = Long.parseLong(request.target().substring(1));
            with.send(
                    "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: "
                            + length
                            + "\r\n\r\n");
            for (long at = 0; at < length; at += PATTERN_BYTES) {
                with.send(pattern(at, (int) Math.min(PATTERN_BYTES, length - at)));
            }
        });
    }

    private static byte[] pattern(long at, int length) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
            long x = at + i;
            bytes[i] = (byte) (x ^ (x >>> 8) * 31 ^ (x >>> 16) * 131);
        }
        return bytes;
    }

    private static String expectedHash(long length) throws NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        for (long at = 0; at < length; at += PATTERN_BYTES) {
            digest.update(pattern(at, (int) Math.min(PATTERN_BYTES, length - at)));
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    static LongStream lengths() {
        return LongStream.of(0, 1, 1000, 64 << 10, (64 << 10) + 1, TestSize.of(3L, 20L) << 20);
    }

    @ParameterizedTest
    @MethodSource("lengths")
    void everyProtocolDeliversTheOriginsBytes(long length) throws Exception {
        String expected = expectedHash(length);
        try (FakeOrigin origin = FakeOrigin.start(sized());
                EdgeRig rig =
                        EdgeRig.start(
                                folder,
                                EdgeRig.routes(origin.address()),
                                Limits.DEFAULTS,
                                SLAB_BYTES)) {
            String plain = "http://127.0.0.1:" + rig.port() + "/" + length;
            String secure = "https://127.0.0.1:" + rig.port() + "/" + length;
            HttpClient tls =
                    HttpClient.newBuilder().sslContext(TestCertificates.trustAll()).build();
            // Request one of the node's own pages, so that no request reaches the origin.
            URI health = URI.create("https://127.0.0.1:" + rig.port() + "/health");
            HttpClient http3 = Http3Clients.connected(health);

            assertEquals(expected, hash(http3, secure, HttpClient.Version.HTTP_2), "h3, cold");
            assertEquals(expected, hash(rig.client(), plain, HttpClient.Version.HTTP_1_1), "h1");
            assertEquals(expected, hash(tls, secure, HttpClient.Version.HTTP_1_1), "h1 TLS");
            assertEquals(expected, hash(tls, secure, HttpClient.Version.HTTP_2), "h2 TLS");
            // The first connection may have been idle for too long.
            http3 = Http3Clients.connected(health);
            assertEquals(expected, hash(http3, secure, HttpClient.Version.HTTP_2), "h3, warm");
            // The origin gets one request for http and one for https, because they are cached
            // separately.
            assertEquals(2, origin.requests().size(), () -> String.valueOf(origin.requests()));
        }
    }

    @Test
    void aRequestLoopIsDetected() throws Exception {
        try (EdgeRig rig = EdgeRig.start(folder, Routes.NONE)) {
            rig.edge()
                    .replaceRoutes(
                            EdgeRig.routes(new OriginAddress(false, "127.0.0.1", rig.port(), "")));

            assertEquals(508, rig.get("/a").statusCode());
        }
    }

    @Test
    void httpAndHttpsAreCachedSeparately() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(
                                "https".equals(request.field("X-Forwarded-Proto"))
                                        ? "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\n"
                                                + "Content-Length: 8\r\n\r\nthe shop"
                                        : "HTTP/1.1 301 Moved\r\nCache-Control: max-age=600\r\n"
                                                + "Location: https://x/\r\n"
                                                + "Content-Length: 0\r\n\r\n"));
        try (FakeOrigin origin = FakeOrigin.start(script);
                EdgeRig rig = EdgeRig.start(folder, origin)) {
            String host = "127.0.0.1:" + rig.port();
            assertThat(rig.ask("GET", host, "/")).startsWith("HTTP/1.1 301");
            assertEquals("the shop", https(rig, "/"));
            assertThat(rig.ask("GET", host, "/", "X-Forwarded-Proto: https"))
                    .startsWith("HTTP/1.1 301");
            assertEquals("the shop", https(rig, "/"));
            assertEquals(2, origin.requests().size());
        }
    }

    private static String https(EdgeRig rig, String path) throws Exception {
        URI uri = URI.create("https://127.0.0.1:" + rig.port() + path);
        try (HttpClient client =
                HttpClient.newBuilder().sslContext(TestCertificates.trustAll()).build()) {
            HttpRequest request = HttpRequest.newBuilder(uri).build();
            return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }

    private static String hash(HttpClient client, String uri, HttpClient.Version version)
            throws IOException, InterruptedException, NoSuchAlgorithmException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(uri))
                        .version(version)
                        .timeout(Duration.ofSeconds(60))
                        .build();
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        HttpResponse<InputStream> response =
                client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        assertEquals(200, response.statusCode());
        try (InputStream body = response.body()) {
            byte[] buffer = new byte[PATTERN_BYTES];
            for (int n = body.read(buffer); n >= 0; n = body.read(buffer)) {
                digest.update(buffer, 0, n);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
