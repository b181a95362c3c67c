package io.neurocache.edge.model.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class LimitsTest {

    @ParameterizedTest
    @EnumSource
    void everyDefaultIsInItsRange(Limit limit) {
        assertThat(limit.defaultValue())
                .isGreaterThanOrEqualTo(limit.min())
                .isLessThanOrEqualTo(limit.max());
        assertSame(limit, Limit.ofKey(limit.key()));
        assertEquals(limit.defaultValue(), Limits.DEFAULTS.values().get(limit));
    }

    @ParameterizedTest
    @EnumSource
    void acceptsExactlyTheValuesInTheRange(Limit limit) {
        for (long end : new long[] {limit.min(), limit.max()}) {
            assertEquals(end, new Limits(Map.of(limit, end)).values().get(limit));
        }
        assertThrows(
                IllegalArgumentException.class, () -> new Limits(Map.of(limit, limit.min() - 1)));
        assertThrows(
                IllegalArgumentException.class, () -> new Limits(Map.of(limit, limit.max() + 1)));
    }

    @Test
    void hasTheDocumentedDefaults() {
        assertEquals(32 * 1024, Limits.DEFAULTS.getInt(Limit.MAX_HEADER));
        assertEquals(8 * 1024, Limits.DEFAULTS.getInt(Limit.MAX_URI));
        assertEquals(100, Limits.DEFAULTS.getInt(Limit.MAX_STREAMS));
        assertEquals(
                Duration.ofSeconds(60), Duration.ofMillis(Limits.DEFAULTS.get(Limit.IDLE_TIMEOUT)));
        assertEquals(
                Duration.ofSeconds(10),
                Duration.ofMillis(Limits.DEFAULTS.get(Limit.HEADER_TIMEOUT)));
        assertEquals(0, Limits.DEFAULTS.getInt(Limit.MAX_CONNECTIONS));
    }

    @Test
    void unknownKeysHaveNoLimit() {
        assertNull(Limit.ofKey("max-hedder"));
    }
}
