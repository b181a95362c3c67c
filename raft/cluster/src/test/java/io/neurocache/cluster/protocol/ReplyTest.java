package io.neurocache.cluster.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.HardState;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.WireException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyTest {
    private static void wire(String json, Reply reply) throws WireException {
        ReplyFrame frame = ClusterText.reply(json);
        assertEquals(reply, frame.reply());
        assertEquals(json, ClusterText.text(frame.id(), reply));
    }

    @Test
    void writeReplyHasIndex() throws WireException {
        wire("{\"id\":1,\"ok\":true,\"index\":17}", new Reply.Written(17));
    }

    @Test
    void getReplyHasValueAndIndex() throws WireException {
        wire(
                "{\"id\":2,\"ok\":true,\"value\":\"123\",\"index\":17}",
                new Reply.Found(ByteString.utf8("123"), 17));
    }

    @Test
    void binaryValuesUseBase64() throws WireException {
        wire(
                "{\"id\":2,\"ok\":true,\"value\":\"gA==\",\"encoding\":\"base64\",\"index\":17}",
                new Reply.Found(ByteString.wrap(new byte[] {(byte) 0x80}), 17));
    }

    @Test
    void specialCharactersAreEscaped() throws WireException {
        wire(
                "{\"id\":2,\"ok\":true,\"value\":\"\\\"\\\\/\\n\\r\\t\\u0000\\u001f\u007f\u00e4\","
                        + "\"index\":17}",
                new Reply.Found(ByteString.utf8("\"\\/\n\r\t\u0000\u001f\u007f\u00e4"), 17));
    }

    @Test
    void purgeReplyHasIndexAndFound() throws WireException {
        wire(
                "{\"id\":3,\"ok\":true,\"index\":17,\"found\":true}",
                new Reply.Purged(17, true, List.of()));
        wire(
                "{\"id\":3,\"ok\":true,\"index\":17,\"found\":false}",
                new Reply.Purged(17, false, List.of()));
    }

    @Test
    void leaseReplyHasRequiredIndex() throws WireException {
        wire("{\"id\":3,\"ok\":true,\"lease\":17}", new Reply.Leased(17));
    }

    @Test
    void deleteReplyHasNoFurtherFields() throws WireException {
        wire("{\"id\":4,\"ok\":true}", new Reply.Done());
    }

    @Test
    void scanReplyHasItemsAndMore() throws WireException {
        wire(
                "{\"id\":6,\"ok\":true,\"items\":[{\"key\":\"a\",\"value\":\"1\"},{\"key\":\"b\"}],"
                        + "\"more\":true}",
                new Reply.Scanned(
                        List.of(
                                new Reply.Item(
                                        ByteString.utf8("a"),
                                        new Content.Value(ByteString.utf8("1"))),
                                new Reply.Item(ByteString.utf8("b"), new Content.Absent())),
                        true));
        wire(
                "{\"id\":6,\"ok\":true,\"items\":[],\"more\":false}",
                new Reply.Scanned(List.of(), false));
    }

    @Test
    void errorHasCodeAndMessage() throws WireException {
        wire(
                "{\"id\":1,\"ok\":false,\"error\":{\"code\":\"NotFound\",\"message\":\"no\"}}",
                new Reply.Failed(ErrorCode.NOT_FOUND, "no"));
        wire(
                "{\"id\":null,\"ok\":false,\"error\":{\"code\":\"TooLarge\",\"message\":\"\"}}",
                new Reply.Failed(ErrorCode.TOO_LARGE, ""));
    }

    @Test
    void notLeaderHasTheLeadersAddress() throws WireException {
        wire(
                "{\"id\":1,\"ok\":false,\"error\":{\"code\":\"NotLeader\","
                        + "\"leader\":\"127.0.0.1:7001\",\"message\":\"…\"}}",
                new Reply.NotLeader("127.0.0.1:7001", "…"));
    }

    @Test
    void casFailedHasTheActualValue() throws WireException {
        wire(
                "{\"id\":5,\"ok\":false,\"error\":{\"code\":\"CasFailed\",\"actual\":\"122\","
                        + "\"message\":\"m\"}}",
                new Reply.CasFailed(new Content.Value(ByteString.utf8("122")), "m"));
        wire(
                "{\"id\":5,\"ok\":false,\"error\":{\"code\":\"CasFailed\",\"actual\":null,"
                        + "\"message\":\"m\"}}",
                new Reply.CasFailed(new Content.Absent(), "m"));
    }

    @Test
    void statusReplyDescribesTheServer() throws WireException {
        String start =
                "{\"id\":7,\"ok\":true,\"status\":{\"node\":1,\"version\":\"0.1.0\",\"uptime_s\":12,";
        wire(
                start
                        + "\"role\":\"leader\",\"term\":3,\"leader\":1,\"commit\":120,\"applied\":119,"
                        + "\"last\":121,\"snapshot\":100,\"keys\":2,\"sessions\":1,"
                        + "\"peers\":[{\"id\":2,\"match\":120,\"rtt_us\":412},{\"id\":3,\"match\":0}]}}",
                new Reply.Status(status("leader", 1)));
        assertThat(ClusterText.text(7, new Reply.Status(status("candidate", HardState.NONE))))
                .contains("\"leader\":null");
    }

    private static NodeStatus status(String role, int leader) {
        List<NodeStatus.Peer> peers =
                List.of(
                        new NodeStatus.Peer(2, 120, 412),
                        new NodeStatus.Peer(3, 0, NodeStatus.UNKNOWN));
        return new NodeStatus(
                1, "0.1.0", 12, role, 3, leader, 120, 119, 121, 100, 2, 1, 0, peers, 1, 1);
    }

    @Test
    void membersReplyListsTheMembers() throws WireException {
        wire(
                "{\"id\":8,\"ok\":true,\"members\":[{\"id\":1,\"raft\":\"127.0.0.1:7000\","
                        + "\"edge\":\"127.0.0.1:8080\",\"role\":\"voter\"},"
                        + "{\"id\":4,\"raft\":\"h:1\",\"role\":\"learner\",\"draining\":true}]}",
                new Reply.Members(
                        List.of(
                                new Reply.Member(
                                        1,
                                        "127.0.0.1:7000",
                                        "127.0.0.1:8080",
                                        Reply.MemberKind.VOTER,
                                        false),
                                new Reply.Member(4, "h:1", "", Reply.MemberKind.LEARNER, true))));
    }

    @Test
    void errorCodesHaveTheDocumentedNames() {
        List<String> contract =
                List.of(
                        "NotFound",
                        "InvalidKey",
                        "InvalidRequest",
                        "TooLarge",
                        "NotLeader",
                        "NoLeader",
                        "CasFailed",
                        "Timeout",
                        "Overloaded",
                        "Unauthorized",
                        "Internal");
        assertEquals(contract, Arrays.stream(ErrorCode.values()).map(ErrorCode::text).toList());
    }

    @Test
    void writeMayHaveHappenedOnlyAfterTimeoutOrInternalError() {
        assertTrue(ErrorCode.TIMEOUT.mayHaveHappened());
        assertTrue(ErrorCode.INTERNAL.mayHaveHappened());
        assertFalse(ErrorCode.NOT_LEADER.mayHaveHappened());
        assertFalse(ErrorCode.OVERLOADED.mayHaveHappened());
    }

    @Test
    void rejectionHasTheRequestIdIfItCouldBeRead() {
        WireException e = WireException.rejected(ErrorCode.INVALID_KEY, "why", 7);
        assertEquals(7, e.id());
        assertEquals(ErrorCode.INVALID_KEY, e.code());
        assertEquals("why", e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "[]",
                "{\"id\":1}",
                "{\"id\":1,\"ok\":false}",
                "{\"id\":1,\"ok\":true,\"value\":\"x\"}",
                "{\"id\":1,\"ok\":true,\"value\":\"x\",\"encoding\":\"hex\",\"index\":1}",
                "{\"id\":1,\"ok\":true,\"items\":[1]}",
                "{\"id\":1,\"ok\":true,\"items\":[{}]}",
                "{\"id\":1,\"ok\":true,\"members\":[{\"id\":1}]}",
                "{\"id\":1,\"ok\":true,\"status\":{\"node\":1}}",
                "{\"id\":1,\"ok\":false,\"error\":{\"code\":\"What\",\"message\":\"\"}}",
                "{\"id\":1,\"ok\":false,\"error\":{\"code\":\"NotLeader\",\"message\":\"\"}}",
                "{\"id\":1,\"ok\":true}}",
            })
    void invalidRepliesAreRejected(String json) {
        assertThrows(WireException.class, () -> ClusterText.reply(json));
    }
}
