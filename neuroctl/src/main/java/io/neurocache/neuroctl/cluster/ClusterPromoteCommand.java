package io.neurocache.neuroctl.cluster;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "cluster promote",
        header = "Promote a learner to a voter.",
        footer = {"neuroctl cluster promote 4", "neuroctl cluster promote 4 --timeout 30s"})
public final class ClusterPromoteCommand implements Action {
    @Mixin final MemberId member = new MemberId();

    @Override
    public void run(Io io) throws IOException {
        io.client().promoteMember(member.get());
        io.info("promoted n" + member.get());
    }
}
