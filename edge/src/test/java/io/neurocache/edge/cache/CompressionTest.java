package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests compressed copies of stored responses, as clients see them. */
class CompressionTest {
    private static final String BROWSER = "gzip, deflate, br, zstd";
    private static final String SCRIPT = script(5000);

    @TempDir Path folder;

    static {
        Brotli4jLoader.ensureAvailability();
    }

    private static String script(int lines) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < lines; i++) {
            text.append("function f").append(i * 7919L % 10_007).append("(a) { return a; }\n");
        }
        return text.toString();
    }

    private static FakeOrigin.Script answering(String body, String... fields) {
        String lines = String.join("\r\n", fields) + (fields.length == 0 ? "" : "\r\n");
        String head = "Cache-Control: max-age=600\r\nETag: \"v1\"\r\n" + lines;
        return FakeOrigin.each((request, with) -> {
            if (request.field("If-None-Match") != null) {
                with.send("HTTP/1.1 304 Not Modified\r\nX-Validated: yes\r\n" + head + "\r\n");
            } else {
                with.send(
                        "HTTP/1.1 200 OK\r\nContent-Length: "
                                + body.length()
                                + "\r\n"
                                + head
                                + "\r\n"
                                + body);
            }
        });
    }

    private VirtualEdge start(FakeOrigin origin) throws IOException {
        return start(origin, StorePolicy.Sharing.SAFE);
    }

    private VirtualEdge start(FakeOrigin origin, StorePolicy.Sharing sharing) throws IOException {
        Rule site =
                Rules.of(Glob.of("**"), List.of(origin.address()))
                        .with(RouteKey.COMPRESS, true)
                        .with(RouteKey.SHARING, sharing);
        return VirtualEdge.start(folder, new Routes(List.of(site)));
    }

    private static HttpResponse<byte[]> send(
            VirtualEdge rig, String method, String path, String... fields) {
        try {
            return rig.begin(method, path, "", fields).bytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static HttpResponse<byte[]> get(VirtualEdge rig, String path, String accepted) {
        return accepted.isEmpty()
                ? send(rig, "GET", path)
                : send(rig, "GET", path, "Accept-Encoding", accepted);
    }

    private static String field(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    /** Requests a page until the response is compressed. */
    private static HttpResponse<byte[]> compressed(VirtualEdge rig, String path) {
        get(rig, path, BROWSER);
        rig.passUntil(
                () -> field(get(rig, path, BROWSER), "Content-Encoding").equals("br"),
                () -> "never compressed");
        return get(rig, path, BROWSER);
    }

    private static String decoded(HttpResponse<byte[]> response) throws IOException {
        ByteArrayInputStream body = new ByteArrayInputStream(response.body());
        byte[] bytes =
                switch (field(response, "Content-Encoding")) {
                    case "br" -> new BrotliInputStream(body).readAllBytes();
                    case "gzip" -> new GZIPInputStream(body).readAllBytes();
                    default -> response.body();
                };
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @CsvSource({"Cookie, session=1, ''", "Cookie, _ga=1, br", "Accept, session=1, br"})
    void doesNotCompressSessionPagesCrossSite(String vary, String cookie, String coding)
            throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                answering(SCRIPT, "Content-Type: text/html", "Vary: " + vary));
                VirtualEdge rig = start(origin, StorePolicy.Sharing.AS_STATED)) {
            UnaryOperator<String> codingFrom =
                    site ->
                            field(
                                    send(
                                            rig,
                                            "GET",
                                            "/a",
                                            "Accept-Encoding",
                                            BROWSER,
                                            "Cookie",
                                            cookie,
                                            "Sec-Fetch-Site",
                                            site),
                                    "Content-Encoding");
            assertEquals(coding.isEmpty() ? "" : "gzip", codingFrom.apply("cross-site"));
            rig.passUntil(
                    () -> codingFrom.apply("same-origin").equals("br"), () -> "never compressed");
            assertEquals(coding, codingFrom.apply("cross-site"));
        }
    }

    @Test
    void aStoredResponseIsCompressedOnceForAllClients() throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                answering(
                                        SCRIPT,
                                        "Content-Type: text/javascript; charset=utf-8",
                                        "Repr-Digest: sha-256=:AA==:"));
                VirtualEdge rig = start(origin)) {
            HttpResponse<byte[]> first = get(rig, "/a.js", BROWSER);
            assertEquals("gzip", field(first, "Content-Encoding"));
            assertEquals("", field(first, "Repr-Digest"));
            assertEquals("Accept-Encoding", field(first, "Vary"));
            assertEquals("W/\"v1~gzip\"", field(first, "ETag"));

            HttpResponse<byte[]> brotli = compressed(rig, "/a.js");
            assertEquals(SCRIPT, decoded(brotli));
            assertEquals("\"v1~br\"", field(brotli, "ETag"));
            assertEquals("Accept-Encoding", field(brotli, "Vary"));
            assertEquals("", field(brotli, "Repr-Digest"));
            assertEquals(brotli.body().length + "", field(brotli, "Content-Length"));
            assertThat(brotli.body().length).isLessThan(SCRIPT.length() / 4);
            assertThat(field(brotli, "Cache-Status")).contains("hit");

            HttpResponse<byte[]> gzip = get(rig, "/a.js", "gzip");
            assertEquals(SCRIPT, decoded(gzip));
            assertEquals("\"v1~gzip\"", field(gzip, "ETag"));

            HttpResponse<byte[]> plain = get(rig, "/a.js", "");
            assertEquals(SCRIPT, decoded(plain));
            assertEquals("\"v1\"", field(plain, "ETag"));
            assertEquals("sha-256=:AA==:", field(plain, "Repr-Digest"));
            assertEquals(1, origin.requests().size());

            HttpResponse<byte[]> head = send(rig, "HEAD", "/a.js", "Accept-Encoding", BROWSER);
            for (String name : List.of("Content-Length", "Content-Encoding", "ETag", "Vary")) {
                assertEquals(field(brotli, name), field(head, name));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'br;q=0.5, gzip', gzip",
        "'br;q=0, gzip;q=0.1', gzip",
        "'gzip;q=0.5, identity', ''",
        "'identity, br', br",
        "'deflate, zstd', ''",
        "'*;q=0', ''",
        "'*', br",
    })
    void honorsAcceptEncodingWeights(String accepted, String coding) throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(answering(SCRIPT, "Content-Type: application/json"));
                VirtualEdge rig = start(origin)) {
            compressed(rig, "/");
            HttpResponse<byte[]> response = get(rig, "/", accepted);
            assertEquals(coding, field(response, "Content-Encoding"));
            assertEquals(SCRIPT, decoded(response));
        }
    }

    @Test
    void clientsCanRevalidateTheirEncoding() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(answering(SCRIPT, "Content-Type: text/css"));
                VirtualEdge rig = start(origin)) {
            compressed(rig, "/");
            for (String tag : List.of("\"v1\"", "\"v1~br\"", "\"v1~gzip\"")) {
                HttpResponse<byte[]> response =
                        send(
                                rig,
                                "GET",
                                "/",
                                "Accept-Encoding",
                                BROWSER,
                                "If-None-Match",
                                "\"x\", " + tag);
                assertEquals(304, response.statusCode());
                assertEquals(tag, field(response, "ETag"));
                assertEquals("Accept-Encoding", field(response, "Vary"));
            }
            HttpResponse<byte[]> other =
                    send(rig, "GET", "/", "Accept-Encoding", BROWSER, "If-None-Match", "\"v0~br\"");
            assertEquals(200, other.statusCode());
            assertEquals("br", field(other, "Content-Encoding"));
        }
    }

    @Test
    void rangesApplyOnlyToTheUncompressedBody() throws Exception {
        String modified = "Last-Modified: Mon, 01 Jan 2024 00:00:00 GMT";
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                answering(SCRIPT, "Content-Type: text/plain", modified));
                VirtualEdge rig = start(origin)) {
            compressed(rig, "/");
            HttpResponse<byte[]> part = range(rig, "If-Range", "\"v1\"");
            assertEquals(206, part.statusCode());
            assertEquals("", field(part, "Content-Encoding"));
            assertEquals(SCRIPT.substring(5, 10), decoded(part));
            assertEquals(200, range(rig, "If-Range", "\"v1~br\"").statusCode());
            assertEquals(200, range(rig, "If-Range", "Mon, 01 Jan 2024 00:00:00 GMT").statusCode());
        }
    }

    private static HttpResponse<byte[]> range(VirtualEdge rig, String name, String value) {
        return send(rig, "GET", "/", "Accept-Encoding", BROWSER, "Range", "bytes=5-9", name, value);
    }

    /** An encoded response is only for clients that accept it, even if the origin omits Vary. */
    @ParameterizedTest
    @CsvSource({
        "Content-Type: image/png, ''",
        "Content-Type: text/html|Cache-Control: no-transform, ''",
        "Content-Type: text/html|Content-Encoding: br, Accept-Encoding",
        "X-No-Type: 1, ''",
    })
    void leavesOtherResponsesUnchanged(String lines, String vary) throws Exception {
        String fields = lines.replace("|", "\r\n");
        try (FakeOrigin origin = FakeOrigin.inMemory(answering(SCRIPT, fields));
                VirtualEdge rig = start(origin)) {
            HttpResponse<byte[]> first = get(rig, "/", BROWSER);
            get(rig, "/other", BROWSER);
            HttpResponse<byte[]> later = get(rig, "/", BROWSER);
            assertArrayEquals(first.body(), later.body());
            assertEquals("\"v1\"", field(later, "ETag"));
            assertEquals(vary, field(later, "Vary"));
            assertEquals(0, rig.edge().counters().compressed.sum());
        }
    }

    @Test
    void copiesAreRefreshedAndPurgedWithTheirOriginal() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(answering(SCRIPT, "Content-Type: text/html"));
                VirtualEdge rig = start(origin)) {
            compressed(rig, "/");
            String key = "http://127.0.0.1:" + rig.port() + "/";
            rig.send("POST", "/purge", "{\"keys\":[\"" + key + "\"],\"soft\":true}");
            HttpResponse<byte[]> validated = get(rig, "/", BROWSER);
            assertEquals("br", field(validated, "Content-Encoding"));
            assertEquals("yes", field(validated, "X-Validated"));
            assertEquals(SCRIPT, decoded(validated));
            assertEquals("br", field(get(rig, "/", BROWSER), "Content-Encoding"));
            int before = origin.requests().size();

            rig.send("POST", "/purge", "{\"keys\":[\"" + key + "\"]}");
            assertEquals("gzip", field(get(rig, "/", BROWSER), "Content-Encoding"));
            assertEquals(before + 1, origin.requests().size());
        }
    }

    @Test
    void uncompressedResponseServesAllClientsDespiteVary() throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                answering(
                                        SCRIPT,
                                        "Content-Type: text/html",
                                        "Vary: Accept-Encoding"));
                VirtualEdge rig = start(origin)) {
            for (String accepted :
                    List.of(BROWSER, "gzip, deflate, br", "gzip, deflate", "gzip", "br", "*", "")) {
                assertEquals(SCRIPT, decoded(get(rig, "/", accepted)));
            }
            assertEquals(1, origin.requests().size());
        }
    }

    @Test
    void originReceivesItsOriginalEtags() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(answering(SCRIPT, "Content-Type: text/html"));
                VirtualEdge rig = start(origin)) {
            send(rig, "DELETE", "/", "If-Match", "\"v1~br\", W/\"v2~gzip\", W/\"a~b\"");
            Conversation.Request received = origin.requests().getFirst();
            assertEquals("\"v1\", \"v2\", W/\"a~b\"", received.field("If-Match"));
        }
    }

    /** Returns text compressed with gzip, with one char for each byte. */
    private static String gzipped(String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.ISO_8859_1));
        }
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    /** Returns an origin that uses gzip if the request asks for exactly that. */
    private static FakeOrigin negotiating(String text, String cacheControl) throws IOException {
        String encoded = gzipped(text);
        return FakeOrigin.inMemory(
                FakeOrigin.each((request, with) -> {
                    boolean isGzip = "gzip".equals(request.field("Accept-Encoding"));
                    String body = isGzip ? encoded : text;
                    with.send(
                            "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nETag: \"v1\"\r\n"
                                    + "Vary: Accept-Encoding\r\nContent-MD5: AA==\r\n"
                                    + (isGzip ? "Content-Encoding: gzip\r\n" : "")
                                    + "Cache-Control: %s\r\nContent-Length: %d\r\n\r\n"
                                            .formatted(cacheControl, body.length())
                                    + body);
                }));
    }

    @ParameterizedTest
    @CsvSource({"max-age=600, 1", "'max-age=600, no-transform', 1", "no-store, 5"})
    void allClientsAreServedFromOneEncoding(String cacheControl, int fetches) throws Exception {
        try (FakeOrigin origin = negotiating(SCRIPT, cacheControl);
                VirtualEdge rig = start(origin)) {
            for (String accepted : List.of("", "gzip", "identity", "zstd")) {
                HttpResponse<byte[]> response = get(rig, "/", accepted);
                assertEquals(
                        accepted.equals("gzip") ? "gzip" : "", field(response, "Content-Encoding"));
                assertEquals(SCRIPT, decoded(response));
            }
            assertEquals(SCRIPT, decoded(get(rig, "/", BROWSER)));
            assertEquals("gzip", origin.requests().getFirst().field("Accept-Encoding"));
            assertEquals(fetches, origin.requests().size());
        }
    }

    @Test
    void aDecodedResponseMakesNoClaimsAboutTheEncodedBytes() throws Exception {
        try (FakeOrigin origin = negotiating(SCRIPT, "max-age=600");
                VirtualEdge rig = start(origin)) {
            var responses =
                    List.of(
                            send(rig, "GET", "/"),
                            send(rig, "HEAD", "/"),
                            send(rig, "GET", "/", "If-None-Match", "W/\"v1\""));
            assertThat(responses)
                    .extracting(HttpResponse::statusCode)
                    .containsExactly(200, 200, 304);
            for (HttpResponse<byte[]> response : responses) {
                assertEquals("W/\"v1\"", field(response, "ETag"));
                assertEquals("Accept-Encoding", field(response, "Vary"));
                for (String name : List.of("Content-Length", "Content-Encoding", "Content-MD5")) {
                    assertEquals("", field(response, name), name);
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"/", "/a.css"})
    void rangesOfClientsWithoutGzipComeFromAnUnencodedCopy(String path) throws Exception {
        try (FakeOrigin origin = negotiating(SCRIPT, "max-age=600");
                VirtualEdge rig = start(origin)) {
            for (int round = 0; round < 2; round++) {
                assertEquals("gzip", field(get(rig, path, "gzip"), "Content-Encoding"));
                assertEquals(
                        SCRIPT.substring(5, 10),
                        decoded(send(rig, "GET", path, "Range", "bytes=5-9")));
                assertEquals("\"v1\"", field(get(rig, path, "gzip;q=0"), "ETag"));
            }
            assertEquals(2, origin.requests().size());
        }
    }

    @Test
    void anArchiveIsNotDecoded() throws Exception {
        String archive = gzipped(SCRIPT);
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                answering(
                                        archive,
                                        "Content-Type: application/x-tar",
                                        "Content-Encoding: gzip"));
                VirtualEdge rig = start(origin)) {
            assertEquals(archive.length(), get(rig, "/a.tar.gz", "").body().length);
        }
    }

    @ParameterizedTest
    @CsvSource({"public, ''", "private, ''", "public, XXXX", "private, XXXX"})
    void damagedGzipAbortsTheDecodedResponse(String directive, String end) throws Exception {
        String whole = gzipped(SCRIPT);
        String damaged = whole.substring(0, whole.length() - 4) + end;
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                answering(
                                        damaged,
                                        "Cache-Control: " + directive,
                                        "Content-Encoding: gzip"));
                VirtualEdge rig = start(origin)) {
            assertThrows(UncheckedIOException.class, () -> get(rig, "/", ""));
        }
    }

    @ParameterizedTest
    @CsvSource({"max-age=600", "no-store"})
    void decodesOnlyAsFastAsTheClientReads(String cacheControl) throws Exception {
        int length = 8 << 20;
        String body = gzipped("0".repeat(length));
        String head =
                "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nCache-Control: "
                        + cacheControl
                        + "\r\nContent-Length: "
                        + body.length()
                        + "\r\n\r\n";
        var isStalled = new CountDownLatch(1);
        FakeOrigin.Script script =
                FakeOrigin.each((_, with) -> {
                    with.await(isStalled);
                    with.send(head + body);
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = start(origin)) {
            Call stalled = rig.begin("/stalled");
            stalled.stopReading();
            isStalled.countDown();
            rig.pass(Duration.ofSeconds(1));
            assertThat(rig.chargedBytes()).isBetween(96L << 10, 1L << 20);
            stalled.disconnect();
            assertEquals(length, get(rig, "/", "").body().length);
        }
    }
}
