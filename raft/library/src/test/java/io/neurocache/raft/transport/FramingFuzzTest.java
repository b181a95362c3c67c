package io.neurocache.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.raft.wire.WireException;
import io.neurocache.testing.ParserLimits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that a connection finds the same frames in a stream as a simple parser does, regardless of
 * how the stream is split across reads and when the receiver pauses.
 */
@Tag("long")
final class FramingFuzzTest {
    /** The limit is low enough to detect a connection that allocates a frame's declared length. */
    private static final ParserLimits LIMITS = new ParserLimits(1 << 20, 8 << 10);

    private static final int MAX_FRAME_BYTES = 0x80_0000;
    private static final HexFormat HEX = HexFormat.of();
    private static final String EMPTY = "an empty frame";
    private static final String OVERSIZED = "an oversized frame";

    static Stream<Named<byte[]>> seeds() {
        return Stream.of(
                named("many short frames", HEX.parseHex("000000027b7d0000000161".repeat(40))),
                named("a long frame", HEX.parseHex("00000100" + "61".repeat(256) + "0000")),
                named(EMPTY, HEX.parseHex("000000000000000161")),
                named(
                        "the start of the largest frame",
                        HEX.parseHex("00800000" + "61".repeat(256))),
                named(OVERSIZED, HEX.parseHex("008000010000000161")),
                named("a negative length", HEX.parseHex("ffffffff0000000161")));
    }

    @MethodSource("seeds")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        List<String> expected = parse(ByteBuffer.wrap(input));
        LIMITS.check(input.length, () -> assertThat(receive(input)).isEqualTo(expected));
    }

    private static List<String> parse(ByteBuffer stream) {
        List<String> frames = new ArrayList<>();
        while (stream.remaining() >= Integer.BYTES) {
            long length = Integer.toUnsignedLong(stream.getInt());
            if (length > MAX_FRAME_BYTES) {
                frames.add(OVERSIZED);
                break;
            }
            if (length > stream.remaining()) {
                break;
            }
            byte[] payload = new byte[(int) length];
            stream.get(payload);
            frames.add(length == 0 ? EMPTY : HEX.formatHex(payload));
        }
        return frames;
    }

    private static List<String> receive(byte[] input) {
        var random = new SplittableRandom(Arrays.hashCode(input));
        var channel = new EmbeddedChannel();
        var receiver = new Receiver(channel, random);
        receiver.limitFrames(MAX_FRAME_BYTES);
        channel.pipeline().addLast(receiver);
        int maxRead = 1 << random.nextInt(7);
        int at = 0;
        while (at < input.length) {
            int length = Math.min(input.length - at, 1 + random.nextInt(maxRead));
            channel.writeInbound(Unpooled.wrappedBuffer(input, at, length));
            at += length;
            if (random.nextBoolean()) {
                receiver.setReading(true);
            }
        }
        while (channel.isOpen() && !channel.config().isAutoRead()) {
            receiver.setReading(true);
            channel.runPendingTasks();
        }
        channel.finishAndReleaseAll();
        return receiver.frames;
    }

    /** Records the frames that it receives, and pauses after about half of them. */
    private static final class Receiver extends FrameConnection {
        final List<String> frames = new ArrayList<>();
        private final SplittableRandom random;

        Receiver(EmbeddedChannel channel, SplittableRandom random) {
            super(channel, new LoopBuffers(1 << 20, 1000));
            this.random = random;
        }

        @Override
        protected void opened() {}

        @Override
        protected void frame(byte[] bytes, int offset, int length) {
            frames.add(HEX.formatHex(bytes, offset, offset + length));
            if (random.nextBoolean()) {
                setReading(false);
            }
        }

        @Override
        protected void malformed(WireException malformed) {
            frames.add(malformed.isFramingLost() ? OVERSIZED : EMPTY);
        }

        /** Records the error, because Netty would only log an exception thrown from here. */
        @Override
        protected void internalError(Throwable cause) {
            frames.add(cause.toString());
            abort();
        }
    }
}
