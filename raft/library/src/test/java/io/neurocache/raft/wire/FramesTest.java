package io.neurocache.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FramesTest {
    private static byte[] lengthBytes(int length) {
        return ByteBuffer.allocate(4).putInt(length).array();
    }

    @Test
    void lengthIsFourBytesBigEndian() throws WireException {
        byte[] bytes = {9, 0, 0x01, 0x02, 0x03, 9};

        assertEquals(0x010203, Frames.payloadLength(bytes, 1, 5, Frames.MAX_BYTES));
    }

    @Test
    void lengthIsIncompleteBelowFourBytes() throws WireException {
        assertEquals(Frames.INCOMPLETE, Frames.payloadLength(new byte[8], 0, 3, Frames.MAX_BYTES));
    }

    @Test
    void acceptsFramesUpTo16MiB() throws WireException {
        assertEquals(16 << 20, Frames.payloadLength(lengthBytes(16 << 20), 0, 4, Frames.MAX_BYTES));
    }

    @ParameterizedTest
    @ValueSource(ints = {(16 << 20) + 1, Integer.MAX_VALUE, Integer.MIN_VALUE, -1})
    void largerFrameLosesFraming(int length) {
        WireException e =
                assertThrows(
                        WireException.class,
                        () -> Frames.payloadLength(lengthBytes(length), 0, 4, Frames.MAX_BYTES));

        assertEquals(ErrorCode.TOO_LARGE, e.code());
        assertTrue(e.isFramingLost());
        assertThat(e.getMessage()).contains(Integer.toUnsignedString(length));
    }

    @Test
    void emptyFrameIsRejectedWithoutLosingFraming() {
        WireException e =
                assertThrows(
                        WireException.class,
                        () -> Frames.payloadLength(lengthBytes(0), 0, 4, Frames.MAX_BYTES));

        assertEquals(ErrorCode.INVALID_REQUEST, e.code());
        assertFalse(e.isFramingLost());
        assertEquals(0, e.getStackTrace().length);
    }

    @Test
    void sinkWritesConsecutiveFrames() throws WireException {
        ByteSink sink = new ByteSink();
        for (int length : new int[] {1, 300, 70_000}) {
            sink.frame(out -> out.write(new byte[length], 0, length));
        }

        int at = 0;
        for (int length : new int[] {1, 300, 70_000}) {
            assertEquals(
                    length,
                    Frames.payloadLength(sink.array(), at, sink.length() - at, Frames.MAX_BYTES));
            at += Frames.LENGTH_BYTES + length;
        }
        assertEquals(at, sink.length());
    }

    @Test
    void sinkRejectsEmptyAndOversizedFrames() {

        assertThrows(IllegalStateException.class, () -> new ByteSink().frame(_ -> {}));

        byte[] tooLong = new byte[(16 << 20) + 1];
        assertThrows(
                IllegalStateException.class,
                () -> new ByteSink().frame(out -> out.write(tooLong, 0, tooLong.length)));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 9, 10, 99, 100, 1234567890123L, -1, Long.MAX_VALUE, Long.MIN_VALUE})
    void writesDecimalNumbers(long value) {
        assertEquals(Long.toString(value), new ByteSink().number(value).toString());
    }
}
