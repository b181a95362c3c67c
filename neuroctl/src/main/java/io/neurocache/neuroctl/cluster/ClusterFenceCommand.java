package io.neurocache.neuroctl.cluster;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "cluster fence",
        header = "State that a node is dead, so that no purge waits for it.",
        description = "If the node is only partitioned, it may serve purged content.\n",
        footer = {"neuroctl cluster fence 7", "neuroctl cluster fence 7 --timeout 30s"})
public final class ClusterFenceCommand implements Action {
    @Mixin final MemberId member = new MemberId();

    @Override
    public void run(Io io) throws IOException {
        io.client().fence(member.get());
        io.info("fenced n" + member.get() + "; no purge waits for it until it is back");
    }
}
