package io.neurocache.neurod.monitoring.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.protocol.NodeStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaLagTest {
    private static final long SECOND = 1_000_000_000L;

    private final ReplicaLag lag = new ReplicaLag();

    private List<Integer> lagging(long seconds, long term, long commit, long match) {
        NodeStatus.Peer peer = new NodeStatus.Peer(3, match, NodeStatus.UNKNOWN);
        return lagging(seconds, term, commit, List.of(peer));
    }

    private List<Integer> lagging(
            long seconds, long term, long commit, List<NodeStatus.Peer> peers) {
        NodeStatus status =
                new NodeStatus(
                        1, "1", 5, "leader", term, 1, commit, commit, commit, 0, 0, 0, 0, peers, 1,
                        1);
        return lag.lagging(status, seconds * SECOND);
    }

    @Test
    void reportsAMemberFiveSecondsBehind() {
        assertEquals(List.of(), lagging(100, 7, 500, 0));
        assertEquals(List.of(), lagging(104, 7, 600, 0));
        assertEquals(List.of(3), lagging(105, 7, 700, 499));
        assertEquals(List.of(), lagging(106, 7, 800, 500));
    }

    @Test
    void aNewMemberGetsTimeToCatchUp() {
        assertEquals(List.of(), lagging(100, 7, 500, List.of()));
        assertEquals(List.of(), lagging(105, 7, 500, List.of()));
        assertEquals(List.of(), lagging(106, 7, 501, 0));
        assertEquals(List.of(), lagging(110, 7, 501, 0));
        assertEquals(List.of(3), lagging(115, 7, 501, 0));
    }

    @Test
    void newLeaderInitiallyReportsNoLag() {
        assertEquals(List.of(), lagging(100, 7, 500, 0));
        assertEquals(List.of(3), lagging(105, 7, 500, 0));
        assertEquals(List.of(), lagging(106, 8, 500, 0));
    }
}
