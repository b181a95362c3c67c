package io.neurocache.edge.cache.purging;

import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.testing.LinearTime;
import java.util.HashSet;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that visitors cannot slow down the purge queues with URLs that share a hash code. */
class CollidingPurgesTest {
    @Test
    void queuedInvalidationsAreFoundQuickly() {
        assertFastAsHashKeys(url ->
                Objects.requireNonNull(Invalidator.Pending.of("client", url, Purge.Mode.HARD)));
    }

    @Test
    void announcedChangesAreFoundQuickly() {
        assertFastAsHashKeys(url ->
                new Invalidator.Change(
                        Purge.Target.KEYS, url, Purge.Mode.HARD, Invalidator.Cause.EDITOR));
    }

    private static void assertFastAsHashKeys(Function<String, Object> keyOf) {
        LinearTime.assertLinear(
                "colliding URLs",
                2048,
                count -> IntStream.range(0, count).mapToObj(i -> keyOf.apply(url(i))).toList(),
                keys -> new HashSet<>().addAll(keys));
    }

    /** Writes a number in binary, using two strings with the same hash code as the digits. */
    private static String url(int number) {
        return "//a/"
                + Integer.toBinaryString(1 << 16 | number).replace("0", "Aa").replace("1", "BB");
    }
}
