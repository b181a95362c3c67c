package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Await;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.TestCertificates;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A redeployed script is sent as a delta against the browser's cached version. */
class DictionaryIT {
    private static final String OLD = "/assets/app.3f2a1.js";
    private static final String NEW = "/assets/app.9b1c0.js";
    static final int MAX_BYTES_ON_THE_WIRE = 3_000;

    @TempDir Path folder;
    private FakeOrigin origin;
    private EdgeRig rig;
    private HttpClient client;

    /**
     * Returns a 300 KB script that compresses like a real one. A few lines differ between versions.
     */
    static String bundle(int version) {
        Random random = new Random(1);
        StringBuilder text = new StringBuilder("var bundleVersion = " + version + ";\n");
        for (int i = 0; text.length() < 300_000; i++) {
            int number = random.nextInt(1_000_000);
            text.append("function f").append(i).append("(e,t){return e.n").append(number);
            text.append(i % 1000 == 0 ? "+" + version : "").append("||t[").append(number * 7L);
            text.append("]}\n");
        }
        return text.toString();
    }

    private static String responseTo(String target) {
        return response("text/javascript", bundle(target.equals(OLD) ? 1 : 2));
    }

    static String response(String type, String body) {
        return "HTTP/1.1 200 OK\r\nCache-Control: max-age=31536000\r\nETag: \"1\"\r\nContent-Type: "
                + type
                + "\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    @BeforeEach
    void start() throws Exception {
        origin =
                FakeOrigin.start(
                        FakeOrigin.each(
                                (request, with) -> with.send(responseTo(request.target()))));
        Rule site =
                Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.COMPRESS, true);
        rig = EdgeRig.start(folder, new Routes(List.of(site)));
        client = HttpClient.newBuilder().sslContext(TestCertificates.trustAll()).build();
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        rig.close();
        origin.close();
    }

    private HttpResponse<byte[]> get(String path, String... fields) throws Exception {
        URI uri = URI.create("https://localhost:" + rig.port() + path);
        HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        if (fields.length > 0) {
            request.headers(fields);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    /** Requests both versions as other visitors do, and waits until they are compressed. */
    private void deploy(String before, String after) throws Exception {
        get(before);
        awaitCompressed(1);
        get(after);
        awaitCompressed(2);
    }

    private void awaitCompressed(int count) {
        Await.until(() -> rig.edge().counters().compressed.sum() == count, () -> "not compressed");
    }

    private static String field(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    private static String offer(byte[] dictionary) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(dictionary);
        return ":" + Base64.getEncoder().encodeToString(hash) + ":";
    }

    @Test
    void servesANewVersionAsADelta() throws Exception {
        deploy(OLD, NEW);
        HttpResponse<byte[]> old = get(OLD);
        assertEquals("match=\"/assets/app.*.js\"", field(old, "Use-As-Dictionary"));
        assertEquals("Accept-Encoding, Available-Dictionary", field(old, "Vary"));
        String[] fields = {
            "Accept-Encoding", "gzip, br, dcb",
            "Sec-Fetch-Site", "same-origin",
            "Available-Dictionary", offer(old.body())
        };
        HttpResponse<byte[]> delta = get(NEW, fields);

        assertEquals("dcb", field(delta, "Content-Encoding"));
        assertEquals("match=\"/assets/app.*.js\"", field(delta, "Use-As-Dictionary"));
        assertTrue(field(delta, "ETag").matches("\"1~dcb-[0-9a-f]{16}\""), field(delta, "ETag"));
        assertTrue(delta.body().length < MAX_BYTES_ON_THE_WIRE, delta.body().length + " bytes");
        assertEquals(bundle(2), decoded(delta.body(), old.body()));

        fields[5] = offer(new byte[0]);
        assertEquals("br", field(get(NEW, fields), "Content-Encoding"));
    }

    private static String decoded(byte[] delta, byte[] dictionary) throws Exception {
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(dictionary);
        assertArrayEquals(new byte[] {(byte) 0xff, 'D', 'C', 'B'}, Arrays.copyOf(delta, 4));
        assertArrayEquals(hash, Arrays.copyOfRange(delta, 4, 36));
        ByteArrayInputStream input = new ByteArrayInputStream(delta, 36, delta.length - 36);
        try (BrotliInputStream decoder = new BrotliInputStream(input)) {
            decoder.attachDictionary(
                    ByteBuffer.allocateDirect(dictionary.length).put(dictionary).flip());
            return new String(decoder.readAllBytes(), StandardCharsets.ISO_8859_1);
        }
    }

    @Test
    void purgedVersionIsNotUsedAsADictionary() throws Exception {
        byte[] old = get(OLD).body();
        awaitCompressed(1);
        rig.send("POST", "/purge", "{\"all\":true}");
        get(NEW);
        awaitCompressed(2);
        HttpResponse<byte[]> response =
                get(
                        NEW,
                        "Accept-Encoding",
                        "br, dcb",
                        "Sec-Fetch-Site",
                        "same-origin",
                        "Available-Dictionary",
                        offer(old));
        assertEquals("br", field(response, "Content-Encoding"));
    }
}
