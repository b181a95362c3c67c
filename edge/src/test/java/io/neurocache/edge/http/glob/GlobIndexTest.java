package io.neurocache.edge.http.glob;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.UrlPath;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class GlobIndexTest {
    private static final List<String> OF_PATTERNS =
            List.of("a", "A", "k", "é", "😀", "/", "/", "/", "*", "**", "{a,k/}", "{,/}", ".php");
    private static final List<String> OF_PATHS =
            List.of(
                    "a A k / / / . ; .php %2f %5c %2561 %C3%89 %E2%84%AA %F0%9F%98%80 index.php/"
                            .split(" ", -1));

    @Test
    void findsEveryPatternThatMatchesAnyReadingOfAPath() {
        var random = new SplittableRandom(1);
        List<Glob> patterns =
                Stream.generate(() -> Glob.of(text(random, OF_PATTERNS))).limit(200).toList();
        var literal = new GlobIndex(patterns, _ -> false);
        var loose = new GlobIndex(patterns, _ -> true);

        for (int round = 0; round < 1_000; round++) {
            UrlPath path = UrlPath.of(text(random, OF_PATHS));
            int[] ofLiteral = GlobIndex.union(literal.unindexed(), literal.find(path));
            int[] ofLoose = GlobIndex.union(loose.unindexed(), loose.find(path));
            for (int position = 0; position < patterns.size(); position++) {
                Glob glob = patterns.get(position);
                boolean isMissing =
                        glob.matches(path.literal())
                                ? lacks(ofLiteral, position) || lacks(ofLoose, position)
                                : lacks(ofLoose, position)
                                        && (glob.matchesAnyReading(path)
                                                || glob.coversAnyReading(path));
                if (isMissing) {
                    throw new AssertionError(glob + " was not found for " + path.target());
                }
            }
            assertThat(ofLoose).isSorted().doesNotHaveDuplicates();
        }
    }

    private static boolean lacks(int[] positions, int position) {
        return Arrays.binarySearch(positions, position) < 0;
    }

    private static String text(SplittableRandom random, List<String> pieces) {
        var text = new StringBuilder();
        for (int left = random.nextInt(1, 5); left > 0; left--) {
            text.append(pieces.get(random.nextInt(pieces.size())));
        }
        return text.toString();
    }

    @Test
    void allCharactersThatMatchLooselyHaveTheSameHash() {
        IntStream different =
                IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                        .filter(c -> {
                            int lower = GlobAutomaton.lower(c);
                            return GlobAutomaton.lower(lower) != lower
                                    || GlobAutomaton.lower(Character.toUpperCase(c)) != lower;
                        });

        assertThat(different).isEmpty();
    }

    @Test
    void leavesOutThePatternsForOtherPaths() {
        List<Glob> patterns =
                Stream.of(
                                "/",
                                "/blog",
                                "/blog/a",
                                "/blog/b{,/}",
                                "/blog/c/**",
                                "/blog/*.js",
                                "*.js")
                        .map(Glob::of)
                        .toList();
        var index = new GlobIndex(patterns, _ -> false);

        assertThat(index.unindexed()).containsExactly(6);
        assertThat(index.find(UrlPath.of("/shop/a"))).isEmpty();
        assertThat(index.find(UrlPath.of("/?p=1"))).containsExactly(0);
        assertThat(index.find(UrlPath.of("/blog/ab"))).containsExactly(5);
        assertThat(index.find(UrlPath.of("/blog/a/x"))).containsExactly(5);
        assertThat(index.find(UrlPath.of("/blog/b/"))).containsExactly(3, 5);
        assertThat(index.find(UrlPath.of("/blog/c/x"))).containsExactly(4, 5);
    }
}
