package io.neurocache.neuroctl;

import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.HardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The commands for the members of the cluster. Safe from any thread. */
final class ClusterCommands {
    private ClusterCommands() {}

    static List<Command> all() {
        return List.of(
                StatusCommand.COMMAND,
                ReportCommands.UI,
                Events.COMMAND,
                Logs.COMMAND,
                Doctor.COMMAND,
                new Command(
                        """
                        List the members of the cluster.

                        Usage: neuroctl cluster members

                        Examples:
                          neuroctl cluster members
                          neuroctl cluster members --json
                        """,
                        ClusterCommands::members),
                new Command(
                        """
                        Add a member to the cluster.

                        Usage: neuroctl cluster add ID HOST:PORT [--learner] [--edge HOST:PORT]

                        Examples:
                          neuroctl cluster add 4 10.0.0.4:7000 --learner
                          neuroctl cluster add 4 10.0.0.4:7000 --edge 10.0.0.4:8080

                        Arguments:
                          ID                     Member id, from 1.
                          HOST:PORT              Raft address of the node.

                        Options:
                          --learner              Add it as a learner, which does not vote.
                          --edge HOST:PORT       HTTP address of its edge.
                        """,
                        ClusterCommands::add),
                new Command(
                        """
                        Drain a member's edge: peers stop using it, and its /health returns 503.

                        Usage: neuroctl cluster drain ID [--undo]

                        Examples:
                          neuroctl cluster drain 3
                          neuroctl cluster drain 3 --undo

                        Arguments:
                          ID                     Member id, from 1.

                        Options:
                          --undo                 Return the edge to service.
                        """,
                        ClusterCommands::drain),
                new Command(
                        """
                        State that a node is dead, so that no purge waits for it.

                        Usage: neuroctl cluster fence ID

                        Examples:
                          neuroctl cluster fence 7
                          neuroctl cluster fence 7 --timeout 30s

                        Arguments:
                          ID                     Member id, from 1. If it is only cut off, it may serve purged content.
                        """,
                        ClusterCommands::fence),
                new Command(
                        """
                        Promote a learner to a voter.

                        Usage: neuroctl cluster promote ID

                        Examples:
                          neuroctl cluster promote 4
                          neuroctl cluster promote 4 --timeout 30s

                        Arguments:
                          ID                     Member id, from 1.
                        """,
                        ClusterCommands::promote),
                new Command(
                        """
                        Remove a member from the cluster. Asks for confirmation.

                        Usage: neuroctl cluster remove ID [--yes]

                        Examples:
                          neuroctl cluster remove 4
                          neuroctl cluster remove 4 --yes

                        Arguments:
                          ID                     Member id, from 1.
                        """,
                        ClusterCommands::remove),
                new Command(
                        """
                        Transfer leadership to a member, by default to the most up-to-date one.

                        Usage: neuroctl cluster transfer-leader [ID]

                        Examples:
                          neuroctl cluster transfer-leader
                          neuroctl cluster transfer-leader 2

                        Arguments:
                          [ID]                   Member id, from 1.
                        """,
                        ClusterCommands::transferLeader),
                SnapshotCommands.SAVE,
                SnapshotCommands.RESTORE);
    }

    private static int members(Arguments arguments, Io io) throws IOException {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("ID", "RAFT", "EDGE", "ROLE"));
        List<JsonObject> objects = new ArrayList<>();
        for (Reply.Member member : io.client().members()) {
            String edge = member.edge().isEmpty() ? "-" : member.edge();
            String role = member.kind().text();
            String shown = member.isDrained() ? role + ", draining" : role;
            rows.add(List.of(String.valueOf(member.id()), member.raft(), edge, shown));
            objects.add(
                    new JsonObject()
                            .put("id", member.id())
                            .put("raft", member.raft())
                            .put("edge", member.edge())
                            .put("role", role)
                            .put("draining", member.isDrained()));
        }
        switch (io.format()) {
            case JSON, YAML -> io.object(new JsonObject().put("members", objects));
            case NAME -> io.out().lines(rows.stream().skip(1).map(List::getFirst).toList());
            case TABLE, RAW -> io.out().table(rows);
        }
        return ExitCode.OK;
    }

    private static int add(Arguments arguments, Io io) throws IOException {
        int id = arguments.member();
        String raft = arguments.at(1);
        String edge = arguments.value("--edge");
        try {
            Endpoint.list(edge.isEmpty() ? raft : raft + "," + edge);
        } catch (IllegalArgumentException e) {
            throw arguments.usage(String.valueOf(e.getMessage()));
        }
        if (arguments.has("--learner")) {
            io.client().addLearner(id, raft, edge);
        } else {
            addVoter(id, raft, edge, io);
        }
        io.info("added n" + id);
        return ExitCode.OK;
    }

    private static void addVoter(int id, String raft, String edge, Io io) throws IOException {
        try {
            io.client().addVoter(id, raft, edge);
        } catch (RaftClientException e) {
            if (e.reason() != RaftClientException.Reason.TIMEOUT) {
                throw e;
            }
            CommandException failure =
                    new CommandException(
                            ExitCode.TRY_LATER,
                            "n%d was not confirmed as a voter: %s".formatted(id, e.getMessage()),
                            "see neuroctl cluster members; if it is a learner, run neuroctl cluster"
                                    + " promote "
                                    + id
                                    + " once it has caught up");
            failure.initCause(e);
            throw failure;
        }
    }

    private static int drain(Arguments arguments, Io io) throws IOException {
        int id = arguments.member();
        if (arguments.has("--undo")) {
            io.client().undrain(id);
            io.info("n" + id + " is back in service");
        } else {
            io.client().drain(id);
            io.info("draining n" + id + "; it still serves client requests");
        }
        return ExitCode.OK;
    }

    private static int fence(Arguments arguments, Io io) throws IOException {
        io.client().fence(arguments.member());
        io.info("fenced n" + arguments.member() + "; no purge waits for it until it is back");
        return ExitCode.OK;
    }

    private static int promote(Arguments arguments, Io io) throws IOException {
        io.client().promoteMember(arguments.member());
        io.info("promoted n" + arguments.member());
        return ExitCode.OK;
    }

    private static int remove(Arguments arguments, Io io) throws IOException {
        int id = arguments.member();
        io.confirm("member n" + id + " would be removed from the cluster");
        io.client().removeMember(id);
        io.info("removed n" + id + "; stop neurod there, unless you add it again");
        io.info("if it is dead, purges are pending until you run neuroctl cluster fence " + id);
        return ExitCode.OK;
    }

    private static int transferLeader(Arguments arguments, Io io) throws IOException {
        boolean isNamed = !arguments.all().isEmpty();
        io.client().transferLeader(isNamed ? arguments.member() : HardState.NONE);
        io.info("leadership transferred");
        return ExitCode.OK;
    }
}
