package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.KnownEdge;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.state.KvPurge;
import io.neurocache.cluster.state.PurgeHistory;
import io.neurocache.cluster.state.SmallMachines;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Event;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.sim.Application;
import io.neurocache.raft.sim.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * Three voters and a spare server in virtual time, with the real leases and caches that store
 * nothing. Single-threaded.
 */
final class LeasedCluster {
    static final Duration STALE = Duration.ofSeconds(200);

    private static final long TICK_MICROS = 20_000;

    /** Servers whose state machine is stuck. */
    final Set<Integer> stuck = new HashSet<>();

    private final Map<Integer, Duration> stale = new TreeMap<>();
    private final Map<Integer, MemoryLeaseStore> stores = new TreeMap<>();
    private final Map<Integer, Cache> caches = new TreeMap<>();
    private final Map<Integer, CacheRig> rigs = new TreeMap<>();
    private final Map<Integer, RaftNode> nodes = new TreeMap<>();

    final TestCluster raft = new TestCluster(CacheCoordinatorTest.plan(), Servers::new, null);

    /** Runs until each voter has a lease. */
    LeasedCluster() {
        until(() -> isLeased(1) && isLeased(2) && isLeased(3));
    }

    private final class Servers implements Application {
        /** The cluster, which starts the servers in its constructor. */
        private final TestCluster below;

        Servers(TestCluster below) {
            this.below = below;
        }

        private void tick(int id) {
            rigs.get(id).tick();
            below.after(id, TICK_MICROS, () -> tick(id));
        }

        @Override
        public void started(int id, RaftNode node, long lastApplied, ByteString state) {
            nodes.put(id, node);
            caches.put(id, new Cache(id));
            rigs.put(
                    id,
                    new CacheRig(
                            node,
                            SmallMachines.at(1 << 20, state),
                            caches.get(id),
                            stores.computeIfAbsent(id, _ -> new MemoryLeaseStore()),
                            ClusterServerConfig.LEASE,
                            Duration.ofSeconds(5),
                            NAME,
                            new Network(below, id),
                            () -> below.nowMicros() * 1000));
            below.after(id, TICK_MICROS, () -> tick(id));
        }

        @Override
        public void applied(int id, Entry entry) {
            if (!stuck.contains(id)) {
                rigs.get(id).applied(entry);
            }
        }

        @Override
        public void onEffect(int id, Effect effect) {
            rigs.get(id).handleEffect(effect);
        }
    }

    private final class Network implements CacheRig.Environment {
        private final TestCluster below;
        private final int id;

        Network(TestCluster below, int id) {
            this.below = below;
            this.id = id;
        }

        @Override
        public void sendRequest(int leader, Request request, ByteString command) {
            below.send(id, leader, () -> rigs.get(leader).receivedRequest(id, request, command));
        }

        @Override
        public void sendReply(int to, ReplyFrame reply) {
            below.send(id, to, () -> rigs.get(to).receivedReply(reply));
        }

        @Override
        public void step(Event event) {
            below.step(id, event);
        }
    }

    private final class Cache implements CacheListener {
        private final int id;
        private Lease lease = Lease.none(0);
        private long applied;

        Cache(int id) {
            this.id = id;
        }

        @Override
        public void restored(long appliedIndex, PurgeHistory purges) {
            applied = appliedIndex;
        }

        @Override
        public boolean purged(KvPurge purge) {
            return true;
        }

        @Override
        public void edgesChanged(List<KnownEdge> edges) {}

        @Override
        public void prefetch(List<ByteString> keys) {}

        @Override
        public void applied(long index) {
            applied = index;
        }

        @Override
        public long staleNanos() {
            return stale.getOrDefault(id, STALE).toNanos();
        }

        @Override
        public void leaseChanged(Lease next) {
            lease = next;
        }
    }

    /** Changes the configuration of a node. */
    void setStale(int id, Duration time) {
        stale.put(id, time);
    }

    boolean isLeased(int id) {
        Cache cache = caches.get(id);
        return cache.lease.covers(raft.nowMicros() * 1000, cache.applied, 0);
    }

    /** Returns whether a node serves hits on a route without a limit of its own. */
    boolean serves(int id) {
        Cache cache = caches.get(id);
        return cache.lease.covers(raft.nowMicros() * 1000, cache.applied, Long.MAX_VALUE);
    }

    long applied(int id) {
        return caches.get(id).applied;
    }

    int leader() {
        until(() -> raft.leader() != 0 && raft.isUp(raft.leader()));
        return raft.leader();
    }

    int follower() {
        return leader() % 3 + 1;
    }

    double seconds() {
        return raft.nowMicros() / 1e6;
    }

    void run(double seconds) {
        raft.runUntil(() -> false, (long) (seconds * 1e6));
    }

    void until(BooleanSupplier condition) {
        assertTrue(raft.runUntil(condition, 20_000_000), raft.describe().toString());
    }

    void setLearners(Integer... learners) {
        RaftNode leader = nodes.get(leader());
        SortedSet<Integer> voters = leader.configuration().voters();
        raft.changeMembers(
                leader.id(),
                new Configuration(voters, new TreeSet<>(), new TreeSet<>(List.of(learners))));
        until(() -> leader.lastApplied() == leader.lastIndex());
    }

    void returnLease(int id) {
        boolean[] isDone = new boolean[1];
        rigs.get(id).returnLease(() -> isDone[0] = true);
        until(() -> isDone[0]);
    }

    Reply ask(int through, LongFunction<Request> request) {
        List<Reply> replies = new ArrayList<>();
        rigs.get(through).sendToLeader(request, replies::add);
        until(() -> !replies.isEmpty());
        return replies.getFirst();
    }

    Reply purgeThrough(int through) {
        return ask(
                through,
                id -> new EdgeRequest.Purge(id, EdgeRequest.Purge.Target.ALL, List.of(), false));
    }

    Reply.Purged purge() {
        return assertInstanceOf(Reply.Purged.class, purgeThrough(leader()));
    }

    /** Asks again which nodes a purge waits for. */
    List<Integer> pending(Reply.Purged purge) {
        Reply reply = ask(leader(), id -> new LeaseRequest.Pending(id, purge.index()));
        return nodes(assertInstanceOf(Reply.Purged.class, reply));
    }

    static List<Integer> nodes(Reply.Purged purge) {
        return purge.pending().stream().map(Reply.PendingNode::node).toList();
    }
}
