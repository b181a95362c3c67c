package io.neurocache.neuroctl.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Json;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the summary of the cluster's health. */
public class HealthTest {
    /** The problems in these tests that a node marks as its own. */
    private static final Pattern OWN =
            Pattern.compile("no-leader|lost-disk|repairing|only-member|disk-|listen-|reload-");

    public static NodeStatus status(int node, String role) {
        return new NodeStatus(node, "1", 5, role, 7, 1, 9, 9, 9, 0, 2, 1, 0, List.of(), 1, 1);
    }

    private static Health.Node up(int id, String role) {
        return new Health.Node(
                "n" + id, "h:" + id, true, Optional.of(status(id, role)), EdgeMetrics.NONE, "");
    }

    private static final Health.Node DOWN =
            new Health.Node(
                    "n3", "h:3", true, Optional.empty(), EdgeMetrics.NONE, "connection refused");

    @Test
    void aFullClusterIsHealthy() {
        Health health = new Health(List.of(up(1, "leader"), up(2, "follower"), up(3, "follower")));
        assertEquals("Healthy: 3 of 3 nodes, leader n1 (term 7)", health.summary());
    }

    @Test
    void theSummaryNamesDrainedMembers() {
        List<Reply.Member> members =
                List.of(
                        new Reply.Member(1, "h:1", "", Reply.MemberKind.VOTER, false),
                        new Reply.Member(2, "h:2", "", Reply.MemberKind.VOTER, true));
        Health health = new Health(List.of(up(1, "leader"), up(2, "follower")), List.of(), members);
        assertEquals("Healthy: 2 of 2 nodes, leader n1 (term 7); n2 drained", health.summary());
    }

    @Test
    void aClusterIsUnhealthyIfAllMembersAreDrained() {
        List<Reply.Member> members =
                List.of(
                        new Reply.Member(1, "h:1", "", Reply.MemberKind.VOTER, true),
                        new Reply.Member(2, "h:2", "", Reply.MemberKind.VOTER, true));
        Health health = new Health(List.of(up(1, "leader"), up(2, "follower")), List.of(), members);
        assertFalse(health.isHealthy());
        assertEquals("Unhealthy: no node is in service; n1, n2 drained", health.summary());
    }

    private static Health.Node learner(String name, int respondsAs) {
        Optional<NodeStatus> status = Optional.of(status(respondsAs, "learner"));
        return new Health.Node(name, "h:2", false, status, EdgeMetrics.NONE, "");
    }

    @Test
    void twoNodesWithOneVoterAreHealthy() {
        Health health = new Health(List.of(up(1, "leader"), learner("n2", 2)));
        assertTrue(health.isHealthy());
        assertEquals("Healthy: 2 of 2 nodes, leader n1 (term 7)", health.summary());
    }

    @Test
    void aNodeAtTheAddressOfALostMemberCountsOnce() {
        List<Health.Node> replies = List.of(up(1, "leader"), learner("n2", 3), learner("n3", 3));
        Health health = new Health(Health.markReplaced(replies));
        assertEquals("Degraded: n2 unreachable, quorum intact", health.summary());
        assertEquals("n3 now uses this address", health.nodes().get(1).error());
    }

    @Test
    void anUnreachableMemberIsNamedAndKeepsItsRow() {
        Health health = new Health(List.of(up(1, "leader"), up(2, "follower"), DOWN));
        assertEquals("Degraded: n3 unreachable, quorum intact", health.summary());
        assertEquals(
                List.of("n3", "h:3", "unreachable: connection refused"),
                health.nodes().getLast().row(9, EdgeMetrics.NONE));
    }

    @Test
    void aProblemThatVisitorsNoticeIsReportedOnce() throws Exception {
        String problem =
                "{\"problems\":[{\"id\":\"origin:a\",\"severity\":\"%s\",\"message\":\"M.\",\"hint\":\"H.\"}]}";
        Health failing = withMetrics(EdgeMetrics.of(Json.parse(problem.formatted("error"))));
        assertFalse(failing.isHealthy());
        assertTrue(failing.areMembersHealthy());
        assertEquals("Unhealthy: 2 of 2 nodes, leader n1 (term 7)", failing.summary());
        assertEquals("Healthy: 2 of 2 nodes, leader n1 (term 7)", failing.membersSummary());
        assertEquals(
                List.of(new EdgeMetrics.Problem("origin:a", "error", "M.", "H.", false)),
                failing.problems());
        Health warned = withMetrics(EdgeMetrics.of(Json.parse(problem.formatted("warning"))));
        assertEquals("Healthy: 2 of 2 nodes, leader n1 (term 7)", warned.summary());
    }

    @Test
    void oneNodesWarningDoesNotHideAnothersError() {
        for (String id : List.of("reload-failed", "certificate-expiring:a", "origin-failing:a")) {
            var warning = new EdgeMetrics.Problem(id, "warning", "M.", "H.", false);
            var edge = new EdgeMetrics(0, 0, 0, 0, 0, List.of(warning));
            var warned =
                    new Health.Node("n1", "h:1", true, Optional.of(status(1, "leader")), edge, "");
            Health.Node failing = reporting(2, "follower", 1, id);
            assertFalse(new Health(List.of(warned, failing)).isHealthy(), id);
            assertFalse(new Health(List.of(failing, warned)).isHealthy(), id);
        }
    }

    @Test
    void configurationProblemsListAffectedNodes() {
        Health.Node leader = reporting(1, "leader", 1, "listen-failed");
        Health.Node other = reporting(2, "follower", 1, "listen-failed", "reload-failed");
        assertEquals(
                List.of("n1, n2: listen-failed", "n2: reload-failed"),
                messages(new Health(List.of(leader, other, up(3, "follower")))));
    }

    @Test
    void oneNodesPersonalizedPageDoesNotHideAnothers() throws Exception {
        Health health =
                new Health(
                        List.of(
                                withPersonalizedPage(1, "leader", "/a is not shared."),
                                withPersonalizedPage(2, "follower", "/b is shared.")));
        assertEquals(
                List.of("n1: /a is not shared.", "n2: /b is shared."),
                health.problems().stream().map(EdgeMetrics.Problem::message).toList());
    }

    private static Health.Node withPersonalizedPage(int id, String role, String message)
            throws Exception {
        String json =
                """
                {"problems": [{"id": "page-personalized:*", "severity": "warning",
                               "message": "%s", "hint": "H.", "own": true}]}
                """
                        .formatted(message);
        EdgeMetrics edge = EdgeMetrics.of(Json.parse(json));
        return new Health.Node("n" + id, "h:" + id, true, Optional.of(status(id, role)), edge, "");
    }

    /** Creates a report of two nodes whose edges send the same metrics. */
    private static Health withMetrics(EdgeMetrics edge) {
        return new Health(
                List.of(
                        new Health.Node(
                                "n1", "h:1", true, Optional.of(status(1, "leader")), edge, ""),
                        new Health.Node(
                                "n2", "h:2", true, Optional.of(status(2, "follower")), edge, "")));
    }

    @Test
    void drawsNoConclusionWithoutResponses() {
        assertEquals("No nodes are reachable from here", ofMembers(DOWN).summary());
        assertEquals(
                "No response from h:3; if the cluster has other nodes, run this command on one of"
                        + " them",
                new Health(List.of(DOWN)).summary());
    }

    /** Creates a report in which the given nodes are known to be the only members. */
    private static Health ofMembers(Health.Node... nodes) {
        return new Health(
                List.of(nodes), List.of(), Stream.of(nodes).map(HealthTest::member).toList());
    }

    private static Reply.Member member(Health.Node node) {
        int id = Integer.parseInt(node.name().substring(1));
        return new Reply.Member(id, node.address(), "", Reply.MemberKind.VOTER, false);
    }

    @Test
    void anUnreachableNodeMayBeTheLeader() {
        Health.Node first = reporting(1, "follower", 0);
        assertEquals("No leader among the nodes that responded", ofMembers(first, DOWN).summary());
        assertEquals(
                "No leader: writes are rejected, and cached pages are served only while"
                        + " stale-when-partitioned allows it",
                ofMembers(first, reporting(2, "follower", 0)).summary());
    }

    @Test
    void aLaggingMemberIsNamed() {
        List<Health.Node> nodes = List.of(up(1, "leader"), up(2, "follower"), up(3, "follower"));
        Health health = new Health(nodes, List.of("n3"), List.of());
        assertFalse(health.isHealthy());
        assertEquals("Degraded: n3 lagging behind the leader, quorum intact", health.summary());
    }

    @Test
    void aMemberLagsWithoutALeaderOrWithoutCommittedEntries() {
        NodeStatus leader = status(1, "leader");
        assertFalse(up(2, "follower").isBehind(leader));
        assertFalse(DOWN.isBehind(leader));
        for (NodeStatus behind :
                List.of(
                        new NodeStatus(
                                2, "1", 5, "follower", 7, 0, 9, 9, 9, 0, 2, 1, 0, List.of(), 1, 1),
                        new NodeStatus(
                                2,
                                "1",
                                5,
                                "follower",
                                7,
                                1,
                                8,
                                8,
                                9,
                                0,
                                2,
                                1,
                                0,
                                List.of(),
                                1,
                                1))) {
            assertTrue(
                    new Health.Node("n2", "h:2", true, Optional.of(behind), EdgeMetrics.NONE, "")
                            .isBehind(leader));
        }
    }

    @Test
    void onlyReachableVotersCountTowardTheQuorum() {
        Health health = new Health(List.of(up(1, "leader"), DOWN, DOWN));
        assertEquals(
                "Degraded: n3, n3 unreachable, no quorum reachable from here", health.summary());
        Health.Node learner =
                new Health.Node("n4", "h:4", false, Optional.empty(), EdgeMetrics.NONE, "gone");
        Health withLearners = new Health(List.of(up(1, "leader"), learner, learner));
        assertEquals("Degraded: n4, n4 unreachable, quorum intact", withLearners.summary());
    }

    @Test
    void aRowIncludesTheMetricsOfTheEdge() throws Exception {
        EdgeMetrics edge =
                EdgeMetrics.of(
                        Json.parse(
                                "{\"node\":{\"id\":1,\"uptime_s\":10.0},\"raft\":{\"peers\":[{\"id\":2}]},"
                                    + "\"cache\":{\"requests\":100,\"hit_ratio\":0.1},"
                                    + "\"recent\":{\"requests_per_s\":7.5,\"hit_ratio\":0.8},"
                                    + "\"storage\":{\"slab_bytes\":1000,\"used_bytes\":250}}"));
        Health.Node node =
                new Health.Node("n1", "h:1", true, Optional.of(status(1, "leader")), edge, "");
        assertEquals(
                List.of("n1", "h:1", "leader", "0", "80.0%", "7.5", "25.0%", "5 s", "1"),
                node.row(9, EdgeMetrics.NONE));
        EdgeMetrics earlier = new EdgeMetrics(60, 8, 1, 0.5, 0.1, List.of());
        assertEquals(20.0, edge.requestsSince(earlier));
    }

    /** Creates a node that reports errors whose messages are their ids. */
    private static Health.Node reporting(int id, String role, int leader, String... problems) {
        NodeStatus status =
                new NodeStatus(id, "1", 5, role, 7, leader, 9, 9, 9, 0, 2, 1, 0, List.of(), 1, 1);
        List<EdgeMetrics.Problem> errors =
                Stream.of(problems)
                        .map(each ->
                                new EdgeMetrics.Problem(
                                        each, "error", each, "", OWN.matcher(each).lookingAt()))
                        .toList();
        EdgeMetrics edge = new EdgeMetrics(0, 0, 0, 0, 0, errors);
        return new Health.Node("n" + id, "h:" + id, true, Optional.of(status), edge, "");
    }

    private static List<String> messages(Health health) {
        return health.problems().stream().map(EdgeMetrics.Problem::message).toList();
    }

    @Test
    void reportsDataLossInsteadOfDownOrLagging() {
        Health.Node leader = reporting(1, "leader", 1, "node-down:n2", "replica-lagging:n2");
        Health.Node lost = reporting(2, NodeStatus.LOST_DISK, 0, "lost-disk", "no-leader");
        Health health =
                new Health(List.of(leader, lost, up(3, "follower")), List.of("n2"), List.of());
        assertEquals("Degraded: n2 rejected after losing data, quorum intact", health.summary());
        assertEquals(List.of("n2: lost-disk"), messages(health));
    }

    @Test
    void withoutALeaderOnlyAnUnreachableNodeIsDown() {
        Health.Node intact =
                reporting(1, "follower", 0, "no-leader", "node-down:n2", "node-down:n3");
        Health.Node damaged = reporting(2, NodeStatus.REPAIRING, 0, "no-leader", "repairing");
        assertEquals(
                List.of("n1, n2: no-leader", "node-down:n3", "n2: repairing"),
                messages(new Health(List.of(intact, damaged, DOWN))));
    }

    @Test
    void diskProblemListsAffectedNodes() {
        Health.Node leader = reporting(1, "leader", 1, "disk-failed:/a", "disk-full:/data");
        Health.Node other = reporting(2, "follower", 1, "disk-failed:/a", "disk-failed:/b");
        assertEquals(
                List.of("n1, n2: disk-failed:/a", "n1: disk-full:/data", "n2: disk-failed:/b"),
                messages(new Health(List.of(leader, other))));
    }

    @Test
    void omitsProblemsContradictedByNodeStatus() {
        Health.Node leader =
                reporting(1, "leader", 1, "only-member", "replica-lagging:n2", "node-down:n9");
        Health.Node back = reporting(2, "follower", 1, "no-leader", "lost-disk", "repairing");
        assertEquals(List.of(), messages(new Health(List.of(leader, back))));
        assertEquals(List.of("n1: only-member"), messages(new Health(List.of(leader))));
    }

    /** Creates the leader of a restored cluster, which has a higher term and no other members. */
    private static Health.Node restored(int id) {
        NodeStatus status =
                new NodeStatus(id, "1", 5, "leader", 99, id, 4, 4, 4, 0, 2, 1, 0, List.of(), 1, 1);
        EdgeMetrics edge = reporting(id, "leader", id, "only-member").edge();
        return new Health.Node("n" + id, "h:" + id, true, Optional.of(status), edge, "");
    }

    @Test
    void aRemovedNodeDoesNotBlameTheNetwork() {
        Health.Node removed = reporting(2, "follower", 0, "node-down:n1");
        assertEquals(List.of(), messages(new Health(List.of(up(1, "leader"), removed))));
    }

    @Test
    void nonMemberIsNotReportedAsLagging() {
        Health health =
                new Health(
                        List.of(restored(1), reporting(2, "follower", 0)),
                        List.of("n2"),
                        List.of());
        assertEquals("Degraded: n2 not in the cluster of n1, quorum intact", health.summary());
        assertEquals(List.of("n1: only-member"), messages(health));
    }

    @Test
    void clearsARejectionWhenAllMembersAreHealthy() {
        Health.Node leader = reporting(1, "leader", 1, "node-rejected:n2");
        assertEquals(List.of(), messages(new Health(List.of(leader, up(2, "follower")))));
    }

    @Test
    void aRunningNodeThatAPeerCouldNotReachIsAWarning() {
        Health health =
                new Health(List.of(reporting(1, "leader", 1, "node-down:n2"), up(2, "follower")));
        assertTrue(health.isHealthy());
        assertEquals(
                List.of("n2 is running, but n1 was recently unable to reach it."),
                messages(health));
    }
}
