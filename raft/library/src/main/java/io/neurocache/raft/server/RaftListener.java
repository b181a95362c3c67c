package io.neurocache.raft.server;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.Message;
import io.neurocache.raft.wire.WireException;

/**
 * The part of a server that serves requests and uses a {@link Driver}. Called on the event loop, so
 * it must return at once.
 */
public interface RaftListener {

    /** Called after each tick. */
    void ticked(long nowNanos);

    /** Called at the end of each event loop iteration: before its proposals, after its reads. */
    void iterationEnding(long nowNanos);

    /** Called after entries have been applied to the state machine, and after each tick. */
    void applied();

    /** Called after a leader's snapshot has replaced the state machine's content. */
    void restored();

    void becameLeader(long term);

    void steppedDown();

    /** The known leader has changed, perhaps to {@link io.neurocache.raft.HardState#NONE}. */
    void leaderChanged(long term, int leader);

    /** Called at startup, and when the log gets a new configuration, which may still be lost. */
    void membersChanged();

    /** Returns the receiver for the requests of a new connection. */
    ClientReceiver connected(PortConnection connection);

    /**
     * Another server has sent a request to the leader, which is usually this one.
     *
     * @param request an unparsed JSON object
     * @throws WireException if it is invalid; closes the connection
     */
    void receivedRequest(int from, ByteString request) throws WireException;

    /** Another server has replied to a request of this one. See {@link #receivedRequest}. */
    void receivedReply(ByteString reply) throws WireException;

    /** Another server has sent a message that is unrelated to consensus, a JSON object. */
    void receivedSideChannel(int from, ByteString body);

    /** A message to another server was queued. */
    void sent(Message message);

    /** The server stops; all its requests end now. */
    void closed();

    /** The server has stopped because it can no longer be relied on. */
    void failed(String message);
}
