package io.neurocache.edge.cache.fill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.EdgeObservers;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the ways a fill can end. Closing each {@link VirtualEdge} checks that nothing has leaked.
 */
class FillEndTest {
    /** A response that is stale as soon as it is stored. */
    private static final String STALE =
            "HTTP/1.1 200 OK\r\nCache-Control: max-age=1\r\nAge: 9\r\nETag: \"first\"\r\n"
                    + "Content-Length: 3\r\n\r\nold";

    @TempDir Path folder;

    /** Sends a request, reads the start of the response and disconnects. */
    private static void disconnectEarly(VirtualEdge rig, String path) throws IOException {
        Call download = rig.begin(path);
        assertEquals("begin", download.read(5));
        download.disconnect();
    }

    @Test
    void passThroughDownloadEndsOnDisconnect() throws Exception {
        FakeOrigin.Script endless =
                FakeOrigin.each((request, with) -> {
                    with.send("HTTP/1.1 200 OK\r\nCache-Control: private\r\n");
                    with.send("Content-Length: 1000000000\r\n\r\nbegin");
                    with.awaitEnd();
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(endless);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (int i = 0; i < 20; i++) {
                disconnectEarly(rig, "/private/" + i);
            }
            assertEquals(0, origin.openConnections());
        }
    }

    @Test
    void aHeadForAStaleObjectSkipsTheBody() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    if (request.field("If-None-Match") == null) {
                        with.send(STALE);
                    } else {
                        with.send("HTTP/1.1 200 OK\r\nCache-Control: no-store\r\n");
                        with.send("Content-Length: 1000000000\r\n\r\nbegin");
                        with.awaitEnd();
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertEquals("old", rig.get("/a").body());
            for (int i = 0; i < 5; i++) {
                assertEquals(200, rig.send("HEAD", "/a", "").statusCode());
            }
        }
    }

    @Test
    void aWrongNotModifiedCausesAFullFetch() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(
                                request.field("If-None-Match") == null
                                        ? STALE
                                        : "HTTP/1.1 304 Not Modified\r\nETag: \"other\"\r\n\r\n"));
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (int i = 0; i < 3; i++) {
                assertEquals("old", rig.get("/a").body());
            }
            assertEquals(4, origin.requests().size());
        }
    }

    @Test
    void aWeakTagIsConfirmedByItsStrongForm() throws Exception {
        FakeOrigin.Script likeNginx =
                FakeOrigin.each((request, with) ->
                        with.send(
                                request.field("If-None-Match") == null
                                        ? STALE.replace("ETag: ", "ETag: W/")
                                        : "HTTP/1.1 304 Not Modified\r\nETag: \"first\"\r\n"
                                                + "Cache-Control: max-age=60\r\n\r\n"));
        try (FakeOrigin origin = FakeOrigin.inMemory(likeNginx);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (int i = 0; i < 4; i++) {
                assertEquals("W/\"first\"", rig.get("/a").headers().firstValue("ETag").orElse(""));
            }
            assertEquals(2, origin.requests().size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-age=60", "private"})
    void digestMismatchAbortsTheBody(String caching) throws Exception {
        String digestOfZeros = "sha-256=:" + "A".repeat(43) + "=:";
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    with.send("HTTP/1.1 200 OK\r\nCache-Control: " + caching + "\r\n");
                    with.send("Repr-Digest: " + digestOfZeros + "\r\n");
                    with.send("Content-Length: 7\r\n\r\ndamaged");
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertThrows(IOException.class, () -> rig.get("/a"));
        }
    }

    /** Each interim response restarts the route's response-timeout. */
    @Test
    void anOriginThatSendsOnlyInterimResponsesTimesOut() throws Exception {

        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    for (int i = 0; i < 8; i++) {
                        with.pause(Duration.ofMillis(400));
                        with.send("HTTP/1.1 102 Processing\r\n\r\n");
                    }
                    with.send("HTTP/1.1 204 No Content\r\n\r\n");
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig =
                        VirtualEdge.start(folder, withTimeout(origin, Duration.ofMillis(600)))) {
            assertEquals(504, rig.get("/a").statusCode());
        }
    }

    @Test
    void aTimeoutDoesNotLogTheSecretInItsUrl() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    for (int i = 0; i < 8; i++) {
                        with.pause(Duration.ofMillis(400));
                        with.send("HTTP/1.1 102 Processing\r\n\r\n");
                    }
                });
        StringBuilder logged = new StringBuilder();
        var observers =
                new EdgeObservers(
                        Unobserved.CACHE,
                        Unobserved.EVICTIONS,
                        _ -> {},
                        response -> logged.append(response.upstream()));
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig =
                        VirtualEdge.startObserved(
                                folder, withTimeout(origin, Duration.ofMillis(600)), observers)) {
            assertEquals(504, rig.get("/reset?token=abc").statusCode());
            assertEquals("http://127.0.0.1:8080/reset?token=REDACTED", logged.toString());
        }
    }

    private static Routes withTimeout(FakeOrigin origin, Duration timeout) {
        Rule usual = Rules.of(Glob.of("**"), List.of(origin.address()));
        return new Routes(
                List.of(
                        usual.with(RouteKey.CONNECT_TIMEOUT, timeout)
                                .with(RouteKey.RESPONSE_TIMEOUT, timeout)));
    }

    @Test
    void anEventStreamIsNotShared() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    with.send("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n");
                    with.send("Cache-Control: max-age=60\r\nTransfer-Encoding: chunked\r\n\r\n");
                    with.send("9\r\ndata: 1\n\n\r\n");
                    with.awaitEnd();
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (int reader = 1; reader <= 3; reader++) {
                Call events = rig.begin("/events");
                assertEquals("data: 1\n\n", events.read(9));
                events.disconnect();
                assertEquals(reader, origin.requests().size());
            }
            assertEquals(0, origin.openConnections());
        }
    }

    @Test
    void aJoinedRequestKeepsTheStoredResponseItFound() throws Exception {
        CountDownLatch bothWait = new CountDownLatch(1);
        AtomicInteger requests = new AtomicInteger();
        FakeOrigin.Script script =
                with -> {
                    var request = with.next();
                    if (request != null && requests.incrementAndGet() == 1) {
                        with.send(STALE);
                    } else if (request != null) {
                        with.await(bothWait);
                        with.reset();
                    }
                };
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                EdgeRig.routes(origin.address()),
                                edge -> new FakeCluster(edge::apply))) {
            rig.get("/a");
            // Without a lease, the node may have missed a purge, so it must not serve the stored
            // response on an error.
            rig.cluster().loseLease(Long.MAX_VALUE);
            var first = rig.begin("/a");
            assertEquals(2, origin.requests().size());
            rig.cluster().regainLease();
            var second = rig.begin("/a");
            assertEquals(1, rig.edge().counters().collapsed.sum());
            bothWait.countDown();

            assertEquals(502, first.get().statusCode());
            assertEquals("old", second.get().body());
        }
    }
}
