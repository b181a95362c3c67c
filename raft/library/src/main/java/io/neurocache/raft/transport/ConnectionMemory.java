package io.neurocache.raft.transport;

import io.netty.channel.Channel;
import io.neurocache.base.Budget;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for the memory that one connection uses, including its TLS state, incomplete frames,
 * in-flight requests and buffered output. A client's memory and file descriptor are charged to the
 * shared budgets in {@link LoopBuffers}, whereas cluster members are exempt. This class is confined
 * to the event loop.
 */
public final class ConnectionMemory {
    /**
     * The divisor for the free memory reserve. Backpressure is applied when the free memory falls
     * below the reserve, which is the size of the requests in flight plus the client budget divided
     * by this number.
     */
    private static final int RESERVE_DIVISOR = 8;

    private final LoopBuffers buffers;

    /**
     * The connection's budget account. It is null for cluster members, and before the handshake has
     * completed.
     */
    private Budget.@Nullable Account account;

    /** The account for the connection's file descriptor, or null if {@link #account} is null. */
    private Budget.@Nullable Account socket;

    private long heldBytes;
    private long partialBytes;

    ConnectionMemory(LoopBuffers buffers) {
        this.buffers = buffers;
    }

    /**
     * Starts charging the connection's memory and file descriptor to the client's address.
     *
     * @param onRevoked closes the connection if either budget cannot accommodate it
     */
    void open(Channel channel, Runnable onRevoked) {
        Object client = LoopBuffers.clientOf(channel);
        Runnable revoke =
                () -> {
                    close();
                    onRevoked.run();
                };
        account = buffers.budget.open(client, revoke);
        socket = buffers.sockets.open(client, revoke);
        if (!socket.charge(1) || !hold(PortPipelines.tlsBytesOf(channel))) {
            revoke.run();
        }
    }

    /**
     * Stops charging the connection because the remote end has been identified as a cluster member.
     */
    public void exempt() {
        close();
        account = null;
        socket = null;
    }

    /** Releases the connection's share of both budgets. Any later attempt to charge them fails. */
    void close() {
        if (account != null) {
            account.close();
        }
        if (socket != null) {
            socket.close();
        }
    }

    /**
     * Reserves memory for a request until {@link #releaseRequest} is called. Returns false if there
     * is not enough memory, in which case the request must be rejected.
     */
    public boolean holdRequest(long bytes) {
        if (socket != null) {
            socket.touch(); // Idle connections are closed first when the descriptors run out.
        }
        boolean isHeld = buffers.requestBytes + bytes <= buffers.clientBytes && hold(bytes);
        buffers.requestBytes += isHeld ? bytes : 0;
        return isHeld;
    }

    /**
     * Releases the memory of a completed request. This method must be called even if the connection
     * has been closed.
     */
    public void releaseRequest(long bytes) {
        buffers.requestBytes -= bytes;
        release(bytes);
    }

    /**
     * Returns whether the shared budget is so low that clients should wait for their replies before
     * more requests are read.
     */
    public boolean isShort() {
        // Keep as much memory free as the in-flight requests use, to leave room for the frames that
        // are queued behind them.
        long reserveBytes = buffers.requestBytes + buffers.clientBytes / RESERVE_DIVISOR;
        return buffers.budget.available() < reserveBytes;
    }

    /**
     * Sets the amount charged for incomplete frames. Returns false if the budget cannot accommodate
     * the new amount.
     */
    boolean setPartial(long bytes) {
        boolean isHeld = account == null || account.resize(heldBytes + bytes);
        partialBytes = isHeld ? bytes : partialBytes;
        return isHeld;
    }

    boolean hold(long bytes) {
        boolean isHeld = account == null || account.resize(heldBytes + bytes + partialBytes);
        heldBytes += isHeld ? bytes : 0;
        return isHeld;
    }

    void release(long bytes) {
        heldBytes -= bytes;
        if (account != null) {
            account.release(bytes);
        }
    }
}
