package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.EdgeRig;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** HEAD requests fill the cache, but do not make the origin send large or uncacheable bodies. */
class HeadRequestsTest {
    private static final int BLOCK_BYTES = 64 << 10;

    @TempDir Path folder;

    private String cacheControl = "max-age=60";
    private int blocks = 1;
    private boolean hasLength = true;
    private int sentBlocks;
    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
    private VirtualEdge edge;

    private void respond(Conversation.Request request, Conversation with) throws IOException {
        with.pause(Duration.ofMillis(10));
        with.send(
                FakeOrigin.lines(
                        "HTTP/1.1 200 OK",
                        "Cache-Control: " + cacheControl,
                        hasLength ? "Content-Length: " + blocks * BLOCK_BYTES : "Connection: close",
                        "",
                        ""));
        for (int i = 0; i < blocks && request.method().equals("GET"); i++) {
            with.send(new byte[BLOCK_BYTES]);
            sentBlocks++;
            with.pause(Duration.ofMillis(1));
        }
        if (!hasLength) {
            with.socket().close();
        }
    }

    @BeforeEach
    void start() throws IOException {
        edge = VirtualEdge.start(folder, origin);
    }

    @AfterEach
    void stop() throws IOException {
        edge.close();
        origin.close();
    }

    /** Sends a HEAD request, lets any download finish, and returns the Cache-Status. */
    private String head(String path, String... headers) throws IOException {
        var response = edge.send("HEAD", path, "", headers);
        assertThat(response.statusCode()).isEqualTo(200);
        edge.pass(Duration.ofMillis(200));
        return EdgeRig.status(response);
    }

    private List<String> methods() {
        return origin.requests().stream().map(Conversation.Request::method).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fillsAndRenewsTheCache(boolean statesLength) throws IOException {
        hasLength = statesLength;
        for (blocks = 1; blocks <= 2; blocks++) {
            head("/a");
            assertThat(head("/a")).contains("hit");
            assertThat(edge.get("/a").body()).hasSize(blocks * BLOCK_BYTES);
            edge.pass(Duration.ofSeconds(61));
        }
        assertThat(methods()).containsExactly("GET", "GET");
    }

    @Test
    void aGetThatJoinsReceivesALargeBody() throws IOException {
        blocks = 40;
        Call head = edge.begin("HEAD", "/a", "");
        assertThat(edge.get("/a").body()).hasSize(blocks * BLOCK_BYTES);
        assertThat(head.get().headers().firstValueAsLong("Content-Length"))
                .hasValue(40L * BLOCK_BYTES);
        assertThat(methods()).containsExactly("GET");
    }

    @ParameterizedTest
    @CsvSource({
        "max-age=60, 48, true",
        "max-age=60, 30000, true",
        "max-age=60, 30000, false",
        "private, 48, true",
        "no-store, 48, false"
    })
    void abandonsALargeOrUncacheableBodyOnce(String directives, int size, boolean statesLength)
            throws IOException {
        cacheControl = directives;
        blocks = size;
        hasLength = statesLength;
        for (int i = 0; i < 3; i++) {
            head("/a");
        }
        assertThat(methods()).containsExactly("GET", "HEAD", "HEAD");
        assertThat(sentBlocks).isLessThan(20);
    }

    @Test
    void concurrentRequestsDoNotDownloadALargeNewVersion() throws IOException {
        head("/a");
        edge.pass(Duration.ofSeconds(61));
        blocks = 48;
        Call first = edge.begin("HEAD", "/a", "");
        head("/a");
        first.get();
        head("/a");
        assertThat(methods()).containsExactly("GET", "GET", "HEAD");
        assertThat(sentBlocks).isLessThan(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void inventedUrlsUseUpTheClientsAllowance(boolean statesLength) throws IOException {
        cacheControl = "private";
        blocks = 48;
        hasLength = statesLength;
        for (int i = 0; i < 80; i++) {
            head("/a?" + i);
        }
        assertThat(Collections.frequency(methods(), "GET")).isBetween(64, 70);
    }

    @ParameterizedTest
    @CsvSource({
        "/confirm?token=abc, Accept, */*",
        "/a, Cookie, session=1",
        "/a, Authorization, Bearer a"
    })
    void keepsTheMethodOfARequestThatMayBePersonal(String path, String name, String value)
            throws IOException {
        head(path, name, value);
        head(path, name, value);
        assertThat(methods()).containsExactly("HEAD", "HEAD");
    }

    @Test
    void aRandomLookingUrlFillsOnlyAfterACacheableResponse() throws IOException {
        String path = "/confirm/a1b2c3d4e5f6a7b8";
        for (String directives : List.of("no-store", "max-age=60")) {
            cacheControl = directives;
            head(path);
            head(path);
        }
        assertThat(head(path)).contains("hit");
        assertThat(methods()).containsExactly("HEAD", "HEAD", "HEAD", "GET");
    }
}
