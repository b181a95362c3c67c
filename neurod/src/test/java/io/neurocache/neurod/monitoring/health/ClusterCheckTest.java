package io.neurocache.neurod.monitoring.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.base.x509.ClusterTrust;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.edge.client.PeerTransport;
import io.neurocache.edge.testing.StandaloneCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterCheckTest {
    private static List<String> found(String role, int leader) {
        return findings(role, leader, 9, List.of()).stream().map(Finding::id).toList();
    }

    private static List<Finding> findings(String role, int leader, long last, List<Integer> down) {
        NodeStatus status =
                new NodeStatus(
                        2, "1", 5, role, 7, leader, last, last, last, 0, 2, 1, 0, List.of(), 1, 1);
        return findings(status, true, down);
    }

    private static List<Finding> findings(
            NodeStatus status, boolean expectsPeers, List<Integer> down) {
        return findings(status, expectsPeers, down, Map.of());
    }

    private static List<Finding> findings(
            NodeStatus status,
            boolean expectsPeers,
            List<Integer> down,
            Map<Integer, String> rejections) {
        List<PeerWatch.View> others =
                down.stream()
                        .map(id ->
                                new PeerWatch.View(
                                        id,
                                        PeerWatch.State.DOWN,
                                        "",
                                        "",
                                        OptionalLong.empty(),
                                        true))
                        .toList();
        List<Finding> findings = new ArrayList<>();
        new ClusterCheck(new StandaloneCluster((_, _) -> 0, 0), expectsPeers, PeerTransport.HTTP3)
                .run(findings, status, others, rejections, 0);
        return findings;
    }

    @Test
    void theOnlyMemberReportsThatOtherNodesAreListed() {
        assertEquals(List.of("only-member"), found("leader", 2));
        assertEquals(List.of(), findings(leaderOf(), false, List.of()));
        assertEquals(List.of(), findings(leaderOf(new NodeStatus.Peer(1, 9, 1)), true, List.of()));
    }

    private static NodeStatus leaderOf(NodeStatus.Peer... peers) {
        return new NodeStatus(2, "1", 5, "leader", 7, 2, 9, 9, 9, 0, 2, 1, 0, List.of(peers), 1, 1);
    }

    @Test
    void removedNodeReportsOnlyItsRemoval() {
        assertEquals(
                List.of("removed"),
                findings(NodeStatus.REMOVED, 0, 9, List.of(1)).stream().map(Finding::id).toList());
    }

    /** The dashboard and the archive show a problem beside those of other nodes. */
    @ParameterizedTest
    @CsvSource({
        "leader, 2, 9",
        "removed, 0, 9",
        "lostDisk, 0, 9",
        "repairing, 1, 9",
        "follower, 0, 0"
    })
    void aNodeNamesItselfInItsOwnProblems(String role, int leader, long last) {
        assertThat(findings(role, leader, last, List.of()).getFirst().message()).startsWith("n2");
    }

    @Test
    void corruptDataIsNotReplacedWithoutALeader() {
        String message = findings(NodeStatus.REPAIRING, 0, 9, List.of()).getFirst().message();
        assertThat(message).contains("until there is a leader");
    }

    @Test
    void aNewClusterNeedsAllNodesAndLaterAMajority() {
        assertThat(findings("follower", 0, 0, List.of()).getFirst().hint()).contains("all voters");
        assertThat(findings("follower", 0, 9, List.of()).getFirst().hint()).contains("a majority");
    }

    @Test
    void corruptDataIsReportedUntilItIsReplaced() {
        assertEquals(List.of(), found("follower", 1));
        assertEquals(List.of("repairing"), found(NodeStatus.REPAIRING, 1));
        assertEquals(List.of("repairing", "no-leader"), found(NodeStatus.REPAIRING, 0));
    }

    /** Starting more nodes would not help, so a missing leader is not reported. */
    @Test
    void lostDiskIsTheCauseOfTheMissingLeader() {
        assertEquals(List.of("lost-disk"), found(NodeStatus.LOST_DISK, 0));
    }

    /** The node cannot reach the others because they reject it. */
    @Test
    void rejectedNodeDoesNotSuggestRemovingOthers() {
        assertEquals(List.of("lost-disk"), down(NodeStatus.LOST_DISK, 0));
        assertEquals(List.of("no-leader", "node-down"), down("follower", 0));
        assertEquals(List.of("node-down"), down("follower", 1));
    }

    /** The member is already running, so advice to start it would not help. */
    @Test
    void rejectedMemberIsNotReportedAsDown() {

        List<Finding> found =
                findings(leaderOf(), false, List.of(1, 3), Map.of(3, "it lost its data"));
        assertEquals(
                List.of("node-down:n1", "node-rejected:n3"),
                found.stream().map(Finding::id).toList());
        assertEquals(
                "n3 cannot participate in the cluster: it lost its data.",
                found.getLast().message());
    }

    @Test
    void aNewMemberHasTimeToRestartWithTheSecret() {
        var check =
                new ClusterCheck(new StandaloneCluster((_, _) -> 0, 0), false, PeerTransport.HTTP3);
        var joining =
                List.of(
                        new PeerWatch.View(
                                3, PeerWatch.State.DOWN, "", "", OptionalLong.empty(), false));
        var rejections = Map.of(3, ClusterTrust.OTHER_AUTHORITY);
        List<Finding> found = new ArrayList<>();

        check.run(found, leaderOf(), joining, rejections, TimeUnit.SECONDS.toNanos(100));
        check.run(found, leaderOf(), joining, rejections, TimeUnit.SECONDS.toNanos(129));
        assertThat(found).isEmpty();

        check.run(found, leaderOf(), joining, rejections, TimeUnit.SECONDS.toNanos(130));
        assertThat(found).extracting(Finding::id).containsExactly("node-rejected:n3");
    }

    private static List<String> down(String role, int leader) {
        return findings(role, leader, 9, List.of(3)).stream()
                .map(found -> found.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP3, POOL_SILENT, --peer-transport tcp",
        "HTTP3, POOL_SILENT, overloaded",
        "HTTP3, EDGE_SILENT, allow TCP and UDP traffic",
        "TCP, POOL_SILENT, accepts connections",
        "TCP, EDGE_SILENT, allow TCP traffic"
    })
    void theHintForAnUnreachablePeerDependsOnTheTransport(
            PeerTransport transport, PeerWatch.State state, String hint) {
        List<Finding> findings = new ArrayList<>();
        var other = new PeerWatch.View(2, state, "10.0.0.2:8080", "", OptionalLong.empty(), true);
        new ClusterCheck(new StandaloneCluster((_, _) -> 0, 0), false, transport)
                .run(findings, leaderOf(), List.of(other), Map.of(), 0);
        assertThat(findings).singleElement().extracting(Finding::hint).asString().contains(hint);
    }
}
