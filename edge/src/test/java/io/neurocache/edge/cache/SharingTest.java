package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that a response is shared only with clients that would have received it from the origin.
 */
class SharingTest {
    private static final String OLD = "Last-Modified: Mon, 05 Jan 2015 10:00:00 GMT";
    private static final String STALE = "Cache-Control: max-age=1\r\nAge: 1\r\nETag: \"1\"";
    private static final String CORS = "Access-Control-Allow-Origin";

    @TempDir Path folder;

    private static String response(String status, String fields, String body) {
        return FakeOrigin.lines(
                "HTTP/1.1 " + status, fields, "Content-Length: " + body.length(), "", body);
    }

    private static String notModified(String fields) {
        return FakeOrigin.lines("HTTP/1.1 304 Not Modified", fields, "", "");
    }

    @Test
    void aDownloadBehindAnUnknownTokenStaysPrivate() throws Exception {
        Conversation.Answer answer =
                (request, with) ->
                        with.send(
                                request.field("X-Acme-Pass") == null
                                        ? response("401 Unauthorized", OLD, "")
                                        : response("200 OK", OLD, "private"));
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(answer));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (int visit = 0; visit < 3; visit++) {
                assertEquals("private", rig.get("/file", "X-Acme-Pass", "secret").body());
            }
            assertEquals(401, rig.get("/file").statusCode());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/file?X-Amz-Expires=60&X-Amz-Signature=5f, 403",
        "/file?token=a, 403",
        "/file?md5=9b1d3f7a0c5e2b4d6f8a&expires=1, 403",
        "/file?v=9b1d3f7a0c5e2b4d6f8a&width=300, 200"
    })
    void heuristicLifetimeDoesNotOutlastASignedLink(String link, int later) throws Exception {
        AtomicReference<String> status = new AtomicReference<>("200 OK");
        Conversation.Answer answer = (_, with) -> with.send(response(status.get(), OLD, "a"));
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(answer));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.visitTwice(link);
            status.set("403 Forbidden");
            assertEquals(later, rig.get(link).statusCode());
        }
    }

    @Test
    void visitorsWithAnalyticsCookiesShareStaticFiles() throws Exception {
        try (FakeOrigin origin =
                        FakeOrigin.inMemory(
                                FakeOrigin.always(
                                        response(
                                                "200 OK",
                                                OLD + "\r\nContent-Type: text/css",
                                                "a")));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.visitTwice(
                    "/a.css", "Cookie", "_ga=GA1.1.1; _fbp=fb.1.1", "Sec-Fetch-Dest", "style");
            assertEquals("a", rig.get("/a.css", "Cookie", "_ga=GA1.1.2").body());
            assertEquals(2, origin.requests().size());
        }
    }

    @Test
    void sharedRequestOmitsBodyHeaders() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok("page"));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            String[] fields = {"Content-Type", "%{(#exploit)}", "Content-Encoding", "gzip"};
            assertEquals("page", rig.get("/", fields).body());
            assertNull(origin.requests().getFirst().field("Content-Type"));
            assertNull(origin.requests().getFirst().field("Content-Encoding"));
        }
    }

    @Test
    void droppedRequestDoesNotFailCollapsedRequests() throws Exception {
        CountDownLatch joined = new CountDownLatch(1);
        Conversation.Answer answer =
                (request, with) -> {
                    if ("bad".equals(request.field("User-Agent"))) {
                        with.await(joined);
                        with.reset();
                    } else {
                        with.send(response("200 OK", OLD, "page"));
                    }
                };
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(answer));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            Call bad = rig.begin("GET", "/", "", "User-Agent", "bad");
            assertEquals(1, origin.requests().size());
            Call good = rig.begin("/");
            assertEquals(2, rig.edge().inspector().inUse().waiting());
            joined.countDown();
            assertEquals(502, bad.get().statusCode());
            assertEquals("page", good.get().body());
        }
    }

    @Test
    void corsHeaderAddedByA304IsNotShared() throws Exception {
        Conversation.Answer answer =
                (request, with) ->
                        with.send(
                                request.field("Origin") == null
                                        ? response("200 OK", STALE, "font")
                                        : notModified(
                                                "Cache-Control: max-age=600\r\n"
                                                        + (CORS + ": " + request.field("Origin"))));
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(answer));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.get("/font");
            HttpResponse<String> own = rig.get("/font", "Origin", "https://evil.example");
            assertEquals(Optional.of("https://evil.example"), own.headers().firstValue(CORS));
            assertFalse(rig.get("/font").headers().firstValue(CORS).isPresent());
        }
    }

    @Test
    void collapsedRevalidationKeepsVariantsApart() throws Exception {
        CountDownLatch joined = new CountDownLatch(1);
        Conversation.Answer answer =
                (request, with) -> {
                    String user = Objects.requireNonNullElse(request.field("Referer"), "nobody");
                    if (request.field("If-None-Match") != null) {
                        with.await(joined);
                        with.send(notModified("Cache-Control: max-age=600"));
                    } else {
                        String vary = request.field("DNT") == null ? "Referer" : "DNT";
                        with.send(response("200 OK", STALE + "\r\nVary: " + vary, user));
                    }
                };
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(answer));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            rig.get("/", "Referer", "alice");
            // Requests are collapsed by the Vary headers of the latest variant, which neither of
            // the two concurrent requests below sends.
            rig.get("/", "DNT", "1");
            Call alice = rig.begin("GET", "/", "", "Referer", "alice");
            assertEquals(3, origin.requests().size());
            Call bob = rig.begin("GET", "/", "", "Referer", "bob");
            assertEquals(2, rig.edge().inspector().inUse().waiting());
            joined.countDown();
            assertEquals("alice", alice.get().body());
            assertEquals("bob", bob.get().body());
        }
    }
}
