package io.neurocache.neurod.sim;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.CacheRig;
import io.neurocache.cluster.server.MemoryLeaseStore;
import io.neurocache.cluster.state.KvStateMachine;
import io.neurocache.cluster.state.SmallMachines;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.Effect;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Event;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.raft.sim.Application;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.TestCluster;
import java.time.Duration;

/**
 * Runs edges on the simulation of the Raft core, with a {@link CacheRig} in place of the server.
 * That is fast enough to find rare faults of leases. Confined to one thread.
 */
final class CoreHosts implements Hosts, Application {
    private static final int CLOCK_STREAM = 1_003;

    /** Time limit for a purge, in leases. */
    private static final int TIMEOUT_LEASES = 4;

    final TestCluster cluster;
    final Clocks clocks;
    final EdgeCluster edges;

    private final EdgePlan plan;
    private final Server[] servers;

    CoreHosts(EdgePlan plan, TestCluster cluster) {
        this.plan = plan;
        this.cluster = cluster;
        SimRandom random = SimRandom.of(plan.raft().seed(), CLOCK_STREAM);
        clocks = new Clocks(maxId(), plan.apartPpm(), plan.hasExtremeClocks(), random);
        servers = new Server[maxId() + 1];
        edges = new EdgeCluster(plan, this);
    }

    @Override
    public void started(int id, RaftNode node, long lastApplied, ByteString state) {
        EdgeProcess process =
                edges.newProcess(
                        id, (request, reply) -> servers[id].rig.sendToLeader(request, reply));
        servers[id] = new Server(node, machine(state), process.listener());
        servers[id].tick();
        process.start();
    }

    @Override
    public void crashed(int id) {
        edges.end(id, false);
        edges.losePower(id);
    }

    @Override
    public void restored(int id, SnapshotMeta snapshot, ByteString state) {
        servers[id].rig.restored(snapshot, machine(state));
        servers[id].scheduleTick();
    }

    private KvStateMachine machine(ByteString state) {
        return SmallMachines.at(plan.purgeBytes(), state);
    }

    @Override
    public void applied(int id, Entry entry) {
        servers[id].rig.applied(entry);
        servers[id].scheduleTick();
    }

    @Override
    public ByteString snapshot(int id, SnapshotMeta meta) {
        return SmallMachines.snapshot(servers[id].rig.kv(), meta);
    }

    @Override
    public void onEffect(int id, Effect effect) {
        servers[id].rig.handleEffect(effect);
        if (effect instanceof Effect.LeaderChanged) {
            servers[id].scheduleTick();
        }
    }

    /** Connects the rig of one process to the Raft core and the network. */
    private final class Server implements CacheRig.Environment {
        private final int id;
        private final CacheRig rig;
        private boolean isTickScheduled;

        Server(RaftNode node, KvStateMachine kv, CacheListener edge) {
            id = node.id();
            Duration lease = Duration.ofNanos(edges.leaseNanos());
            Duration timeout = lease.multipliedBy(TIMEOUT_LEASES);
            rig =
                    new CacheRig(
                            node,
                            kv,
                            edge,
                            new MemoryLeaseStore(),
                            lease,
                            timeout,
                            Application.NAME,
                            this,
                            () -> nanoTime(id));
        }

        private void tick() {
            rig.tick();
            after(id, plan.tickMicros(), this::tick);
        }

        /** Lets the server send its requests and proposals in the next event loop iteration. */
        private void scheduleTick() {
            if (!isTickScheduled) {
                isTickScheduled = true;
                after(
                        id,
                        1,
                        () -> {
                            isTickScheduled = false;
                            rig.tick();
                        });
            }
        }

        @Override
        public void sendRequest(int leader, Request request, ByteString command) {
            if (isTraced()) {
                trace("n" + id + " request to n" + leader + " " + request);
            }
            edges.send(id, leader, _ -> servers[leader].rig.receivedRequest(id, request, command));
        }

        @Override
        public void sendReply(int to, ReplyFrame reply) {
            if (reply.reply() instanceof Reply.Leased) {
                edges.counts.grants++;
            }
            if (isTraced()) {
                trace("n" + id + " reply to n" + to + " " + reply);
            }
            // Delivered to whichever process runs there by then.
            edges.send(id, to, _ -> servers[to].rig.receivedReply(reply));
        }

        @Override
        public void step(Event event) {
            cluster.step(id, event);
        }
    }

    @Override
    public int maxId() {
        return plan.raft().maxId();
    }

    @Override
    public long nanoTime(int id) {
        return clocks.nanos(id, nowMicros());
    }

    @Override
    public long nowMicros() {
        return cluster.nowMicros();
    }

    @Override
    public void outside(long delayMicros, Runnable action) {
        cluster.outside(delayMicros, action);
    }

    @Override
    public void after(int id, long delayMicros, Runnable action) {
        cluster.after(id, delayMicros, action);
    }

    @Override
    public void reach(int id, long delayMicros, Runnable action) {
        cluster.reach(id, delayMicros, action);
    }

    @Override
    public void send(int from, int to, Runnable arrival) {
        cluster.send(from, to, arrival);
    }

    @Override
    public void pause(int id, long micros) {
        cluster.pause(id, micros);
    }

    @Override
    public void note(long seen) {
        cluster.note(seen);
    }

    @Override
    public boolean isTraced() {
        return cluster.isTraced();
    }

    @Override
    public void trace(String line) {
        cluster.trace(line);
    }
}
