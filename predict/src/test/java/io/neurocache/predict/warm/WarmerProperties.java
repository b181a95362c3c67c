package io.neurocache.predict.warm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.FetchCost;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** Compares a cluster with one that does not warm, for the same random traffic. */
class WarmerProperties {
    private static final double[] LIFETIMES = {1, 10, 600};

    /** This traffic would stay within the default budget even if nothing enforced it. */
    private static final double TIGHT_BUDGET = .02;

    @Property(tries = 12)
    void oneNodeNeverExceedsTheBudget(
            @ForAll long seed, @ForAll @IntRange(min = 1, max = 10) int percent) {
        SplittableRandom random = new SplittableRandom(seed);
        double lifetime = LIFETIMES[random.nextInt(LIFETIMES.length)];
        SimulatedCluster warm = new SimulatedCluster(1, lifetime, percent / 100.0);
        SimulatedCluster cold = new SimulatedCluster(1, lifetime, 0);
        double pause = 0;
        for (int i = 0; i < 4_000; i++) {
            if (i % 200 == 0) {
                // The pauses vary widely, to cover both bursts and long silences.
                pause = lifetime * Math.pow(10, random.nextDouble(-4, 0));
            }
            request(random, pause, warm, cold);
            assertThat((double) warm.originRequests)
                    .isLessThanOrEqualTo(cold.originRequests * (1 + percent / 100.0) + 1e-6);
        }
        assertEquals(warm.originRequests, warm.stats().with().originRequests());
        assertEquals(cold.originRequests, warm.stats().without().originRequests());
        assertEquals(warm.waits, warm.stats().with().waits());
        assertEquals(cold.waits, warm.stats().without().waits());
    }

    @Property(tries = 12)
    void objectsOfAnySizeStayWithinTheBudgetForCostAndRequests(
            @ForAll long seed, @ForAll boolean revalidates) {
        SplittableRandom random = new SplittableRandom(seed);
        SimulatedCluster warm = new SimulatedCluster(1, 10, TIGHT_BUDGET);
        SimulatedCluster cold = new SimulatedCluster(1, 10, 0);
        for (SimulatedCluster cluster : List.of(warm, cold)) {
            cluster.sizes = key -> 1L << new SplittableRandom(seed + key.hashCode()).nextInt(8, 24);
            cluster.revalidates = revalidates;
        }
        for (int i = 0; i < 3_000; i++) {
            request(random, .3, warm, cold);
            assertThat(warm.originCost())
                    .isLessThanOrEqualTo((1.000_001 + TIGHT_BUDGET) * cold.originCost());
            assertThat((double) warm.originRequests)
                    .isLessThanOrEqualTo((1 + TIGHT_BUDGET) * cold.originRequests);
        }
        assertThat(warm.waits).isLessThan(cold.waits);
    }

    @Property(tries = 40)
    void variantsNeverExceedTheBudget(
            @ForAll long seed, @ForAll @IntRange(min = 5, max = 100) int percent) {
        SplittableRandom random = new SplittableRandom(seed);
        SimulatedCluster warm = new SimulatedCluster(1, 10, percent / 100.0);
        SimulatedCluster cold = new SimulatedCluster(1, 10, 0);
        warm.otherLifetimes = new double[] {1, 10, 3_600, -600};
        cold.otherLifetimes = warm.otherLifetimes;
        double pause = 0;
        int usual = 0;
        for (int i = 0; i < 4_000; i++) {
            if (i % 100 == 0) {
                pause = Math.pow(10, random.nextDouble(-2, 1));
                usual = random.nextInt(5);
                warm.isRouteOff = random.nextInt(10) == 0;
            }
            String key = "/" + (int) Math.pow(30, random.nextDouble());
            Request request =
                    new Request(
                            key,
                            "o",
                            random.nextInt(9),
                            Request.Role.OTHER,
                            false,
                            FetchCost.DEFAULT);
            int variant = random.nextInt(3) == 0 ? random.nextInt(5) : usual;
            double seconds = random.nextExponential() * pause;
            for (SimulatedCluster cluster : List.of(warm, cold)) {
                cluster.pass(seconds);
                cluster.get(request, variant);
            }
            assertThat((double) warm.originRequests)
                    .isLessThanOrEqualTo(cold.originRequests * (1 + percent / 100.0) + 1e-6);
        }
        assertEquals(warm.originRequests, warm.stats().with().originRequests());
        assertThat(warm.waits).isLessThanOrEqualTo(cold.waits);
    }

    /** Visits come in periodic bursts, whose rate says little about the next lifetime. */
    @Property(tries = 40)
    void anAvoidedWaitCostsAtMostFourExtraRequestsWhateverTheBudget(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        SimulatedCluster warm = new SimulatedCluster(1, 600, 100);
        SimulatedCluster cold = new SimulatedCluster(1, 600, 0);
        int period = random.nextInt(5, 100);
        int burst = random.nextInt(1, 15);
        for (SimulatedCluster cluster : List.of(warm, cold)) {
            for (int step = 0; step < 2_000; step++) {
                for (int key = 0; key < 5; key++) {
                    if ((step + 7 * key) % period < burst) {
                        cluster.get("/" + key, step);
                    }
                }
                cluster.pass(61);
            }
        }
        assertThat(warm.originRequests - cold.originRequests)
                .isLessThanOrEqualTo(4 * (cold.waits - warm.waits));
    }

    @Property(tries = 1)
    void clusterStaysWithinTheBudget(@ForAll long seed) {
        for (int nodes = 1; nodes <= 3; nodes++) {
            assertKeepsTheBudget(seed, nodes, .25, .9);
            assertKeepsTheBudget(seed, nodes, TIGHT_BUDGET, 1);
        }
    }

    private void assertKeepsTheBudget(long seed, int nodes, double budget, double maxShareOfWaits) {
        SplittableRandom random = new SplittableRandom(seed);
        double lifetime = LIFETIMES[random.nextInt(LIFETIMES.length)];
        SimulatedCluster warm = new SimulatedCluster(nodes, lifetime, budget);
        SimulatedCluster cold = new SimulatedCluster(nodes, lifetime, 0);
        warm.latency = lifetime / 100;
        cold.latency = lifetime / 100;
        for (int i = 0; i < 20_000; i++) {
            request(random, lifetime / 50, warm, cold);
        }
        double extra = (double) warm.originRequests / cold.originRequests - 1;
        assertThat(extra).isLessThanOrEqualTo(budget);
        assertThat((double) warm.waits).isLessThanOrEqualTo(cold.waits * maxShareOfWaits);
    }

    @Property(tries = 10)
    void purgeBudgetNeverExceedsTheCostWithoutWarming(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        SimulatedCluster warm = new SimulatedCluster(3, 86_400, .25);
        SimulatedCluster cold = new SimulatedCluster(3, 86_400, 0);

        for (int i = 1; i <= 4_000; i++) {
            String key = "/" + random.nextInt(20);
            int client = random.nextInt(300);
            for (SimulatedCluster cluster : List.of(warm, cold)) {
                cluster.pass(1);
                cluster.get(key, client);
                if (i % 200 == 0) {
                    cluster.purge();
                }
            }
        }
        assertThat(warm.fetches.of(WarmedCache.Reason.PURGE)).isPositive();
        assertTrue(
                warm.stats().without().originRequests() <= cold.originRequests,
                warm.stats() + " against " + cold.originRequests);
    }

    private static void request(
            SplittableRandom random, double meanPause, SimulatedCluster... clusters) {
        double pause = random.nextExponential() * meanPause;
        int rank = (int) Math.pow(1_000, random.nextDouble());
        String key = "/" + rank + (rank % 2 == 0 ? ".css" : "");
        int client = random.nextInt(300);
        for (SimulatedCluster cluster : clusters) {
            cluster.pass(pause);
            cluster.get(key, client);
        }
    }
}
