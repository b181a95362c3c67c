package io.neurocache.edge.cache.forwarding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.model.config.Limit;
import io.neurocache.edge.model.config.Limits;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests requests and responses that bypass the cache. */
class PassedTest {
    private static final String FILE = "0123456789".repeat(20_000);

    @TempDir Path folder;

    /**
     * Serves one range of a file that can be stored unless its path forbids it. The weak entity tag
     * rules out slices.
     */
    private static void answer(Conversation.Request request, Conversation with) throws IOException {
        String fields =
                "ETag: W/\"v1\"\r\nCache-Control: "
                        + (request.target().equals("/no-store") ? "no-store" : "max-age=60")
                        + "\r\n";
        if ("\"v1\"".equals(request.field("If-None-Match"))) {
            with.send("HTTP/1.1 304 Not Modified\r\n" + fields + "\r\n");
        } else if (request.field("Range") == null) {
            with.send("HTTP/1.1 200 OK\r\n" + fields + "Content-Length: " + FILE.length());
            with.send("\r\n\r\n" + FILE);
        } else {
            with.send("HTTP/1.1 206 Partial Content\r\n" + fields + "Content-Length: 5\r\n");
            with.send("Content-Range: bytes 100005-100009/" + FILE.length() + "\r\n\r\n56789");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/no-store", "/larger-than-max-body"})
    void uncacheableKeysForwardRangesAndConditions(String path) throws Exception {
        Limits limits = new Limits(Map.of(Limit.MAX_BODY, 100_000L));
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(PassedTest::answer));
                VirtualEdge rig =
                        VirtualEdge.start(
                                folder,
                                EdgeRig.routes(origin.address()),
                                limits,
                                EdgeRig.SLAB_BYTES)) {
            for (int i = 0; i < 2; i++) {
                HttpResponse<String> part = rig.get(path, "Range", "bytes=100005-100009");
                assertEquals(206, part.statusCode());
                assertEquals("56789", part.body());
                assertEquals(304, rig.get(path, "If-None-Match", "\"v1\"").statusCode());
                assertEquals(FILE, rig.get(path, "If-None-Match", "\"v0\"").body());
            }
            assertEquals(6, origin.requests().size(), "no request is repeated");
        }
    }
}
