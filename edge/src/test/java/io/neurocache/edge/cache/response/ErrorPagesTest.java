package io.neurocache.edge.cache.response;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the error responses that visitors see. */
class ErrorPagesTest {
    private static final String BROWSER = "text/html,application/xhtml+xml,*/*;q=0.8";

    @TempDir Path folder;

    private static String field(HttpResponse<?> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }

    @Test
    void browsersGetHtmlAndOtherClientsPlainText() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always("no HTTP\r\n\r\n"));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            HttpResponse<String> page = rig.get("/a", "Accept", BROWSER, "X-Request-Id", "mine");
            String id = field(page, "X-Request-Id");
            assertEquals(502, page.statusCode());
            assertEquals("text/html; charset=utf-8", field(page, "Content-Type"));
            assertTrue(id.matches("[0-9a-f]{16}"), id);
            assertThat(page.body()).contains("<code>" + id + "</code>");

            HttpResponse<String> line = rig.get("/b", "Accept", "*/*");
            assertEquals("The origin sent no usable response: malformed.\n", line.body());
            assertNotEquals(id, field(line, "X-Request-Id"));
        }
    }

    @Test
    void aRequestCannotPutMarkupIntoThePage() throws Exception {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.ok(""));
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            HttpResponse<String> page =
                    rig.send("POST", "/purge", "{\"<script>\":1}", "Accept", BROWSER);
            assertThat(page.body()).contains("&lt;script>");
            assertThat(page.body()).doesNotContain("<script");
        }
    }
}
