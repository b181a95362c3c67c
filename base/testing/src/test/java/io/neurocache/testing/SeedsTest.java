package io.neurocache.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SeedsTest {
    private static final String TEST = "SomeTest#rule";

    private final Path list;

    SeedsTest(@TempDir Path folder) {
        list = folder.resolve("regression-seeds.txt");
    }

    @Test
    void buildRunsFixedAndRegressionSeeds() throws IOException {
        Files.writeString(list, "# A comment.\n\nSomeTest#rule 77 # Why.\nSomeTest#ruleTwo 88\n");

        assertThat(seedsOf(new Seeds(TEST, list, null, 0))).containsExactly(1L, 2L, 77L);
    }

    @Test
    void aSampleRunsATenthOfTheSeedsButAtLeastOne() throws IOException {
        Files.writeString(list, "SomeTest#rule 77");
        Seeds sample = new Seeds(TEST, list, null, 0).sample();
        List<Long> ofThirty = new ArrayList<>();
        sample.forEach(30, ofThirty::add);

        assertThat(ofThirty).containsExactly(1L, 2L, 3L);
        assertThat(seedsOf(sample)).containsExactly(1L);
        assertThat(sample.runsAllFixedSeeds()).isFalse();
    }

    @Test
    void aReplayRunsOnlyItsSeed() {
        assertThat(seedsOf(new Seeds(TEST, list, 9L, 0))).containsExactly(9L);
    }

    @Test
    void failingSeedBecomesARegressionSeed() throws IOException {
        Files.writeString(list, "SomeTest#rule 77");
        List<Long> tried = new ArrayList<>();
        Seeds.Run failingAtTheThird =
                seed -> {
                    tried.add(seed);
                    assertThat(tried).hasSizeLessThan(3);
                };

        assertThatThrownBy(() -> new Seeds(TEST, list, null, 600_000).forEach(1, failingAtTheThird))
                .hasMessageStartingWith("With -Dseed=" + tried.get(2) + ":");

        assertThat(seedsOf(new Seeds(TEST, list, null, 0))).containsOnly(1L, 2L, 77L, tried.get(2));
    }

    @Test
    void explorationEndsWhenItsTimeIsUp() {
        assertThat(seedsOf(new Seeds(TEST, list, null, 1))).isNotEmpty();
        assertThat(list).doesNotExist();
    }

    @Test
    void aMalformedEntryIsNotSkipped() throws IOException {
        Files.writeString(list, "SomeTest.rule 77\n");

        assertThatThrownBy(() -> seedsOf(new Seeds(TEST, list, null, 0)))
                .hasMessageContaining("SomeTest.rule 77");
    }

    private static List<Long> seedsOf(Seeds seeds) {
        List<Long> all = new ArrayList<>();
        seeds.forEach(2, all::add);
        return all;
    }
}
