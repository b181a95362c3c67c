package io.neurocache.neurod.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.neurod.cluster.join.Founding.Step;
import io.neurocache.neurod.cluster.join.Founding.Voter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the election one probe at a time, in an order and with faults that a seed decides. */
final class FoundingTest {
    private static final int SEEDS = 300;
    private static final int FAULTY_STEPS = 1_500;
    private static final int CALM_STEPS = 20_000;

    /** What may go wrong besides lost probes, pauses and crashes. */
    private enum Faults {
        PARTIAL_DNS,
        LOST_DISKS
    }

    @Test
    void bootstrapsOneClusterBelowTwiceTheExpectedSize() {
        for (int seed = 0; seed < SEEDS; seed++) {
            int expect = 2 + seed % 2;
            new Simulation(seed, 2 * expect - 1, expect, Faults.PARTIAL_DNS).run();
        }
    }

    @Test
    void doesNotBootstrapASecondClusterAfterDiskLoss() {
        for (int seed = 0; seed < SEEDS; seed++) {
            new Simulation(seed, 3 + seed % 5, 1 + seed % 3, Faults.LOST_DISKS).run();
        }
    }

    @Test
    void waitsForAllAddressesAndTheExpectedNumber() {
        Voter self = new Voter("a:1", "a:1 7");
        List<Voter> two = List.of(self, new Voter("b:1", "a:1 7"));

        assertInstanceOf(Step.Found.class, Founding.next(self, 2, two, List.of(), () -> 8));
        assertEquals(
                new Step.Wait("no reply from c:1"),
                Founding.next(self, 2, two, List.of("c:1"), () -> 8));
        assertEquals(
                new Step.Wait("found 2 of 3 nodes"),
                Founding.next(self, 3, two, List.of(), () -> 8));
        assertEquals(
                new Step.Wait("found 1 of 2 nodes"),
                Founding.next(self, 2, List.of(self, self), List.of(), () -> 8));
    }

    @Test
    void aNodeWithoutAnExpectedNumberOnlyVotes() {
        Voter self = new Voter("a:1", "");
        Voter candidate = new Voter("b:1", "b:1 7");

        assertEquals(
                new Step.Wait("no node was started with --expect"),
                Founding.next(self, 0, List.of(self), List.of(), () -> 8));
        assertEquals(
                new Step.Vote("b:1 7"),
                Founding.next(self, 0, List.of(self, candidate), List.of(), () -> 8));
    }

    private static final class Host {
        final String address;

        // The vote is stored on disk, so it survives a crash.
        String vote = "";
        boolean isMember;

        // The round in progress.
        final Deque<Host> unprobed = new ArrayDeque<>();
        final List<Voter> replies = new ArrayList<>();
        final List<String> silent = new ArrayList<>();
        boolean isInRound;

        Host(int number) {
            address = "n" + number + ":7000";
        }
    }

    private static final class Simulation {
        private final int seed;
        private final Random random;
        private final List<Host> hosts;
        private final int expect;
        private final Faults faults;
        private boolean isFaulty = true;

        Simulation(int seed, int count, int expect, Faults faults) {
            this.seed = seed;
            this.random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.hosts = IntStream.range(0, count).mapToObj(Host::new).toList();
            this.expect = expect;
            this.faults = faults;
        }

        void run() {
            for (int step = 0; step < FAULTY_STEPS + CALM_STEPS; step++) {
                isFaulty = step < FAULTY_STEPS;
                if (!isFaulty && hosts.stream().allMatch(each -> each.isMember)) {
                    return;
                }
                // One host runs for a while, and the others pause wherever they are.
                Host host = hosts.get(random.nextInt(hosts.size()));
                for (int i = random.nextInt(4); i >= 0; i--) {
                    step(host);
                }
            }
            throw new AssertionError("seed " + seed + ": no cluster after the faults have ended");
        }

        private boolean happens(int oneIn) {
            return isFaulty && random.nextInt(oneIn) == 0;
        }

        private void step(Host host) {
            if (faults == Faults.LOST_DISKS && happens(150)) {
                host.vote = "";
                host.isMember = false;
                host.isInRound = false;
            } else if (host.isMember || happens(50)) {
                host.isInRound = false;
            } else if (!host.isInRound) {
                resolve(host);
            } else if (!host.unprobed.isEmpty()) {
                probe(host, host.unprobed.poll());
            } else {
                decide(host);
            }
        }

        private void resolve(Host host) {
            host.isInRound = true;
            host.unprobed.clear();
            host.replies.clear();
            host.silent.clear();
            for (Host each : hosts) {
                if (faults != Faults.PARTIAL_DNS || !happens(2)) {
                    host.unprobed.add(each);
                }
            }
        }

        private void probe(Host host, Host other) {
            if (happens(30)) {
                host.silent.add(other.address);
            } else if (other.isMember) {
                host.isMember = !happens(2);
                host.isInRound = false;
            } else {
                host.replies.add(new Voter(other.address, other.vote));
            }
        }

        private void decide(Host host) {
            host.isInRound = false;
            Voter self = new Voter(host.address, host.vote);
            switch (Founding.next(self, expect, host.replies, host.silent, random::nextLong)) {
                case Step.Wait _ -> {}
                case Step.Vote(String vote) -> host.vote = vote;
                case Step.Found() -> {
                    assertTrue(
                            hosts.stream().noneMatch(each -> each.isMember),
                            "seed " + seed + ": a second cluster");
                    host.isMember = true;
                }
            }
        }
    }
}
