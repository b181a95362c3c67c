package io.neurocache.predict.evaluation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class PartialMatchingTest {
    private static final long CLIENT = 1;
    private static final long ELSE = 2;

    @Test
    void onlyTheLongestKnownContextIsUsed() {
        PartialMatching ppm = trained(2, "a b c", "x b d", "y b d");
        learn(ppm, ELSE, 0, "a b");
        assertEquals(List.of("c"), ppm.rank(ELSE, 0, 5));
    }

    @Test
    void aShorterContextIsUsedIfTheLongerOneIsNew() {
        PartialMatching ppm = trained(2, "a b c", "x b d", "y b d");
        learn(ppm, ELSE, 0, "z b");
        assertEquals(List.of("d", "c"), ppm.rank(ELSE, 0, 5));
    }

    @Test
    void amongEqualsTheFirstSuccessorComesFirst() {
        PartialMatching ppm = trained(1, "a p", "a q", "a q", "a p");
        learn(ppm, ELSE, 0, "a");
        assertEquals("p", ppm.rank(ELSE, 0, 5).getFirst());
    }

    @Test
    void theLimitIsRespected() {
        PartialMatching ppm = trained(1, "a p", "a q", "a r");
        learn(ppm, ELSE, 0, "a");
        assertEquals(2, ppm.rank(ELSE, 0, 2).size());
    }

    @Test
    void aLongGapEndsASession() {
        PartialMatching ppm = new PartialMatching(1);
        learn(ppm, CLIENT, 0, "a b a");
        assertTrue(ppm.isContinued(CLIENT, 1_800));
        assertFalse(ppm.isContinued(CLIENT, 1_801));
        assertEquals(List.of(), ppm.rank(CLIENT, 1_801, 5));
        learn(ppm, CLIENT, 1_801, "z");
        learn(ppm, ELSE, 1_801, "a");
        assertEquals(List.of("b"), ppm.rank(ELSE, 1_801, 5));
    }

    @Test
    void anUnknownClientHasNoPredictions() {
        PartialMatching ppm = trained(1, "a b");
        assertFalse(ppm.isContinued(ELSE, 0));
        assertEquals(List.of(), ppm.rank(ELSE, 0, 5));
    }

    /** Returns a predictor trained with one session per client; keys are separated by spaces. */
    private static PartialMatching trained(int order, String... sessions) {
        PartialMatching ppm = new PartialMatching(order);
        for (int i = 0; i < sessions.length; i++) {
            learn(ppm, 100 + i, 0, sessions[i]);
        }
        return ppm;
    }

    private static void learn(PartialMatching ppm, long client, long seconds, String keys) {
        for (String key : keys.split(" ", -1)) {
            ppm.learn(client, seconds, key);
        }
    }
}
