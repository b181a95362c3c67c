package io.neurocache.raft.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Entry;
import io.neurocache.raft.Message;
import io.neurocache.raft.Payload;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerReaderTest {
    private static final String APPEND =
            "{\"rpc\":\"AppendEntries\",\"term\":4,\"leaderId\":1,\"to\":2,\"prevLogIndex\":16,"
                    + "\"prevLogTerm\":3,\"leaderCommit\":16,\"round\":9,\"entries\":[";

    private static List<Entry> entries(String array) throws WireException {
        PeerFrame.Rpc rpc =
                assertInstanceOf(PeerFrame.Rpc.class, WireText.peer(APPEND + array + "]}"));
        return assertInstanceOf(Message.AppendEntries.class, rpc.message()).entries();
    }

    private static Payload command(String json) {
        return new Payload.Command(ByteString.utf8(json));
    }

    @Test
    void termAppliesUntilTheNextNumber() throws WireException {
        assertEquals(
                List.of(
                        new Entry(3, 17, command("{\"a\":1}")),
                        new Entry(3, 18, command("{}")),
                        new Entry(4, 19, new Payload.Noop())),
                entries("3,{\"a\":1},{},4,[\"Noop\"]"));
    }

    @Test
    void commandsAreCopiedByteForByte() throws WireException {
        String odd = "{ \"k\":\"}]\\\\\\\"\" ,\"\u20ac\":[[{}],\"{\"],\"n\":1E400}";

        assertEquals(List.of(new Entry(3, 17, command(odd))), entries("3, " + odd + " "));
    }

    @Test
    void commandCannotImitateAnInternalEntry() throws WireException {
        String sly = "{\"Noop\":[\"Noop\"]}";

        assertEquals(List.of(new Entry(3, 17, command(sly))), entries("3," + sly));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "0,{}",
                "3,{\"a\":1]",
                "3,[\"Reconfigure\",{\"outgoing\":[],\"learners\":[],\"voters\":[1],\"addresses\":{\"1\":{\"raft\":\"\\ud800\",\"service\":\"\"}}}]",
                "-1,{}",
                "1234567890123456789,{}",
                "3,\"a\"",
                "3,null",
                "3,{},",
                "3{}",
                "3,{}{}",
                "3,{",
                "3,{\"",
                "3,{\"\\",
                "3,[]",
                "3,[\"Noop\",1]",
                "3,[\"What\"]",
                "3,[\"Reconfigure\"]",
                "3,[\"Reconfigure\",{\"voters\":[1]}]",
                "3,[\"Reconfigure\",{\"outgoing\":[],\"learners\":[],\"voters\":1}]",
                "3,[\"Reconfigure\",{\"outgoing\":[],\"learners\":[],\"voters\":[0]}]",
                "3,[\"Reconfigure\",{\"outgoing\":[],\"learners\":[1],\"voters\":[1]}]",
                "3,[\"Reconfigure\",{\"outgoing\":[],\"learners\":[],\"voters\":[99999999999]}]",
            })
    void invalidEntriesAreRejected(String array) {
        assertThrows(WireException.class, () -> entries(array));
    }

    @Test
    void entriesAreRequiredInAppendEntriesOnly() {
        String heartbeat = APPEND.substring(0, APPEND.indexOf(",\"entries\""));
        assertThrows(WireException.class, () -> WireText.peer(heartbeat + "}"));
        assertThrows(WireException.class, () -> WireText.peer(heartbeat + ",\"entries\":{}}"));
        assertThrows(
                WireException.class,
                () ->
                        WireText.peer(
                                "{\"rpc\":\"TimeoutNow\",\"term\":1,\"leaderId\":1,\"to\":2,"
                                        + "\"entries\":[]}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "\"?\"", "\"abc\"", "null", "[]"})
    void snapshotChunkMustBeBase64(String data) {
        String start =
                "{\"rpc\":\"InstallSnapshot\",\"term\":4,\"leaderId\":2,\"to\":1,"
                        + "\"lastIncludedIndex\":120,\"lastIncludedTerm\":3,\"offset\":0,"
                        + "\"done\":true,\"round\":11,\"data\":";
        assertTrue(WireText.isPeer(start + "\"YWJj\"}"));
        assertThrows(WireException.class, () -> WireText.peer(start + data + "}"));
    }

    @Test
    void entriesMustBeTheLastField() {
        WireException e =
                assertThrows(WireException.class, () -> WireText.peer(APPEND + "],\"x\":1}"));
        assertThat(e.getMessage()).contains("last");
    }

    @Test
    void numberOfMembersIsLimited() throws WireException {
        String most =
                IntStream.rangeClosed(1, 64).mapToObj(Integer::toString).collect(joining(","));

        assertEquals(
                1,
                entries(
                                "3,[\"Reconfigure\",{\"outgoing\":[],\"learners\":[],\"voters\":["
                                        + most
                                        + "]}]")
                        .size());
        assertThrows(
                WireException.class,
                () ->
                        entries(
                                "3,[\"Reconfigure\",{\"outgoing\":[],\"learners\":[],\"voters\":["
                                        + most
                                        + ",65]}]"));
    }

    @Test
    void deeplyNestedCommandDoesNotOverflowTheStack() throws WireException {
        String deep = "{\"x\":" + "[".repeat(1_000_000) + "]".repeat(1_000_000) + "}";

        assertEquals(1, entries("3," + deep).size());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"rpc\":\"Gossip\",\"term\":1,\"from\":1,\"to\":2}",
                "{\"rpc\":1}",
                "{\"rpc\":\"TimeoutNow\"}",
                "{\"rpc\":\"TimeoutNow\",\"term\":-1,\"leaderId\":1,\"to\":2}",
                "{\"rpc\":\"TimeoutNow\",\"term\":1,\"leaderId\":0,\"to\":2}",
                "{\"rpc\":\"TimeoutNow\",\"term\":1,\"leaderId\":1,\"to\":4294967298}",
                "{\"rpc\":\"TimeoutNow\",\"term\":1,\"term\":2,\"leaderId\":1,\"to\":2}",
                "{\"rpc\":\"TimeoutNow\",\"term\":1,\"leaderId\":1,\"to\":2}}",
                "{\"rpc\":\"PreVoteReply\",\"term\":1,\"from\":1,\"to\":2,\"voteGranted\":1}",
                "{\"rpc\":\"Hello\",\"protocol\":1,\"cluster\":\"\",\"from\":1,\"to\":2,\"directory\":3}",
                "{\"rpc\":\"Hello\",\"protocol\":1,\"cluster\":\"a\\n\",\"from\":1,\"to\":2,\"directory\":3}",
                "{\"rpc\":\"Hello\",\"protocol\":0,\"cluster\":\"a\",\"from\":1,\"to\":2,\"directory\":3}",
                " {\"rpc\":\"TimeoutNow\",\"term\":1,\"leaderId\":1,\"to\":2}",
            })
    void invalidPeerFramesAreRejected(String json) {
        WireException e = assertThrows(WireException.class, () -> WireText.peer(json));
        assertEquals(ErrorCode.INVALID_REQUEST, e.code());
    }

    @Test
    void unknownFieldsAreIgnored() throws WireException {
        assertEquals(
                new PeerFrame.Rpc(new Message.TimeoutNow(1, 2, 3)),
                WireText.peer(
                        "{\"rpc\":\"TimeoutNow\",\"term\":3,\"leaderId\":1,\"to\":2,"
                                + "\"later\":{\"a\":[]}}"));
    }

    /** A Hello without its "clusterId" would appear to come from a server that has no data. */
    @Test
    void aFieldBeyondTheLimitIsNotDroppedSilently() throws WireException {
        StringBuilder hello =
                new StringBuilder(
                        "{\"rpc\":\"Hello\",\"protocol\":1,\"cluster\":\"c\",\"from\":1,\"to\":2,"
                                + "\"directory\":3");
        for (int field = 7; field < 64; field++) {
            hello.append(",\"later").append(field).append("\":0");
        }

        PeerFrame full = WireText.peer(hello + ",\"clusterId\":9}");

        assertEquals(9, ((PeerFrame.Hello) full).clusterId());
        assertThrows(WireException.class, () -> WireText.peer(hello + ",\"x\":0,\"clusterId\":9}"));
    }

    @Test
    void unknownErrorCodeIsReadAsInternal() throws WireException {
        assertEquals(
                new PeerFrame.Refused(ErrorCode.INTERNAL, "m"),
                WireText.peer("{\"rpc\":\"Refused\",\"code\":\"Later\",\"message\":\"m\"}"));
    }

    @Test
    void peerFramesHaveADistinctPrefix() {
        byte[] peer = "{\"rpc\":\"Hello\"}".getBytes(UTF_8);
        byte[] client = "{\"id\":1}".getBytes(UTF_8);

        assertTrue(PeerReader.isPeer(peer, 0, peer.length));
        assertFalse(PeerReader.isPeer(peer, 0, 6));
        assertFalse(PeerReader.isPeer(client, 0, client.length));
    }

    @Test
    void commandMustBeAnObject() {
        for (String command : new String[] {"", "x", "{", " {}", "{}\n"}) {
            Message message =
                    new Message.AppendEntries(
                            1, 2, 3, 0, 0, List.of(new Entry(1, 1, command(command))), 0, 0);
            assertThrows(
                    IllegalArgumentException.class,
                    () -> PeerWriter.write(new PeerFrame.Rpc(message), new ByteSink()));
        }
    }
}
