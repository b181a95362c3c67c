package io.neurocache.neuroctl.cluster;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "cluster remove",
        header = "Remove a member from the cluster. Asks for confirmation.",
        footer = {"neuroctl cluster remove 4", "neuroctl cluster remove 4 --yes"})
public final class ClusterRemoveCommand implements Action {
    @Mixin final MemberId member = new MemberId();

    @Override
    public void run(Io io) throws IOException {
        int id = member.get();
        io.confirm("member n" + id + " would be removed from the cluster");
        io.client().removeMember(id);
        io.info("removed n" + id + "; stop neurod there, unless you add it again");
        io.info("if it is dead, purges are pending until you run neuroctl cluster fence " + id);
    }
}
