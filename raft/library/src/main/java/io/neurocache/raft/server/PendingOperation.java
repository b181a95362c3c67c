package io.neurocache.raft.server;

import io.neurocache.raft.wire.ErrorReply;

/**
 * An operation that waits for the cluster. If it was proposed as a command, {@link
 * StateMachine#apply} gets it with the committed entry, unless it fails before.
 */
public interface PendingOperation {
    /** Returns the time at which it fails, on the server's clock, in nanoseconds. */
    long deadlineNanos();

    /**
     * It was rejected or its outcome is unknown, as {@link
     * io.neurocache.raft.wire.ErrorCode#mayHaveHappened} says.
     */
    void failed(ErrorReply reason);
}
