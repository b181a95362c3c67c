package io.neurocache.cluster.sim;

import java.nio.file.Path;
import java.util.function.Function;

/**
 * Three simulated voters and some learners, with no faults except those that the test injects.
 * Single-threaded.
 */
public final class ScriptedCluster implements AutoCloseable {

    private final ServerSimulation simulation;
    private final MemberOperator operator;

    /** Starts the cluster, and returns when every node has a lease. */
    public ScriptedCluster(
            long seed, int learners, Path directory, Function<ServerSimulation, Edges> newEdges) {
        simulation =
                new ServerSimulation(ServerPlan.calm(seed, learners, 5), directory, newEdges, null);
        operator = simulation.startWithLearners();
    }

    public ServerSimulation simulation() {
        return simulation;
    }

    public void kill(int id) {
        simulation.host(id).kill();
    }

    public void start(int id) {
        simulation.host(id).start();
    }

    public void drain(int id) {
        operator.drain(id);
    }

    public void remove(int id) {
        operator.remove(id);
    }

    public void addLearner(int id) {
        operator.addLearner(id);
    }

    /** Removes the distance between all nodes, as if they were in one data center. */
    public void moveTogether() {
        for (SimHost one : simulation.hosts()) {
            simulation
                    .hosts()
                    .forEach(other -> simulation.network().distance(one.id(), other.id(), 0));
        }
    }

    public void runFor(int seconds) {
        simulation.runFor(seconds);
    }

    @Override
    public void close() {
        simulation.close();
    }
}
