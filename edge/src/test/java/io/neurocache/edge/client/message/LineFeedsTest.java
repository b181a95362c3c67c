package io.neurocache.edge.client.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests responses whose lines end with a bare line feed, as sent by some embedded devices and CGI
 * programs.
 */
class LineFeedsTest {
    private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK\nContent-Length: 2\n\nok",
                "HTTP/1.1 200 OK\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Length: 2\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\nok",
                "HTTP/1.1 103 Early Hints\n\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
                CHUNKED + "2\r\nok\r\n0\r\n\n"
            })
    void servesTheResponseButNeverReusesItsConnection(String response) throws IOException {
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response));
                VirtualEdge edge = VirtualEdge.start(folder, origin)) {
            assertThat(edge.get("/a").body()).isEqualTo("ok");
            assertThat(edge.ask("GET", "example.com", "/b"))
                    .contains("200 OK")
                    .doesNotContainPattern("[^\r]\n");
            assertThat(origin.connections()).isEqualTo(2);
        }
    }

    @Test
    void lineFeedsInABodyDoNotCloseTheConnection() throws IOException {
        FakeOrigin.Script byteByByte =
                FakeOrigin.each((_, with) -> {
                    for (char next : (CHUNKED + "3\r\n\na\n\r\n0\r\n\r\n").toCharArray()) {
                        with.pause(Duration.ofMillis(1));
                        with.send(String.valueOf(next));
                    }
                });
        try (FakeOrigin origin = FakeOrigin.inMemory(byteByByte);
                VirtualEdge edge = VirtualEdge.start(folder, origin)) {
            assertThat(edge.get("/a").body()).isEqualTo("\na\n");
            assertThat(edge.get("/b").body()).isEqualTo("\na\n");
            assertThat(origin.connections()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 2", "Transfer-Encoding: chunked"})
    void aLineFeedCannotHideConflictingFraming(String hidden) throws IOException {
        String response = "HTTP/1.1 200 OK\r\nA: b\n" + hidden + "\r\nContent-Length: 0\r\n\r\n";
        try (FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.always(response));
                VirtualEdge edge = VirtualEdge.start(folder, origin)) {
            assertThat(edge.get("/a").statusCode()).isEqualTo(502);
        }
    }
}
