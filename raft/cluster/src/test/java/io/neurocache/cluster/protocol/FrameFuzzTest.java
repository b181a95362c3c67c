package io.neurocache.cluster.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.Json;
import io.neurocache.raft.wire.PeerFrame;
import io.neurocache.raft.wire.PeerReader;
import io.neurocache.raft.wire.PeerWriter;
import io.neurocache.raft.wire.Utf8;
import io.neurocache.raft.wire.WireException;
import io.neurocache.testing.ParserLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Fuzzes the readers of all frames on the Raft port: requests, replies and the frames of peers.
 * Parts of them scan JSON by hand for speed, so they are compared with Jackson.
 *
 * <p>An input is the payload of one frame. The readers get it in the middle of a larger array, as
 * they do from a socket's buffer.
 */
@Tag("long")
final class FrameFuzzTest {
    private static final ParserLimits LIMITS = new ParserLimits(256 << 10, 500);
    private static final ObjectMapper JACKSON = new ObjectMapper();

    /** Surrounds a frame. It would complete many truncated frames for a reader that overruns. */
    private static final byte[] PADDING = "\"}]}".getBytes(UTF_8);

    private interface FrameReader<T> {
        T read(byte[] bytes, int offset, int length) throws WireException;
    }

    static Stream<Named<byte[]>> recordedFrames() throws IOException {
        try (InputStream in = FrameFuzzTest.class.getResourceAsStream("/recorded/frames-1.txt")) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .map(line -> named(line, line.split(" ", 2)[1].getBytes(UTF_8)));
        }
    }

    @MethodSource("recordedFrames")
    @FuzzTest
    void fuzz(byte[] frame) throws Exception {
        boolean isUtf8 = Arrays.equals(new String(frame, UTF_8).getBytes(UTF_8), frame);
        assertThat(Utf8.isValid(frame, 0, frame.length)).isEqualTo(isUtf8);
        LIMITS.check(
                frame.length,
                () -> {
                    if (PeerReader.isPeer(frame, 0, frame.length)) {
                        checkPeer(frame);
                    } else {
                        checkRequest(frame);
                        checkReply(frame);
                    }
                });
    }

    private static void checkRequest(byte[] frame) throws IOException {
        Request request = read(frame, new RequestReader()::read);
        assertThat(request).as("with the fast path").isEqualTo(read(frame, RequestReader::parse));
        if (request == null) {
            return;
        }
        assertThat(request.id()).isEqualTo(JACKSON.readTree(frame).path("id").longValue());
        assertThat(ClusterText.request(ClusterText.text(request))).isEqualTo(request);

        // A leader replicates the client's bytes. If followers rejected them, the log would be
        // stuck.
        var command = new Payload.Command(ByteString.utf8(new String(frame, UTF_8).strip()));
        List<Entry> entries = List.of(new Entry(1, 1, command), new Entry(2, 2, command));
        PeerFrame append =
                new PeerFrame.Rpc(new Message.AppendEntries(1, 2, 2, 0, 0, entries, 0, 0));
        assertThat(rewritten(append)).isEqualTo(append);
    }

    private static void checkReply(byte[] frame) throws IOException {
        ReplyFrame read = read(frame, ReplyFrame::read);
        // The message of an error may have an unpaired surrogate, which UTF-8 cannot express.
        if (read != null && Json.isUnicode(read.toString())) {
            assertThat(ClusterText.reply(ClusterText.text(1, read.reply())).reply())
                    .isEqualTo(read.reply());
        }
    }

    private static void checkPeer(byte[] frame) throws IOException {
        PeerFrame read = read(frame, PeerReader::read);
        if (read == null) {
            return;
        }
        // Writing a Hello or a Refused drops unpaired surrogates and fields that mean nothing
        // alone.
        boolean isNormalized = read instanceof PeerFrame.Hello || read instanceof PeerFrame.Refused;
        PeerFrame expected = isNormalized ? rewritten(read) : read;
        assertThat(rewritten(expected)).isEqualTo(expected);
        if (read instanceof PeerFrame.Rpc(Message.AppendEntries append)) {
            checkEntries(frame, append.entries());
        }
    }

    private static void checkEntries(byte[] frame, List<Entry> entries) throws IOException {
        JsonNode items;
        try {
            items = JACKSON.readTree(frame).path("entries");
        } catch (JacksonException _) {
            // The scanner leaves the syntax within a command to the state machine.
            return;
        }
        Iterator<Entry> scanned = entries.iterator();
        long term = 0;
        for (JsonNode item : items) {
            if (item.isNumber()) {
                term = item.longValue();
                continue;
            }
            Entry entry = scanned.next();
            assertThat(entry.term()).isEqualTo(term);
            assertThat(entry.payload() instanceof Payload.Command).isEqualTo(item.isObject());
            if (entry.payload() instanceof Payload.Command(ByteString command)) {
                assertThat(JACKSON.readTree(command.array())).isEqualTo(item);
            }
        }
        assertThat(scanned).isExhausted();
    }

    private static PeerFrame rewritten(PeerFrame frame) throws WireException {
        ByteSink sink = new ByteSink();
        PeerWriter.write(frame, sink);
        return PeerReader.read(sink.array(), 0, sink.length());
    }

    /** Returns null if the reader rejects the frame. */
    private static <T> @Nullable T read(byte[] frame, FrameReader<T> reader) {
        byte[] buffer =
                ByteBuffer.allocate(frame.length + 2 * PADDING.length)
                        .put(PADDING)
                        .put(frame)
                        .put(PADDING)
                        .array();
        try {
            return reader.read(buffer, PADDING.length, frame.length);
        } catch (WireException e) {
            assertThat(e.getMessage()).isNotBlank().isNotEqualTo("null");
            assertThat(e.isFramingLost()).isFalse();
            return null;
        }
    }
}
