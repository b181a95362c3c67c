package io.neurocache.neurod.sim;

import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.sim.ServerSimulation;
import io.neurocache.cluster.sim.World;
import io.neurocache.edge.testing.Purges;
import io.neurocache.neurod.cluster.Probe;
import io.neurocache.neurod.monitoring.health.ClusterHealth;
import io.neurocache.neurod.monitoring.health.Problem;
import io.neurocache.neurod.monitoring.health.SimulatedWatchdog;
import io.neurocache.raft.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Three simulated nodes with their watchdogs, visitors and an application that purges pages.
 * Single-threaded.
 */
final class WatchedNodes implements AutoCloseable {
    static final List<Integer> IDS = List.of(1, 2, 3);

    private static final long PROBE_TIMEOUT_NANOS = 3 * World.SECOND;
    private static final Key PAGE = new Key(0, false);

    final ServerSimulation servers;
    final NodeSimulation nodes;

    /** For each host, the transports that a firewall blocks in front of its edge. */
    final Map<Integer, Set<Probe.Transport>> firewalls = new HashMap<>();

    /** The nodes whose "wire" thread is stuck, so that they poll nobody. */
    final Set<Integer> stuckWires = new HashSet<>();

    private final List<Integer> ids;
    private final Map<SimEdge, SimulatedWatchdog> watchdogs = new HashMap<>();

    WatchedNodes(long seed, Path directory) {
        this(
                ServerSimulation.startCalm(
                        seed,
                        directory,
                        simulation -> NodeSimulation.calm(simulation, seed, directory)),
                IDS);
    }

    /** Starts the health checks on the given nodes of a running simulation. */
    WatchedNodes(ServerSimulation servers, List<Integer> ids) {
        this.servers = servers;
        this.ids = ids;
        nodes = (NodeSimulation) servers.edges();
        ids.forEach(id ->
                servers.world().after(nodes.random().nextInt(1_000) * World.MILLI, () -> poll(id)));
        servers.runFor(2);
    }

    /**
     * Starts the watchdog of each new process, and sends messages at the rate at which nodes poll
     * each other for events.
     */
    private void poll(int id) {
        SimEdge edge = nodes.edge(id);
        if (edge != null && edge.isAwake()) {
            watchdogs.computeIfAbsent(
                    edge,
                    _ ->
                            edge.startWatchdog((transport, _, probe, callback) ->
                                    send(id, transport, probe, callback)));
            ids.stream()
                    .filter(other -> other != id && !stuckWires.contains(id))
                    .forEach(other -> edge.server().sendSideChannel(other, ByteString.utf8("{}")));
        }
        servers.world().after(500 * World.MILLI, () -> poll(id));
    }

    private void send(
            int from, Probe.Transport transport, Probe probe, Consumer<Probe.Result> callback) {
        int to = probe.member();
        SimEdge sender = edge(from);
        AtomicBoolean isOver = new AtomicBoolean();
        Consumer<Probe.Result> once =
                result -> {
                    if (sender.isAlive() && !isOver.getAndSet(true)) {
                        callback.accept(result);
                    }
                };
        servers.world().after(PROBE_TIMEOUT_NANOS, () -> once.accept(new Probe.Silence("timeout")));
        servers.network()
                .send(
                        from,
                        to,
                        () -> {
                            SimulatedWatchdog watchdog = watchdogs.get(nodes.edge(to));
                            if (!servers.host(to).isPaused()
                                    && !firewalls.getOrDefault(to, Set.of()).contains(transport)) {
                                Probe.Result result =
                                        watchdog == null
                                                ? new Probe.Silence("connection refused")
                                                : watchdog.health().answer(probe);
                                servers.network().send(to, from, () -> once.accept(result));
                            }
                        });
    }

    SimEdge edge(int id) {
        return Objects.requireNonNull(nodes.edge(id));
    }

    ClusterHealth health(int id) {
        return Objects.requireNonNull(watchdogs.get(edge(id))).health();
    }

    /** Returns the problems that a node shows to an operator; none if it does not respond. */
    List<Problem> problems(int id) {
        SimulatedWatchdog watchdog = watchdogs.get(nodes.edge(id));
        return watchdog == null || servers.host(id).isPaused() ? List.of() : watchdog.problems();
    }

    List<Problem> problems() {
        return ids.stream().flatMap(id -> problems(id).stream()).toList();
    }

    /**
     * Lets visitors request a page from every node for some seconds, and runs a check after each
     * second.
     */
    void run(int seconds, Runnable check) {
        for (int i = 0; i < seconds; i++) {
            ids.forEach(id -> nodes.traffic().read(id, PAGE, _ -> {}));
            servers.runFor(1);
            check.run();
        }
    }

    /**
     * Purges the page and returns the status. The simulation fails if that is 200 while a node may
     * still serve the old page.
     */
    int purge(int through) {
        return this.<Integer>await(
                reply -> nodes.traffic().purge(through, Purges.key(PAGE.url()), reply::accept));
    }

    Reply fence(int member, boolean force) {
        return await(reply ->
                edge(servers.leader())
                        .server()
                        .sendToLeader(id -> new LeaseRequest.Fence(id, member, force), reply));
    }

    private <T> T await(Consumer<Consumer<T>> request) {
        List<T> replies = new ArrayList<>();
        request.accept(replies::add);
        servers.await("a request gets no reply", 10, () -> !replies.isEmpty());
        return replies.getFirst();
    }

    void heal() {
        firewalls.clear();
        servers.network().heal();
        for (int id : ids) {
            servers.host(id).setWallError(Duration.ZERO);
            servers.host(id).heal();
        }
    }

    @Override
    public void close() {
        servers.close();
    }
}
