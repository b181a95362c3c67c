package io.neurocache.raft.transport;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.RecvByteBufAllocator;
import io.neurocache.base.Budget;
import io.neurocache.raft.wire.ByteSink;
import java.net.InetSocketAddress;

/**
 * The I/O buffers and the client memory budget that all connections on an event loop share. When
 * the budget runs out, the server sheds a connection from the address that uses the most memory.
 * Connections from cluster members are not charged and are never shed.
 *
 * <p>A quarter of the memory is set aside for {@link PendingHandshakes}, so that unauthenticated
 * clients cannot displace authenticated clients.
 */
public final class LoopBuffers {
    /** The initial size of the input buffer, chosen to match Netty's largest reads. */
    static final int READ_BYTES = 64 << 10;

    private static final int HANDSHAKES_DIVISOR = 4;

    /** How many paused connections can keep one read each in the budget, if it is not tiny. */
    private static final int PAUSED_CONNECTIONS = 512;

    // Apart from the largest size, reads follow Netty's defaults.
    private static final int MIN_READ_BYTES = 64;
    private static final int FIRST_READ_BYTES = 2 << 10;
    private static final int READS_PER_TURN = 16;

    /**
     * Sizes the reads of incoming connections. A connection that is paused keeps the rest of its
     * last read, so large reads would make a small budget shed clients instead of slowing them.
     */
    final RecvByteBufAllocator reads;

    final long handshakeBytes;
    final long clientBytes;
    final Budget budget;

    /** The budget of file descriptors for clients. Each connection uses one descriptor. */
    final Budget sockets;

    /** The scratch buffer in which outgoing frames are encoded. */
    final ByteSink sink = new ByteSink();

    /**
     * The total size of all in-flight requests. It is tracked separately from the budget because a
     * request can outlive its connection's account.
     */
    long requestBytes;

    private byte[] array = new byte[READ_BYTES];

    /**
     * Creates the shared resources for an event loop.
     *
     * @param memoryBytes the total memory that the server may use on behalf of clients, including
     *     pending handshakes
     * @param maxClients the maximum number of client connections
     */
    public LoopBuffers(long memoryBytes, int maxClients) {
        this.handshakeBytes = memoryBytes / HANDSHAKES_DIVISOR;
        this.clientBytes = memoryBytes - handshakeBytes;
        this.sockets = new Budget(maxClients);
        this.budget = new Budget(clientBytes);
        int maxReadBytes =
                Math.clamp(clientBytes / PAUSED_CONNECTIONS, FIRST_READ_BYTES, READ_BYTES);
        this.reads =
                new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, FIRST_READ_BYTES, maxReadBytes)
                        .maxMessagesPerRead(READS_PER_TURN);
    }

    /** Returns the key that identifies a connection's client in the memory budget. */
    static Object clientOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                ? Budget.clientOf(remote.getAddress())
                : String.valueOf(channel.remoteAddress());
    }

    byte[] ofLength(int length) {
        if (array.length < length) {
            array = new byte[length];
        }
        return array;
    }
}
