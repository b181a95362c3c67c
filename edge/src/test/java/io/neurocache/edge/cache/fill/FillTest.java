package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests request collapsing, and fills that fail. */
class FillTest {
    private static final int CLIENTS = 1000;

    @TempDir Path folder;

    @Test
    @Tag("long")
    void aThousandRequestsForAColdObjectCauseOneFetch() throws Exception {
        String body = "x".repeat(10_000);
        CountDownLatch allWait = new CountDownLatch(1);
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    with.await(allWait);
                    with.send(
                            "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n"
                                    + "Content-Length: 10000\r\n\r\n"
                                    + body);
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            List<Call> answers = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                answers.add(rig.begin("/cold"));
            }
            assertEquals(CLIENTS, rig.edge().inspector().inUse().waiting());
            allWait.countDown();
            for (Call answer : answers) {
                assertEquals(body, answer.get().body());
            }
            assertEquals(1, origin.requests().size());
            assertEquals(CLIENTS - 1, rig.edge().counters().collapsed.sum());
        }
    }

    @Test
    void aResponseThatMustBeValidatedIsNotShared() throws Exception {
        AtomicInteger visits = new AtomicInteger();
        CountDownLatch bothWait = new CountDownLatch(1);
        FakeOrigin.Script script =
                FakeOrigin.each((_, with) -> {
                    int visit = visits.incrementAndGet();
                    if (visit > 1) {
                        with.await(bothWait);
                    }
                    with.send(
                            "HTTP/1.1 200 OK\r\nCache-Control: no-cache\r\nETag: \"%d\"\r\n"
                                            .formatted(visit)
                                    + "Content-Length: 1\r\n\r\n"
                                    + visit);
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.get("/page");
            Call first = rig.begin("/page");
            Call second = rig.begin("/page");
            assertEquals(1, rig.edge().counters().collapsed.sum());
            bothWait.countDown();
            assertEquals("2", first.get().body());
            assertEquals("3", second.get().body());
        }
    }

    @Test
    void concurrentValidationsGetTheirOwnCookies() throws Exception {
        AtomicInteger visits = new AtomicInteger();
        CountDownLatch bothWait = new CountDownLatch(1);
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    int visit = visits.incrementAndGet();
                    if (request.field("If-None-Match") == null) {
                        with.send(
                                "HTTP/1.1 200 OK\r\nETag: \"a\"\r\nCache-Control: max-age=0\r\n"
                                        + "Content-Length: 1\r\n\r\nx");
                        return;
                    }
                    with.await(bothWait);
                    with.send(
                            "HTTP/1.1 304 Not Modified\r\nETag: \"a\"\r\nSet-Cookie: id="
                                    + visit
                                    + "\r\n\r\n");
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.visitTwice("/page");

            var first = rig.begin("/page");
            var second = rig.begin("/page");
            assertEquals(4, origin.requests().size());
            bothWait.countDown();
            assertThat(first.get().headers().allValues("Set-Cookie")).containsExactly("id=3");
            assertThat(second.get().headers().allValues("Set-Cookie")).containsExactly("id=4");
        }
    }

    @Test
    void aResponseIsStreamedWhileItIsReceived() throws Exception {
        CountDownLatch firstSeen = new CountDownLatch(1);
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    with.send(
                            "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n"
                                    + "Content-Length: 10\r\n\r\nfirst");
                    with.await(firstSeen);
                    with.send("later");
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            Call response = rig.begin("/a");
            assertEquals("first", response.read(5));
            firstSeen.countDown();
            assertEquals("later", response.read(5));
        }
    }

    @Test
    void aTruncatedBodyIsAbortedAndNotCached() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.once(
                        "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n"
                                + "Content-Length: 100\r\n\r\nonly this");
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertThrows(IOException.class, () -> rig.get("/a"));
            assertThrows(IOException.class, () -> rig.get("/a"));

            assertEquals(2, origin.requests().size());
            assertEquals(0, rig.edge().storage().objects());
        }
    }

    @Test
    void aTruncatedChunkedBodyIsNotCached() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.once(
                        "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n"
                                + "Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\n");
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertThrows(IOException.class, () -> rig.get("/a"));

            assertEquals(0, rig.edge().storage().objects());
        }
    }

    @Test
    @Tag("long")
    void aBodyTooLargeForTheCacheIsStreamed() throws Exception {
        long slab = 8L << 20;
        int length = 4 << 20;
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    with.send("HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n");
                    if (request.target().equals("/announced")) {
                        with.send("Content-Length: " + length + "\r\n\r\n");
                        with.send("y".repeat(length));
                    } else {
                        with.send("Transfer-Encoding: chunked\r\n\r\n");
                        for (int sent = 0; sent < length; sent += 1 << 16) {
                            with.send("10000\r\n" + "y".repeat(1 << 16) + "\r\n");
                        }
                        with.send("0\r\n\r\n");
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder, EdgeRig.routes(origin.address()), Limits.DEFAULTS, slab)) {
            String expected = "y".repeat(length);
            for (int i = 0; i < 2; i++) {
                assertEquals(expected, rig.get("/announced").body());
                assertEquals(expected, rig.get("/unannounced").body());
            }
            assertEquals(0, rig.edge().storage().objects());
            assertEquals(0, rig.edge().activeFills());
        }
    }

    @Test
    void aRangeOfAColdObjectIsServedFromItsFill() throws Exception {
        FakeOrigin.Script script =
                FakeOrigin.always(
                        "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nETag: \"e\"\r\n"
                                + "Content-Length: 10\r\n\r\n0123456789");
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            HttpResponse<String> cold = rig.get("/a", "Range", "bytes=2-4");
            HttpResponse<String> several = rig.get("/a", "Range", "bytes=0-0,-1");
            HttpResponse<String> beyond = rig.get("/a", "Range", "bytes=10-");
            HttpResponse<String> changed =
                    rig.get("/a", "Range", "bytes=2-4", "If-Range", "\"other\"");

            assertEquals(206, cold.statusCode());
            assertEquals("234", cold.body());
            assertEquals("bytes 2-4/10", cold.headers().firstValue("Content-Range").orElse(""));
            assertEquals(206, several.statusCode());
            assertEquals(416, beyond.statusCode());
            assertEquals(200, changed.statusCode());
            assertEquals(1, origin.requests().size());
        }
    }

    @Test
    void anUnreachableOriginCausesA502() throws Exception {
        FakeOrigin origin = FakeOrigin.inMemory(with -> with.reset());
        try (VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertEquals(502, rig.get("/dropped").statusCode());
            origin.close();
            assertEquals(502, rig.get("/gone").statusCode());
            assertNotEquals(0, rig.edge().counters().originFailures.sum());
        }
    }

    @Test
    void anObjectPurgedDuringItsFetchIsNotStored() throws Exception {
        assertEquals("new", bodyAfterFillWith(rig -> rig.send("DELETE", "/cache/a", "")));
    }

    @Test
    void aPutDuringAFetchWins() throws Exception {
        assertEquals("put", bodyAfterFillWith(rig -> rig.send("PUT", "/cache/a", "put")));
    }

    /** Runs an action while "old" is being fetched. Returns the body that is served afterwards. */
    private String bodyAfterFillWith(EdgeAction action) throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        AtomicInteger served = new AtomicInteger();
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) -> {
                    with.send(
                            "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\n"
                                    + "Content-Length: 3\r\n\r\n");
                    if (served.getAndIncrement() == 0) {
                        with.send("o");
                        with.await(done);
                        with.send("ld");
                    } else {
                        with.send("new");
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            Call filling = rig.begin("/cache/a");
            assertEquals("o", filling.read(1));
            action.on(rig);
            String meanwhile = rig.get("/cache/a").body();
            done.countDown();
            assertEquals("old", filling.get().body());
            String after = rig.get("/cache/a").body();
            assertEquals(meanwhile, after);
            return after;
        }
    }

    /** An action on an edge. */
    private interface EdgeAction {
        void on(VirtualEdge rig) throws Exception;
    }
}
