package io.neurocache.edge.server.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.netty.util.concurrent.Future;
import io.neurocache.edge.server.limits.MemoryBudget.Share;
import java.lang.reflect.Proxy;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which connections are charged for memory and paused, based on statistics from the QUIC
 * library and the native heap.
 */
final class QuicMemoryTest {
    private static final int MIB = 1 << 20;
    private static final int CAPACITY_BYTES = 24 * MIB;
    private static final int WINDOW_BYTES = 64 << 10;
    private static final int PACKET_BYTES = 1_350;
    private static final int ACK_BYTES = 45;

    private int writabilityEvents;
    private long heapBytes = 30 * MIB;
    private int clients;
    private final EmbeddedChannel stream =
            new EmbeddedChannel(
                    new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
                            writabilityEvents++;
                        }
                    });
    private final MemoryBudget budget =
            new MemoryBudget(
                    new ServerLimits(32 << 10, 8 << 10, 10, 100, 0, 4L * CAPACITY_BYTES),
                    stream.eventLoop(),
                    new ServerCounters(),
                    1);
    private final QuicMemory memory = new QuicMemory(CAPACITY_BYTES, () -> heapBytes);
    private final QuicMemory.Part loop = memory.new Part(2);
    private final QuicMemory.Part otherLoop = memory.new Part(2);

    @BeforeEach
    void receiveTheFirstDatagram() {
        stream.freezeTime();
        growBy(0);
    }

    @Test
    void flowingDownloadIsChargedItsWindowAndNeverPaused() {
        var download = new Connection();
        download.download(100 * MIB);
        growBy(40 * MIB);

        assertTrue(download.buffers.mayWrite(stream));
        assertTrue(memory.usedBytes() <= 4 * WINDOW_BYTES, memory.usedBytes() + " bytes");
    }

    @Test
    void thePacketsOfSmallRequestsDoNotAddUp() {
        var peer = new Connection();
        for (int i = 0; i < 10_000; i++) {
            peer.received += 4;
            peer.buffers.read(40);
            peer.buffers.written(100);
            peer.sentBytes += 150;
        }
        peer.buffers.measure(System.nanoTime());

        assertTrue(memory.usedBytes() <= 2 * WINDOW_BYTES, memory.usedBytes() + " bytes");
    }

    @Test
    void unsentOutputIsChargedAndPausesStreams() {
        var moved = new Connection();
        int written = moved.writeUntilPaused();
        assertTrue(written <= MIB, written + " bytes");
        assertThat(memory.usedBytes()).isGreaterThanOrEqualTo(written);

        pass(1);
        assertEquals(0, writabilityEvents);

        moved.sentBytes += written;
        pass(2);
        assertEquals(1, writabilityEvents);
        assertTrue(moved.buffers.mayWrite(stream));
    }

    @Test
    void canceledOutputIsNoLongerCharged() {
        var client = new Connection();
        int written = client.writeUntilPaused();
        long before = memory.usedBytes();

        client.buffers.canceled(written);

        assertThat(memory.usedBytes()).isLessThan(before);
    }

    @Test
    void stuckOutputPausesTemporarilyAndStaysCharged() {
        var canceled = new Connection();
        int written = canceled.writeUntilPaused();

        for (int millis = 1; millis <= 1_024; millis *= 2) {
            assertFalse(canceled.buffers.mayWrite(stream));
            pass(millis);
        }

        assertTrue(canceled.buffers.mayWrite(stream));
        assertThat(memory.usedBytes()).isGreaterThanOrEqualTo(written);
    }

    @Test
    void shedsOnlyTheUnacknowledgedDownload() {
        var honest = new Connection();
        honest.download(200 * MIB);
        var hostile = new Connection();
        hostile.download(80 * MIB);
        hostile.lost = hostile.sent / 3;

        growBy(80 * MIB);

        assertFalse(hostile.share.isOpen());
        assertTrue(honest.share.isOpen());
    }

    @Test
    void heavilyWeightedSmallConnectionDoesNotHideALargeOne() {
        var hostile = new Connection();
        hostile.download(100 * MIB);
        var decoy = new Connection();
        decoy.sent = 1_000;

        growBy(100 * MIB);

        assertFalse(hostile.share.isOpen());
    }

    @Test
    void unattributableGrowthIsNotCharged() {
        var visitor = new Connection();
        visitor.download(MIB);
        growBy(500 * MIB);

        visitor.download(100 * MIB);
        growBy(0);

        assertTrue(visitor.share.isOpen());
    }

    @Test
    void connectionMayExceedItsLoopsShare() {
        var upload = new Connection();
        upload.sendUnreadInput(20 * MIB);

        assertTrue(upload.share.isOpen());
    }

    @Test
    void sumsUsagePerAddressAcrossLoops() {
        var first = new Connection(loop, "heavy");
        var second = new Connection(otherLoop, "heavy");
        var light = new Connection();
        first.sendUnreadInput(6 * MIB);
        second.sendUnreadInput(8 * MIB);
        light.sendUnreadInput(11 * MIB);

        assertFalse(second.share.isOpen());
        assertTrue(first.share.isOpen() && light.share.isOpen());
    }

    @Test
    void chargeFollowsAMigratingConnection() {
        var moved = new Connection(loop, "first");
        var stays = new Connection(loop, "first");
        var other = new Connection();
        moved.sendUnreadInput(6 * MIB);
        moved.share.moveTo("second");
        moved.sendUnreadInput(0);
        stays.sendUnreadInput(8 * MIB);
        other.sendUnreadInput(11 * MIB);

        assertFalse(other.share.isOpen());
    }

    @Test
    void growthIsChargedToItsCauseOnAnotherLoop() {
        var honest = new Connection();
        honest.download(200 * MIB);
        var hostile = new Connection(otherLoop, "hostile");
        hostile.download(80 * MIB);
        hostile.lost = hostile.sent / 3;
        otherLoop.received(PACKET_BYTES, System.nanoTime());

        growBy(80 * MIB);

        assertFalse(hostile.share.isOpen());
        assertTrue(honest.share.isOpen());
    }

    private void growBy(long bytes) {
        heapBytes += bytes;
        loop.received(CAPACITY_BYTES, System.nanoTime());
    }

    private void pass(long millis) {
        stream.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        stream.runPendingTasks();
    }

    /** Fakes a large interface with a function that maps method names to return values. */
    private static <T> T fake(Class<T> type, Function<String, Object> results) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, _) -> results.apply(method.getName())));
    }

    /**
     * A fake connection in the QUIC library. By default, each one has a different client address.
     */
    private final class Connection {
        final Share share;
        final QuicBuffers buffers;
        long sent;
        long sentBytes;
        long lost;
        long received;

        Connection() {
            this(loop, ++clients);
        }

        Connection(QuicMemory.Part part, Object client) {
            share = budget.openQuic(stream.eventLoop(), client, () -> {});
            buffers = new QuicBuffers(fake(QuicChannel.class, this::result), share, part);
        }

        void sendUnreadInput(int bytes) {
            received += bytes / ACK_BYTES;
            buffers.measure(System.nanoTime());
        }

        void download(int bytes) {
            for (int done = 0; done < bytes; done += WINDOW_BYTES) {
                buffers.written(WINDOW_BYTES);
                sentBytes += WINDOW_BYTES;
                sent += Math.ceilDiv(WINDOW_BYTES, PACKET_BYTES);
                received += 10;
            }
        }

        int writeUntilPaused() {
            int written = 0;
            while (buffers.mayWrite(stream)) {
                buffers.written(WINDOW_BYTES);
                written += WINDOW_BYTES;
            }
            return written;
        }

        private Object result(String method) {
            return switch (method) {
                case "isOpen" -> true;
                case "eventLoop" -> stream.eventLoop();
                case "collectStats" -> statistics(QuicConnectionStats.class);
                case "collectPathStats" -> statistics(QuicConnectionPathStats.class);
                case "sent" -> sent;
                case "sentBytes" -> sentBytes;
                case "lost" -> lost;
                case "streamRetransBytes" -> lost * PACKET_BYTES;
                case "recv" -> received;
                case "recvBytes" -> received * ACK_BYTES;
                case "pathsCount" -> 1L;
                case "cwnd" -> (long) WINDOW_BYTES;
                default -> throw new UnsupportedOperationException(method);
            };
        }

        private Future<?> statistics(Class<?> type) {
            return stream.eventLoop().newSucceededFuture(fake(type, this::result));
        }
    }
}
