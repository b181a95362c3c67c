package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that requests which cannot use a running fetch share the next one. */
class CollapsingTest {
    private static final int BURST = 10;

    private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
    private VirtualEdge edge;
    private String cacheControl = "max-age=1";
    private String validator = "ETag: \"1\"\r\n";

    /** Takes two seconds to respond, and sends the request's number as a chunked body. */
    private void respond(Conversation.Request request, Conversation with)
            throws IOException, InterruptedException {
        int number = origin.requests().size();
        with.pause(Duration.ofSeconds(2));
        String headers = validator + "Cache-Control: " + cacheControl + "\r\n";
        if (request.field("If-None-Match") != null) {
            with.send("HTTP/1.1 304 Not Modified\r\n" + headers + "\r\n");
            return;
        }
        with.send("HTTP/1.1 200 OK\r\n" + headers + "Transfer-Encoding: chunked\r\n\r\n");
        with.send("2\r\n%02d\r\n".formatted(number));
        with.pause(Duration.ofMillis(100));
        with.send("0\r\n\r\n");
    }

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        var routes = new Routes(List.of(Rules.of(Glob.of("**"), List.of(origin.address()))));
        edge = VirtualEdge.start(folder, routes, core -> new FakeCluster(core::apply));
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            edge.close();
        }
    }

    /** Sends concurrent requests for one page, and waits until all of them have succeeded. */
    private List<Call> sendBurst() throws IOException {
        List<Call> calls = Stream.generate(() -> edge.begin("/")).limit(BURST).toList();
        edge.pass(Duration.ofSeconds(10));
        for (Call call : calls) {
            assertThat(call.get().statusCode()).isEqualTo(200);
        }
        return calls;
    }

    @Test
    void aChunkedResponseIsSharedWithoutALease() throws IOException {
        cacheControl = "max-age=3600";
        edge.cluster().loseLease(Duration.ofDays(1).toNanos());
        List<Call> calls = sendBurst();
        assertThat(origin.requests()).hasSize(2);
        assertThat(calls.getFirst().get().body()).isEqualTo("01");
        assertThat(calls.getLast().get().body()).isEqualTo("02");
    }

    @Test
    void aFetchThatTakesLongerThanTheLifetimeIsShared() throws IOException {
        validator = "";
        sendBurst();
        assertThat(origin.requests()).hasSize(2);
    }

    @Test
    void aRevalidationThatTakesLongerThanTheLifetimeIsShared() throws IOException {
        edge.get("/");
        sendBurst();
        assertThat(origin.requests()).hasSize(1 + 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"max-age=0", "max-age=60, no-cache", "max-age=1\r\nAge: 1"})
    void aResponseThatWasNeverFreshIsNotShared(String directives) throws IOException {
        cacheControl = directives;
        sendBurst();
        assertThat(origin.requests()).hasSize(BURST);
    }
}
