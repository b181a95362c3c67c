package io.neurocache.edge.fill;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.store.BodyReader;
import io.neurocache.edge.store.BodyReader.State;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.slab.SlabConfig;
import io.neurocache.slab.SlabWriter;
import io.neurocache.slab.WriteResult;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How much of a growing body its readers get. */
class FillBodyTest {
    @TempDir Path folder;

    @Test
    void theLastByteWaitsForTheEndOfTheFill() throws IOException {
        assertEquals(4, available(5, 5, State.GROWING));
        assertEquals(5, available(5, 5, State.COMPLETE));
    }

    @Test
    void aFillThatFailsAtItsEndKeepsTheLastByte() throws IOException {
        assertEquals(4, available(5, 5, State.BROKEN));
    }

    @Test
    void allOtherBytesAreAvailableAtOnce() throws IOException {
        assertEquals(3, available(5, 3, State.GROWING));
        assertEquals(3, available(-1, 3, State.GROWING));
        assertEquals(0, available(0, 0, State.GROWING));
    }

    @Test
    void aBodyThatArrivesWithItsHeadIsWrittenBeforeTheHeadIsFlushed() throws IOException {
        try (ResponseStore store = openStore()) {
            var channel = new EmbeddedChannel();
            EventLoop loop = channel.eventLoop();
            SlabWriter writer = store.slab().writer(new byte[] {'k'}, new byte[0], 5);
            FillBody body = new FillBody(store, writer, 5, loop, () -> {});
            List<String> events = new ArrayList<>();

            BodyReader reader = body.open(loop);
            loop.execute(() -> events.add("flush"));
            reader.follow(() -> events.add(reader.available() + " bytes"));
            assertEquals(WriteResult.OK, writer.write(ByteBuffer.wrap(new byte[5])));
            body.end(State.COMPLETE);
            channel.runPendingTasks();

            assertEquals(List.of("0 bytes", "5 bytes", "flush"), events);
            reader.release();
            writer.abort();
        }
    }

    private ResponseStore openStore() throws IOException {
        return ResponseStore.open(
                SlabConfig.of(folder.resolve("slab"), SlabConfig.MIN_SIZE_BYTES),
                LruPolicy::new,
                Unobserved.EVICTIONS,
                new EdgeCounters());
    }

    private long available(long length, int received, State state) throws IOException {
        try (ResponseStore store = openStore()) {
            EventLoop loop = new EmbeddedChannel().eventLoop();
            SlabWriter writer = store.slab().writer(new byte[] {'k'}, new byte[0], length);
            FillBody body = new FillBody(store, writer, length, loop, () -> {});
            BodyReader reader = body.open(loop);
            assertEquals(WriteResult.OK, writer.write(ByteBuffer.wrap(new byte[received])));
            if (state != State.GROWING) {
                body.end(state);
            }
            long available = reader.available();
            reader.release();
            writer.abort();
            return available;
        }
    }
}
