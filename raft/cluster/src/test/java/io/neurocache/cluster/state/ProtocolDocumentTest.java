package io.neurocache.cluster.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.ClusterText;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.WireException;
import io.neurocache.raft.wire.WireText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks every example of docs/reference/protocol.md against the code. */
class ProtocolDocumentTest {
    private static final String NAME = "docs/reference/protocol.md";

    private final String document = read();

    private static String read() {
        // Tests run in the module's directory; an IDE may use the root.
        Path there = Path.of(NAME);
        Path file = Files.exists(there) ? there : Path.of("../..").resolve(NAME);
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new AssertionError("the document is missing: " + file.toAbsolutePath(), e);
        }
    }

    /** Returns the lines of all code blocks of a kind. */
    private List<String> blocks(String kind) {
        List<String> lines = new ArrayList<>();
        boolean inside = false;
        for (String line : document.lines().toList()) {
            if (line.startsWith("```")) {
                inside = line.equals("```" + kind);
            } else if (inside) {
                lines.add(line);
            }
        }
        assertTrue(!lines.isEmpty(), "no examples of " + kind);
        return lines;
    }

    @Test
    void repliesMatchTheConversation() {
        Rig rig = new Rig();
        rig.machine.skip(16);
        List<String> lines = blocks("kv");
        for (int i = 0; i < lines.size(); i += 2) {
            assertThat(lines.get(i)).startsWith("> ");
            assertEquals(lines.get(i + 1), "< " + rig.ask(lines.get(i).substring(2)));
        }
    }

    @Test
    void requestsAndRepliesRoundTrip() throws WireException {
        for (String line : blocks("frames")) {
            String json = line.substring(line.indexOf(' ') + 1);
            String again =
                    line.startsWith("request ")
                            ? ClusterText.text(ClusterText.request(json))
                            : textOf(ClusterText.reply(json));
            assertEquals(json, again);
        }
    }

    private static String textOf(ReplyFrame frame) {
        return ClusterText.text(frame.id(), frame.reply());
    }

    @Test
    void peerFramesRoundTrip() throws WireException {
        for (String line : blocks("peer")) {
            assertEquals(line, WireText.text(WireText.peer(line)));
        }
    }

    @Test
    void snapshotRoundTrips() throws IOException {
        String text = String.join("\n", blocks("snapshot")) + "\n";
        byte[] again = Rig.restored(text.getBytes(UTF_8)).snapshot();

        assertEquals(text, new String(again, UTF_8));
    }

    @Test
    void documentsEveryOperationRpcAndCode() {
        List<String> operations =
                List.of(
                        "put",
                        "get",
                        "del",
                        "cas",
                        "scan",
                        "purge",
                        "lease",
                        "register",
                        "fence",
                        "pending",
                        "place",
                        "prefetch",
                        "status",
                        "members",
                        "join",
                        "addMember",
                        "promoteMember",
                        "removeMember",
                        "transferLeader",
                        "finalize",
                        "planRecovery",
                        "recover",
                        "snapshot");
        for (String op : operations) {
            assertThat(document).as(op).contains("\"op\":\"" + op + "\"");
        }
        List<String> rpcs =
                List.of(
                        "Hello",
                        "Refused",
                        "Ask",
                        "Answer",
                        "PreVote",
                        "PreVoteReply",
                        "RequestVote",
                        "RequestVoteReply",
                        "AppendEntries",
                        "AppendEntriesReply",
                        "InstallSnapshot",
                        "InstallSnapshotReply",
                        "TimeoutNow");
        for (String rpc : rpcs) {
            assertThat(document).as(rpc).contains("\"rpc\":\"" + rpc + "\"");
        }
        for (ErrorCode code : ErrorCode.values()) {
            assertThat(document).as(code.text()).contains("`" + code.text() + "`");
            assertThat(document).as(code.text()).contains("\"code\":\"" + code.text() + "\"");
        }
    }
}
