package io.neurocache.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A voter that returns with an empty disk must not cause acknowledged entries to be lost. */
class LostDiskTest {
    private static final int LONG = 20 * Driver.CONFIG.electionTimeoutTicks();

    private final Cluster cluster = Cluster.of(3);

    /** Each server has connected to all others. Directories have the numbers 11, 12 and 13. */
    @BeforeEach
    void connect() {
        for (int id = 1; id <= 3; id++) {
            connect(id, 10L + id);
        }
    }

    private void connect(int server, long directory) {
        cluster.drivers.keySet().forEach(id -> connect(id, server, directory));
    }

    /** Connects two servers, as the Hello of one of them does. */
    private void connect(int to, int server, long directory) {
        cluster.run(to, cluster.get(server).node.identity(directory));
    }

    /** Replaces the disk of a server; the others notice that when it connects. */
    private void loseDisk(int id) {
        cluster.add(id, Configuration.of(List.of(1, 2, 3)));
        for (int other = 1; other <= 3; other++) {
            connect(id, other, other == id ? 99 : 10L + other);
        }
        connect(id, 99);
    }

    @Test
    void theFirstElectionNeedsAllVotes() {
        cluster.isolate(3);
        cluster.tick(LONG);
        assertEquals(List.of(), cluster.leaders());
        cluster.heal();
        int leader = cluster.leader().id;
        cluster.isolate(leader);
        cluster.tick(LONG);
        assertEquals(1, cluster.leaders().size(), "later ones need a majority");
    }

    @Test
    void serversWithoutEntriesDoNotStartANewCluster() {
        Driver leader = cluster.leader();
        int late = leader.id % 3 + 1;
        int lost = late % 3 + 1;
        cluster.add(late, Configuration.of(List.of(1, 2, 3)));
        cluster.isolate(late);
        cluster.propose(1, "x");
        assertEquals(List.of("x"), cluster.get(lost).commands());
        loseDisk(lost);
        cluster.isolate(leader.id);
        cluster.tick(LONG);
        assertEquals(List.of(), cluster.leaders());
        cluster.heal();
        cluster.tick(LONG);
        assertEquals(List.of("x"), cluster.get(late).commands());
    }

    @Test
    void voterWithALostLogCannotElectALaggingServer() {
        Driver leader = cluster.leader();
        int late = leader.id % 3 + 1;
        int lost = late % 3 + 1;
        cluster.isolate(late);
        cluster.propose(1, "x");
        loseDisk(lost);
        cluster.isolate(leader.id);
        cluster.tick(LONG);
        assertEquals(List.of(), cluster.leaders());
        cluster.heal();
        cluster.tick(LONG);
        assertEquals(List.of("x"), cluster.get(late).commands());
    }

    @Test
    void wipedLearnerCatchesUpBeforePromotion() {
        Driver leader = cluster.leader();
        cluster.add(4, Configuration.EMPTY);
        cluster.run(leader.id, members(Set.of(1, 2, 3), Set.of(4)));
        connect(4, 14);
        cluster.tick(LONG);
        cluster.add(4, Configuration.EMPTY);
        cluster.isolate(4);
        connect(4, 44);
        assertEquals(0, leader.node.peers().getLast().matchIndex());
        cluster.heal();
        cluster.tick(LONG);
        cluster.run(leader.id, members(Set.of(1, 2, 3, 4), Set.of()));
        assertEquals(44L, cluster.get(4).node.configuration().directoryIds().get(4));
    }

    @Test
    void memberFollowsAReplacementVoterThatItMissed() {
        Driver leader = cluster.leader();
        int replaced = leader.id % 3 + 1;
        Set<Integer> others = new TreeSet<>(Set.of(1, 2, 3));
        others.remove(replaced);
        Driver late = cluster.add(4, Configuration.EMPTY);
        cluster.run(leader.id, members(Set.of(1, 2, 3), Set.of(4)));
        cluster.tick(LONG);
        cluster.isolate(late.id);
        cluster.run(leader.id, members(others, Set.of(4)));
        cluster.add(replaced, Configuration.EMPTY);
        cluster.run(leader.id, members(others, Set.of(4, replaced)));
        connect(replaced, 99);
        cluster.tick(LONG);
        cluster.run(leader.id, members(Set.of(1, 2, 3), Set.of(4)));
        cluster.tick(LONG);
        cluster.run(leader.id, new Event.TransferRequested(7, replaced));
        assertEquals(replaced, cluster.leader().id);
        assertEquals(10L + replaced, late.node.configuration().directoryIds().get(replaced));
        connect(late.id, replaced, 99);
        cluster.heal();
        cluster.tick(LONG);
        assertEquals(replaced, late.node.leader());
        assertEquals(99L, late.node.configuration().directoryIds().get(replaced));
    }

    @Test
    void aVoterNeedsAKnownDirectory() {
        Driver leader = cluster.leader();
        cluster.add(4, Configuration.EMPTY);
        cluster.run(leader.id, members(Set.of(1, 2, 3), Set.of(4)));
        cluster.tick(LONG);
        cluster.run(leader.id, members(Set.of(1, 2, 3, 4), Set.of()));
        assertEquals(Set.of(1, 2, 3), leader.node.configuration().voters());
        connect(4, 14);
        cluster.run(leader.id, members(Set.of(1, 2, 3, 4), Set.of()));
        assertEquals(Set.of(1, 2, 3, 4), leader.node.configuration().voters());
    }

    /**
     * The first server of a cluster is replaced, and the connection breaks while it receives the
     * log again: it has only the entry that lists it as the sole member.
     */
    @Test
    void aReplacedFounderDoesNotLeadAlone() {
        Cluster grown = new Cluster(Driver.CONFIG);
        Driver founder = grown.add(1, Configuration.of(List.of(1)));
        grown.run(1, founder.node.identity(11));
        grown.leader();
        for (int i = 1; i <= 10; i++) {
            grown.propose(i, "x".repeat(900));
        }
        grown.add(2, Configuration.EMPTY);
        grown.run(1, members(Set.of(1), Set.of(2)));
        grown.run(1, grown.get(2).node.identity(12));
        grown.tick(LONG);
        grown.run(1, members(Set.of(1, 2), Set.of()));
        grown.run(1, new Event.TransferRequested(7, 2));
        grown.tick(LONG);
        grown.run(2, members(Set.of(2), Set.of()));
        grown.tick(LONG);
        Driver replaced = grown.add(1, Configuration.EMPTY);
        grown.run(1, replaced.node.identity(99));
        grown.run(2, replaced.node.identity(99));
        grown.drop(_ -> replaced.node.lastIndex() > 0);
        grown.run(2, members(Set.of(2), Set.of(1)));
        grown.tick(LONG);
        assertEquals(Set.of(1), replaced.node.configuration().voters());
        assertEquals(List.of(grown.get(2)), grown.leaders());
        replaced.crash();
        grown.run(1, replaced.node.identity(99));
        grown.tick(LONG);
        assertEquals(List.of(grown.get(2)), grown.leaders());
        grown.heal();
        grown.tick(LONG);
        grown.run(2, members(Set.of(1, 2), Set.of()));
        assertEquals(99L, replaced.node.configuration().directoryIds().get(1));
    }

    /** A former leader may have a configuration with a high index that is never committed. */
    @Test
    void laterTermConfigurationWins() {
        Driver leader = cluster.leader();
        int replaced = leader.id % 3 + 1;
        long term = leader.node.currentTerm();
        cluster.tick(LONG);
        cluster.isolate(leader.id);
        leader.propose(1, "x");
        leader.step(members(Set.of(1, 2, 3), Set.of(4)));
        long index = leader.node.configurationIndex();
        Event.Connected earlier = new Event.Connected(replaced, 99, term, index - 1);
        assertTrue(leader.node.hasLostDisk(earlier));
        Event.Connected later = new Event.Connected(replaced, 99, term + 1, index - 1);
        assertFalse(leader.node.hasLostDisk(later));
    }

    private static Event members(Set<Integer> voters, Set<Integer> learners) {
        return new Event.MembersRequested(
                100,
                new Configuration(new TreeSet<>(voters), new TreeSet<>(), new TreeSet<>(learners)));
    }
}
