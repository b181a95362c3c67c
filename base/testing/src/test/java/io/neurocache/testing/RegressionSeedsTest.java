package io.neurocache.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the lists of seeds in all modules, so that renaming a test cannot silently drop its seeds.
 */
class RegressionSeedsTest {
    private static final Path PROJECT = Path.of("../..");

    static Stream<Path> lists() throws IOException {
        return matches("<module>(.*?)</module>", PROJECT.resolve("pom.xml")).stream()
                .map(module -> PROJECT.resolve(module.group(1), "src/test/regression-seeds.txt"))
                .filter(Files::exists);
    }

    @ParameterizedTest
    @MethodSource("lists")
    void everySeedBelongsToATestThatExists(Path list) throws IOException {
        List<Path> sources;
        try (Stream<Path> files = Files.walk(list.resolveSibling("java"))) {
            sources = files.filter(file -> file.toString().endsWith(".java")).toList();
        }
        for (MatchResult entry : matches("(?m)^ *(\\w+)#(\\w+)", list)) {
            String declaration =
                    "(?s)class %s\\b.* %s\\(".formatted(entry.group(1), entry.group(2));
            int found = 0;
            for (Path source : sources) {
                found += matches(declaration, source).size();
            }
            assertThat(found).as("tests named %s, as in %s", entry.group(), list).isPositive();
        }
    }

    private static List<MatchResult> matches(String regex, Path file) throws IOException {
        return Pattern.compile(regex).matcher(Files.readString(file)).results().toList();
    }
}
