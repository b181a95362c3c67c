package io.neurocache.edge.server.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.testing.TestOptions;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Parses arbitrary bytes, split at arbitrary positions. */
final class HeadParserProperties {
    /** All observable results of parsing a head. */
    private record Outcome(boolean hasEnded, String text) {}

    @Provide
    Arbitrary<String> nearlyHeads() {
        Arbitrary<String> pieces =
                Arbitraries.of(
                        "GET / HTTP/1.1\r\n",
                        "POST /a?b HTTP/1.0\r\n",
                        "Host: a\r\n",
                        "\r\n",
                        "X: y \t\r\n",
                        "Content-Length: 5\r\n",
                        " folded\r\n",
                        "\n",
                        "\r",
                        ":",
                        " ",
                        "\u0000",
                        "\u00e9",
                        "HTTP/2.0",
                        "x");
        return pieces.list().ofMaxSize(8).map(parts -> String.join("", parts));
    }

    private static Outcome scan(byte[] bytes, int... cuts) {
        HeadParser parser = new HeadParser(TestOptions.LIMITS);
        ByteBuf seen = Unpooled.buffer();
        boolean hasEnded = false;
        int from = 0;
        for (int cut : cuts) {
            if (cut > from && cut <= bytes.length && !hasEnded) {
                hasEnded = parser.parse(seen.writeBytes(bytes, from, cut - from));
                from = cut;
            }
        }
        if (!hasEnded) {
            hasEnded = parser.parse(seen.writeBytes(bytes, from, bytes.length - from));
        }
        if (!hasEnded) {
            return new Outcome(false, "");
        }
        String head = parser.length() + " " + parser.version() + parser.received("http");
        return new Outcome(true, Objects.toString(parser.rejected(), head));
    }

    @Property(tries = 500)
    void theResultDoesNotDependOnHowTheHeadIsSplit(
            @ForAll("nearlyHeads") String text,
            @ForAll @Size(4) List<@IntRange(max = 120) Integer> cuts) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        int[] sorted = cuts.stream().mapToInt(Integer::intValue).sorted().toArray();
        assertEquals(scan(bytes), scan(bytes, sorted));
    }

    @Property(tries = 500)
    void acceptedHeadsHaveNoStrayLineEnds(@ForAll("nearlyHeads") String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        HeadParser parser = new HeadParser(TestOptions.LIMITS);
        if (parser.parse(Unpooled.wrappedBuffer(bytes)) && parser.rejected() == null) {
            String head = text.substring(0, parser.length());
            assertEquals(-1, head.replace("\r\n", "").indexOf('\r'));
            assertEquals(-1, head.replace("\r\n", "").indexOf('\n'));
            assertEquals(-1, head.indexOf('\0'));
        }
    }

    /** A new thread has an empty line cache; this one has cached the lines of all earlier tries. */
    @Property(tries = 500)
    void cachedLinesDoNotChangeTheResult(@ForAll("nearlyHeads") String text) throws Exception {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        Outcome[] fresh = new Outcome[1];
        Thread other = new Thread(() -> fresh[0] = scan(bytes));
        other.start();
        Outcome first = scan(bytes);
        Outcome again = scan(bytes);
        other.join();
        assertEquals(fresh[0], first);
        assertEquals(fresh[0], again);
    }

    @Property(tries = 500)
    void arbitraryBytesNeverThrow(@ForAll @Size(max = 200) byte[] bytes) {
        assertNotEquals(null, scan(bytes));
    }
}
