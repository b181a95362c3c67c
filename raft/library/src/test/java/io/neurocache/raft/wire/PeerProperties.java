package io.neurocache.raft.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.raft.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.StringLength;

/** Every frame round-trips; damaged ones cause only {@link WireException}. */
class PeerProperties {
    private static PeerFrame frame(SplittableRandom random) {
        return new PeerFrame.Rpc(new Messages(random).next());
    }

    @Property(tries = 300)
    void unparsedObjectsRoundTrip(@ForAll @StringLength(max = 2_000) String text)
            throws WireException {
        ByteSink sink = new ByteSink();
        sink.ascii("{\"text\":").string(text);
        sink.write('}');
        ByteString object = ByteString.wrap(Arrays.copyOf(sink.array(), sink.length()));
        for (PeerFrame frame :
                List.of(
                        new PeerFrame.ForwardedRequest(object),
                        new PeerFrame.ForwardedReply(object),
                        new PeerFrame.SideChannel(object))) {
            byte[] bytes = ("##" + WireText.text(frame) + "##").getBytes(UTF_8);
            assertEquals(frame, PeerReader.read(bytes, 2, bytes.length - 4));
        }
    }

    @Example
    void anAsideWithoutABodyOrWithTooLongAOneIsRefused() {
        String tooLong = "\"" + "x".repeat(PeerFrame.MAX_SIDE_CHANNEL_BYTES) + "\"";
        for (String frame :
                List.of(
                        "{\"rpc\":\"Aside\"}",
                        "{\"rpc\":\"Aside\",\"body\":3}",
                        "{\"rpc\":\"Aside\",\"body\":{\"a\":" + tooLong + "}}")) {
            byte[] bytes = frame.getBytes(UTF_8);
            assertThrows(WireException.class, () -> PeerReader.read(bytes, 0, bytes.length), frame);
        }
    }

    @Property(tries = 1_000)
    void everyMessageRoundTrips(@ForAll long seed) throws WireException {
        PeerFrame frame = frame(new SplittableRandom(seed));
        byte[] bytes = ("##" + WireText.text(frame) + "##").getBytes(UTF_8);

        assertEquals(frame, PeerReader.read(bytes, 2, bytes.length - 4));
    }

    @Property(tries = 2_000)
    void mutatedFrameIsReadOrRejected(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        byte[] bytes = Mutation.of(WireText.text(frame(random)).getBytes(UTF_8), random);
        try {
            PeerFrame read = PeerReader.read(bytes, 0, bytes.length);
            // Everything that is accepted can be forwarded.
            ByteSink sink = new ByteSink();
            PeerWriter.write(read, sink);
            assertEquals(read, PeerReader.read(sink.array(), 0, sink.length()));
        } catch (WireException e) {
            assertEquals(ErrorCode.INVALID_REQUEST, e.code());
            assertFalse(e.isFramingLost());
            assertNotEquals("", e.getMessage());
        }
    }

    @Property(tries = 1_000)
    void truncatedFrameIsRejected(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        byte[] bytes = WireText.text(frame(random)).getBytes(UTF_8);
        int length = random.nextInt(bytes.length);

        assertThrows(WireException.class, () -> PeerReader.read(bytes, 0, length));
    }

    @Property(tries = 1_000)
    void randomBytesAfterThePrefixAreRejected(@ForAll byte[] bytes) {
        byte[] begun = Arrays.copyOf("{\"rpc\":".getBytes(UTF_8), 7 + bytes.length);
        System.arraycopy(bytes, 0, begun, 7, bytes.length);

        assertThrows(WireException.class, () -> PeerReader.read(begun, 0, begun.length));
    }
}
