package io.neurocache.cluster.sim;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.EdgeRequest;
import io.neurocache.cluster.protocol.LeaseRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.cluster.server.Vitals;
import io.neurocache.raft.Message;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Three real servers and a spare one in virtual time, with exact clocks and nodes that store
 * nothing. Single-threaded.
 */
final class LeasedCluster implements AutoCloseable {
    /** The spare server. */
    static final int GUEST = 4;

    private static final Duration STALE = Duration.ofSeconds(200);
    private static final int TIMEOUT_SECONDS = 20;

    private final ServerSimulation simulation;
    private final LeaseHolders edges;

    /** Runs until each voter has a lease. */
    LeasedCluster(Path directory) {
        simulation =
                new ServerSimulation(ServerPlan.calm(1, 1, 0), directory, LeaseHolders::new, null);
        simulation.network().filter(simulation.messageFaults());
        edges = (LeaseHolders) simulation.edges();
        simulation.hosts().forEach(host -> setStale(host.id(), STALE));
        simulation.hosts().subList(0, 3).forEach(SimHost::start);
        until(() -> isLeased(1) && isLeased(2) && isLeased(3));
    }

    @Override
    public void close() {
        simulation.close();
    }

    /** Changes the configuration of a node. */
    void setStale(int id, Duration time) {
        edges.setStale(id, time);
    }

    boolean isLeased(int id) {
        return edges.isLeasedBefore(id, Long.MAX_VALUE);
    }

    /** Returns whether a node serves hits on a route without a limit of its own. */
    boolean serves(int id) {
        return edges.mayServeBefore(id, Long.MAX_VALUE);
    }

    long applied(int id) {
        return server(id).appliedIndex();
    }

    int leaseSaves(int id) {
        return server(id).leaseSaves();
    }

    private SimulatedServer server(int id) {
        return Objects.requireNonNull(simulation.host(id).server());
    }

    /** Waits for a leader. */
    int leader() {
        until(() -> simulation.leader() != 0);
        return simulation.leader();
    }

    int follower() {
        return leader() % 3 + 1;
    }

    Vitals vitals(int id) {
        return server(id).access().vitals();
    }

    double seconds() {
        return simulation.world().nowNanos() / 1e9;
    }

    void run(double seconds) {
        double end = seconds() + seconds;
        // Schedule an event at the end, so that the clock cannot jump far beyond it.
        simulation.world().after((long) (seconds * World.SECOND) + World.MICRO, () -> {});
        while (seconds() < end) {
            simulation.world().step();
        }
    }

    void until(BooleanSupplier condition) {
        double end = seconds() + TIMEOUT_SECONDS;
        while (!condition.getAsBoolean()) {
            assertTrue(seconds() < end, simulation::describe);
            simulation.world().step();
        }
    }

    // ---- Failures.

    void partition(int id) {
        simulation.network().isolate(id);
    }

    void heal() {
        simulation.network().heal();
    }

    void crash(int id) {
        simulation.host(id).kill();
    }

    void hangDisk(int id) {
        simulation.host(id).hangDisk();
    }

    void restart(int id) {
        simulation.host(id).start();
    }

    /** Lets a follower get heartbeats, but no further entries. */
    void starve(int id) {
        simulation
                .messageFaults()
                .allowOnly(message ->
                        !(message instanceof Message.AppendEntries append
                                && append.to() == id
                                && !append.entries().isEmpty()));
    }

    // ---- Requests.

    void transferLeadership(int to) {
        simulation.visitors().visit(leader()).send(new MemberRequest.TransferLeader(1, to));
        until(() -> simulation.leader() == to);
    }

    /** Adds the spare server as a learner. */
    void addGuest() {
        restart(GUEST);
        change(
                new MemberRequest.AddMember(
                        1, GUEST, Network.host(GUEST) + ":" + Network.PORT, "", true));
    }

    void removeGuest() {
        change(new MemberRequest.RemoveMember(1, GUEST));
    }

    void change(MemberRequest request) {
        int leader = leader();
        long before = simulation.configurationIndex();
        simulation.visitors().visit(leader).send(request);
        until(() ->
                simulation.configurationIndex() > before
                        && applied(leader) >= simulation.configurationIndex());
    }

    void returnLease(int id) {
        var returned = server(id).returnLease();
        until(returned::isDone);
    }

    List<Reply> leave(int... ids) {
        List<Reply> replies = new ArrayList<>();
        for (int id : ids) {
            simulation.host(id).run(() -> server(id).leave(replies::add));
        }
        until(() -> replies.size() == ids.length);
        return replies;
    }

    boolean knowsItWasRemoved(int id) {
        return server(id).access().status().role().equals(NodeStatus.REMOVED);
    }

    /** Sends a request to the leader through a server, and does not wait for the reply. */
    void send(int through, LongFunction<Request> request, Consumer<Reply> callback) {
        simulation.host(through).run(() -> server(through).sendToLeader(request, callback));
    }

    Reply ask(int through, LongFunction<Request> request) {
        List<Reply> replies = new ArrayList<>();
        send(through, request, replies::add);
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

    /** Checks again which nodes a purge waits for. */
    List<Integer> pending(Reply.Purged purge) {
        Reply reply = ask(leader(), id -> new LeaseRequest.Pending(id, purge.index()));
        return nodes(assertInstanceOf(Reply.Purged.class, reply));
    }

    static List<Integer> nodes(Reply.Purged purge) {
        return purge.pending().stream().map(Reply.PendingNode::node).toList();
    }
}
