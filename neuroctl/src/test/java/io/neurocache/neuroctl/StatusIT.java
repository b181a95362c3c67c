package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.neuroctl.command.Io;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how {@code status} reports endpoints that are not in the same cluster as the first
 * endpoint.
 */
@Tag("long")
class StatusIT {
    private static final long RESTORED = 7;
    private static final long OLD = 8;
    private static final String SPLIT =
            "Split: different clusters on %s and %s; stop the old cluster (after a restore, it is"
                    + " the one with the lower Raft term)";

    @TempDir Path folder;

    private final List<Reply.Member> restoredMembers = new CopyOnWriteArrayList<>();

    private static Reply.Member voter(int id, String address) {
        return new Reply.Member(id, address, "", Reply.MemberKind.VOTER, false);
    }

    private static FakeServer server(NodeStatus status, List<Reply.Member> members)
            throws IOException {
        return new FakeServer(request ->
                Optional.of(
                        request instanceof ServerRequest.Members
                                ? new Reply.Members(members)
                                : new Reply.Status(status)));
    }

    private FakeServer restored() throws IOException {
        NodeStatus status =
                new NodeStatus(
                        1, "1", 5, "leader", 99, 1, 4, 4, 4, 0, 2, 1, RESTORED, List.of(), 1, 1);
        FakeServer server = server(status, restoredMembers);
        restoredMembers.add(voter(1, server.endpoint().toString()));
        return server;
    }

    private static FakeServer withoutLeader(long clusterId, Reply.Member... members)
            throws IOException {
        return server(
                new NodeStatus(
                        2, "1", 5, "follower", 3, 0, 9, 9, 9, 0, 2, 1, clusterId, List.of(), 1, 1),
                List.of(members));
    }

    private String summary(int exitCode, FakeServer first, FakeServer second) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        String endpoints = first.endpoint() + "," + second.endpoint();
        Neuroctl neuroctl =
                TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        out,
                        new PrintStream(out, true, UTF_8),
                        Io.Terminals.NONE,
                        Map.of("XDG_CONFIG_HOME", folder.toString()));
        int actual = neuroctl.run(List.of("status", "--check", "--endpoints", endpoints));
        assertEquals(exitCode, actual, () -> out.toString(UTF_8));
        return out.toString(UTF_8).lines().toList().getLast();
    }

    @Test
    void theTableFitsATerminalAndTheSummaryHasAColor() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Map<String, String> environment =
                Map.of("XDG_CONFIG_HOME", folder.toString(), "CLICOLOR_FORCE", "1");
        try (FakeServer node = restored()) {
            TestNeuroctl.create(
                            InputStream.nullInputStream(),
                            out,
                            new PrintStream(out, true, UTF_8),
                            Io.Terminals.NONE,
                            environment)
                    .run(List.of("status", "--endpoints", node.endpoint().toString()));
        }

        assertEquals(
                List.of(
                        "NODE ADDR ROLE LAG HIT% RPS SLAB UPTIME VERSION",
                        "n1 ADDR leader 0 - - - 5 s 1", "\u001b[32mSingle node\u001b[0m"),
                out.toString(UTF_8)
                        .replaceAll("127\\S+", "ADDR")
                        .replaceAll(" +", " ")
                        .lines()
                        .toList());
    }

    /** The old node has the role "joins" now, so it does not know the addresses of its members. */
    @Test
    void detectsASplitBetweenOldAndRestoredNodes() throws IOException {
        try (FakeServer restored = restored();
                FakeServer old = withoutLeader(OLD, voter(1, ""), voter(2, ""))) {
            assertEquals(SPLIT.formatted("n1 (term 99)", "n2 (term 3)"), summary(7, restored, old));
            assertEquals(SPLIT.formatted("n2 (term 3)", "n1 (term 99)"), summary(7, old, restored));
        }
    }

    @Test
    void joiningNodeIsNotASplit() throws IOException {
        try (FakeServer restored = restored();
                FakeServer joining = withoutLeader(0)) {
            assertEquals("Single node", summary(0, restored, joining));
            assertEquals(
                    "Degraded: n2 not in the cluster of n1, quorum intact",
                    summary(7, joining, restored));
        }
    }
}
