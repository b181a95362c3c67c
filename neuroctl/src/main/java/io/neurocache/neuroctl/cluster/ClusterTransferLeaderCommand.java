package io.neurocache.neuroctl.cluster;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.HardState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "cluster transfer-leader",
        header = "Transfer leadership to a member, by default to the most up-to-date one.",
        footer = {"neuroctl cluster transfer-leader", "neuroctl cluster transfer-leader 2"})
public final class ClusterTransferLeaderCommand implements Action {
    @Parameters(arity = "0..1", paramLabel = "ID", description = "Member id, from 1.")
    @Nullable Integer id;

    @Override
    public void run(Io io) throws IOException {
        if (id != null) {
            CommandException.requireRange("ID", id, MemberId.MAX);
        }
        io.client().transferLeader(id == null ? HardState.NONE : id);
        io.info("leadership transferred");
    }
}
