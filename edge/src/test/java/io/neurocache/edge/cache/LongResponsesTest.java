package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests responses that intentionally take longer than the response timeout. */
class LongResponsesTest {
    /** A pause that is longer than the default response timeout of 30 seconds. */
    private static final Duration PAUSE = Duration.ofSeconds(45);

    @TempDir Path folder;

    private static Rule routeTo(FakeOrigin origin) {
        return Rules.of(Glob.of("**"), List.of(origin.address()));
    }

    private VirtualEdge rig(Rule route) throws IOException {
        return VirtualEdge.start(folder, new Routes(List.of(route)));
    }

    private static void poll(Conversation.Request request, Conversation with) throws IOException {
        with.pause(PAUSE);
        with.send("HTTP/1.1 200 OK\r\nCache-Control: no-store\r\nContent-Length: 4\r\n\r\nnews");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST"})
    void longPollIsNeitherAbortedNorRetried(String method) throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(LongResponsesTest::poll));
                VirtualEdge rig = rig(routeTo(origin))) {
            HttpResponse<String> response = rig.send(method, "/poll?t=1", "");
            assertEquals(200, response.statusCode());
            assertEquals("news", response.body());
            // The second request checks whether the silent origin is hung.
            assertEquals(
                    List.of(method, "HEAD"),
                    origin.requests().stream().map(Conversation.Request::method).toList());
        }
    }

    @Test
    void onlyARequestThatStartedAFetchWaitsTenMinutes() throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(FakeOrigin.each((_, with) -> with.awaitEnd()));
                VirtualEdge rig = rig(routeTo(origin))) {
            var start = rig.now();
            Call first = rig.begin("/report");
            Call second = rig.begin("/report");
            Call third = rig.begin("/report");

            assertEquals(504, third.get().statusCode());
            assertEquals(1, Duration.between(start, rig.now()).toMinutes());
            assertEquals(504, first.get().statusCode());
            assertEquals(10, Duration.between(start, rig.now()).toMinutes());
            assertEquals(504, second.get().statusCode());
        }
    }

    @Test
    void slowFetchBecomesPrivateToItsFirstClient() throws Exception {
        CountDownLatch finish = new CountDownLatch(1);
        AtomicInteger runs = new AtomicInteger();
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    if (request.method().equals("HEAD")) {
                        with.send("HTTP/1.1 204 No Content\r\n\r\n");
                        return;
                    }
                    int run = runs.incrementAndGet();
                    if (run == 1) {
                        with.await(finish);
                    }
                    with.send("HTTP/1.1 200 OK\r\nCache-Control: private\r\n");
                    with.send("Content-Length: 1\r\n\r\n" + run);
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = rig(routeTo(origin))) {
            var first = rig.begin("/report");
            assertEquals(1, runs.get());

            assertEquals("2", rig.get("/report").body());
            finish.countDown();
            assertEquals("1", first.get().body());
            assertEquals(2, runs.get());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "POST"})
    void honorsAConfiguredTimeout(String method) throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(LongResponsesTest::poll));
                VirtualEdge rig =
                        rig(
                                routeTo(origin)
                                        .with(RouteKey.RESPONSE_TIMEOUT, Duration.ofSeconds(30)))) {
            assertEquals(504, rig.send(method, "/poll?t=1", "").statusCode());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"text/event-stream", "*/*"})
    void eventsArriveImmediatelyAndMayPause(String accept) throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    with.send("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n");
                    with.send("Transfer-Encoding: chunked\r\n\r\n9\r\ndata: 1\n\n\r\n");
                    with.pause(PAUSE);
                    with.send("9\r\ndata: 2\n\n\r\n");
                    with.awaitEnd();
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = rig(routeTo(origin))) {
            Call events = rig.begin("GET", "/events", "", "Accept", accept);
            assertEquals("data: 1\n\ndata: 2\n\n", events.read(18));
            events.disconnect();
        }
    }
}
