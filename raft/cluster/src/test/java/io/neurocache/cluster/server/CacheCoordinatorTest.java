package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeIdentity;
import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.LeaseHolder;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.cluster.state.SmallMachines;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.sim.SimulationPlan;
import io.neurocache.raft.sim.TestCluster;
import io.neurocache.raft.wire.ByteSink;
import io.neurocache.raft.wire.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Regression tests for errors that the edge simulation found. */
class CacheCoordinatorTest {

    private static final long SECOND_MICROS = 1_000_000;

    private final Cache cache = new Cache();
    private final List<Request> asked = new ArrayList<>();
    private final TestCluster cluster = new TestCluster(plan());

    /** Three voters and a spare server, without failures. */
    private static SimulationPlan plan() {
        SimulationPlan any = SimulationPlan.ofThree(1);
        return new SimulationPlan(
                1,
                3,
                1,
                SimulationPlan.QUICK_RAFT,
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

    private static final class Cache implements CacheListener {
        private List<KnownEdge> edges = List.of();

        @Override
        public void edgesChanged(List<KnownEdge> known) {
            edges = known;
        }

        @Override
        public void restored(long appliedIndex, PurgeHistory purges) {}

        @Override
        public boolean purged(KvPurge purge) {
            return false;
        }

        @Override
        public void prefetch(List<ByteString> keys) {}

        @Override
        public void applied(long index) {}

        @Override
        public long staleNanos() {
            return 0;
        }

        @Override
        public void leaseChanged(Lease lease) {}
    }

    private LeaderRequests requests(RaftNode node, long nowNanos) {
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
        return new LeaderRequests(way, nowNanos);
    }

    private CacheCoordinator coordinator(RaftNode node, long nowNanos) {
        return new CacheCoordinator(
                ClusterServerConfig.LEASE,
                node,
                cache,
                new LeaseWriter(new MemoryLeaseStore(), Runnable::run, Runnable::run),
                requests(node, nowNanos),
                nowNanos);
    }

    private RaftNode leader() {
        assertTrue(cluster.runUntil(() -> cluster.leader() > 0, 10 * SECOND_MICROS));
        RaftNode leader = cluster.core(cluster.leader());
        assertTrue(cluster.runUntil(() -> leader.lastApplied() > 0, SECOND_MICROS));
        return leader;
    }

    @Test
    void rejectsAnAppliedIndexBeyondTheLog() {
        RaftNode leader = leader();
        CacheCoordinator coordinator = coordinator(leader, 0);
        long last = leader.lastIndex();

        assertNull(coordinator.handleLease(new LeaseRequest.Renew(1, 2, 1, last, List.of()), 1));
        Reply reply =
                coordinator.handleLease(new LeaseRequest.Renew(1, 2, 1, last + 1, List.of()), 1);
        assertEquals(ErrorCode.INVALID_REQUEST, assertInstanceOf(Reply.Failed.class, reply).code());
    }

    /** Otherwise that node would not announce itself again, and its peers would reject it. */
    @Test
    void reportsRemovalOfAnEdgeThatWasReadded() {
        RaftNode node = leader();
        CacheCoordinator coordinator = coordinator(node, 0);
        KvStateMachine kv = SmallMachines.empty(1 << 20);
        ByteString key = ByteString.wrap(new byte[EdgeIdentity.FINGERPRINT_BYTES]);
        ByteSink announce = new ByteSink();
        new EdgeRequest.Announce(
                        1, new EdgeIdentity(2, "n2:8080", List.of(key), false, "", 1, false))
                .write(announce);
        kv.reconfigure(1, node.configuration());
        kv.apply(2, ByteString.wrap(announce.array(), 0, announce.length()));
        coordinator.applied(kv);
        assertEquals(1, cache.edges.size());

        kv.reconfigure(
                3,
                new Configuration(new TreeSet<>(List.of(1, 3)), new TreeSet<>(), new TreeSet<>()));
        kv.reconfigure(4, node.configuration());
        coordinator.applied(kv);

        assertEquals(List.of(), cache.edges);
    }

    @Test
    void grantsNoLeaseAfterProposingToEndIt() {
        LeaseTable table = new LeaseTable();
        table.update(List.of(new LeaseHolder(5, 2, 1, 7)), 0);
        LeaseRequest.Renew request = new LeaseRequest.Renew(1, 2, 5, 5, List.of());
        assertTrue(table.renew(request, 5, 0));
        List<LeaseRequest.Register> proposed = new ArrayList<>();
        table.countDown(3_000_000, proposed::add);

        assertEquals(List.of(new LeaseRequest.Register(0, 2, 5, 0, 5)), proposed);
        assertFalse(table.renew(request, 5, 3_000_001));
    }

    @Test
    void ignoresRepliesToAnEarlierProcess() {
        RaftNode node = leader();
        List<Reply> replies = new ArrayList<>();
        LeaderRequests earlier = requests(node, 1_000);
        earlier.send(ServerRequest.Status::new, true, SECOND_MICROS, 1_000, replies::add);
        LeaderRequests later = requests(node, 2_000);
        later.send(ServerRequest.Status::new, true, SECOND_MICROS, 2_000, replies::add);
        long id = asked.getFirst().id();
        assertNotEquals(id, asked.getLast().id());
        later.handleReply(new ReplyFrame(id, new Reply.Done()));
        assertEquals(List.of(), replies);
        later.handleReply(new ReplyFrame(asked.getLast().id(), new Reply.Done()));
        assertEquals(1, replies.size());
    }
}
