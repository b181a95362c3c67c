package io.neurocache.edge.client.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.http.ResponseCheck;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.OriginRules;
import io.neurocache.edge.model.config.OriginRules.Http2;
import io.neurocache.edge.model.config.OriginSite;
import io.neurocache.edge.testing.ClientOptions;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Http2Frames;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests origins that violate HTTP/2 or abuse it to attack the node. */
@Tag("long")
class Http2HostileOriginIT {
    private static final int NO_ERROR = 0;
    private static final int REFUSED_STREAM = 7;
    private static final int CANCEL = 8;
    private static final int ENHANCE_YOUR_CALM = 11;
    private static final String[] OK = {":status", "200"};

    private OriginRig rig = pingingAfter(Duration.ofMinutes(1));

    /**
     * Returns a rig that pings a silent origin after the given time, and waits equally long for a
     * reply.
     */
    private static OriginRig pingingAfter(Duration silence) {
        return OriginRig.with(
                ClientOptions.with(
                        OriginOptions.defaults(),
                        new OriginOptions.Health(
                                Duration.ofMillis(1),
                                Duration.ofMillis(1),
                                Duration.ofMinutes(1),
                                Duration.ofMinutes(1),
                                silence)));
    }

    @AfterEach
    void releasesAllBuffers() {
        rig.close();
    }

    /** What an origin does after the preface and the head of the first request. */
    interface Act {
        void to(Http2Frames client, int stream) throws IOException;
    }

    private static FakeOrigin origin(Act act) {
        return FakeOrigin.start(with -> {
            Http2Frames client = Http2Frames.accept(with.socket());
            client.send(Http2Frames.SETTINGS, 0, 0, new byte[0]);
            while (true) {
                act.to(client, client.await(Http2Frames.HEADERS).stream());
            }
        });
    }

    private static OriginGroup group(FakeOrigin origin, Duration timeout) {
        return new OriginGroup(
                List.of(origin.address()),
                TestTimeouts.NEVER,
                timeout,
                "",
                OriginRig.rules(OriginRules.Balance.LEAST_REQUESTS, Http2.ON),
                OriginSite.NONE);
    }

    private RecordedCall get(FakeOrigin origin) {
        return rig.send(group(origin, TestTimeouts.NEVER), OriginRig.get("/")).await();
    }

    /** Creates an origin that responds to each request with a status and nothing else. */
    private static FakeOrigin responding(String status) {
        int endHeadersAndStream = 5;
        return origin((client, stream) ->
                client.send(
                        Http2Frames.HEADERS,
                        endHeadersAndStream,
                        stream,
                        Http2Frames.block(":status", status)));
    }

    @Test
    void aClientGetsOnlyOneOfTwoResponses() {
        try (FakeOrigin first = responding("503");
                FakeOrigin second = responding("204")) {
            Duration minute = Duration.ofMinutes(1);
            List<OriginAddress> both = List.of(first.address(), second.address());
            OriginRules rules = OriginRig.rules(OriginRules.Balance.FIRST, Http2.ON);
            var group = new OriginGroup(both, minute, minute, "", rules, OriginSite.NONE);
            // The first request may fail over if it takes too long. RecordedCall itself checks the
            // order of the callbacks.
            OriginRig.await(
                    "the second response",
                    () -> rig.send(group, OriginRig.get("/")).await().status() == 204);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Http2Frames.RST_STREAM, Http2Frames.GOAWAY})
    void doesNotResendARequestThatIsRefusedDuringItsResponse(int frameType) {
        Act refusesLate =
                (client, stream) -> {
                    client.headers(stream, false, OK).data(stream, false, "x");
                    if (frameType == Http2Frames.GOAWAY) {
                        client.send(frameType, 0, 0, goAway(0));
                    } else {
                        client.send(frameType, 0, stream, number(REFUSED_STREAM));
                    }
                };
        try (FakeOrigin first = origin(refusesLate);
                FakeOrigin second = responding("204")) {
            Duration never = TestTimeouts.NEVER;
            List<OriginAddress> both = List.of(first.address(), second.address());
            OriginRules rules = OriginRig.rules(OriginRules.Balance.FIRST, Http2.ON);
            var group = new OriginGroup(both, never, never, "", rules, OriginSite.NONE);

            RecordedCall call = rig.send(group, OriginRig.request("POST", "/")).await();

            assertEquals(Kind.TRUNCATED, call.kind());
            assertEquals(0, second.connections());
        }
    }

    /** Node.js rejects all new streams on a connection that has 10 MB of unsent responses. */
    @Test
    void anOverloadedConnectionIsReplaced() {
        Act overloaded =
                (client, stream) -> {
                    client.headers(stream, true, OK);
                    while (true) {
                        int next = client.await(Http2Frames.HEADERS).stream();
                        client.send(Http2Frames.RST_STREAM, 0, next, number(ENHANCE_YOUR_CALM));
                    }
                };
        try (FakeOrigin origin = origin(overloaded)) {
            assertEquals(200, get(origin).status());
            rig.send(group(origin, TestTimeouts.NEVER), OriginRig.request("POST", "/")).await();

            assertEquals(200, get(origin).status());
        }
    }

    @Test
    void anOversizedHeaderDoesNotCountAgainstTheOrigin() {
        Act closes =
                (_, _) -> {
                    throw new IOException("the header is too large");
                };
        try (FakeOrigin origin = origin(closes)) {
            var large = OriginRig.request("POST", "/", "Cookie", "a".repeat(9_000));

            RecordedCall call = rig.send(group(origin, TestTimeouts.NEVER), large).await();

            assertEquals(Kind.CLOSED, call.kind());
            assertThat(rig.pool().stats(origin.address()).outage()).isNull();
            assertThat(rig.pool().stats(origin.address()).errors()).isZero();
        }
    }

    /** When nginx receives an oversized header, it refuses the requests that follow that one. */
    @Test
    void aRefusedRequestDoesNotMarkTheOriginAsDown() {
        try (FakeOrigin origin =
                origin((client, _) -> client.send(Http2Frames.GOAWAY, 0, 0, goAway(0)))) {
            assertEquals(Kind.CLOSED, get(origin).kind());

            assertThat(rig.pool().isFailing(group(origin, TestTimeouts.NEVER))).isFalse();
        }
    }

    @Test
    void detectsTheRecoveryOfAGrpcServerThatSpeaksOnlyHttp2() {
        try (FakeOrigin origin = responding("200")) {
            OriginGroup group = OriginRig.group(origin.address());
            var call = OriginRig.request("POST", "/", "Content-Type", "application/grpc");
            assertEquals(200, rig.send(group, call).await().status());
            OriginServer server = rig.server(group, origin.address());
            server.failed("connection refused", false, rig.loop().ticker().nanoTime());

            rig.loop().execute(() -> rig.pool().maintain(rig.loop(), server.origin));

            OriginRig.await("the end of the outage", () -> server.outage() == null);
        }
    }

    private static byte[] number(int value) {
        return java.nio.ByteBuffer.allocate(4).putInt(value).array();
    }

    private static byte[] goAway(int lastStream) {
        return java.nio.ByteBuffer.allocate(8).putInt(lastStream).putInt(NO_ERROR).array();
    }

    private static void forever(Act act, Http2Frames client) throws IOException {
        while (true) {
            act.to(client, 0);
        }
    }

    private static String[] fields(int count) {
        String[] fields = new String[2 + 2 * count];
        for (int i = 0; i <= count; i++) {
            fields[2 * i] = i == 0 ? ":status" : "x-" + i;
            fields[2 * i + 1] = i == 0 ? "200" : "y";
        }
        return fields;
    }

    static Stream<Arguments> violations() {
        return Stream.of(
                bad(
                        Kind.CLOSED,
                        "SETTINGS without end",
                        (client, stream) ->
                                forever(
                                        (to, _) -> to.send(Http2Frames.SETTINGS, 0, 0, new byte[0]),
                                        client)),
                bad(
                        Kind.CLOSED,
                        "PING without end",
                        (client, stream) ->
                                forever(
                                        (to, _) -> to.send(Http2Frames.PING, 0, 0, new byte[8]),
                                        client)),
                bad(
                        Kind.MALFORMED,
                        "a large head",
                        (client, stream) -> {
                            byte[] part = Http2Frames.block("x", "y".repeat(16_000));
                            client.send(Http2Frames.HEADERS, 0, stream, Http2Frames.block(OK));
                            int last = ResponseCheck.MAX_HEAD_BYTES / 16_000;
                            for (int i = 0; i <= last; i++) {
                                client.send(
                                        Http2Frames.CONTINUATION, i == last ? 4 : 0, stream, part);
                            }
                        }),
                bad(
                        Kind.MALFORMED,
                        "many fields",
                        (client, stream) -> client.headers(stream, true, fields(300))),
                bad(
                        Kind.MALFORMED,
                        "interim responses without end",
                        (client, stream) ->
                                forever(
                                        (to, _) -> to.headers(stream, false, ":status", "103"),
                                        client)),
                bad(
                        Kind.MALFORMED,
                        "no status",
                        (client, stream) -> client.headers(stream, true, "x", "y")),
                bad(
                        Kind.MALFORMED,
                        "101",
                        (client, stream) -> client.headers(stream, false, ":status", "101")),
                bad(
                        Kind.MALFORMED,
                        "a body before the head",
                        (client, stream) -> client.data(stream, true, "x")),
                bad(
                        Kind.MALFORMED,
                        "more than its length",
                        (client, stream) ->
                                client.headers(
                                                stream,
                                                false,
                                                ":status",
                                                "200",
                                                "content-length",
                                                "1")
                                        .data(stream, true, "xy")),
                bad(
                        Kind.MALFORMED,
                        "an unknown stream",
                        (client, stream) -> client.headers(stream + 2, true, OK)),
                bad(
                        Kind.CLOSED,
                        "a reset before the head",
                        (client, stream) ->
                                client.send(Http2Frames.RST_STREAM, 0, stream, number(CANCEL))),
                bad(
                        Kind.CLOSED,
                        "refused for ever",
                        (client, stream) ->
                                client.send(
                                        Http2Frames.RST_STREAM, 0, stream, number(REFUSED_STREAM))),
                bad(
                        Kind.CLOSED,
                        "shuts down for ever",
                        (client, stream) -> client.send(Http2Frames.GOAWAY, 0, 0, goAway(0))),
                bad(
                        Kind.TRUNCATED,
                        "a reset after the head",
                        (client, stream) ->
                                client.headers(stream, false, OK)
                                        .send(Http2Frames.RST_STREAM, 0, stream, number(CANCEL))),
                bad(
                        Kind.TRUNCATED,
                        "a reset without an error in the body",
                        (client, stream) ->
                                client.headers(stream, false, OK)
                                        .data(stream, false, "x")
                                        .send(Http2Frames.RST_STREAM, 0, stream, number(NO_ERROR))),
                bad(
                        Kind.TRUNCATED,
                        "the end of the connection in the body",
                        (client, stream) ->
                                client.headers(stream, false, OK).data(stream, false, "x").close()),
                bad(Kind.CLOSED, "the end of the connection", (client, stream) -> client.close()));
    }

    private static Arguments bad(Kind kind, String what, Act act) {
        return Arguments.of(kind, what, act);
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("violations")
    void violationsFailTheCall(Kind expected, String what, Act act) {
        try (FakeOrigin origin = origin(act)) {
            RecordedCall call = get(origin);
            assertEquals(expected, call.kind(), () -> what + ": " + call.failure());
            assertTrue(origin.connections() <= 2, () -> origin.connections() + " connections");
        }
    }

    /** Without TLS, the origin is configured to speak HTTP/2. */
    @Test
    void anOriginWithoutHttp2IsReported() {
        try (FakeOrigin origin =
                FakeOrigin.start(with -> {
                    with.send("HTTP/1.1 400 Bad Request\r\n\r\n");
                    with.awaitEnd();
                })) {
            RecordedCall call = get(origin);
            assertEquals(Kind.MALFORMED, call.kind());
            assertThat(call.failure().detail()).contains("HTTP/2");
        }
    }

    @Test
    void anOriginThatAcceptsNoBodyTimesOut() {
        rig.close();
        rig = pingingAfter(Duration.ofSeconds(1));
        try (FakeOrigin origin =
                FakeOrigin.start(with -> {
                    Http2Frames client = Http2Frames.accept(with.socket());
                    client.send(Http2Frames.SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
                    while (true) {
                        client.await(Http2Frames.PING);
                        client.send(Http2Frames.PING, 1, 0, new byte[8]);
                    }
                })) {
            OriginGroup group = group(origin, Duration.ofMillis(2500));
            RecordedCall call = rig.send(group, OriginRig.request("POST", "/"), 5);
            assertEquals(Kind.TIMEOUT, call.sendAll("12345").await().kind());
        }
    }

    @Test
    void aConnectionThatDoesNotAnswerPingIsClosed() {
        rig.close();
        rig = pingingAfter(Duration.ofMillis(200));
        try (FakeOrigin origin =
                FakeOrigin.start(with -> {
                    Http2Frames.accept(with.socket());
                    with.awaitEnd();
                })) {
            RecordedCall call = get(origin);
            assertEquals(Kind.CLOSED, call.kind());
            assertThat(call.failure().detail()).contains("PING");
        }
    }

    /**
     * GOAWAY identifies the last request that the origin has processed, so later requests can be
     * retried.
     */
    @Test
    void retriesUnprocessedRequests() {
        int[] count = {0};
        try (FakeOrigin origin =
                origin((client, stream) -> {
                    count[0]++;
                    if (count[0] == 1) {
                        client.send(Http2Frames.GOAWAY, 0, 0, goAway(0));
                    } else if (count[0] == 2) {
                        client.send(Http2Frames.GOAWAY, 0, 0, goAway(stream))
                                .headers(stream, true, OK);
                    } else {
                        client.headers(stream, true, OK);
                    }
                })) {
            OriginGroup group = group(origin, TestTimeouts.NEVER);
            RecordedCall post = rig.send(group, OriginRig.request("POST", "/"), 0).await();
            assertEquals(200, post.status(), post::toString);
            assertEquals(2, origin.connections());
            assertEquals(200, get(origin).status());
            assertEquals(200, get(origin).status());
            assertEquals(3, origin.connections());
        }
    }

    @Test
    void aSmallBodyIsSentAgain() {
        boolean[] refused = {false};
        try (FakeOrigin origin =
                origin((client, stream) -> {
                    String body = client.await(Http2Frames.DATA).text();
                    if (refused[0]) {
                        client.headers(stream, false, OK).data(stream, true, body);
                    } else {
                        refused[0] = true;
                        client.send(Http2Frames.RST_STREAM, 0, stream, number(REFUSED_STREAM));
                    }
                })) {
            OriginGroup group = group(origin, TestTimeouts.NEVER);
            RecordedCall call = rig.send(group, OriginRig.request("POST", "/"), 5);
            assertEquals("12345", call.sendAll("12345").await().text());
        }
    }

    /**
     * An origin may respond before it has received the whole request, and then decline the rest.
     */
    @Test
    void anEarlyResponseIsComplete() {
        try (FakeOrigin origin =
                origin((client, stream) ->
                        client.headers(stream, false, ":status", "103", "link", "</a>")
                                .headers(stream, false, OK)
                                .data(stream, true, "no")
                                .send(Http2Frames.RST_STREAM, 0, stream, number(NO_ERROR)))) {
            OriginGroup group = group(origin, TestTimeouts.NEVER);
            RecordedCall call = rig.send(group, OriginRig.request("POST", "/"), -1).await();
            assertEquals("no", call.text());
            assertEquals("</a>", call.interims().getFirst().fields().first("link"));
        }
    }

    /**
     * The reset fails the writes that are blocked by flow control, while the response is still
     * unread.
     */
    @Test
    void anEarlyResponseIsCompleteWhileBothDirectionsWait() {
        AtomicBoolean hasReadReset = new AtomicBoolean();
        try (FakeOrigin origin =
                origin((client, stream) -> {
                    client.await(Http2Frames.DATA);
                    client.headers(stream, false, OK)
                            .data(stream, false, "too ")
                            .data(stream, true, "large")
                            .send(Http2Frames.RST_STREAM, 0, stream, number(NO_ERROR))
                            .send(Http2Frames.PING, 0, 0, new byte[8])
                            .await(Http2Frames.PING);
                    hasReadReset.set(true);
                })) {
            OriginGroup group = group(origin, TestTimeouts.NEVER);
            RecordedCall call = rig.send(group, OriginRig.request("POST", "/"), -1);
            call.with(OriginCall::pause).sendAll("x".repeat(100_000));
            OriginRig.await("the reset", hasReadReset::get);
            assertEquals("too large", call.with(OriginCall::resume).await().text(), call::toString);
        }
    }
}
