package io.neurocache.edge.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.exchange.Exchange.BodyReceiver;
import io.neurocache.edge.server.limits.ServerCounters;
import io.neurocache.edge.server.limits.UploadRate;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RequestBodyReaderTest {
    private final List<String> calls = new ArrayList<>();
    private final RequestBodyReader body =
            new RequestBodyReader(new Memory(), new UploadRate(1_000, 1), new ServerCounters());
    private final Recorder recorder = new Recorder();

    private long heldBytes;
    private long consumedBytes;

    /** A request body source with a limit of 1 MiB. */
    private final class Memory implements RequestBodyReader.Source {
        @Override
        public boolean hold(long bytes) {
            boolean fits = heldBytes + bytes <= 1 << 20;
            heldBytes += fits ? bytes : 0;
            return fits;
        }

        @Override
        public void release(long bytes) {
            heldBytes -= bytes;
        }

        @Override
        public void consumed(int bytes) {
            consumedBytes += bytes;
        }
    }

    /** Records all calls, and pauses after each part if {@code pausing} is set. */
    private final class Recorder implements BodyReceiver {
        private boolean pausing;

        @Override
        public void data(ByteBuf data) {
            calls.add(data.toString(StandardCharsets.ISO_8859_1));
            data.release();
            if (pausing) {
                body.pause();
            }
        }

        @Override
        public void end(Fields trailers) {
            calls.add("end");
        }

        @Override
        public void failed(String reason) {
            calls.add("failed: " + reason);
        }
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1);
    }

    @Test
    void queuedBytesAreChargedAndDoNotKeepTheirReadBuffer() {
        ByteBuf read = bytes("x".repeat(20_000));
        while (read.isReadable()) {
            body.data(read.readRetainedSlice(1));
        }
        assertTrue(read.release());
        assertEquals(3 * 8192, heldBytes);
        assertEquals(0, consumedBytes);
        body.receive(recorder);
        assertEquals("x".repeat(20_000), String.join("", calls));
        assertEquals(0, heldBytes);
        assertEquals(20_000, consumedBytes);
    }

    @Test
    void aPartThatPassesThroughDoesNotKeepItsReadBuffer() {
        ByteBuf read = bytes("x".repeat(64 << 10));
        ByteBuf[] kept = new ByteBuf[1];
        body.receive(
                new BodyReceiver() {
                    @Override
                    public void data(ByteBuf data) {
                        kept[0] = data;
                    }

                    @Override
                    public void end(Fields trailers) {
                        recorder.end(trailers);
                    }

                    @Override
                    public void failed(String reason) {
                        recorder.failed(reason);
                    }
                });
        body.data(read.readRetainedSlice(8 << 10));
        assertTrue(read.release());
        assertEquals(8 << 10, kept[0].readableBytes());
        kept[0].release();
    }

    @Test
    void failsABodyOverBudget() {
        body.data(bytes("x".repeat(600_000)));
        body.data(bytes("x".repeat(600_000)));
        body.receive(recorder);
        assertEquals(List.of("failed: the node is low on memory"), calls);
    }

    @Test
    void readsNothingWithoutAReceiver() {
        assertFalse(body.wanted());
        assertTrue(body.receive(recorder));
        assertTrue(body.wanted());
    }

    @Test
    void deliversQueuedDataInOrder() {
        body.data(bytes("a"));
        body.data(bytes("b"));
        body.end(Fields.EMPTY);
        body.receive(recorder);
        assertEquals(List.of("ab", "end"), calls);
    }

    @Test
    void aPauseDuringDeliveryKeepsTheRestQueued() {
        String a = "a".repeat(8192);
        recorder.pausing = true;
        body.data(bytes(a));
        body.data(bytes("b"));
        body.end(Fields.EMPTY);
        body.receive(recorder);
        assertEquals(List.of(a), calls);
        body.resume();
        assertEquals(List.of(a, "b"), calls);
        body.resume();
        assertEquals(List.of(a, "b", "end"), calls);
    }

    @Test
    void reportsAFailureOnceAndReleasesQueuedData() {
        body.receive(recorder);
        body.pause();
        ByteBuf waiting = bytes("a");
        body.data(waiting);
        body.fail("gone");
        body.fail("gone again");
        assertEquals(List.of("failed: gone"), calls);
        assertEquals(0, waiting.refCnt());
    }

    @Test
    void reportsAFailureToALateReceiver() {
        body.fail("gone");
        body.receive(recorder);
        assertEquals(List.of("failed: gone"), calls);
    }

    @Test
    void makesNoCallsAfterTheEnd() {
        body.receive(recorder);
        body.end(Fields.EMPTY);
        ByteBuf late = bytes("late");
        body.data(late);
        body.fail("late");
        assertEquals(List.of("end"), calls);
        assertEquals(0, late.refCnt());
    }

    @Test
    void rejectsASecondReceiver() {
        body.receive(recorder);
        assertFalse(body.receive(new Recorder()));
    }

    @Test
    void discardsAnUnreadBodyUpToALimit() {
        body.drop();
        assertTrue(body.wanted());
        body.data(Unpooled.wrappedBuffer(new byte[RequestBodyReader.MAX_DROPPED_BYTES]));
        assertFalse(body.tooMuchToDrop());
        body.data(bytes("a"));
        assertTrue(body.tooMuchToDrop());
        assertFalse(body.receive(recorder));
    }
}
