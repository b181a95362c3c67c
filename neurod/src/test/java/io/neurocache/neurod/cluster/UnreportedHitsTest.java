package io.neurocache.neurod.cluster;

import static io.neurocache.neurod.cluster.UnreportedHits.MAX_KEYS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import org.junit.jupiter.api.Test;

class UnreportedHitsTest {
    private final UnreportedHits hits = new UnreportedHits();

    @Test
    void listsTheMostPopularOfTheMatchingKeys() {
        hits.add("a/rare", 1);
        hits.add("a/often", 3);
        hits.add("b", 9);
        hits.add("a/often", 2);
        hits.add("a/twice", 2);

        assertThat(hits.mostHit(2, key -> key.startsWith("a/")))
                .containsExactly(entry("a/often", 5), entry("a/twice", 2));
    }

    @Test
    void aScanNeitherGrowsTheTableNorDisplacesAPopularKey() {
        hits.add("popular", 2);
        for (int i = 0; i < 3 * MAX_KEYS; i++) {
            hits.add("once" + i, 1);
        }

        assertThat(hits.count("popular")).isEqualTo(2);
        assertThat(hits.mostHit(Integer.MAX_VALUE, _ -> true)).hasSizeLessThanOrEqualTo(MAX_KEYS);
    }

    @Test
    void aNewKeyCanOvertakeTheLargeCountsOfAnOldTable() {
        for (int i = 0; i < MAX_KEYS; i++) {
            hits.add("old" + i, 20);
        }
        for (int i = 0; i < 3 * MAX_KEYS; i++) {
            hits.add(i % 1_000 == 0 ? "new" : "once" + i, 1);
        }

        assertThat(hits.mostHit(1, _ -> true)).containsExactly(entry("new", 24));
    }

    @Test
    void aCountDoesNotOverflow() {
        hits.add("a", Integer.MAX_VALUE);
        hits.add("a", 1);

        assertThat(hits.count("a")).isEqualTo(Integer.MAX_VALUE);
    }
}
