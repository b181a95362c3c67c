package io.neurocache.edge.server.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.testing.ParserLimits;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that {@link Http3FrameBoundaries} agrees with a parser that sees the whole stream at once,
 * regardless of how the stream is split across reads.
 */
@Tag("long")
final class Http3FramingFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(256 << 10, 4 << 10);

    static Stream<Named<byte[]>> seeds() {
        return Stream.of(
                seed("empty frames", "0000".repeat(20)),
                seed("a two-byte length", "004101" + "ff".repeat(257) + "0000"),
                seed("a four-byte length", "402180000002ffff"),
                seed("an eight-byte type", "ffffffffffffffff01ff"),
                seed("a length above 32 bits", "00c000000100000001ff"),
                seed("a truncated length", "008000"));
    }

    private static Named<byte[]> seed(String name, String hex) {
        return named(name, HexFormat.of().parseHex(hex));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        BitSet ends = frameEnds(ByteBuffer.wrap(input));
        LIMITS.check(input.length, () -> check(input, ends));
    }

    private static void check(byte[] input, BitSet ends) {
        var random = new SplittableRandom(Arrays.hashCode(input));
        var boundaries = new Http3FrameBoundaries();
        ByteBuf read = Unpooled.wrappedBuffer(input);
        int maxRead = 1 << random.nextInt(7);
        int start = 0;
        while (start < input.length) {
            int end = Math.min(input.length, start + 1 + random.nextInt(maxRead));
            boundaries.advance(read.setIndex(start, end));
            assertThat(read.readerIndex()).isEqualTo(start);
            assertThat(boundaries.isInsideFrame())
                    .as("inside a frame after %d bytes", end)
                    .isEqualTo(!ends.get(end));
            start = end;
        }
    }

    /** Returns the offset at which each complete frame ends. */
    private static BitSet frameEnds(ByteBuffer stream) {
        var ends = new BitSet();
        try {
            while (true) {
                var _ = readInteger(stream); // Skip the frame's type.
                long length = readInteger(stream);
                if (length > stream.remaining()) {
                    return ends;
                }
                stream.position(stream.position() + (int) length);
                ends.set(stream.position());
            }
        } catch (BufferUnderflowException endOfStream) {
            return ends;
        }
    }

    /** Reads a variable-length integer (RFC 9000 §16). */
    private static long readInteger(ByteBuffer stream) {
        return switch (stream.duplicate().get() & 0xc0) {
            case 0x00 -> stream.get();
            case 0x40 -> stream.getShort() & 0x3fff;
            case 0x80 -> stream.getInt() & 0x3fff_ffff;
            default -> stream.getLong() & 0x3fff_ffff_ffff_ffffL;
        };
    }
}
