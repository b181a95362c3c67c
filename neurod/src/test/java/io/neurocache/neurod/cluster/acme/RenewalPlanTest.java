package io.neurocache.neurod.cluster.acme;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RenewalPlanTest {
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
    private static final String AUTHORITY = "https://ca.example.com/dir";

    private final Random random = new Random(1);

    @Test
    void newHostIsDueImmediately() {
        assertTrue(RenewalPlan.parse("").isDue(NOW, AUTHORITY));
    }

    @Test
    void triesANewCaImmediatelyAndResetsTheFailureCount() {
        RenewalPlan plan = new RenewalPlan(NOW.plusSeconds(9), 4, AUTHORITY);
        String other = "https://other.example.com/dir";

        assertTrue(plan.isDue(NOW, other));
        assertEquals(1, plan.startOrder(NOW, NOW, other, random).failures());
    }

    @Test
    void isStoredAsText() {
        RenewalPlan plan = new RenewalPlan(NOW, 3, AUTHORITY);

        assertEquals(plan, RenewalPlan.parse(plan.text()));
    }

    @Test
    void followsTheCaRenewalWindow() {
        RenewalPlan plan = new RenewalPlan(NOW, 0, AUTHORITY);
        Instant later = NOW.plus(Duration.ofDays(2));

        assertEquals(plan, plan.within(NOW.minusSeconds(1), NOW.plusSeconds(1), random));
        RenewalPlan moved = plan.within(later, later.plusSeconds(60), random);
        assertFalse(moved.next().isBefore(later));
        assertTrue(moved.next().isBefore(later.plusSeconds(60)));
        assertEquals(moved, moved.within(later, later.plusSeconds(60), random));
        assertEquals(later, plan.within(later, later, random).next());
    }

    @Test
    void honorsTheCaRetryDelay() {
        RenewalPlan plan = new RenewalPlan(NOW, 1, AUTHORITY);

        assertEquals(plan, plan.notBefore(NOW.minusSeconds(1)));
        assertEquals(NOW.plusSeconds(1), plan.notBefore(NOW.plusSeconds(1)).next());
    }

    @Test
    void distrustsADistantRetryButDoesNotRenewEarly() {
        Instant distant = NOW.plus(Duration.ofDays(60));
        Instant inAWeek = NOW.plus(RetryAfter.MAX_DELAY);

        assertFalse(new RenewalPlan(inAWeek, 1, AUTHORITY).isDue(NOW.minusSeconds(60), AUTHORITY));
        assertTrue(new RenewalPlan(distant, 1, AUTHORITY).isDue(NOW, AUTHORITY));
        assertFalse(new RenewalPlan(distant, 0, AUTHORITY).isDue(NOW, AUTHORITY));
    }
}
