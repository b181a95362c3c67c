package io.neurocache.cluster.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.neurocache.raft.wire.Mutation;
import io.neurocache.raft.wire.WireException;
import java.util.SplittableRandom;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;
import org.jspecify.annotations.Nullable;

/**
 * The fast parser agrees with Jackson, and both return a request or throw a {@link WireException}.
 */
class RequestProperties {
    @Provide
    Arbitrary<Request> requests() {
        return Requests.all();
    }

    @Property(tries = 500)
    void requestsRoundTrip(@ForAll("requests") Request request) throws WireException {
        assertEquals(request, ClusterText.request(ClusterText.text(request)));
    }

    @Property(tries = 4_000)
    @Tag("long")
    void fastParserAgreesWithJackson(@ForAll("requests") Request request, @ForAll long seed) {
        byte[] frame = ClusterText.text(request).getBytes(UTF_8);
        SplittableRandom random = new SplittableRandom(seed);
        String path = agree(random.nextInt(8) == 0 ? frame : Mutation.of(frame, random));
        Statistics.label("path")
                .collect(path)
                .coverage(checker -> {
                    checker.check("fast").percentage(share -> share > 5);
                    checker.check("general").percentage(share -> share > 10);
                    checker.check("rejected").percentage(share -> share > 20);
                });
    }

    @Property(tries = 1_000)
    void randomBytesAreRejected(@ForAll byte[] bytes) {
        assertEquals("rejected", agree(bytes));
    }

    /** Returns which parser accepted the frame. */
    private static String agree(byte[] frame) {
        Request fast = new FastRequestParser().read(frame, 0, frame.length);
        Request general = general(frame);
        if (fast != null) {
            assertEquals(general, fast, () -> new String(frame, UTF_8));
        }
        return fast != null ? "fast" : general != null ? "general" : "rejected";
    }

    private static @Nullable Request general(byte[] frame) {
        try {
            Request request = RequestReader.parse(frame, 0, frame.length);
            assertThat(request.id()).isNotNegative();
            return request;
        } catch (WireException e) {
            assertNotEquals("", e.getMessage());
            assertFalse(
                    e.getMessage().matches("(?s).*(java\\.|jackson|neurocache\\.).*"),
                    e.getMessage());
            assertNotNull(e.code());
            return null;
        }
    }

    @Property(tries = 500)
    void truncatedFrameIsRejected(@ForAll("requests") Request request, @ForAll int cut) {
        byte[] frame = ClusterText.text(request).getBytes(UTF_8);
        int length = Math.floorMod(cut, frame.length);
        FastRequestParser flat = new FastRequestParser();

        // Bytes after the end of the frame must be ignored, even if they would complete it.
        assertEquals(null, flat.read(frame, 0, length));
        byte[] whole = new byte[length];
        System.arraycopy(frame, 0, whole, 0, length);
        assertEquals(null, general(whole));
    }

    @Property(tries = 200)
    void commonRequestsTakeTheFastPath(@ForAll("plain") KvRequest.KeyWrite write) {
        byte[] frame = ClusterText.text(write).getBytes(UTF_8);

        assertEquals(write, new FastRequestParser().read(frame, 0, frame.length));
    }

    @Provide
    Arbitrary<KvRequest.KeyWrite> plain() {
        return Requests.writes()
                .filter(write -> {
                    String text = ClusterText.text(write);
                    return text.indexOf('\\') < 0
                            && !text.contains("ncoding")
                            && write.id() < 1_000_000_000_000_000_000L;
                });
    }
}
