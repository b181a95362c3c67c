package io.neurocache.cluster.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.InvariantViolation;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.EdgeRequest.Purge;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KvStateMachineTest {
    private final Rig rig = new Rig();

    private void exchange(String request, String reply) {
        assertEquals(reply, rig.ask(request));
    }

    @Test
    void repliesMatchTheExamples() {
        rig.machine.skip(16);
        exchange(
                "{\"id\":1,\"op\":\"put\",\"key\":\"alpha\",\"value\":\"123\"}",
                "{\"id\":1,\"ok\":true,\"index\":17}");
        exchange(
                "{\"id\":2,\"op\":\"get\",\"key\":\"alpha\"}",
                "{\"id\":2,\"ok\":true,\"value\":\"123\",\"index\":17}");
        exchange(
                "{\"id\":3,\"op\":\"get\",\"key\":\"alpha\",\"read\":\"stale\"}",
                "{\"id\":3,\"ok\":true,\"value\":\"123\",\"index\":17}");
        exchange(
                "{\"id\":5,\"op\":\"cas\",\"key\":\"alpha\",\"expect\":\"123\",\"value\":\"124\"}",
                "{\"id\":5,\"ok\":true,\"index\":18}");
        exchange(
                "{\"id\":6,\"op\":\"scan\",\"prefix\":\"a\",\"limit\":100,\"after\":\"a1\"}",
                "{\"id\":6,\"ok\":true,\"items\":[{\"key\":\"alpha\",\"value\":\"124\"}],"
                        + "\"more\":false}");
        exchange("{\"id\":4,\"op\":\"del\",\"key\":\"alpha\"}", "{\"id\":4,\"ok\":true}");
        exchange(
                "{\"id\":4,\"op\":\"del\",\"key\":\"alpha\"}",
                "{\"id\":4,\"ok\":false,\"error\":{\"code\":\"NotFound\","
                        + "\"message\":\"there is no such key\"}}");
    }

    /** A leader that supports only version 1 appends such an entry without adapting it. */
    @Test
    void aWithdrawalInTheLogIsAnInvalidationBeforeVersionTwo() throws IOException {
        Purge withdrawal = new Purge(1, Purge.Target.ALL, List.of(), Purge.Mode.WITHDRAW, 0);

        assertThat(rig.machine.apply(1, withdrawal.encoded()).request())
                .isEqualTo(new Purge(1, Purge.Target.ALL, List.of(), Purge.Mode.INVALIDATE, 0));
        assertThat(new String(rig.snapshot(), UTF_8))
                .contains("{\"index\":1,\"all\":true,\"invalidate\":true}");

        rig.apply(new ServerRequest.Finalize(2, 2));
        assertThat(rig.machine.apply(3, withdrawal.encoded()).request()).isEqualTo(withdrawal);
        assertThat(new String(Rig.restored(rig.snapshot()).snapshot(), UTF_8))
                .contains("{\"index\":3,\"all\":true,\"invalidate\":true,\"withdraw\":true}");
    }

    @Test
    void casExpectingAbsenceCreatesOnce() {
        String create = "{\"id\":5,\"op\":\"cas\",\"key\":\"a\",\"expect\":null,\"value\":\"1\"}";
        exchange(create, "{\"id\":5,\"ok\":true,\"index\":1}");
        exchange(
                create,
                "{\"id\":5,\"ok\":false,\"error\":{\"code\":\"CasFailed\",\"actual\":\"1\","
                        + "\"message\":\"the value does not match \\\"expect\\\"\"}}");
    }

    @Test
    void aRetriedPurgeRemovesNoLaterUpload() {
        String purge = "{\"id\":1,\"op\":\"purge\",\"keys\":[\"a\"],\"nonce\":%d}";
        String first = rig.ask(purge.formatted(7));
        rig.ask(
                "{\"id\":2,\"op\":\"supersede\",\"member\":2,\"placed\":[\"a\",7,\"0f0f0f0f\",62,0],\"version\":81}");

        exchange(purge.formatted(7), first);
        assertEquals(1, rig.machine.cacheEntries(List.of(ByteString.utf8("a"))).size());

        rig.ask(purge.formatted(7).replace("\"a\"", "\"a\",\"b\""));
        assertEquals(List.of(), rig.machine.cacheEntries(List.of(ByteString.utf8("a"))));
    }

    @Test
    void purgeWithADifferentNonceIsNotARetry() {
        String purge = "{\"id\":1,\"op\":\"purge\",\"keys\":[\"a\"],\"nonce\":%d}";
        assertNotEquals(rig.ask(purge.formatted(7)), rig.ask(purge.formatted(8)));
    }

    /**
     * Purges and uploads use sessions to detect retries, and a client could choose the same session
     * name.
     */
    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void clientNamedLikeAnUploadCannotCrashServers(int seq) {
        rig.ask(
                "{\"id\":1,\"op\":\"del\",\"key\":\"a\",\"client\":\"upload 2 81\",\"seq\":%d}"
                        .formatted(seq));

        rig.ask(
                "{\"id\":2,\"op\":\"supersede\",\"member\":2,\"placed\":[\"a\",7,\"0f0f0f0f\",62,0],\"version\":81}");

        assertEquals(1, rig.machine.cacheEntries(List.of(ByteString.utf8("a"))).size());
    }

    @Test
    void casOnAMissingKeyReportsAbsence() {
        exchange(
                "{\"id\":5,\"op\":\"cas\",\"key\":\"a\",\"expect\":\"\",\"value\":\"1\"}",
                "{\"id\":5,\"ok\":false,\"error\":{\"code\":\"CasFailed\",\"actual\":null,"
                        + "\"message\":\"the value does not match \\\"expect\\\"\"}}");
    }

    @Test
    void casComparesBytesNotEncodings() {
        rig.ask(
                "{\"id\":1,\"op\":\"put\",\"key\":\"a\",\"value\":\"MTIz\",\"encoding\":\"base64\"}");
        exchange(
                "{\"id\":2,\"op\":\"get\",\"key\":\"a\"}",
                "{\"id\":2,\"ok\":true,\"value\":\"123\",\"index\":1}");
        exchange(
                "{\"id\":3,\"op\":\"cas\",\"key\":\"a\",\"expect\":\"123\",\"value\":\"gA==\","
                        + "\"encoding\":\"base64\"}",
                "{\"id\":3,\"ok\":true,\"index\":2}");
        exchange(
                "{\"id\":4,\"op\":\"cas\",\"key\":\"a\",\"expect\":\"x\",\"value\":\"\"}",
                "{\"id\":4,\"ok\":false,\"error\":{\"code\":\"CasFailed\",\"actual\":\"gA==\",\"encoding\":\"base64\",\"message\":\"the"
                    + " value does not match \\\"expect\\\"\"}}");
    }

    @Test
    void failedWriteKeepsValueAndIndex() {
        rig.ask("{\"id\":1,\"op\":\"put\",\"key\":\"a\",\"value\":\"1\"}");
        rig.ask("{\"id\":2,\"op\":\"cas\",\"key\":\"a\",\"expect\":\"0\",\"value\":\"2\"}");
        exchange(
                "{\"id\":3,\"op\":\"get\",\"key\":\"a\"}",
                "{\"id\":3,\"ok\":true,\"value\":\"1\",\"index\":1}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "null", "{\"id\":1,\"op\":\"eval\"}", "{}"})
    void invalidCommandChangesNothing(String command) {
        Reply result = rig.machine.apply(1, ByteString.utf8(command)).reply();

        assertEquals(ErrorCode.INVALID_REQUEST, ((Reply.Failed) result).code());
        assertEquals(1, rig.machine.appliedIndex());
        assertEquals(0, rig.machine.keys());
    }

    @Test
    void readInTheLogChangesNothing() {
        Reply result =
                rig.machine
                        .apply(1, ByteString.utf8("{\"id\":1,\"op\":\"get\",\"key\":\"a\"}"))
                        .reply();

        assertEquals(
                new Reply.Failed(
                        ErrorCode.INVALID_REQUEST, "the command in the log is not a write request"),
                result);
    }

    @Test
    void entriesMustBeAppliedInOrder() {
        rig.machine.skip(5);
        assertThrows(InvariantViolation.class, () -> rig.machine.skip(5));
        assertThrows(
                InvariantViolation.class,
                () ->
                        rig.machine.apply(
                                4, ByteString.utf8("{\"id\":1,\"op\":\"del\",\"key\":\"a\"}")));
    }

    @Test
    void readRequiresItsIndex() {
        KvRequest.Get get = new KvRequest.Get(1, ByteString.utf8("a"), Consistency.LINEARIZABLE);
        rig.machine.skip(5);

        assertThrows(IllegalStateException.class, () -> rig.machine.get(get, 6));
        assertEquals(ErrorCode.NOT_FOUND, ((Reply.Failed) rig.machine.get(get, 5)).code());
    }

    @Test
    void scanContinuesAfterTheLastKey() {
        for (String key : new String[] {"b", "a/\u00e4", "a/1", "a", "a/10", "a/2", "c"}) {
            rig.ask("{\"id\":1,\"op\":\"put\",\"key\":\"" + key + "\",\"value\":\"\"}");
        }
        exchange(
                "{\"id\":1,\"op\":\"scan\",\"prefix\":\"a/\",\"limit\":2,\"keysOnly\":true}",
                "{\"id\":1,\"ok\":true,\"items\":[{\"key\":\"a/1\"},{\"key\":\"a/10\"}],"
                        + "\"more\":true}");
        exchange(
                "{\"id\":1,\"op\":\"scan\",\"prefix\":\"a/\",\"limit\":2,\"keysOnly\":true,"
                        + "\"after\":\"a/10\"}",
                "{\"id\":1,\"ok\":true,\"items\":[{\"key\":\"a/2\"},{\"key\":\"a/\u00e4\"}],"
                        + "\"more\":false}");
    }

    @Test
    void scanStopsAt1MiBButReturnsAnItem() {
        String large = "v".repeat(1 << 20);
        String half = "v".repeat(500_000);
        for (String put : new String[] {"a" + large, "b" + half, "c" + half, "d" + half}) {
            rig.ask(
                    "{\"id\":1,\"op\":\"put\",\"key\":\""
                            + put.charAt(0)
                            + "\",\"value\":\""
                            + put.substring(1)
                            + "\"}");
        }

        assertEquals(1, itemsBehind(""));
        assertEquals(2, itemsBehind("a"));
        assertEquals(1, itemsBehind("c"));
    }

    private int itemsBehind(String after) {
        KvRequest.Scan scan =
                new KvRequest.Scan(
                        1,
                        ByteString.EMPTY,
                        ByteString.utf8(after),
                        100,
                        false,
                        Consistency.LINEARIZABLE);
        Reply.Scanned page = (Reply.Scanned) rig.machine.scan(scan, 0);
        assertEquals(!after.equals("c"), page.more());
        return page.items().size();
    }

    @Test
    void largestScanFitsIntoAFrame() {
        String nothing = "\\u0000".repeat(1 << 20);
        rig.ask("{\"id\":1,\"op\":\"put\",\"key\":\"a\",\"value\":\"" + nothing + "\"}");

        int length = rig.ask("{\"id\":1,\"op\":\"scan\"}").length();
        assertTrue(length < Frames.MAX_BYTES, "length " + length);
    }

    private void write(String op, String key) {
        rig.ask("{\"id\":1,\"op\":\"%s\",\"key\":\"%s\",\"value\":\"\"}".formatted(op, key));
    }

    private Reply.Counted count(boolean exact, long since) {
        var request = new KvRequest.CountWrites(1, ByteString.utf8("a"), exact, since);
        return rig.machine.countWrites(request, key -> !key.text().equals("a-hidden"));
    }

    @Test
    void countsTheSuccessfulWritesToMatchingKeys() {
        List.of("a", "ab", "b", "a-hidden").forEach(key -> write("put", key));
        write("del", "ab");
        write("del", "ab");
        assertEquals(new Reply.Counted(3, 6, true), count(false, 0));
        assertEquals(new Reply.Counted(2, 6, true), count(false, 1));
        assertEquals(new Reply.Counted(1, 6, true), count(true, 0));
    }

    @Test
    void aCountIsIncompleteOnceAWriteHasBeenDropped() {
        for (int i = 0; i <= RecentWrites.MAX_WRITES; i++) {
            write("put", "b");
        }
        assertThat(count(false, 0).complete()).isFalse();
        assertThat(count(false, 1).complete()).isTrue();
    }
}
