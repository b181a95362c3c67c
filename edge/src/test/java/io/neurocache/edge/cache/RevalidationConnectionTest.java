package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that revalidating a response does not cost a connection to the origin. */
class RevalidationConnectionTest {
    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"", "Content-Length: 0\r\n"})
    void reusesTheConnectionAfterA304(String length) throws Exception {
        assertThat(connectionsForThreeRevalidations(length)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 2\r\n", "Transfer-Encoding: chunked\r\n"})
    void closesTheConnectionIfThe304AnnouncesABody(String length) throws Exception {
        assertThat(connectionsForThreeRevalidations(length)).isEqualTo(3);
    }

    private int connectionsForThreeRevalidations(String length) throws Exception {
        String fields = "Cache-Control: no-cache\r\nETag: \"1\"\r\n";
        String full = "HTTP/1.1 200 OK\r\n" + fields + "Content-Length: 2\r\n\r\nhi";
        String same = "HTTP/1.1 304 Not Modified\r\n" + fields + length + "\r\n";
        FakeOrigin.Script script =
                FakeOrigin.each((request, with) ->
                        with.send(request.field("If-None-Match") == null ? full : same));
        try (FakeOrigin origin = FakeOrigin.inMemory(script);
                VirtualEdge rig = VirtualEdge.start(folder, origin)) {
            for (int i = 0; i < 5; i++) {
                assertThat(rig.get("/page").body()).isEqualTo("hi");
            }
            assertThat(origin.requests())
                    .filteredOn(request -> request.field("If-None-Match") != null)
                    .hasSize(3);
            return origin.connections();
        }
    }
}
