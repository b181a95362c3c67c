package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a node serves while its wall clock, or that of its origin, is wrong. */
class WrongClockTest {

    /** A page with a five-minute lifetime from an origin whose clock is years behind. */
    private static final String PAGE =
            "HTTP/1.1 200 OK\r\nDate: Wed, 01 Jan 2020 00:00:00 GMT\r\n"
                    + "Expires: Wed, 01 Jan 2020 00:05:00 GMT\r\nContent-Length: 2\r\n";

    private final FakeOrigin origin =
            FakeOrigin.inMemory(
                    FakeOrigin.each((request, with) ->
                            with.send(
                                    PAGE
                                            + (request.target().contains("aged")
                                                    ? "Age: 200\r\n"
                                                    : "")
                                            + "\r\nok")));
    private VirtualEdge edge;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        edge = VirtualEdge.start(folder, origin);
    }

    @AfterEach
    void stop() throws IOException {
        try (origin) {
            edge.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-90, 0, 90})
    void freshnessIgnoresWallClockJumps(int days) throws IOException {
        edge.get("/page");
        edge.stepWallClock(Duration.ofDays(days));
        edge.pass(Duration.ofSeconds(299));
        assertThat(edge.get("/page").headers().firstValue("Age")).hasValue("299");

        edge.pass(Duration.ofSeconds(1));
        edge.get("/page");
        assertThat(origin.requests()).hasSize(2);
    }

    @Test
    void aClockThatIsSetBackDoesNotUndoASoftPurge() throws IOException {
        edge.get("/page");
        edge.pass(Duration.ofSeconds(10));
        assertThat(edge.send("POST", "/purge", "{\"all\":true,\"soft\":true}").statusCode())
                .isEqualTo(200);
        edge.stepWallClock(Duration.ofMinutes(-10));

        edge.get("/page");
        assertThat(origin.requests()).hasSize(2);
    }

    @Test
    void upstreamAgeIsNotMistakenForClockSkew() throws IOException {
        for (int i = 0; i < 3; i++) {
            edge.get("/aged");
            edge.pass(Duration.ofSeconds(100));
        }
        assertThat(origin.requests()).hasSize(3);
        assertThat(edge.originStats(origin.address()).clock().differs()).isFalse();
    }

    @Test
    void detectsOriginClockSkewAfterThreeWrongDates() throws IOException {
        for (int i = 1; i <= 3; i++) {
            edge.get("/page" + i);
            assertThat(edge.originStats(origin.address()).clock().differs()).isEqualTo(i == 3);
        }
    }
}
