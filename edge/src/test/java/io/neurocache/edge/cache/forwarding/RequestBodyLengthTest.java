package io.neurocache.edge.cache.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.server.limits.MemoryBudget;
import io.neurocache.edge.testing.Call;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests request bodies of unknown length. {@code PassThroughIT} also sends them over HTTP/2 and
 * HTTP/3.
 */
@Tag("long")
class RequestBodyLengthTest {
    private static final String FORM = "Content-Type: multipart/form-data; boundary=a";

    @TempDir Path folder;

    private FakeOrigin.Script script = FakeOrigin.ok("saved");
    private final FakeOrigin origin = FakeOrigin.inMemory(with -> script.serve(with));
    private VirtualEdge edge;

    @BeforeEach
    void start() throws IOException {
        Rule all = Rules.of(Glob.of("**"), List.of(origin.address()));
        Rule buffered =
                Rules.of(Glob.of("wsgi"), List.of(origin.address()))
                        .with(RouteKey.BUFFER_UPLOAD, 200_000L);
        edge = VirtualEdge.start(folder, new Routes(List.of(buffered, all)));
    }

    @AfterEach
    void stop() throws IOException {
        edge.close();
        origin.close();
    }

    private static String body(int length) {
        return "0123456".repeat(length / 7 + 1).substring(0, length);
    }

    private static String chunks(int length, String trailers) {
        String chunk = Integer.toHexString(length) + "\r\n" + body(length) + "\r\n";
        return (length == 0 ? "" : chunk) + "0\r\n" + trailers + "\r\n";
    }

    @ParameterizedTest
    @CsvSource({
        "/, 0, Content-Type: text/plain, true",
        "/, 40, Content-Type: text/plain, true",
        "/, 131072, Content-Type: video/mp4, true",
        "/, 131073, Content-Type: video/mp4, false",
        "/, 3000000, Content-Type: multipart/form-data; boundary=a, true",
        "/, 16777217, Content-Type: multipart/form-data; boundary=a, false",
        "/, 200000, Content-Type: application/x-www-form-urlencoded, true",
        "/, 200000, Content-Type: application/ld+json, true",
        "/, 200000, Content-Type: application/json-seq, false",
        "/, 40, Authorization: AWS4-HMAC-SHA256 SignedHeaders=host;transfer-encoding, false",
        "/wsgi, 200000, Content-Type: video/mp4, true"
    })
    void suppliesTheLengthOfABufferedBody(String path, int length, String header, boolean hasLength)
            throws IOException {
        assertThat(edge.postChunks(path, chunks(length, ""), header).body()).isEqualTo("saved");

        Conversation.Request received = origin.requests().getLast();
        assertThat(received.field("Content-Length"))
                .isEqualTo(hasLength ? Integer.toString(length) : null);
        assertThat(received.field("Transfer-Encoding")).isEqualTo(hasLength ? null : "chunked");
        assertThat(received.text()).isEqualTo(body(length));
    }

    @Test
    void keepsTrailersUnlessTheOriginRequiresALength() throws IOException {
        edge.postChunks("/", chunks(5, "X-Sum: 1\r\n"));
        assertThat(origin.requests().getLast().trailers()).containsExactly("X-Sum: 1");

        edge.postChunks("/wsgi", chunks(5, "X-Sum: 1\r\n"));
        assertThat(origin.requests().getLast().field("Content-Length")).isEqualTo("5");
    }

    @Test
    void bufferUploadLimitsOnlyBodiesWithoutALength() throws IOException {
        assertThat(edge.postChunks("/wsgi", chunks(200_001, "")).statusCode()).isEqualTo(413);
        assertThat(origin.connections()).isZero();
        assertThat(edge.send("POST", "/wsgi", body(200_001)).body()).isEqualTo("saved");
    }

    @Test
    void aMalformedBodyNeverReachesTheOrigin() throws IOException {
        assertThat(edge.postChunks("/", "2\r\nok\r\nnonsense\r\n").statusCode()).isEqualTo(400);
        assertThat(origin.connections()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"/, 131072, 131072", "/, 200000, 200000", "/wsgi, 200000, 200000"})
    void aFormKeepsItsLengthWhenMemoryIsLow(String path, int length, String declared)
            throws IOException {
        MemoryBudget.Share other = edge.occupyMemory();
        assertThat(edge.postChunks(path, chunks(length, ""), FORM).body()).isEqualTo("saved");
        assertThat(other.isOpen()).isTrue();
        other.close();

        Conversation.Request received = origin.requests().getLast();
        assertThat(received.field("Content-Length")).isEqualTo(declared);
        assertThat(received.text()).isEqualTo(body(length));
    }

    @Test
    void aLongUploadIsNoLongerChargedForTheBufferThatItOutgrew() {
        Call upload = edge.beginChunks("/", "2000000\r\n" + body(17 << 20), FORM);
        edge.settle();
        assertThat(upload.isSent()).isTrue();
        long charged = edge.chargedBytes();
        upload.disconnect();

        assertThat(charged).isLessThan(1 << 20);
    }

    /**
     * After many cancellations, the node normally keeps a request open until the origin responds.
     */
    @Test
    void discardsTheUnsentBodyOfAClientThatHasLeft() {
        script = with -> with.pause(Duration.ofMinutes(1));
        for (int i = 0; i < 110; i++) {
            Call upload = edge.beginChunks("/", chunks(200_000, ""), FORM);
            edge.settle();
            upload.disconnect();
        }
        assertThat(origin.connections()).isEqualTo(110);
        assertThat(edge.originCalls()).isZero();
    }
}
