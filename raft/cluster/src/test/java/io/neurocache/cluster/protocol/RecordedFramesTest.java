package io.neurocache.cluster.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.neurocache.raft.server.VersionRange;
import io.neurocache.raft.wire.WireException;
import io.neurocache.raft.wire.WireText;
import java.io.IOException;
import java.io.InputStream;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the frames that were recorded for each cluster version. The file of a released version
 * never changes.
 */
class RecordedFramesTest {
    static IntStream versions() {
        return IntStream.rangeClosed(VersionRange.OF_BUILD.min(), VersionRange.OF_BUILD.max());
    }

    @ParameterizedTest
    @MethodSource("versions")
    void everyFrameRoundTrips(int version) throws IOException {
        try (InputStream in =
                getClass().getResourceAsStream("/recorded/frames-" + version + ".txt")) {
            assertNotNull(in, "record the examples of protocol.md");
            for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                String[] frame = line.split(" ", 2);
                assertEquals(frame[1], rewritten(frame[0], frame[1]));
            }
        }
    }

    private static String rewritten(String kind, String json) throws WireException {
        return switch (kind) {
            case "peer" -> WireText.text(WireText.peer(json));
            case "request" -> ClusterText.text(ClusterText.request(json));
            default -> {
                ReplyFrame frame = ClusterText.reply(json);
                yield ClusterText.text(frame.id(), frame.reply());
            }
        };
    }
}
