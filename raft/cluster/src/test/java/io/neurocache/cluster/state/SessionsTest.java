package io.neurocache.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.ErrorCode;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private static final ByteString KEY = ByteString.utf8("k");

    private Rig rig = new Rig();

    private static KvRequest.Put put(String client, long seq, String value) {
        return new KvRequest.Put(1, KEY, ByteString.utf8(value), new WriteId(client, seq));
    }

    private static KvRequest.Cas cas(long seq, Content expect, ByteString value) {
        return new KvRequest.Cas(1, KEY, expect, value, new WriteId("c", seq));
    }

    private static Content text(String value) {
        return new Content.Value(ByteString.utf8(value));
    }

    private String value() {
        return rig.ask("{\"id\":1,\"op\":\"get\",\"key\":\"k\"}");
    }

    @Test
    void retriedWriteIsAppliedOnce() {
        Reply first = rig.apply(put("c", 7, "1"));
        rig.apply(put("other", 1, "2"));
        String between = value();

        assertEquals(first, rig.apply(put("c", 7, "1")));
        assertEquals(between, value());
        assertEquals(new Reply.Written(1), first);
    }

    @Test
    void acceptsTheHighestSequenceNumber() throws IOException {
        Reply last = rig.apply(put("c", Long.MAX_VALUE, "1"));
        assertEquals(new Reply.Written(1), last);
        Reply before = rig.apply(put("c", Long.MAX_VALUE - 1, "2"));
        assertEquals(new Reply.Written(2), before);
        rig.apply(put("c", 1, "dropped"));

        rig = Rig.restored(rig.snapshot());
        assertEquals(last, rig.apply(put("c", Long.MAX_VALUE, "3")));
        assertEquals(before, rig.apply(put("c", Long.MAX_VALUE - 1, "3")));
    }

    @Test
    void writesWithoutClientAreNotDeduplicated() {
        String put = "{\"id\":1,\"op\":\"put\",\"key\":\"k\",\"value\":\"1\"}";
        assertNotEquals(rig.ask(put), rig.ask(put));
    }

    @Test
    void remembersEveryKindOfResult() {
        KvRequest.Del del = new KvRequest.Del(1, KEY, new WriteId("c", 1));
        KvRequest.Del again = new KvRequest.Del(1, KEY, new WriteId("c", 3));
        KvRequest.Cas onNothing = cas(4, text("x"), KEY);
        KvRequest.Cas onSomething = cas(6, text("x"), KEY);
        assertEquals(KvResult.NOT_FOUND, rig.apply(del));
        rig.apply(put("c", 2, "1"));
        assertEquals(new Reply.Done(), rig.apply(again));
        assertEquals(KvResult.casFailed(new Content.Absent()), rig.apply(onNothing));
        rig.apply(put("c", 5, "here"));
        assertEquals(KvResult.casFailed(text("here")), rig.apply(onSomething));
        rig.apply(put("c", 7, "x"));

        assertEquals(KvResult.NOT_FOUND, rig.apply(del));
        assertEquals(new Reply.Done(), rig.apply(again));
        assertEquals(KvResult.casFailed(new Content.Absent()), rig.apply(onNothing));
        assertEquals(KvResult.casFailed(text("here")), rig.apply(onSomething));
    }

    @Test
    void failedCasIsRememberedWithoutALongValue() {
        rig.apply(put("c", 1, "v".repeat(ClientSession.MAX_ACTUAL_BYTES + 1)));
        KvRequest.Cas cas = cas(2, text("x"), KEY);
        assertInstanceOf(Reply.CasFailed.class, rig.apply(cas));
        rig.apply(put("c", 3, "x"));

        assertEquals(KvResult.CAS_FAILED_BEFORE, rig.apply(cas));
    }

    @Test
    void accepts64WritesInFlightInAnyOrder() {
        for (long seq = 64; seq >= 1; seq--) {
            assertEquals(new Reply.Written(65 - seq), rig.apply(put("c", seq, "" + seq)));
        }
        for (long seq = 1; seq <= 64; seq++) {
            assertEquals(new Reply.Written(65 - seq), rig.apply(put("c", seq, "" + seq)));
        }
    }

    @Test
    void rejectsNumbersBeforeTheWindow() {
        rig.apply(put("c", 65, "new"));
        Reply.Failed rejected = assertInstanceOf(Reply.Failed.class, rig.apply(put("c", 1, "old")));

        assertEquals(ErrorCode.INVALID_REQUEST, rejected.code());
        assertThat(value()).contains("new");
        assertInstanceOf(Reply.Written.class, rig.apply(put("c", 2, "in the window")));
    }

    @Test
    void skippedNumbersCanStillArrive() {
        rig.apply(put("c", 1, "1"));
        rig.apply(put("c", 1_000_000, "2"));

        assertInstanceOf(Reply.Failed.class, rig.apply(put("c", 999_936, "3")));
        assertEquals(new Reply.Written(4), rig.apply(put("c", 999_937, "4")));
    }

    @Test
    void dropsTheLongestIdleSessionsFirst() {
        rig = new Rig(1 << 17);
        rig.apply(put("first", 1, "1"));
        rig.apply(put("second", 1, "1"));
        int clients = 0;
        while (rig.machine.sessions() == clients + 2) {
            rig.apply(put("first", 1, "1"));
            rig.apply(put("client" + clients, 1, "1"));
            clients++;
        }

        assertEquals(new Reply.Written(1), rig.apply(put("first", 1, "1")));
        Reply second = rig.apply(put("second", 2, "1"));
        assertEquals(ErrorCode.INVALID_REQUEST, ((Reply.Failed) second).code());
    }

    @Test
    void unknownClientsMustStartWith1AfterADrop() throws IOException {
        rig = new Rig(1 << 17);
        for (int i = 0; i < 1000; i++) {
            rig.apply(put("client" + i, 5, "1"));
            if (rig.machine.appliedIndex() > rig.machine.sessions()) {
                break;
            }
        }

        assertInstanceOf(Reply.Failed.class, rig.apply(put("unknown", 5, "1")));
        assertInstanceOf(Reply.Written.class, rig.apply(put("unknown", 1, "1")));
        rig = Rig.restored(rig.snapshot());
        assertInstanceOf(Reply.Failed.class, rig.apply(put("stranger2", 5, "1")));
    }

    @Test
    void sessionsStayWithinTheMemoryLimit() {
        SessionTable table = new SessionTable(1 << 17, 1);
        String longest = "v".repeat(ClientSession.MAX_ACTUAL_BYTES);
        for (int client = 0; client < 10; client++) {
            for (int seq = 1; seq <= 200; seq++) {
                table.record(new WriteId("c" + client, seq), KvResult.casFailed(text(longest)));
                assertTrue(table.bytes() <= 1 << 17, () -> "bytes " + table.bytes());
            }
        }
        assertEquals(1, table.size());
    }
}
