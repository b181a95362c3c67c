package io.neurocache.neuroctl.cluster;

import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "cluster members",
        aliases = "member list",
        header = "List the members of the cluster.",
        footer = {"neuroctl cluster members", "neuroctl cluster members --json"})
public final class ClusterMembersCommand implements Action {
    private record Member(long id, String raft, String edge, String role, boolean draining) {
        static Member of(Reply.Member member) {
            return new Member(
                    member.id(),
                    member.raft(),
                    member.edge(),
                    member.kind().text(),
                    member.isDrained());
        }

        List<?> row() {
            return List.of(
                    id, raft, edge.isEmpty() ? "-" : edge, draining ? role + ", draining" : role);
        }
    }

    @Override
    public void run(Io io) throws IOException {
        List<Member> members = io.client().members().stream().map(Member::of).toList();
        io.list("members", members, List.of("ID", "RAFT", "EDGE", "ROLE"), Member::row);
    }
}
