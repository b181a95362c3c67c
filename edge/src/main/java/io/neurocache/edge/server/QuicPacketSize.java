package io.neurocache.edge.server;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionStats;

/**
 * Returns a QUIC connection to small packets if its network path stops delivering large ones. This
 * class is confined to the connection's event loop.
 *
 * <p>The QUIC library probes for the largest packet that a path delivers (RFC 8899), but only when
 * a connection starts. If the route later moves into a tunnel, the library retransmits packets that
 * are too large forever, while its small acknowledgments make the connection look healthy. This
 * class notices that a connection keeps retransmitting, and limits its packets for the rest of its
 * life. No response is interrupted, so a false alarm costs only some CPU time.
 */
final class QuicPacketSize {
    /** The packet size that fits the minimum IPv6 MTU of 1,280 bytes, which some VPNs use. */
    static final int SAFE_BYTES = 1232;

    /** The packet size that fits an Ethernet MTU of 1,500 bytes, with both IPv4 and IPv6. */
    static final int ETHERNET_BYTES = 1452;

    /** One check is not enough, because a short pause of the client also causes retransmissions. */
    private static final int MAX_FAILED_CHECKS = 2;

    private final QuicChannel channel;
    private long sentSeen;
    private long resentSeen;
    private int failedChecks;

    QuicPacketSize(QuicChannel channel) {
        this.channel = channel;
    }

    /**
     * Checks whether more than a quarter of the bytes since the last check were retransmissions.
     * This method must be called periodically. Periods without a large packet are ignored.
     */
    void check() {
        QuicConnectionStats stats = channel.isActive() ? channel.collectStats().getNow() : null;
        if (stats == null || failedChecks == MAX_FAILED_CHECKS) {
            return;
        }
        long sent = stats.sentBytes() - sentSeen;
        long resent = stats.streamRetransBytes() - resentSeen;
        sentSeen += sent;
        resentSeen += resent;
        if (sent > SAFE_BYTES) {
            failedChecks = resent > sent / 4 ? failedChecks + 1 : 0;
        }
        if (failedChecks == MAX_FAILED_CHECKS) {
            channel.config().setAllocator(new SmallBuffers(channel.alloc()));
        }
    }

    /**
     * Limits the initial capacity of direct buffers. Netty has no setting for the packet size of an
     * open connection, but it lets the library fill one such buffer for each packet. Streams have
     * their own allocators, and are not affected.
     */
    private static final class SmallBuffers extends AbstractByteBufAllocator {
        private final ByteBufAllocator allocator;

        SmallBuffers(ByteBufAllocator allocator) {
            this.allocator = allocator;
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            return allocator.directBuffer(Math.min(initialCapacity, SAFE_BYTES), maxCapacity);
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return allocator.heapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return allocator.isDirectBufferPooled();
        }
    }
}
