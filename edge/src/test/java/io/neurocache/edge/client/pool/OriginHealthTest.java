package io.neurocache.edge.client.pool;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.OriginRules.Balance;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests when an origin server is marked as failing, and how idle connections are handled. */
class OriginHealthTest {
    private static final int RESET = 0;

    @TempDir Path folder;

    /** Creates a server that responds with its name. */
    private static FakeOrigin server(String name, ToIntFunction<Conversation.Request> statuses) {
        return FakeOrigin.inMemory(
                FakeOrigin.each((request, with) -> {
                    int status = statuses.applyAsInt(request);
                    if (status == RESET) {
                        with.reset();
                    } else {
                        with.send("HTTP/1.1 " + status + " X\r\nContent-Length: 1\r\n\r\n");
                        with.send(request.method().equals("HEAD") ? "" : name);
                    }
                }));
    }

    private static Rule rule(FakeOrigin first, FakeOrigin second) {
        return Rules.of(Glob.of("**"), List.of(first.address(), second.address()))
                .with(RouteKey.BALANCE, Balance.FIRST)
                .with(RouteKey.CACHE, false);
    }

    private VirtualEdge edge(Rule rule) throws IOException {
        return VirtualEdge.start(folder, new Routes(List.of(rule)));
    }

    private VirtualEdge edge(FakeOrigin first, FakeOrigin second) throws IOException {
        return edge(rule(first, second));
    }

    private static String post(VirtualEdge rig, String path) throws IOException {
        String body = rig.send("POST", path, "order").body();
        rig.settle();
        return body;
    }

    private static long count(FakeOrigin origin, String method) {
        return origin.requests().stream().filter(each -> each.method().equals(method)).count();
    }

    @ParameterizedTest
    @ValueSource(ints = {502, 503, 504})
    void ejectsAServerUntilItsApplicationRecovers(int error) throws Exception {
        AtomicInteger status = new AtomicInteger(error);
        try (FakeOrigin a = server("a", _ -> status.get());
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(a, b)) {
            assertEquals("a", post(rig, "/"), "a POST is never repeated");
            for (int i = 0; i < 3; i++) {
                assertEquals("b", post(rig, "/"));
                rig.pass(Duration.ofSeconds(20));
            }
            assertNotNull(rig.originStats(a.address()).outage());
            status.set(200);
            rig.pass(Duration.ofSeconds(6));
            assertEquals("a", post(rig, "/"));
            assertNull(rig.originStats(a.address()).outage());
        }
    }

    @Test
    void ejectsAFailingServerDespitePassingHealthChecks() throws Exception {
        AtomicInteger status = new AtomicInteger(503);
        AtomicInteger pingOfB = new AtomicInteger(200);
        try (FakeOrigin a = server("a", request -> isPing(request) ? 200 : status.get());
                FakeOrigin b = server("b", request -> isPing(request) ? pingOfB.get() : 200);
                VirtualEdge rig = edge(rule(a, b).with(RouteKey.HEALTH, "/ping"))) {
            assertEquals("a", post(rig, "/"));
            rig.pass(Duration.ofSeconds(11));
            assertEquals("b", post(rig, "/"));

            pingOfB.set(500);
            rig.pass(Duration.ofSeconds(6));
            assertEquals("a", post(rig, "/"), "the operator's check counts more");

            pingOfB.set(200);
            status.set(200);
            rig.pass(Duration.ofSeconds(6));
            assertEquals("a", post(rig, "/"));
            assertNull(rig.originStats(a.address()).outage());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void checksTheHealthPathOfAnIdleOriginWhileItIsConfigured(boolean wasUsed) throws Exception {
        AtomicInteger status = new AtomicInteger(200);
        try (FakeOrigin a = server("a", _ -> status.get());
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(rule(a, b).with(RouteKey.HEALTH, "/ping"))) {
            if (wasUsed) {
                assertEquals("a", post(rig, "/"));
            }
            rig.pass(Duration.ofSeconds(121));
            status.set(500);
            rig.pass(Duration.ofSeconds(5));
            assertNotNull(rig.originStats(a.address()).outage());
            assertEquals(25, count(a, "GET"), "one check every five seconds");
            assertEquals("b", post(rig, "/"));

            rig.edge().activate(new Routes(List.of(rule(a, b))));
            rig.pass(Duration.ofSeconds(70));
            long checks = count(a, "GET");
            rig.pass(Duration.ofSeconds(70));
            assertEquals(checks, count(a, "GET"), "the health path is no longer configured");
        }
    }

    @Test
    void endsTheOutageSoonAfterAWrongHealthPathIsCorrected() throws Exception {
        try (FakeOrigin a = server("a", request -> isPing(request) ? 200 : 404);
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(rule(a, b).with(RouteKey.HEALTH, "/typo"))) {
            rig.pass(Duration.ofSeconds(6));
            assertNotNull(rig.originStats(a.address()).outage());

            rig.edge().activate(new Routes(List.of(rule(a, b).with(RouteKey.HEALTH, "/ping"))));
            rig.pass(Duration.ofSeconds(5));
            assertNull(rig.originStats(a.address()).outage());
        }
    }

    @Test
    void keepsTheOutageOfAHungServerWhenItsHealthPathChanges() throws Exception {
        try (FakeOrigin a = FakeOrigin.inMemory(FakeOrigin.each((_, _) -> {}));
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(rule(a, b).with(RouteKey.HEALTH, "/old"))) {
            rig.pass(Duration.ofSeconds(41));
            rig.edge().activate(new Routes(List.of(rule(a, b).with(RouteKey.HEALTH, "/ping"))));
            for (int second = 0; second < 90; second++) {
                assertNotNull(rig.originStats(a.address()).outage(), "after " + second + " s");
                rig.pass(Duration.ofSeconds(1));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {RESET, 404})
    void logsTheFirstFailedHealthCheckOfEachOutage(int error) throws Exception {
        AtomicInteger status = new AtomicInteger();
        Logger logger =
                (Logger) LoggerFactory.getLogger("io.neurocache.edge.client.pool.FailureLog");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        Level level = logger.getLevel();
        logger.setLevel(Level.WARN);
        try (FakeOrigin a = server("a", _ -> status.get());
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(rule(a, b).with(RouteKey.HEALTH, "/ping"))) {
            for (int each : List.of(error, 200, error)) {
                status.set(each);
                rig.pass(Duration.ofSeconds(31));
            }
            String prefix = "origin " + a.address().hostAndPort() + ": ";
            List<String> lines =
                    List.copyOf(log.list).stream()
                            .map(ILoggingEvent::getFormattedMessage)
                            .filter(line -> line.startsWith(prefix))
                            .toList();
            assertEquals(2, lines.size(), lines.toString());
        } finally {
            logger.setLevel(level);
            logger.detachAppender(log);
        }
    }

    private static boolean isPing(Conversation.Request request) {
        return request.target().equals("/ping");
    }

    @Test
    void healthChecksSendTheRoutesConstantHeaders() throws Exception {
        Map<String, String> fields = Map.of("X-Key", "a$$b", "X-Client", "$remote_addr");
        try (FakeOrigin a =
                        server("a", request -> "a$b".equals(request.field("X-Key")) ? 200 : 403);
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig =
                        edge(
                                rule(a, b)
                                        .with(RouteKey.HEALTH, "/ping")
                                        .with(RouteKey.REQUEST_HEADERS, Rules.fields(fields)))) {
            assertEquals("a", post(rig, "/"));
            rig.pass(Duration.ofSeconds(6));
            assertEquals("/ping", a.requests().getLast().target());
            assertNull(a.requests().getLast().field("X-Client"));
            assertEquals("a", post(rig, "/"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void doesNotRetryASlowGetOnAnIdleServer(boolean isCached) throws Exception {
        FakeOrigin.Script slow =
                FakeOrigin.each((request, with) -> {
                    if (request.method().equals("GET")) {
                        with.pause(Duration.ofSeconds(100));
                    }
                    with.send("HTTP/1.1 204 X\r\n\r\n");
                });
        try (FakeOrigin a = FakeOrigin.inMemory(slow);
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(rule(a, b).with(RouteKey.CACHE, isCached))) {
            var report = rig.begin("/report");
            rig.pass(Duration.ofSeconds(100));
            assertEquals(204, report.get().statusCode());
            assertEquals(0, count(b, "GET"));
            rig.pass(Duration.ofSeconds(100));
            assertEquals(3, count(a, "HEAD"), "the checks end with the request");
        }
    }

    @Test
    void immediatelyRejectedGetFailsOver() throws Exception {
        try (FakeOrigin a = server("a", _ -> 503);
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(a, b)) {
            assertEquals("b", rig.get("/").body());
        }
    }

    @Test
    void doesNotRetryAGetThatCausedWork() throws Exception {
        FakeOrigin.Script slow =
                FakeOrigin.each((_, with) -> {
                    with.pause(Duration.ofSeconds(2));
                    with.send("HTTP/1.1 504 X\r\nContent-Length: 0\r\n\r\n");
                });
        try (FakeOrigin a = FakeOrigin.inMemory(slow);
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(a, b)) {
            assertEquals(504, rig.get("/report").statusCode());
            assertEquals(0, count(b, "GET"));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {503, RESET})
    void clientCannotEjectAHealthyServer(int error) throws Exception {
        try (FakeOrigin a = server("a", request -> request.target().equals("/bad") ? error : 200);
                FakeOrigin b = server("b", _ -> 200);
                VirtualEdge rig = edge(a, b)) {
            for (int i = 0; i < 20; i++) {
                assertEquals("a", post(rig, "/"));
                post(rig, "/bad");
            }
            assertEquals(1, count(a, "HEAD"), "one check a second");
        }
    }

    @Test
    void ifAllServersFailClientsStillGetTheirResponses() throws Exception {
        try (FakeOrigin a = server("a", _ -> 503);
                FakeOrigin b = server("b", _ -> 503);
                VirtualEdge rig = edge(a, b)) {
            assertEquals("a", post(rig, "/"));
            assertEquals("a", rig.get("/").body());
            assertEquals(0, count(b, "GET"));
        }
    }

    @Test
    void idleOutageLastsUntilTheOriginIsRemoved() throws Exception {
        try (FakeOrigin a = server("a", _ -> RESET);
                VirtualEdge rig = VirtualEdge.start(folder, a)) {
            assertEquals(502, rig.get("/").statusCode());
            rig.pass(Duration.ofMinutes(15));
            assertNotNull(rig.originStats(a.address()).outage());
            rig.edge().activate(Routes.NONE);
            rig.pass(Duration.ofMinutes(1));
            assertNull(rig.originStats(a.address()).outage());
        }
    }

    /**
     * Creates a server that ends each connection with these bytes, when its second request arrives.
     */
    private static FakeOrigin closing(String last) {
        return FakeOrigin.inMemory(with -> {
            with.next();
            with.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
            if (with.next() != null) {
                with.send(last);
            }
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "HTTP/1.1 408 X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"})
    void retriesAGetThatRacesAnIdleClose(String last) throws Exception {
        try (FakeOrigin origin = closing(last);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertEquals("ok", rig.get("/a").body());
            rig.pass(Duration.ofSeconds(2));
            assertEquals("ok", rig.get("/b").body());
            assertEquals(3, count(origin, "GET"));
        }
    }

    /**
     * After a stall, Node.js runs its idle timers before it reads the requests that are waiting.
     */
    @Test
    void retriesAGetOnceIfAStalledServerClosesItsConnection() throws Exception {
        FakeOrigin.Script stalling =
                with -> {
                    if (!requireNonNull(with.next()).target().equals("/crash")) {
                        with.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
                        with.next();
                    }
                    with.pause(Duration.ofSeconds(7));
                };
        try (FakeOrigin origin = FakeOrigin.inMemory(stalling);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertEquals("ok", rig.get("/a").body());
            assertEquals(200, rig.get("/b").statusCode());
            assertEquals(3, count(origin, "GET"));

            assertEquals(502, rig.get("/crash").statusCode());
            assertEquals(5, count(origin, "GET"));
        }
    }

    @Test
    void postAvoidsClosingConnectionsAndIsNeverRetried() throws Exception {
        try (FakeOrigin origin = closing("");
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            assertEquals("ok", post(rig, "/"));
            rig.pass(Duration.ofMillis(600));
            assertEquals("ok", post(rig, "/"));
            assertEquals(502, rig.send("POST", "/", "order").statusCode());
            assertEquals(3, count(origin, "POST"));
            assertEquals(2, origin.connections());

            assertEquals("ok", post(rig, "/"));
            assertEquals("ok", post(rig, "/"));
            assertEquals(5, count(origin, "POST"));
        }
    }

    @Test
    void postsAvoidReuseOnlyWhileTheServerClosesEarly() throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                FakeOrigin.each((request, with) -> {
                                    with.send("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
                                    if (request.target().equals("/last")) {
                                        with.pause(Duration.ofMillis(100));
                                        with.reset();
                                    }
                                }));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            post(rig, "/last");
            rig.pass(Duration.ofMillis(200));
            post(rig, "/");
            post(rig, "/");
            assertEquals(3, origin.connections());
            assertEquals("close", origin.requests().getLast().field("Connection"));

            rig.pass(Duration.ofSeconds(1));
            post(rig, "/");
            post(rig, "/");
            assertEquals(4, origin.connections());
        }
    }
}
