package io.neurocache.neurod.sim;

import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.ClusterServerConfig;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.cluster.sim.Edges;
import io.neurocache.cluster.sim.ServerLife;
import io.neurocache.cluster.sim.SimHost;
import io.neurocache.cluster.sim.World;
import io.neurocache.raft.sim.check.LinearizabilityChecker;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One simulated run of whole nodes: the real servers and the failures of a {@link ServerLife}, with
 * an {@link EdgeProcess} on each, and the {@link Traffic} of readers and publishers. Confined to
 * one thread.
 */
final class NodeLife implements Hosts, Edges {
    /** The timeout of a request to the leader. */
    private static final int REQUEST_SECONDS = 5;

    private static final int READ_RETRY_MICROS = 20_000;
    private static final int PURGE_RETRY_MICROS = 2_000_000;

    private final ServerLife life;
    private final World world;
    private final EdgeCluster edges;
    private final Traffic traffic;

    private NodeLife(ServerLife life, long seed) {
        this.life = life;
        world = life.world();
        edges = new EdgeCluster(EdgePlan.of(seed).withLease(ClusterServerConfig.LEASE), this);
        traffic = new Traffic(edges);
    }

    /** Runs the simulation of a seed; throws if an invariant is violated. */
    static ServerLife.Outcome live(long seed, @Nullable Consumer<String> tracer) {
        return ServerLife.live(seed, life -> new NodeLife(life, seed), tracer);
    }

    // What the servers' simulation calls.

    @Override
    public CacheListener started(int id, SimulatedServer server) {
        EdgeProcess process =
                edges.newProcess(
                        id,
                        (request, reply) ->
                                life.host(id).run(() -> server.sendToLeader(request, reply)));
        after(id, 0, process::start);
        return process.listener();
    }

    @Override
    public void ended(int id, boolean isClean) {
        edges.end(id, isClean);
    }

    @Override
    public void lostPower(int id) {
        edges.losePower(id);
    }

    @Override
    public boolean isLeasedBefore(int id, long index) {
        EdgeProcess process = edges.process(id);
        return process != null && process.isLeased() && process.appliedIndex() < index;
    }

    @Override
    public void startClients() {
        traffic.start();
    }

    @Override
    public void stopClients() {
        traffic.stop();
        edges.calm();
    }

    @Override
    public void check(List<Integer> members) {
        Set<Integer> purged = new HashSet<>();
        for (int id : members) {
            repeat(
                    () -> traffic.purgeAt(id, () -> purged.add(id)),
                    PURGE_RETRY_MICROS,
                    () -> purged.contains(id));
        }
        life.await(
                "purges are not acknowledged",
                4 * REQUEST_SECONDS,
                () -> purged.containsAll(members));
        for (int id : members) {
            long before = edges.counts.hits;
            BooleanSupplier isHit = () -> edges.counts.hits > before;
            repeat(() -> edges.read(id, edges.keys.getFirst(), false, 1), READ_RETRY_MICROS, isHit);
            life.await("n" + id + " serves nothing from its slab", REQUEST_SECONDS, isHit);
        }
        edges.checkPuts(new LinearizabilityChecker());
    }

    private void repeat(Runnable request, long everyMicros, BooleanSupplier isDone) {
        if (!isDone.getAsBoolean()) {
            request.run();
            outside(everyMicros, () -> repeat(request, everyMicros, isDone));
        }
    }

    // What the edges call.

    @Override
    public int maxId() {
        return life.maxId();
    }

    @Override
    public long nowMicros() {
        return world.nowNanos() / World.MICRO;
    }

    @Override
    public long nanoTime(int id) {
        return life.host(id).nanoTime();
    }

    @Override
    public void outside(long delayMicros, Runnable action) {
        world.after(delayMicros * World.MICRO, action);
    }

    @Override
    public void after(int id, long delayMicros, Runnable action) {
        EdgeProcess process = edges.process(id);
        reach(
                id,
                delayMicros,
                () -> {
                    if (process != null && edges.process(id) == process) {
                        action.run();
                    }
                });
    }

    @Override
    public void reach(int id, long delayMicros, Runnable action) {
        outside(delayMicros, () -> whenAwake(life.host(id), action));
    }

    @Override
    public void send(int from, int to, Runnable arrival) {
        life.network().send(from, to, () -> whenAwake(life.host(to), arrival));
    }

    private void whenAwake(SimHost host, Runnable action) {
        if (host.isPaused()) {
            world.at(host.awakeNanos(0), () -> whenAwake(host, action));
        } else {
            action.run();
        }
    }

    @Override
    public void pause(int id, long micros) {
        life.host(id).pause(micros * World.MICRO);
    }

    @Override
    public void note(long seen) {
        world.note(seen);
    }

    @Override
    public boolean isTraced() {
        return world.isTraced();
    }

    @Override
    public void trace(String line) {
        world.trace(line);
    }
}
