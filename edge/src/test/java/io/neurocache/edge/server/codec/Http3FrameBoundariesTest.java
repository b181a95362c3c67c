package io.neurocache.edge.server.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Http3FrameBoundariesTest {
    @ParameterizedTest
    @CsvSource({
        "0000, 0",
        "013f, 63",
        "004101, 257",
        "402180000002, 2",
        "ffffffffffffffffc000000000000003, 3"
    })
    void findsTheEndOfEachFrameHoweverTheStreamIsSplit(String header, int payloadBytes) {
        byte[] stream = HexFormat.of().parseHex((header + "ff".repeat(payloadBytes)).repeat(2));
        for (int step = 1; step <= stream.length; step++) {
            var boundaries = new Http3FrameBoundaries();
            for (int start = 0; start < stream.length; start += step) {
                int end = Math.min(start + step, stream.length);
                boundaries.advance(Unpooled.wrappedBuffer(stream).setIndex(start, end));
                assertThat(boundaries.isInsideFrame())
                        .as("after %d bytes in steps of %d", end, step)
                        .isEqualTo(end % (stream.length / 2) != 0);
            }
        }
    }
}
