package io.neurocache.edge.http.glob;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.testing.ParserLimits;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Compares the bit-parallel automaton of {@link Glob} with a plain matcher. The first line of an
 * input is a pattern, and the rest is the key to match. A single line is both.
 */
@Tag("long")
final class GlobFuzzTest {
    /** Braces can expand a pattern into 256 alternatives. */
    private static final ParserLimits LIMITS = new ParserLimits(1 << 20, 64 << 10);

    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String[] lines = new String(input, UTF_8).split("\n", 2);
        String pattern = lines[0];
        String key = lines[lines.length - 1];
        LIMITS.check(input.length, () -> checkPathPattern(pattern, key));
        if (lines.length == 1) {
            checkEscaping(key);
        }
    }

    private static void checkPathPattern(String pattern, String key) {
        assertThat(GlobOutline.of(pattern)).hasSizeLessThanOrEqualTo(2 * pattern.length());
        Glob glob = compile(pattern);
        if (glob == null) {
            return;
        }
        boolean matches = glob.matches(key);
        // The plain matcher does not decode percent signs. checkEscaping covers them.
        if (!pattern.contains("%")) {
            assertThat(matches).isEqualTo(matchesSlowly(pattern, key));
        }
        assertThat(glob.matches("a/" + key + "/b", 2, 2 + key.length())).isEqualTo(matches);
        if (matches) {
            assertThat(glob.matchesLoosely(key)).as("a match is also a loose one").isTrue();
        }
        UrlPath path = UrlPath.of(key);
        if (glob.matches(path.literal())) {
            assertThat(glob.matchesAnyReading(path)).as("matches any reading").isTrue();
            assertThat(glob.coversAnyReading(path)).as("covers any reading").isTrue();
        } else {
            assertThat(glob.matchesEveryReading(path)).as("matches every reading").isFalse();
        }
    }

    /** Any key can be written as a pattern, with backslashes or with percent-encoding. */
    private static void checkEscaping(String key) {
        if (key.isEmpty() || key.length() > 16) {
            return;
        }
        String escaped =
                key.codePoints()
                        .mapToObj(c -> "\\" + Character.toString(c))
                        .collect(Collectors.joining());
        String encoded = "/" + UrlPath.escaped(key, '%', "%*?[]{}\\");
        assertThat(GlobOutline.of(escaped)).as("outline").matches("(_|\\\\[a-zA-Z])*");
        for (Glob glob : List.of(Glob.ofText(escaped), Glob.of(encoded))) {
            assertThat(glob.matches(key)).as("%s matches its key", glob).isTrue();
            assertThat(glob.matches(key + "x")).as("%s matches a longer key", glob).isFalse();
        }
    }

    private static @Nullable Glob compile(String pattern) {
        try {
            return Glob.of(pattern);
        } catch (IllegalArgumentException rejected) {
            assertThat(rejected.getMessage()).containsAnyOf("pattern", "(character ");
            return null;
        }
    }

    /** Tracks the positions in the key that each element of the pattern can end at. */
    private static boolean matchesSlowly(String pattern, String key) {
        int[] characters = key.codePoints().toArray();
        for (List<GlobElement> alternative : new GlobScanner(pattern).scan()) {
            BitSet positions = new BitSet();
            positions.set(0);
            for (GlobElement element : GlobElement.parse(alternative)) {
                positions = positionsAfter(element, positions, characters);
            }
            if (positions.get(characters.length)) {
                return true;
            }
        }
        return false;
    }

    private static BitSet positionsAfter(GlobElement element, BitSet before, int[] key) {
        boolean isSegments = element == GlobElement.SEGMENTS;
        BitSet after = new BitSet();
        if (element.isLoop || isSegments) {
            after.or(before);
        }
        BitSet starts = element.isLoop ? after : before;
        for (int at = before.nextSetBit(0); at >= 0 && at < key.length; at++) {
            if (isSegments ? key[at] == '/' : starts.get(at) && element.accepts.test(key[at])) {
                after.set(at + 1);
            }
        }
        return after;
    }
}
