package io.neurocache.neuroctl.status;

import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;

/**
 * The {@code cluster finalize} command, which completes a rolling upgrade by raising the cluster
 * version.
 */
@Command(
        name = "cluster finalize",
        header = "Complete an upgrade immediately by raising the cluster version.",
        description =
                "Nodes can no longer run the old release afterward. If you do not run this"
                        + " command,\n"
                        + "the leader finalizes the upgrade automatically after one day.\n",
        footer = {"neuroctl cluster finalize", "neuroctl cluster finalize --timeout 30s"})
public final class ClusterFinalizeCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        Health health = Health.query(io);
        if (health.reachable() == 0) {
            throw CommandException.tryLater(
                    "cannot determine the new cluster version because no node is reachable",
                    "run neuroctl status to see the state of each node");
        }
        int version = health.highest(NodeStatus::maxClusterVersion);
        io.client().finalizeUpgrade(version);
        io.info("the cluster version is now " + version);
    }
}
