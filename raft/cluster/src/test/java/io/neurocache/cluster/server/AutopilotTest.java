package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.server.Autopilot.Decision;
import io.neurocache.cluster.server.Autopilot.Peer;
import io.neurocache.cluster.server.Autopilot.State;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.MemberEndpoints;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the decisions of the leader, n1, with production timeouts. */
class AutopilotTest {
    private final Map<Integer, Peer> peers = new HashMap<>();
    private final Map<Integer, String> zones = new HashMap<>();
    private Configuration members = Configuration.of(List.of(1));

    /** Creates a cluster of stable nodes that have joined. Those with the lowest ids vote. */
    private void cluster(int voters, int learners) {
        for (int id = 1; id <= voters + learners; id++) {
            members =
                    id <= voters ? members.withLearner(id).withVoter(id) : members.withLearner(id);
            members = members.withJoins(members.joins().with(id, 100 + id));
            place(id, "cache-" + id);
            see(id, State.CAUGHT_UP, 10);
        }
        peers.remove(1);
    }

    private void place(int id, String host) {
        members = members.withAddresses(Map.of(id, new MemberEndpoints(host + ":7000", "")));
    }

    private void see(int id, State state, int seconds) {
        peers.put(id, new Peer(state, Duration.ofSeconds(seconds), 0));
    }

    private void chosenByOperator(int id) {
        members = members.withJoins(members.joins().without(id));
    }

    private Autopilot autopilot() {
        return new Autopilot(members, 1, peers, zones, ClusterServerConfig.MAX_ABSENCE);
    }

    private Decision assertDecides(String target) {
        Decision decision = autopilot().decide().orElseThrow();
        assertEquals(target, decision.target().describe());
        return decision;
    }

    private void assertNoChange() {
        assertEquals(Optional.empty(), autopilot().decide());
    }

    @ParameterizedTest
    @CsvSource({"1,0", "1,1", "3,0", "3,1", "5,0", "5,4"})
    void keepsACorrectVoterCount(int voters, int learners) {
        cluster(voters, learners);
        assertNoChange();
    }

    @ParameterizedTest
    @CsvSource({"1,2,3", "1,3,3", "1,4,5", "3,2,5", "1,11,5", "2,0,1", "4,0,3"})
    void votersGoToAnOddNumberInOneChange(int voters, int learners, int expected) {
        cluster(voters, learners);
        assertEquals(expected, autopilot().decide().orElseThrow().target().voters().size());
    }

    @Test
    void onlyStableLearnersGetAVote() {
        cluster(1, 2);
        see(3, State.CAUGHT_UP, 9);
        assertNoChange();
        see(3, State.BEHIND, 600);
        assertNoChange();
        see(3, State.CAUGHT_UP, 10);
        assertEquals(
                "the voters are now n1, n2, n3 because 3 nodes are available",
                assertDecides("voters n1, n2, n3").text());
    }

    @Test
    void nearNodesAndThenLowOrdinalsAreChosen() {
        cluster(1, 3);
        place(2, "cache-10");
        assertDecides("voters n1, n3, n4; learners n2");
        peers.put(3, new Peer(State.CAUGHT_UP, Duration.ofSeconds(10), 80_000_000));
        assertDecides("voters n1, n2, n4; learners n3");
    }

    /** Puts nodes into a zone with the given round-trip time to the leader. */
    private void zone(String name, int millis, int... ids) {
        for (int id : ids) {
            zones.put(id, name);
            peers.computeIfPresent(
                    id, (_, old) -> new Peer(old.state(), old.duration(), millis * 1_000_000L));
        }
    }

    private void assertSettlesAt(String target) {
        members = assertDecides(target).target();
        assertNoChange();
    }

    @Test
    void spreadsVotersSoNoZoneHasAMajority() {
        cluster(5, 4);
        zone("a", 0, 1, 2, 3, 4, 5);
        zone("b", 2, 6, 7);
        zone("c", 2, 8, 9);
        assertEquals(
                "the voters are now n1, n2, n6, n7, n8 because these nodes are closer to the"
                        + " leader or span more zones",
                autopilot().decide().orElseThrow().text());
        assertSettlesAt("voters n1, n2, n6, n7, n8; learners n3, n4, n5, n9");
        see(8, State.AWAY, 179);
        assertNoChange();
    }

    @Test
    void nearLearnersReplaceVotersOnOtherContinents() {
        cluster(5, 4);
        zone("fra", 0, 1, 6, 7, 8, 9);
        zone("iad", 90, 2, 3);
        zone("syd", 250, 4, 5);
        assertSettlesAt("voters n1, n6, n7, n8, n9; learners n2, n3, n4, n5");
    }

    @Test
    void zoneAtTheLatencyThresholdKeepsItsRole() {
        cluster(5, 1);
        zone("fra", 0, 1, 2, 3, 4, 5);
        zone("lon", 21, 6);
        assertNoChange();
        zone("lon", 19, 6);
        assertSettlesAt("voters n1, n2, n3, n4, n6; learners n5");
        zone("lon", 39, 6);
        assertNoChange();
        zone("lon", 41, 6);
        assertSettlesAt("voters n1, n2, n3, n4, n5; learners n6");
    }

    @Test
    void ignoresLatencyWithinAZone() {
        cluster(5, 1);
        zone("", 500, 2);
        assertNoChange();
    }

    @Test
    void aVoterIsReplacedOnlyAfterThreeMinutes() {
        cluster(3, 1);
        see(2, State.AWAY, 179);
        assertNoChange();
        see(2, State.AWAY, 180);
        Decision decision = assertDecides("voters n1, n3, n4");
        assertEquals(
                "the voters are now n1, n3, n4 because n2 has been unreachable for 180 s",
                decision.text());
        assertFalse(decision.target().joins().contains(2), "it may join again");
    }

    @Test
    void promotesAStableNodeAtAVotersAddressImmediately() {
        cluster(3, 2);
        see(3, State.AWAY, 12);
        place(4, "a");
        place(5, "cache-3");
        assertEquals(
                "the voters are now n1, n2, n5 because n5 has taken over the address of n3",
                assertDecides("voters n1, n2, n5; learners n4").text());
    }

    @Test
    void fiveVotersShrinkToThreeThatRespond() {
        cluster(5, 0);
        see(2, State.AWAY, 170);
        see(5, State.AWAY, 180);
        assertDecides("voters n1, n3, n4; learners n2");
    }

    @Test
    void unresponsiveVotersNeverShrinkTheClusterToOne() {
        cluster(3, 0);
        see(3, State.AWAY, 86_400);
        assertNoChange();
    }

    @Test
    void nothingChangesWithoutAMajority() {
        cluster(3, 3);
        see(2, State.AWAY, 180);
        see(3, State.AWAY, 1);
        see(6, State.AWAY, 180);
        assertNoChange();
    }

    @Test
    void dropsALongAbsentLearner() {
        cluster(1, 1);
        see(2, State.AWAY, 180);
        assertEquals(
                "n2 is no longer a member because n2 has been unreachable for 180 s",
                assertDecides("voters n1").text());
    }

    @ParameterizedTest
    @CsvSource({"3,4", "4,3"})
    void dropsALearnerWhoseAddressIsReused(int other, int stays) {
        cluster(3, 2);
        place(5, "cache-" + other);
        see(5, State.AWAY, 1);
        see(other, State.AWAY, 0);
        see(stays, State.BEHIND, 0);
        assertNoChange();
        see(other, State.BEHIND, 0);
        assertEquals(
                "n5 is no longer a member because n" + other + " has taken over the address of n5",
                assertDecides("voters n1, n2, n3; learners n4").text());
    }

    @Test
    void manuallyAddedLearnersKeepTheirRole() {
        cluster(1, 3);
        chosenByOperator(3);
        chosenByOperator(4);
        see(4, State.AWAY, 86_400);
        assertNoChange();
    }

    @Test
    void oneManualVoterFreezesTheVoterSet() {
        cluster(3, 3);
        chosenByOperator(3);
        see(2, State.AWAY, 180);
        assertNoChange();
        assertEquals(Optional.empty(), autopilot().without(2));
        see(6, State.AWAY, 180);
        assertDecides("voters n1, n2, n3; learners n4, n5");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1 | 1 | 1 | voters n2
                    3 | 0 | 1 | voters n2; learners n3
                    3 | 0 | 2 | voters n1; learners n3
                    3 | 1 | 2 | voters n1, n3, n4
                    5 | 0 | 2 | voters n1, n3, n4; learners n5
                    """)
    void aRemovalLeavesAnOddNumberOfVoters(int voters, int learners, int removed, String expected) {
        cluster(voters, learners);
        Configuration target = autopilot().without(removed).orElseThrow();
        assertEquals(expected, target.describe());
        assertTrue(target.joins().contains(removed), "it may not join again");
    }

    @Test
    void theOnlyVoterNeedsALearnerThatHasCaughtUp() {
        cluster(1, 1);
        see(2, State.BEHIND, 600);
        assertEquals(Optional.empty(), autopilot().without(1));
    }

    @Test
    void departingLeaderPrefersDistantToUnreachableVoters() {
        cluster(3, 0);
        see(2, State.AWAY, 1);
        zones.put(3, "far");
        peers.put(3, new Peer(State.CAUGHT_UP, Duration.ofMinutes(1), 100_000_000));
        assertEquals("voters n3; learners n2", autopilot().without(1).orElseThrow().describe());
    }
}
