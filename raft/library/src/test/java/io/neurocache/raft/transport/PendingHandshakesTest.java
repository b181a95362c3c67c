package io.neurocache.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the limits for connections that are not authenticated yet. */
class PendingHandshakesTest {
    private static final int BYTES = 1000;

    private final PendingHandshakes pendingHandshakes = new PendingHandshakes(2 * BYTES);

    private EmbeddedChannel begun() {
        return begun("192.0.2.1");
    }

    private EmbeddedChannel begun(String address) {
        EmbeddedChannel channel =
                new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return new InetSocketAddress(address, 1);
                    }
                };
        channel.freezeTime();
        pendingHandshakes.add(channel, BYTES);
        return channel;
    }

    private static void later(EmbeddedChannel channel, long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        channel.runScheduledPendingTasks();
    }

    @Test
    void closesTheOldestAboveTheLimit() {
        EmbeddedChannel first = begun();
        EmbeddedChannel second = begun();
        EmbeddedChannel third = begun();
        assertFalse(first.isOpen());
        assertTrue(second.isOpen() && third.isOpen());
        assertEquals(2, pendingHandshakes.size());
    }

    @Test
    void anAddressWithManyHandshakesDisplacesOnlyItsOwn() {
        EmbeddedChannel other = begun("192.0.2.2");
        for (int i = 0; i < 10; i++) {
            begun();
        }
        assertTrue(other.isOpen());
    }

    @Test
    void completedHandshakeNoLongerCounts() {
        EmbeddedChannel first = begun();
        pendingHandshakes.completed(first);
        begun();
        begun();
        later(first, 10_000);
        assertTrue(first.isOpen());
    }

    @Test
    void closesAfterTheTimeout() {
        EmbeddedChannel slow = begun();
        later(slow, 4_999);
        assertTrue(slow.isOpen());
        later(slow, 1);
        assertFalse(slow.isOpen());
        assertEquals(0, pendingHandshakes.size());
    }

    @Test
    void closedConnectionNoLongerCounts() {
        EmbeddedChannel gone = begun();
        var _ = gone.close();
        assertEquals(0, pendingHandshakes.size());
    }
}
