package io.neurocache.edge.store.compression;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.DataFormatException;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GzipDecoderTest {
    private static final String TEXT = "All work and no play. ".repeat(200);

    private static byte[] encoded() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(TEXT.getBytes(StandardCharsets.US_ASCII));
        }
        return bytes.toByteArray();
    }

    /** Returns the decoded text, or an empty string if the stream is incomplete. */
    private static String decode(byte[] stream, int partBytes) throws DataFormatException {
        var text = new StringBuilder();
        ByteBuf output = Unpooled.buffer(100);
        try (var decoder = new GzipDecoder()) {
            for (int at = 0; at < stream.length; at += partBytes) {
                decoder.add(
                        Unpooled.wrappedBuffer(
                                stream, at, Math.min(partBytes, stream.length - at)));
                do {
                    decoder.decode(output.clear());
                    text.append(output.toString(StandardCharsets.US_ASCII));
                } while (!output.isWritable());
            }
            return decoder.isComplete() ? text.toString() : "";
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 10_000})
    void decodesSeveralMembersWithOptionalHeaderFields(int partBytes) throws Exception {
        byte[] member = encoded();
        var stream = new ByteArrayOutputStream();
        stream.write(
                HexFormat.of()
                        .parseHex("1f8b081e000000000003" + "02000000" + "6100" + "6200" + "0000"));
        stream.write(member, 10, member.length - 10);
        stream.write(member);
        assertEquals(TEXT + TEXT, decode(stream.toByteArray(), partBytes));
    }

    @Test
    void aTruncatedStreamIsIncomplete() throws Exception {
        byte[] stream = encoded();
        for (int length = 1; length < stream.length; length++) {
            assertEquals("", decode(Arrays.copyOf(stream, length), 16));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, -8, -1})
    void rejectsADamagedHeaderOrTrailer(int index) throws Exception {
        byte[] stream = encoded();
        stream[Math.floorMod(index, stream.length)]++;
        assertThrows(DataFormatException.class, () -> decode(stream, 16));
    }

    @Test
    void rejectsAnEndlessHeader() {
        byte[] stream = HexFormat.of().parseHex("1f8b0808000000000003" + "61".repeat(5000));
        assertThrows(DataFormatException.class, () -> decode(stream, 1000));
    }
}
