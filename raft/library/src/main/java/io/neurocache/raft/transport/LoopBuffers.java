package io.neurocache.raft.transport;

import io.netty.channel.Channel;
import io.neurocache.base.Budget;
import io.neurocache.base.OpenFiles;
import io.neurocache.raft.wire.ByteSink;
import java.net.InetSocketAddress;

/**
 * Resources that all connections of an event loop share: buffers for input and output, and the
 * memory for clients. When that is short, the address that holds most loses a connection.
 * Connections of members are not charged, and so never lose.
 *
 * <p>A quarter of the memory is for {@link PendingHandshakes}, so that unauthenticated clients
 * cannot displace clients that are authenticated.
 */
public final class LoopBuffers {
    /** The initial size of the input buffer, which equals the size of Netty's largest reads. */
    static final int READ_BYTES = 64 << 10;

    /** Each connection is charged at least its part of the memory, to limit the open files. */
    private static final int MAX_CONNECTIONS = OpenFiles.ofProcess().raftClients();

    private static final int HANDSHAKES_DIVISOR = 4;

    final long handshakeBytes;
    final long clientBytes;
    final long minConnectionBytes;
    final Budget budget;

    /** For the frame that is being written. */
    final ByteSink sink = new ByteSink();

    /** Requests outlive a closed connection and its account, so they have their own sum. */
    long requestBytes;

    private byte[] array = new byte[READ_BYTES];

    /** Creates empty buffers, with the given limit for all that clients make a server hold. */
    public LoopBuffers(long memoryBytes) {
        this.handshakeBytes = memoryBytes / HANDSHAKES_DIVISOR;
        this.clientBytes = memoryBytes - handshakeBytes;
        this.minConnectionBytes = clientBytes / MAX_CONNECTIONS;
        this.budget = new Budget(clientBytes);
    }

    /** Returns whose share a connection uses. */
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
