package io.neurocache.raft.server;

import io.neurocache.raft.Effect.Rejection;
import io.neurocache.raft.HardState;
import io.neurocache.raft.RaftNode;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.ErrorReply;

/** Translates rejections by the core into replies to clients. Event loop only. */
final class RejectionReplies {
    private final RaftNode node;
    private final Peers peers;

    RejectionReplies(RaftNode node, Peers peers) {
        this.node = node;
        this.peers = peers;
    }

    static ErrorReply overloaded(String message) {
        return new ErrorReply(ErrorCode.OVERLOADED, message);
    }

    ErrorReply of(Rejection reason) {
        return switch (reason) {
            case NOT_LEADER, NO_LEADER -> leader();
            case OVERLOADED -> overloaded("too many uncommitted entries or pending reads");
            // Not carried out, and soon there is a leader again: callers retry.
            case TRANSFERRING ->
                    new ErrorReply(ErrorCode.NO_LEADER, "leadership is changing; try again");
            case CHANGE_IN_PROGRESS -> overloaded("another membership change is in progress");
            case NOT_CAUGHT_UP -> overloaded("the new voter's log has not caught up yet");
            case NO_MAJORITY ->
                    new ErrorReply(
                            ErrorCode.INVALID_REQUEST,
                            "a majority of the remaining voters does not respond; start them"
                                    + " first");
            case INVALID_TARGET ->
                    new ErrorReply(ErrorCode.INVALID_REQUEST, "invalid membership change");
        };
    }

    private ErrorReply leader() {
        int leader = node.leader();
        if (leader == HardState.NONE || leader == node.id()) {
            return new ErrorReply(ErrorCode.NO_LEADER, "no leader is known");
        }
        String address = peers.raftAddress(leader);
        return address.isEmpty()
                ? new ErrorReply(
                        ErrorCode.NO_LEADER, "the address of the leader n" + leader + " is unknown")
                : new ErrorReply(ErrorCode.NOT_LEADER, "the leader is n" + leader, address);
    }
}
