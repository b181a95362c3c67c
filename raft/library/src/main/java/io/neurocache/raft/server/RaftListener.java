package io.neurocache.raft.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Message;
import io.neurocache.raft.wire.WireException;

/**
 * The callbacks through which a {@link Driver} notifies the application that serves client
 * requests. All methods are called on the event loop and must not block.
 */
public interface RaftListener {

    /** Called on each timer tick with the current time on the server's clock. */
    void ticked(long nowNanos);

    /**
     * Returns the interval between ticks, in nanoseconds, for a server that is the only member of
     * its cluster and has had nothing to do for some time.
     */
    long idleTickNanos();

    /**
     * Called at the end of an event loop iteration, before the batched proposals are submitted. If
     * the iteration includes reads, this method is called again after the reads are submitted.
     */
    void iterationEnding(long nowNanos);

    /** Called after entries have been applied to the state machine, and after each tick. */
    void applied();

    /** Called after a leader's snapshot has replaced the state machine's content. */
    void restored();

    /** Called when this server is elected leader for the given term. */
    void becameLeader(long term);

    void steppedDown();

    /**
     * Called when the leader changes. The {@code leader} is {@link
     * io.neurocache.raft.HardState#NONE} if no leader is known.
     */
    void leaderChanged(long term, int leader);

    /**
     * Called at startup and whenever the active configuration changes. The new configuration may be
     * uncommitted, so it can still be reverted.
     */
    void membersChanged();

    /** Creates the receiver that will handle client requests on a new connection. */
    ClientReceiver connected(PortConnection connection);

    /**
     * Called when another server forwards a request to this server in the belief that this server
     * is the leader.
     *
     * @param request an unparsed JSON object
     * @throws WireException if the request is invalid, in which case the connection is closed
     */
    void receivedRequest(int from, ByteString request) throws WireException;

    /**
     * Called when another server replies to a request that this server forwarded.
     *
     * @param reply an unparsed JSON object
     * @throws WireException if the reply is invalid, in which case the connection is closed
     */
    void receivedReply(ByteString reply) throws WireException;

    /**
     * Called when another server sends an application message that is unrelated to consensus.
     *
     * @param body an unparsed JSON object
     */
    void receivedSideChannel(int from, ByteString body);

    /** Called for each Raft message that this server sends to another server. */
    void sent(Message message);

    /** Called when the server stops. The application must complete or fail all pending requests. */
    void closed();

    /**
     * Called after a fatal error has stopped the server.
     *
     * @param message a description of the error for the operator
     */
    void failed(String message);
}
