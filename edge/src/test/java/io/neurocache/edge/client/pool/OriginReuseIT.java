package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginFailure.Kind;
import io.neurocache.edge.client.OriginOptions;
import io.neurocache.edge.client.OriginOptions.Pooling;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.testing.ClientOptions;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.testing.TestTimeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when connections are reused, and how calls wait for one. */
@Tag("long")
class OriginReuseIT {
    private static final Duration LONG = TestTimeouts.NEVER;

    private static OriginRig rig(Pooling pooling) {
        return OriginRig.with(ClientOptions.with(OriginOptions.defaults(), pooling));
    }

    @Test
    void closesIdleConnections() {
        Pooling brief = new Pooling(8, 8, 8, LONG, Duration.ofMillis(100), LONG);
        try (OriginRig rig = rig(brief);
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            rig.get(origin.address(), "/");
            OriginRig.await("the end of it", () -> origin.openConnections() == 0);
            rig.get(origin.address(), "/");
            assertEquals(2, origin.connections());
        }
    }

    @Test
    void doesNotReuseWithAOneSecondKeepAlive() {
        String ok = "HTTP/1.1 200 OK\r\nKeep-Alive: timeout=1\r\nContent-Length: 0\r\n\r\n";
        try (OriginRig rig = OriginRig.usual();
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(ok))) {
            rig.get(origin.address(), "/");
            rig.get(origin.address(), "/");
            assertEquals(2, origin.connections());
        }
    }

    @Test
    void doesNotReuseAConnectionAfterConnectionClose() {
        for (String version : List.of("HTTP/1.1", "HTTP/1.0")) {
            String ok = version + " 200 OK\r\nConnection: x, Close\r\nContent-Length: 0\r\n\r\n";
            try (OriginRig rig = OriginRig.usual();
                    FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(ok))) {
                rig.get(origin.address(), "/");
                rig.get(origin.address(), "/");
                assertEquals(2, origin.connections());
            }
        }
    }

    /** The origin holds back the body that it announced until the next request arrives. */
    @ParameterizedTest
    @CsvSource({
        "GET, 204, Content-Length: 44",
        "GET, 304, Content-Length: 44",
        "HEAD, 200, Content-Length: 44",
        "GET, 204, Transfer-Encoding: chunked",
        "GET, 304, Transfer-Encoding: chunked",
        "HEAD, 200, Transfer-Encoding: chunked"
    })
    void aForbiddenBodyIsNotMistakenForTheNextResponse(String method, int status, String header) {
        String ok = "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n";
        var script =
                FakeOrigin.each((request, with) -> {
                    if (request.target().equals("/next")) {
                        with.send(ok + "honest");
                        return;
                    }
                    with.send("HTTP/1.1 " + status + " Empty\r\n" + header + "\r\n\r\n");
                    if (with.next() != null) {
                        with.send(ok + "poison");
                    }
                });
        try (OriginRig rig = rig(new Pooling(1, 1, 8, LONG, LONG, LONG));
                FakeOrigin origin = FakeOrigin.start(script)) {
            OriginGroup group = OriginRig.group(origin.address());
            assertEquals(status, rig.send(group, OriginRig.request(method, "/")).await().status());
            assertEquals("honest", rig.get(origin.address(), "/next").text());
        }
    }

    @ParameterizedTest
    @CsvSource({"GET, 204, 0", "GET, 304, 0", "HEAD, 200, 0"})
    void reusesAConnectionAfterAResponseWithoutABody(String method, int status, int length) {
        String head = "HTTP/1.1 " + status + " Empty\r\nContent-Length: " + length + "\r\n\r\n";
        try (OriginRig rig = rig(new Pooling(1, 1, 8, LONG, LONG, LONG));
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.always(head))) {
            OriginGroup group = OriginRig.group(origin.address());
            rig.send(group, OriginRig.request(method, "/")).await();
            rig.send(group, OriginRig.request(method, "/")).await();
            assertEquals(1, origin.connections());
        }
    }

    @Test
    void replacesAClosedConnectionBeforeSendingTheRequest() {
        try (OriginRig rig = OriginRig.usual();
                FakeOrigin origin =
                        FakeOrigin.start(
                                FakeOrigin.once("HTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx"))) {
            for (int i = 1; i <= 20; i++) {
                RecordedCall call =
                        rig.send(OriginRig.group(origin.address()), OriginRig.request("POST", "/"));
                assertEquals("x", call.await().text());
                int ended = i;
                OriginRig.await(
                        "connection " + i + " to end",
                        () -> origin.openConnections() == 0 && origin.connections() == ended);
            }
        }
    }

    @Test
    void doesNotReuseOldConnections() {
        try (OriginRig rig = rig(new Pooling(8, 8, 8, LONG, LONG, Duration.ofNanos(1)));
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            rig.get(origin.address(), "/");
            rig.get(origin.address(), "/");
            assertEquals(2, origin.connections());
        }
    }

    @Test
    void limitsTheNumberOfIdleConnections() {
        CountDownLatch all = new CountDownLatch(5);
        var together =
                FakeOrigin.each((request, with) -> {
                    all.countDown();
                    all.await();
                    with.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
                });
        try (OriginRig rig = rig(new Pooling(8, 2, 8, LONG, LONG, LONG));
                FakeOrigin origin = FakeOrigin.start(together)) {
            List<RecordedCall> calls = new ArrayList<>();
            for (int i = 0; i < 5; i++) {
                calls.add(rig.send(OriginRig.group(origin.address()), OriginRig.get("/")));
            }
            calls.forEach(RecordedCall::await);
            OriginRig.await("three to end", () -> origin.openConnections() == 2);
        }
    }

    @Test
    void callsGetAConnectionInOrder() {
        try (OriginRig rig = rig(new Pooling(1, 1, 8, LONG, LONG, LONG));
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            List<RecordedCall> calls = new ArrayList<>();
            for (int i = 0; i < 9; i++) {
                calls.add(rig.send(OriginRig.group(origin.address()), OriginRig.get("/" + i)));
            }
            calls.forEach(RecordedCall::await);
            assertEquals(1, origin.connections());
            for (int i = 0; i < 9; i++) {
                assertEquals("/" + i, origin.requests().get(i).target());
            }
        }
    }

    @Test
    void webSocketFreesItsPoolSlot() {
        String accepted = "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n";
        var script =
                FakeOrigin.each((request, with) -> {
                    if (request.field("Upgrade") == null) {
                        with.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
                    } else {
                        with.send(accepted);
                        with.awaitEnd();
                    }
                });
        try (OriginRig rig = rig(new Pooling(1, 1, 1, LONG, LONG, LONG));
                FakeOrigin origin = FakeOrigin.start(script)) {
            RequestHead upgrade = OriginRig.request("GET", "/", "Upgrade", "websocket");
            RecordedCall socket = rig.send(OriginRig.group(origin.address()), upgrade);
            OriginRig.await("the WebSocket", () -> socket.status() == 101);
            assertEquals(200, rig.get(origin.address(), "/").status());
            socket.with(OriginCall::cancel);
        }
    }

    @Test
    void rejectsTheOldestCallIfTheQueueIsFull() {
        CountDownLatch go = new CountDownLatch(1);
        var held =
                FakeOrigin.each((request, with) -> {
                    go.await();
                    with.send("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
                });
        try (OriginRig rig = rig(new Pooling(1, 1, 1, LONG, LONG, LONG));
                FakeOrigin origin = FakeOrigin.start(held)) {
            OriginGroup group = OriginRig.group(origin.address());
            RecordedCall served = rig.send(group, OriginRig.get("/"));
            RecordedCall rejected = rig.send(group, OriginRig.get("/"));
            RecordedCall waiting = rig.send(group, OriginRig.get("/"));
            assertEquals(Kind.OVERLOADED, rejected.await().kind());
            go.countDown();
            assertEquals(200, served.await().status());
            assertEquals(200, waiting.await().status());
        }
    }

    @Test
    void rejectsCallsThatWaitTooLong() {
        try (OriginRig rig = rig(new Pooling(1, 1, 8, Duration.ofMillis(100), LONG, LONG));
                FakeOrigin origin = FakeOrigin.start(with -> with.awaitEnd())) {
            OriginGroup group = OriginRig.group(origin.address());
            RecordedCall first = rig.send(group, OriginRig.get("/"));
            RecordedCall second = rig.send(group, OriginRig.get("/")).await();
            assertEquals(Kind.OVERLOADED, second.kind());
            first.with(OriginCall::cancel);
        }
    }

    @Test
    void removesCanceledCallsFromTheQueue() {
        try (OriginRig rig = rig(new Pooling(1, 1, 1, LONG, LONG, LONG));
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            OriginGroup group = OriginRig.group(origin.address());
            RecordedCall first = rig.send(group, OriginRig.get("/1"));
            RecordedCall second = rig.send(group, OriginRig.get("/2"));
            second.with(OriginCall::cancel);
            RecordedCall third = rig.send(group, OriginRig.get("/3"));
            assertEquals("x", first.await().text());
            assertEquals("x", third.await().text());
        }
    }

    @Test
    void aClosedPoolClosesConnectionsAndRejectsCalls() {
        try (OriginRig rig = OriginRig.usual();
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            rig.get(origin.address(), "/");
            rig.pool().close();
            OriginRig.await("the end of it", () -> origin.openConnections() == 0);
            RecordedCall late = rig.send(OriginRig.group(origin.address()), OriginRig.get("/"));
            assertEquals(Kind.UNREACHABLE, late.await().kind());
        }
    }

    @Test
    void worksWithoutEpoll() {
        try (OriginRig rig = OriginRig.nio();
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x"))) {
            for (int i = 0; i < 3; i++) {
                assertEquals("x", rig.get(origin.address("localhost"), "/").text());
            }
            assertEquals(1, origin.connections());
            assertNull(origin.requests().getFirst().field("Connection"));
        }
    }
}
