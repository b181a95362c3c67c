package io.neurocache.neuroctl.cluster;

import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cluster add",
        header = "Add a member to the cluster.",
        footer = {
            "neuroctl cluster add 4 10.0.0.4:7000 --learner",
            "neuroctl cluster add 4 10.0.0.4:7000 --edge 10.0.0.4:8080"
        })
public final class ClusterAddCommand implements Action {
    @Mixin final MemberId member = new MemberId();

    @Parameters(index = "1", paramLabel = "HOST:PORT", description = "Raft address of the node.")
    String raft = "";

    @Option(names = "--learner", description = "Add it as a learner, which does not vote.")
    boolean isLearner;

    @Option(names = "--edge", paramLabel = "HOST:PORT", description = "HTTP address of its edge.")
    String edge = "";

    @Override
    public void run(Io io) throws IOException {
        int id = member.get();
        try {
            Endpoint.list(edge.isEmpty() ? raft : raft + "," + edge);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
        if (isLearner) {
            io.client().addLearner(id, raft, edge);
        } else {
            addVoter(id, io);
        }
        io.info("added n" + id);
    }

    private void addVoter(int id, Io io) throws IOException {
        try {
            io.client().addVoter(id, raft, edge);
        } catch (RaftClientException e) {
            if (e.reason() != RaftClientException.Reason.TIMEOUT) {
                throw e;
            }
            String hint =
                    "see neuroctl cluster members; if it is a learner, run neuroctl cluster promote %d once it has caught up"
                            .formatted(id);
            String message = "n%d was not confirmed as a voter: %s".formatted(id, e.getMessage());
            throw CommandException.tryLater(message, hint).causedBy(e);
        }
    }
}
