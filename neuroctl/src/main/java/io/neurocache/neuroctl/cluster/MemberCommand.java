package io.neurocache.neuroctl.cluster;

import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeProbe;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.HardState;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that list and change the members of the cluster. */
public sealed interface MemberCommand extends Action {
    /** The {@code cluster members} command, which lists each member's addresses and role. */
    @Command(
            name = "cluster members",
            aliases = "member list",
            header = "List the nodes of the cluster.",
            footer = {"neuroctl cluster members", "neuroctl cluster members --json"})
    final class Ls implements MemberCommand {
        /** One member in the command's output. */
        private record Member(long id, String raft, String edge, String role, boolean draining) {}

        @Override
        public void run(Io io) throws IOException {
            List<Member> members = io.client().members().stream().map(Ls::shown).toList();
            io.list("members", members, "ID,RAFT,EDGE,ROLE", Ls::row);
        }

        private static Member shown(Reply.Member of) {
            return new Member(of.id(), of.raft(), of.edge(), of.kind().text(), of.isDrained());
        }

        private static List<?> row(Member member) {
            String role = member.role + (member.draining ? ", draining" : "");
            return List.of(member.id, member.raft, member.edge.isEmpty() ? "-" : member.edge, role);
        }
    }

    /** The {@code cluster add} command, which adds a node as a voter or as a non-voting learner. */
    @Command(
            name = "cluster add",
            header = "Add a node to the cluster.",
            footer = {
                "neuroctl cluster add 4 10.0.0.4:7000 --learner",
                "neuroctl cluster add 4 10.0.0.4:7000 --edge 10.0.0.4:8080"
            })
    final class Add implements MemberCommand {
        @Mixin final MemberId member = new MemberId();

        @Parameters(
                index = "1",
                paramLabel = "HOST:PORT",
                description = "Raft address of the node.")
        String raft = "";

        @Option(
                names = "--learner",
                description = "Add the node as a learner, which does not vote.")
        boolean isLearner;

        @Option(
                names = "--edge",
                paramLabel = "HOST:PORT",
                description = "HTTP address of the node.")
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
                        "check neuroctl cluster members; if the node is a learner, run neuroctl cluster promote %d once it has caught up"
                                .formatted(id);
                String message =
                        "could not confirm that n%d became a voter: %s"
                                .formatted(id, e.getMessage());
                throw CommandException.tryLater(message, hint).causedBy(e);
            }
        }
    }

    /**
     * The {@code cluster drain} command, which takes a node out of rotation or returns it to
     * service.
     */
    @Command(
            name = "cluster drain",
            header = "Drain a node so that peers stop using it and its /health returns 503.",
            footer = {"neuroctl cluster drain 3", "neuroctl cluster drain 3 --undo"})
    final class Drain implements MemberCommand {
        @Mixin final MemberId member = new MemberId();

        @Option(names = "--undo", description = "Return the node to service.")
        boolean isUndo;

        @Override
        public void run(Io io) throws IOException {
            int id = member.get();
            if (isUndo) {
                io.client().undrain(id);
                io.info("n" + id + " is no longer marked as drained");
            } else {
                io.client().drain(id);
                io.info(
                        "marked n"
                                + id
                                + " as drained; its /health returns 503 once it receives the"
                                + " change");
            }
        }
    }

    /**
     * The {@code cluster fence} command, which declares a node dead so that purges stop waiting for
     * it.
     */
    @Command(
            name = "cluster fence",
            header = "Declare a node dead so that purges stop waiting for it.",
            description =
                    "Make sure the node's host is powered off, because a node that is merely\n"
                        + "partitioned may still serve purged pages. The command fails if the node"
                        + " is still responding.\n",
            footer = {"neuroctl cluster fence 7", "neuroctl cluster fence 7 --force"})
    @Action.Timeout("15s") // The leader probes the node for up to four seconds.
    final class Fence implements MemberCommand {
        @Mixin final MemberId member = new MemberId();

        @Option(names = "--force", description = "Fence the node even if it is still responding.")
        boolean isForced;

        @Override
        public void run(Io io) throws IOException {
            if (!isForced && respondsHere(member.get(), io)) {
                throw CommandException.failed(
                        "n"
                                + member.get()
                                + " is still responding, so it could serve purged pages after being"
                                + " fenced",
                        "stop neurod on that node first, or use --force");
            }
            io.client().fence(member.get(), isForced);
            io.info(
                    "fenced n"
                            + member.get()
                            + "; purges will not wait for it until it reconnects");
        }

        /**
         * Returns whether the node responds to a probe from this host. The leader also probes the
         * node, but this host may be able to reach a node that the leader cannot.
         */
        private static boolean respondsHere(int id, Io io) throws IOException {
            List<Reply.Member> members = io.client().members();
            Optional<String> edge =
                    members.stream()
                            .filter(each -> each.id() == id)
                            .map(Reply.Member::edge)
                            .findAny();
            // Skip the probe if another member has the same address, because that member may have
            // replaced the node.
            return edge.filter(address ->
                            members.stream().filter(each -> each.edge().equals(address)).count()
                                    == 1)
                    .filter(address -> EdgeProbe.isRunning(address, io))
                    .isPresent();
        }
    }

    /** The {@code cluster promote} command, which makes a learner a voting member. */
    @Command(
            name = "cluster promote",
            header = "Promote a learner to a voter.",
            footer = {"neuroctl cluster promote 4", "neuroctl cluster promote 4 --timeout 30s"})
    final class Promote implements MemberCommand {
        @Mixin final MemberId member = new MemberId();

        @Override
        public void run(Io io) throws IOException {
            io.client().promoteMember(member.get());
            io.info("promoted n" + member.get());
        }
    }

    /** The {@code cluster remove} command, which removes a member after asking for confirmation. */
    @Command(
            name = "cluster remove",
            header = "Remove a node from the cluster. Asks for confirmation.",
            footer = {"neuroctl cluster remove 4", "neuroctl cluster remove 4 --yes"})
    final class Remove implements MemberCommand {
        @Mixin final MemberId member = new MemberId();

        @Override
        public void run(Io io) throws IOException {
            int id = member.get();
            io.confirm("node n" + id + " would be removed from the cluster");
            io.client().removeMember(id);
            io.info(
                    "removed n"
                            + id
                            + "; stop neurod on that node unless you plan to add it again");
            io.info(
                    "if its host is powered off, confirm pending purges with neuroctl cluster"
                            + " fence "
                            + id);
        }
    }

    /** The {@code cluster transfer-leader} command, which makes another member the Raft leader. */
    @Command(
            name = "cluster transfer-leader",
            header = "Transfer leadership to a node (by default, the most up-to-date one).",
            footer = {"neuroctl cluster transfer-leader", "neuroctl cluster transfer-leader 2"})
    final class TransferLeader implements MemberCommand {
        @Parameters(arity = "0..1", paramLabel = "ID", description = "Node ID, from 1 to 65535.")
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

    /** A mixin for the commands that take a member ID as their first argument. */
    final class MemberId {
        static final int MAX = 65_535;

        @Parameters(index = "0", paramLabel = "ID", description = "Node ID, from 1 to 65535.")
        int id;

        int get() throws CommandException {
            CommandException.requireRange("ID", id, MAX);
            return id;
        }
    }
}
