package io.neurocache.cluster.sim;

import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.raft.sim.check.Violation;
import java.io.IOException;
import java.util.List;

/**
 * The final phase of a run, after all faults have stopped. Within time limits there must be a
 * leader, each client must be served, each node must hold a lease, and all members must reach the
 * same state. Single-threaded.
 */
final class LivenessPhase {
    /**
     * The time limit for electing a leader after an outage of any length. A connection is closed
     * after 3 s without a reply.
     */
    private static final int LEADER_SECONDS = 10;

    private static final int SERVED_SECONDS = 20;

    private static final int FULL_SECONDS = 25;

    /** A leader with a full disk passes on leadership after 5 s, and a client waits up to 6 s. */
    private static final int MAX_IDLE_SECONDS = 12;

    private static final int CONVERGED_SECONDS = 30;

    private final ServerSimulation simulation;
    private final List<RegisterClient> clients;

    LivenessPhase(ServerSimulation simulation, List<RegisterClient> clients) {
        this.simulation = simulation;
        this.clients = clients;
    }

    void run(Troubles troubles, MemberOperator operator) throws IOException {
        simulation.await("there is no leader", LEADER_SECONDS, () -> simulation.leader() != 0);
        for (SimHost host : simulation.hosts()) {
            if (host.hasLostDisk()) {
                operator.addAgain(host.id());
            }
        }
        troubles.damageFollower();
        if (simulation.plan().fillsDisk() && simulation.configuration().voters().size() > 2) {
            fillDisk(simulation.host(simulation.leader()));
        }
        int before = served();
        simulation.await("some clients are not served", SERVED_SECONDS, () -> served() > before);
        clients.forEach(RegisterClient::stop);
        simulation.await(
                "some nodes get no lease",
                CONVERGED_SECONDS,
                () ->
                        simulation.hosts().stream().noneMatch(SimHost::isCutOff)
                                && isInOneState()
                                && areAllLeased());
        simulation.edges().check(simulation.members());
        simulation.await(
                "the servers do not reach the same state",
                CONVERGED_SECONDS,
                () -> clients.stream().allMatch(RegisterClient::isIdle) && isInOneState());
        long expected = stateOf(simulation.leader());
        for (int id : simulation.members()) {
            if (stateOf(id) != expected) {
                throw new Violation("StateMachineSafety", "n" + id + " has a different state");
            }
        }
        checkCatalog();
    }

    /** Fills the disk of the leader. Then another server must lead, so that writes succeed. */
    private void fillDisk(SimHost host) {
        simulation.world().trace("n" + host.id() + " has a full disk");
        host.disk().setFull(true);
        // Schedule the end of the fault now, because the log writer blocks while the disk is full.
        simulation.world().after(FULL_SECONDS * World.SECOND, () -> host.disk().setFull(false));
        expectWrites(written(), 0, FULL_SECONDS);
        simulation.runFor(FULL_SECONDS + 1);
    }

    /** Checks once a second that there was a write not too long ago. */
    private void expectWrites(int before, int idleSeconds, int secondsLeft) {
        if (idleSeconds > MAX_IDLE_SECONDS) {
            simulation
                    .world()
                    .violated("Liveness", "a full disk stops all writes: " + simulation.describe());
        }
        if (secondsLeft > 0) {
            simulation
                    .world()
                    .after(
                            World.SECOND,
                            () -> {
                                int now = written();
                                expectWrites(
                                        now, now > before ? 0 : idleSeconds + 1, secondsLeft - 1);
                            });
        }
    }

    private int written() {
        return clients.stream().mapToInt(RegisterClient::written).sum();
    }

    /** Checks that the catalog names no removed member as the holder of an object. */
    private void checkCatalog() {
        SimulatedServer server = simulation.host(simulation.leader()).server();
        for (SimHost host : simulation.hosts()) {
            if (server != null
                    && !simulation.configuration().contains(host.member())
                    && server.hasObjectOf(host.member())) {
                throw new Violation(
                        "CatalogHasOnlyMembers",
                        "an object is said to be on n" + host.id() + ", which was removed");
            }
        }
    }

    private boolean areAllLeased() {
        return simulation.members().stream()
                .allMatch(id -> simulation.edges().isLeasedBefore(id, Long.MAX_VALUE));
    }

    private int served() {
        return clients.stream().mapToInt(RegisterClient::completed).min().orElse(0);
    }

    private long stateOf(int id) throws IOException {
        SimulatedServer server = simulation.host(id).server();
        return server == null ? 0 : server.stateChecksum();
    }

    /** Returns whether all members have applied everything, and no membership change is left. */
    private boolean isInOneState() {
        int leader = simulation.leader();
        if (leader == 0) {
            return false;
        }
        long last = simulation.member(leader).lastIndex();
        return !simulation.configuration().isJoint()
                && simulation.members().stream()
                        .map(id -> simulation.host(id).server())
                        .allMatch(server -> server != null && server.appliedIndex() == last);
    }
}
