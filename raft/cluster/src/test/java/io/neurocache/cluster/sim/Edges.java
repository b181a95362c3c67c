package io.neurocache.cluster.sim;

import io.neurocache.cluster.server.CacheListener;
import io.neurocache.cluster.server.SimulatedServer;
import io.neurocache.cluster.state.PurgeHistory;
import java.util.List;

/** The edges of the simulated hosts, and their clients. Single-threaded. */
public interface Edges {
    /** Returns the simulation parameters that these edges need. */
    default Tuning tuning() {
        return new Tuning(1_000, 300, PurgeHistory.MAX_BYTES, 1, 0);
    }

    /**
     * The parameters of a simulation run that includes edges.
     *
     * @param leaseMillis a process gets a lease of one to two times this length
     * @param longLeasePermille how often a process gets the production lease length instead
     * @param slowdown divides the rate of requests on the Raft port, which cost most of the time
     * @param clockOffsetNanos added to the clocks of all hosts, so that they may overflow
     */
    record Tuning(
            int leaseMillis,
            int longLeasePermille,
            long purgeHistoryBytes,
            int slowdown,
            long clockOffsetNanos) {}

    /**
     * Returns the round-trip time between two hosts in {@link ServerSimulation#liveWithLearners}.
     */
    default int roundTripMillis(int one, int other) {
        return 0;
    }

    /**
     * Starts the edge of a server that is about to start, and returns the listener that the server
     * should notify.
     */
    CacheListener started(int id, SimulatedServer server);

    /** Ends the process of an edge, cleanly or not. */
    void ended(int id, boolean isClean);

    /** Drops what the host of an edge has not synced. Its process has ended. */
    default void lostPower(int id) {}

    /** Returns whether a node holds a lease, although it has not applied the log up to an index. */
    boolean isLeasedBefore(int id, long index);

    /**
     * Works like {@link #isLeasedBefore}, but includes a node that keeps serving after its lease
     * has expired.
     */
    default boolean mayServeBefore(int id, long index) {
        return isLeasedBefore(id, index);
    }

    /** Starts the clients. */
    default void startClients() {}

    /** Stops the clients when the failures end. */
    default void stopClients() {}

    /** Checks that the nodes of these members work again, and what their clients saw. */
    default void check(List<Integer> members) {}
}
