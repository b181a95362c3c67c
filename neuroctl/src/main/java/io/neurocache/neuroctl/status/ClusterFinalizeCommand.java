package io.neurocache.neuroctl.status;

import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
        name = "cluster finalize",
        header = "End an upgrade now: raise the cluster version.",
        description =
                "The old build cannot start afterwards. Without this command, the leader waits for"
                        + " a day.\n",
        footer = {"neuroctl cluster finalize", "neuroctl cluster finalize --timeout 30s"})
public final class ClusterFinalizeCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        int version = Health.query(io).highest(NodeStatus::maxClusterVersion);
        io.client().finalizeUpgrade(version);
        io.info("the cluster has version " + version);
    }
}
