package io.neurocache.edge.cache.fill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.http.rules.ResponseTimes;
import io.neurocache.edge.model.insight.EdgeCounters;
import io.neurocache.edge.store.BodyReader;
import io.neurocache.edge.store.BodyReader.State;
import io.neurocache.edge.store.BodyWriter;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.testing.LoopEnvironment;
import io.neurocache.edge.testing.LruPolicy;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.slab.SlabConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how much of a body can be read while it is still being fetched. */
class FillBodyTest {
    private static final StoredHead HEAD =
            StoredHead.of(
                    StoredHead.encodeUpload(
                            Freshness.ofUpload(
                                    new ResponseHead(200, Fields.EMPTY),
                                    new ResponseTimes(0, 0, 0)),
                            0,
                            Fields.EMPTY,
                            new long[0]));

    @TempDir Path folder;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final EventLoop loop = channel.eventLoop();

    @Test
    void theLastByteWaitsForTheEndOfTheFill() throws IOException {
        assertEquals(4, available(5, 5, State.GROWING));
        assertEquals(5, available(5, 5, State.COMPLETE));
    }

    @Test
    void lateFailureWithholdsTheLastByte() throws IOException {
        assertEquals(4, available(5, 5, State.BROKEN));
    }

    @Test
    void allOtherBytesAreAvailableImmediately() throws IOException {
        assertEquals(3, available(5, 3, State.GROWING));
        assertEquals(3, available(-1, 3, State.GROWING));
        assertEquals(0, available(0, 0, State.GROWING));
    }

    @Test
    void flushesHeadersAndAnEarlyBodyTogether() throws IOException {
        try (ResponseStore store = openStore()) {

            BodyWriter writer = written(store, 5, 5);
            FillBody body = new FillBody(store, writer, 5, loop, () -> {});
            List<String> events = new ArrayList<>();

            BodyReader reader = body.open(loop, HEAD);
            loop.execute(() -> events.add("flush"));
            reader.follow(() -> events.add(reader.available() + " bytes"));

            body.end(State.COMPLETE);
            channel.runPendingTasks();

            assertEquals(List.of("4 bytes", "5 bytes", "flush"), events);
            reader.release();
            writer.close();
        }
    }

    @Test
    void overflowKeepsReadingAfterTheLastByte() throws IOException {
        try (ResponseStore store = openStore()) {
            BodyWriter writer = written(store, 200_001, 1);
            FillBody body = new FillBody(store, writer, 200_001, loop, () -> {});
            BodyReader reader = body.open(loop, HEAD);
            assertTrue(body.append(Unpooled.wrappedBuffer(new byte[200_000])));
            writer.stop();
            body.overflow();
            assertTrue(body.wantsMore());
            reader.release();
            writer.close();
        }
    }

    private BodyWriter written(ResponseStore store, long length, int received) {
        store.startDiskThreads(new LoopEnvironment(loop, Instant.EPOCH, new SplittableRandom(1)));
        var hasProgressed = new AtomicBoolean();
        var writer =
                new BodyWriter(
                        store,
                        new byte[] {'k'},
                        new byte[0],
                        length,
                        loop,
                        () -> hasProgressed.set(true));
        writer.append(Unpooled.wrappedBuffer(new byte[received]));
        while (!hasProgressed.get()) {
            channel.runPendingTasks();
        }
        return writer;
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

            BodyWriter writer = written(store, length, received);
            FillBody body = new FillBody(store, writer, length, loop, () -> {});
            BodyReader reader = body.open(loop, HEAD);

            if (state != State.GROWING) {
                body.end(state);
            }
            long available = reader.available();
            reader.release();
            writer.close();
            return available;
        }
    }
}
