package io.neurocache.edge.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginStats;
import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests requests on a cached route whose responses cannot be shared between clients. */
@Tag("long")
class UnsharedRequestsTest {
    private static final String PAGE = "<li>an order</li>".repeat(500);
    private static final String PUBLIC = "Cache-Control: public, max-age=600";
    private static final String PRIVATE = "Cache-Control: private";

    @TempDir Path folder;
    private volatile String responseFields = PUBLIC;
    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((_, with) ->
                            with.send(
                                    "HTTP/1.1 200 OK\r\n"
                                            + responseFields
                                            + "\r\nContent-Type: text/html\r\nContent-Length: "
                                            + PAGE.length()
                                            + "\r\n\r\n"
                                            + PAGE)));
    private VirtualEdge rig;

    @BeforeEach
    void start() throws IOException {
        rig = VirtualEdge.start(folder, routes("127.0.0.1"));
    }

    @AfterEach
    void stop() throws IOException {
        rig.close();
        origin.close();
    }

    private Routes routes(String trusted) {
        Rule site =
                Rules.of(Glob.of("**"), List.of(origin.address())).with(RouteKey.COMPRESS, true);
        return new Routes(
                new HostMap<>(Map.of()), List.of(site), List.of(AddressRange.parse(trusted)));
    }

    private Conversation.Request arrived() {
        return origin.requests().getLast();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    /a                                          | Authorization: AWS4-HMAC-SHA256 Credential=a, Signature=0
                    /a                                          | Authorization: SharedKey account:c2ln
                    /a                                          | Signature: keyId="a",headers="host accept-encoding"
                    /a                                          | Signature-Input: a=("accept-encoding")
                    /a?X-Amz-SignedHeaders=accept-encoding;host | Accept: */*
                    """)
    void forwardsASignedRequestUnchanged(String target, String field) throws IOException {
        List<String> fields = List.of("Accept-Encoding: identity", field, "Expect: 100-continue");
        rig.ask(
                "GET",
                "S3.example:443",
                target,
                fields.get(0),
                fields.get(1),
                fields.get(2),
                "Content-Length: 0");
        assertEquals("S3.example:443", arrived().field("Host"));
        assertEquals(fields, arrived().fields().subList(1, 4));
        assertEquals("0", arrived().field("Content-Length"));
    }

    @Test
    void aSignatureDoesNotSelectAnotherVirtualHost() throws IOException {
        rig.ask("GET", "s3.example.:81", "/", "Authorization: AWS a:b");
        assertEquals("s3.example:81", arrived().field("Host"));
    }

    /** Chromium does not read the response until it has sent the whole request. */
    @ParameterizedTest
    @CsvSource({"not HTTP, ''", "HTTP/1.1 413 Too Large, ''", "HTTP/1.1 403 Forbidden, no"})
    void blockedRequestBodyContinuesAfterTheResponse(String status, String body)
            throws IOException {
        FakeOrigin.Script neverReads =
                with -> {
                    with.nextHead();
                    with.pause(Duration.ofSeconds(1));
                    with.send(status + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
                    with.pause(Duration.ofSeconds(2));
                };
        try (FakeOrigin rejecting = FakeOrigin.inMemory(neverReads)) {
            rig.edge().activate(EdgeRig.routes(rejecting.address()));
            Call call = rig.begin("POST", "/upload", "x".repeat(4 << 20));
            call.stopReading();
            assertFalse(call.isSent());

            rig.pass(Duration.ofSeconds(2));
            boolean isSent = call.isSent();
            call.disconnect();
            assertTrue(isSent);
        }
    }

    /**
     * At this point the client is no longer throttled or charged for memory, so queuing its data
     * would be unbounded.
     */
    @Test
    void doesNotQueueAnUnreadBodyAfterTheResponse() throws IOException {
        FakeOrigin.Script neverEnds =
                with -> {
                    Http2Frames edge = Http2Frames.accept(with.socket());
                    edge.send(Http2Frames.SETTINGS, 0, 0, new byte[0]);
                    int stream = edge.await(Http2Frames.HEADERS).stream();
                    with.pause(Duration.ofSeconds(1));
                    edge.headers(stream, false, ":status", "204");
                    with.awaitEnd();
                };
        try (FakeOrigin stalling = FakeOrigin.inMemory(neverEnds)) {
            Rule all = Rules.of(Glob.of("**"), List.of(stalling.address()));
            rig.edge()
                    .activate(new Routes(List.of(all.with(RouteKey.HTTP2, OriginRules.Http2.ON))));
            Call call = rig.begin("POST", "/upload", "x".repeat(4 << 20));
            call.stopReading();

            rig.pass(Duration.ofSeconds(2));
            long endedCalls = rig.originStats(stalling.address()).calls(OriginStats.Result.SUCCESS);
            call.disconnect();
            assertEquals(1, endedCalls);
        }
    }

    @Test
    void requestWithATokenKeepsAllHeaders() throws IOException {
        rig.get(
                "/a",
                "Authorization",
                "Bearer a",
                "Content-Type",
                "application/json",
                "api_key",
                "1");
        assertEquals("application/json", arrived().field("Content-Type"));
        assertEquals("1", arrived().field("api_key"));
    }

    @Test
    void proxyAuthenticatedResponsesAreNotShared() throws IOException {
        String[] alice = {
            "Remote-User",
            "alice",
            "Remote_User",
            "root",
            "X-Original-URL",
            "/admin",
            "CF-IPCountry",
            "DE"
        };
        for (int round = 1; round <= 2; round++) {
            rig.get("/a", alice);
            assertEquals("alice", arrived().field("Remote-User"));
            assertEquals("DE", arrived().field("CF-IPCountry"));
            assertNull(arrived().field("Remote_User"));
            assertNull(arrived().field("X-Original-URL"));
            rig.get("/a", "CF-IPCountry", "DE");
        }
        assertEquals(3, origin.requests().size());
        assertNull(origin.requests().get(1).field("CF-IPCountry"));
    }

    @Test
    void untrustedClientsCannotSetTheUser() throws IOException {
        rig.edge().activate(routes("192.0.2.1"));
        rig.send("POST", "/a", "", "Remote-User", "root");
        assertNull(arrived().field("Remote-User"));
        rig.get("/a");
        assertThat(EdgeRig.status(rig.get("/a", "Remote-User", "root"))).contains("hit");
    }

    @Test
    void rawBytesReachOnlyOriginsAndAreNotStored() throws IOException {
        String target = "/caf\u00c3\u00a9?\u00ff";
        rig.ask("GET", "shop.example", target);
        rig.ask("GET", "shop.example", target);
        assertEquals(
                List.of(target, target),
                origin.requests().stream().map(Conversation.Request::target).toList());
        assertThat(rig.ask("PURGE", "localhost", target)).startsWith("HTTP/1.1 400");
        assertThat(rig.ask("DELETE", "localhost", "/cache" + target)).startsWith("HTTP/1.1 400");
    }

    @Test
    void laterRequestsForAPrivatePagePassThrough() throws IOException {
        responseFields = PRIVATE;
        rig.get("/a", "Accept-Encoding", "zstd");
        assertEquals("gzip", arrived().field("Accept-Encoding"));
        String status = EdgeRig.status(rig.get("/a", "Accept-Encoding", "zstd"));
        assertEquals("zstd", arrived().field("Accept-Encoding"));
        assertThat(status).contains("detail=private");
        assertNull(arrived().field("Via"));
    }

    @Test
    void oneClientsPrivateResponsesDoNotPreventCaching() throws IOException {
        for (int round = 0; round < 2; round++) {
            responseFields = PRIVATE;
            rig.get("/a", "User-Agent", "bot");
            responseFields = PUBLIC;
            rig.get("/a");
        }
        assertThat(EdgeRig.status(rig.get("/a"))).contains("hit");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | Cookie: a=1,Sec-Fetch-Site: same-origin       | ETag: W/"a"
                    true  | Cookie: a=1,Sec-Fetch-Site: none              | Vary: Cookie
                    true  | Cookie: a=1,User-Agent: curl                  | A: b
                    true  | Cookie: _ga=1,Sec-Fetch-Site: cross-site      | A: b
                    false | Cookie: a=1,Sec-Fetch-Site: cross-site        | A: b
                    false | Cookie: a=1,Sec-Fetch-Site: same-site         | A: b
                    false | Cookie: a=1,User-Agent: Mozilla/5.0           | A: b
                    false | Remote-User: a,Sec-Fetch-Site: cross-site     | A: b
                    false | Cache-Control: no-transform                   | A: b
                    false | A: b                                          | Cache-Control: no-transform
                    false | A: b                                          | ETag: "a"
                    false | A: b                                          | Content-Digest: a
                    false | A: b                                          | Content-Type: text/event-stream
                    """)
    void privateResponsesAreCompressedWhereThatIsSafe(
            boolean isCompressed, String request, String response) throws IOException {
        responseFields = PRIVATE + "\r\n" + response;
        String[] fields =
                (request + ",Accept-Encoding: gzip,X-Forwarded-Proto: https").split(",|: ", -1);
        HttpResponse<byte[]> got = rig.begin("GET", "/a", "", fields).bytes();
        byte[] body = got.body();
        assertEquals(isCompressed, got.headers().firstValue("Content-Encoding").isPresent());
        if (isCompressed) {
            assertThat(body.length).isLessThan(PAGE.length() / 10);
            assertThat(got.headers().firstValue("Vary").orElseThrow()).contains("Accept-Encoding");
            body = new GZIPInputStream(new ByteArrayInputStream(body)).readAllBytes();
        }
        assertEquals(PAGE, new String(body, ISO_8859_1));
    }
}
