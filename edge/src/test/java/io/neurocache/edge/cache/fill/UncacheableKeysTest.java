package io.neurocache.edge.cache.fill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UncacheableKeysTest {
    /** A time shortly before the clock overflows. */
    private static final long NOW = Long.MAX_VALUE - 5;

    private final UncacheableKeys keys = new UncacheableKeys();

    private static long after(int seconds) {
        return NOW + Duration.ofSeconds(seconds).toNanos();
    }

    @Test
    void anUncacheableKeyExpiresAfterMinutes() {
        keys.add("a", 200, NOW);
        assertTrue(keys.contains("a", after(119)));
        assertFalse(keys.contains("a", after(120)));
        assertFalse(keys.contains("b", NOW));
    }

    @Test
    void aClearedTableIsEmptyAndSharesNothingWithOthers() {
        keys.add("a", 200, NOW);
        keys.clear();
        keys.remove("b");
        assertFalse(keys.contains("a", NOW));

        keys.add("b", 200, NOW);
        assertTrue(keys.contains("b", NOW));
        assertFalse(new UncacheableKeys().contains("b", NOW));
    }

    @Test
    void anErrorExpiresAfterSeconds() {
        keys.add("a", 503, NOW);
        assertTrue(keys.contains("a", after(4)));
        assertFalse(keys.contains("a", after(5)));
    }

    @Test
    void keysWithACommonPrefixRarelyCollide() {
        IntStream.range(0, 1000).forEach(page -> keys.add("/page/" + page, 200, NOW));
        assertThat(
                        IntStream.range(0, 1000)
                                .filter(page -> keys.contains("/page/" + page, NOW))
                                .count())
                .isGreaterThan(990);
    }

    @Test
    void aRemovedKeyIsNotContained() {
        keys.add("a", 200, NOW);
        keys.remove("a");
        assertFalse(keys.contains("a", NOW));
    }
}
