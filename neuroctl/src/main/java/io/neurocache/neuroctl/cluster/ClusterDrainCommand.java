package io.neurocache.neuroctl.cluster;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "cluster drain",
        header = "Drain a member's edge: peers stop using it, and its /health returns 503.",
        footer = {"neuroctl cluster drain 3", "neuroctl cluster drain 3 --undo"})
public final class ClusterDrainCommand implements Action {
    @Mixin final MemberId member = new MemberId();

    @Option(names = "--undo", description = "Return the edge to service.")
    boolean isUndo;

    @Override
    public void run(Io io) throws IOException {
        int id = member.get();
        if (isUndo) {
            io.client().undrain(id);
            io.info("n" + id + " is back in service");
        } else {
            io.client().drain(id);
            io.info("draining n" + id + "; it still serves client requests");
        }
    }
}
