package io.neurocache.raft.transport;

import io.netty.channel.Channel;
import io.neurocache.base.Budget;
import org.jspecify.annotations.Nullable;

/**
 * What a connection holds: itself, incomplete frames, requests in flight and output. For a client,
 * all of it is charged to the budget of {@link LoopBuffers}.
 */
public final class ConnectionMemory {
    /** With less than this part of the memory left, clients wait for their replies. */
    private static final int RESERVE_DIVISOR = 8;

    private final LoopBuffers buffers;

    /** Null for a member, and while a handshake limits the size of frames. */
    private Budget.@Nullable Account account;

    private long heldBytes;
    private long partialBytes;

    ConnectionMemory(LoopBuffers buffers) {
        this.buffers = buffers;
    }

    /**
     * Starts to charge a connection to the address of its client.
     *
     * @param onRevoked closes the connection
     */
    void open(Channel channel, Runnable onRevoked) {
        account = buffers.budget.open(LoopBuffers.clientOf(channel), onRevoked);
        if (!hold(Math.max(PortPipelines.bytesOf(channel), buffers.minConnectionBytes))) {
            onRevoked.run();
        }
    }

    /** Stops charging, because the other end has turned out to be a member. */
    public void exempt() {
        close();
        account = null;
    }

    /** Releases everything; no later charge succeeds. */
    void close() {
        if (account != null) {
            account.close();
        }
    }

    /** Charges a request until {@link #releaseRequest}; false if it must be rejected. */
    public boolean holdRequest(long bytes) {
        boolean isHeld = buffers.requestBytes + bytes <= buffers.clientBytes && hold(bytes);
        buffers.requestBytes += isHeld ? bytes : 0;
        return isHeld;
    }

    /** Releases a request that has its reply, even after the connection was closed. */
    public void releaseRequest(long bytes) {
        buffers.requestBytes -= bytes;
        release(bytes);
    }

    /** Returns whether all clients together have used so much memory that they should wait. */
    public boolean isShort() {
        // Requests in flight leave as much as they take, for the frames that wait after them.
        long reserveBytes = buffers.requestBytes + buffers.clientBytes / RESERVE_DIVISOR;
        return buffers.budget.available() < reserveBytes;
    }

    /** Replaces the charge for incomplete frames; false if the new one does not fit. */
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
