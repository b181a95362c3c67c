package io.neurocache.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a port that has file descriptors for three clients, unless a test says otherwise. */
class ConnectionMemoryTest {
    private static final String ADDRESS = "192.0.2.1";

    private LoopBuffers buffers = new LoopBuffers(1 << 20, 3);
    private final List<ConnectionMemory> revoked = new ArrayList<>();

    @Test
    void idleConnectionsLeaveTheMemoryToRequests() {
        buffers = new LoopBuffers(1 << 20, 1000);
        ConnectionMemory busy = connect(ADDRESS);
        for (int i = 1; i < 1000; i++) {
            connect(ADDRESS);
        }

        assertThat(busy.holdRequest(64 << 10)).isTrue();
        assertThat(busy.isShort()).isFalse();
        assertThat(revoked).isEmpty();
    }

    @Test
    void aSmallBudgetHasRoomForTheLastReadsOfManyPausedConnections() {
        assertThat(largestRead(4 << 20)).isBetween(2 << 10, 8 << 10);
        assertThat(largestRead(128 << 20)).isEqualTo(64 << 10);
    }

    @SuppressWarnings("deprecation") // Netty's allocators return no other type of handle.
    private static int largestRead(long memoryBytes) {
        var handle = new LoopBuffers(memoryBytes, 1).reads.newHandle();
        for (int i = 0; i < 20; i++) {
            handle.attemptedBytesRead(handle.guess());
            handle.lastBytesRead(handle.guess());
        }
        return handle.guess();
    }

    @Test
    void closesAnIdleConnectionOfTheAddressWithTheMostConnections() {
        connect("192.0.2.2");
        ConnectionMemory busy = connect(ADDRESS);
        ConnectionMemory idle = connect(ADDRESS);
        assertThat(busy.holdRequest(100)).isTrue();
        long usedBytes = buffers.budget.used();

        connect("192.0.2.3");

        assertThat(revoked).containsExactly(idle);
        assertThat(buffers.budget.used()).isEqualTo(usedBytes);
    }

    @Test
    void membersAndClosedConnectionsDoNotCount() {
        connect(ADDRESS).exempt();
        connect(ADDRESS).close();

        assertThat(buffers.sockets.used()).isZero();
    }

    private ConnectionMemory connect(String address) {
        EmbeddedChannel channel =
                new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return new InetSocketAddress(address, 1);
                    }
                };
        var memory = new ConnectionMemory(buffers);
        memory.open(channel, () -> revoked.add(memory));
        return memory;
    }
}
