package io.neurocache.neurod.prediction.eviction;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.model.eviction.EvictionPolicy;
import io.neurocache.predict.eviction.PolicyConfig;
import io.neurocache.predict.eviction.PolicyKind;
import org.junit.jupiter.api.Test;

/** Tests the space that is set aside for objects that were read ahead. */
class ReservedSpaceTest {
    @Test
    void reservedSpaceIsNotAvailableToOtherObjects() {
        var eviction =
                new PolicyEviction(
                        new MapWords(),
                        1_000,
                        1,
                        bytes -> PolicyKind.LRU.create(new PolicyConfig(bytes, 1)));
        eviction.added(7, 1, 800);
        eviction.reserve(2, 300);
        assertEquals(7, eviction.surplus(2, 0));
        eviction.reserve(2, -300);
        assertEquals(EvictionPolicy.NONE, eviction.surplus(2, 0));
    }
}
