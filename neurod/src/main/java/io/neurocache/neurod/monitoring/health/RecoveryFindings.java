package io.neurocache.neurod.monitoring.health;

import io.neurocache.neurod.cluster.Probe;
import io.neurocache.raft.Recovery;
import io.neurocache.raft.server.Lineage;

/**
 * Builds the findings about former members that were left out when the cluster was recovered after
 * losing its majority.
 */
final class RecoveryFindings {
    private static final String REJOIN =
            "To add the node back, run neuroctl join --force on it with a new invitation. If it"
                + " uses a nodes.yaml, stop it, empty its data directory, start it with \"role:"
                + " joins\", and run neuroctl cluster add ID HOST:RAFT_PORT --edge HOST:HTTP_PORT."
                + " If it uses --join, stop it, empty its data directory, and start it again.";

    private static final String IS_BACK = " is running, but the cluster was recovered without it.";
    private static final String REPEAT_PURGES =
            "Take that node out of the load balancer and repeat any purges that were sent to it. "
                    + REJOIN;

    private RecoveryFindings() {}

    /** Returns the finding of a node that has learned that the cluster was recovered without it. */
    static Finding leftBehind(int self) {
        return Finding.Kind.LEFT_BEHIND.of(
                "n%d was left out when the cluster was recovered, so it is not serving anything from its cache."
                        .formatted(self),
                "Take that node out of the load balancer. " + REJOIN);
    }

    /**
     * Returns the finding about a former member that responds only on its edge (HTTP) port. Without
     * a Raft connection, there is no way to tell whether that member's log has diverged.
     */
    static Finding aboutProbed(int id, Probe.Answer answer, Recovery own) {
        return own.isRivalOf(answer.recoveryTerm(), answer.forkTerm())
                ? about(id, Lineage.Outsider.RIVAL)
                : Finding.Kind.OLD_MEMBER.about("n" + id, "n" + id + IS_BACK, REPEAT_PURGES);
    }

    static Finding about(int id, Lineage.Outsider outsider) {
        String name = "n" + id;
        String isBack = name + IS_BACK;
        return switch (outsider) {
            case LEFT_BEHIND ->
                    Finding.Kind.OLD_MEMBER.about(
                            name, isBack, "Take that node out of the load balancer. " + REJOIN);
            case DIVERGED ->
                    Finding.Kind.OLD_MEMBER.about(
                            name,
                            isBack
                                    + " It has writes that are missing from this cluster, possibly"
                                    + " including purges.",
                            REPEAT_PURGES);
            case RIVAL ->
                    Finding.Kind.SPLIT_CLUSTER.about(
                            name,
                            name
                                    + " was recovered separately, so there are two clusters. Purges"
                                    + " sent to one cluster do not reach the other.",
                            "Stop the nodes of one cluster and purge everything in the other. Then"
                                    + " add the stopped nodes with empty data directories.");
        };
    }
}
