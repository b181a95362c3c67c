package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Payload;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.sim.Application;
import io.neurocache.raft.sim.LifePlan;
import io.neurocache.raft.sim.TestCluster;
import io.neurocache.raft.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Regression tests for errors that the edge simulation found. */
class CacheCoordinatorTest {
    private static final long UNKNOWN_LEASE_NANOS = ClusterServerConfig.LEASE.toNanos() * 102 / 100;
    private static final long SECOND_MICROS = 1_000_000;

    private final Map<Integer, RaftNode> nodes = new TreeMap<>();
    private final List<Request> asked = new ArrayList<>();
    private final TestCluster cluster = new TestCluster(plan(), _ -> new Nodes(), null);

    /** Three voters and a spare server, without failures. */
    static LifePlan plan() {
        LifePlan any = LifePlan.ofThree(1);
        return new LifePlan(
                1,
                3,
                1,
                io.neurocache.raft.RaftConfig.DEFAULT,
                io.neurocache.raft.sim.ChaosNetwork.Weather.FAIR,
                0,
                true,
                0,
                1,
                any.thinkMicros(),
                Integer.MAX_VALUE,
                100,
                Integer.MAX_VALUE,
                0,
                Integer.MAX_VALUE,
                0);
    }

    private final class Nodes implements Application {
        @Override
        public void started(int id, RaftNode node, long lastApplied, ByteString state) {
            nodes.put(id, node);
        }
    }

    private CacheCoordinator coordinator(RaftNode node, long nowNanos) {
        LeaderRequests.Transport way =
                new LeaderRequests.Transport() {
                    @Override
                    public int leader() {
                        return node.leader();
                    }

                    @Override
                    public boolean send(int leader, Request request, ByteString command) {
                        asked.add(request);
                        return true;
                    }
                };
        return new CacheCoordinator(ClusterServerConfig.LEASE, node, null, way, nowNanos);
    }

    private RaftNode leader() {
        assertTrue(cluster.runUntil(() -> cluster.leader() > 0, 10 * SECOND_MICROS));
        RaftNode leader = nodes.get(cluster.leader());
        assertTrue(cluster.runUntil(() -> leader.lastApplied() > 0, SECOND_MICROS));
        return leader;
    }

    private static EdgeRequest.Lease leaseRequest(int member) {
        return leaseRequest(member, 1);
    }

    private static EdgeRequest.Lease leaseRequest(int member, long applied) {
        return new EdgeRequest.Lease(1, member, applied, List.of());
    }

    @Test
    void leaseRequiresACommittedConfiguration() {
        RaftNode leader = leader();
        CacheCoordinator coordinator = coordinator(leader, 0);
        cluster.partition(leader.id());
        cluster.changeMembers(
                leader.id(),
                new Configuration(
                        leader.configuration().voters(),
                        new TreeSet<>(),
                        new TreeSet<>(List.of(4))));
        assertTrue(leader.configuration().contains(4), "appended");
        assertInstanceOf(
                Reply.Failed.class,
                coordinator.handleLease(leaseRequest(4), 1),
                "but not committed");
        assertNull(coordinator.handleLease(leaseRequest(2), 1));
        cluster.heal();
        assertTrue(
                cluster.runUntil(
                        () -> leader.lastApplied() == leader.lastIndex(), 10 * SECOND_MICROS));
        assertNull(coordinator.handleLease(leaseRequest(4), 2));
    }

    @Test
    void purgeWaitsForAMemberThatReportedAnImpossibleIndex() {
        RaftNode leader = leader();
        CacheCoordinator coordinator = coordinator(leader, 0);
        long start = 2 * UNKNOWN_LEASE_NANOS;
        long last = leader.lastIndex();
        assertNull(coordinator.handleLease(leaseRequest(2, last), start));
        Reply reply = coordinator.handleLease(leaseRequest(2, last + 1), start);
        assertEquals(ErrorCode.INVALID_REQUEST, assertInstanceOf(Reply.Failed.class, reply).code());
        List<Reply> replies = new ArrayList<>();
        purge(coordinator, last + 1, start + 1, replies);
        assertEquals(List.of(), replies);
        coordinator.tick(start + UNKNOWN_LEASE_NANOS);
        assertEquals(List.of(new Reply.Purged(last + 1, false)), replies);
    }

    private static void purge(
            CacheCoordinator coordinator, long index, long nowNanos, List<Reply> replies) {
        EdgeRequest.Purge purge =
                new EdgeRequest.Purge(
                        5, EdgeRequest.Purge.Target.KEYS, List.of(ByteString.utf8("k")), false);
        Entry entry = new Entry(1, index, new Payload.Command(ByteString.utf8("k")));
        PendingRequest pendingRequest =
                new PendingRequest(
                        purge,
                        0,
                        10 * UNKNOWN_LEASE_NANOS,
                        (_, reply) -> replies.add(reply),
                        (_, _) -> new Reply.Done());
        coordinator.purged(entry, purge, pendingRequest, nowNanos);
    }

    @Test
    void newLeaderWaitsForTheLeaseOfARemovedMember() {
        long start = 1_000;
        CacheCoordinator coordinator = coordinator(leader(), start);
        // Just before it stops waiting for members that it may not know.
        long removed = start + UNKNOWN_LEASE_NANOS - 1;
        coordinator.membersApplied(Configuration.of(List.of(1, 2)), removed);
        List<Reply> replies = new ArrayList<>();
        purge(coordinator, 9, removed + 2, replies);
        coordinator.tick(removed + UNKNOWN_LEASE_NANOS - 1);
        assertEquals(List.of(), replies, "the removed member may hold a lease");
        coordinator.tick(removed + UNKNOWN_LEASE_NANOS);
        assertEquals(List.of(new Reply.Purged(9, false)), replies);
    }

    @Test
    void purgesInASnapshotAreConfirmedAtOnce() {
        LeaseRenewer keeper = new LeaseRenewer(1, 1_000, 0);
        keeper.nextRequest(1, 5, 10);
        assertFalse(keeper.isDue(11));
        keeper.restored();
        assertTrue(keeper.isDue(11));
    }

    @Test
    void ignoresRepliesToAnEarlierProcess() {
        RaftNode node = leader();
        List<Reply> replies = new ArrayList<>();
        CacheCoordinator earlier = coordinator(node, 1_000);
        earlier.sendToLeader(ServerRequest.Status::new, UNKNOWN_LEASE_NANOS, 1_000, replies::add);
        CacheCoordinator later = coordinator(node, 2_000);
        later.sendToLeader(ServerRequest.Status::new, UNKNOWN_LEASE_NANOS, 2_000, replies::add);
        long id = asked.getFirst().id();
        assertNotEquals(id, asked.getLast().id());
        later.handleReply(new ReplyFrame(id, new Reply.Done()));
        assertEquals(List.of(), replies);
        later.handleReply(new ReplyFrame(asked.getLast().id(), new Reply.Done()));
        assertEquals(1, replies.size());
    }
}
