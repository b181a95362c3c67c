package io.neurocache.raft;

import org.jspecify.annotations.Nullable;

/**
 * Applies the rules that hold for messages in every role (§5.1), then passes each message to the
 * role that it is for. It adopts higher terms, rejects requests of earlier ones, and ignores what
 * no correct server sends.
 */
final class MessageHandler {
    /**
     * The maximum by which one message can raise the term. Elections never raise it that fast, and
     * a term near the largest long would prevent all further elections, because there is no next
     * term.
     */
    static final long MAX_TERM_ADVANCE = 1L << 20;

    /**
     * The highest snapshot index that is accepted. No log gets this far, and beyond it there might
     * be no index left for new entries.
     */
    static final long MAX_SNAPSHOT_INDEX = Long.MAX_VALUE / 2;

    private static final String CONTRADICTION = "it contradicts committed entries";

    private final ServerState serverState;
    private final SnapshotReceiver receiver;
    private final RoleTransitions roleTransitions;
    private final RaftLog log;

    MessageHandler(
            ServerState serverState, SnapshotReceiver receiver, RoleTransitions roleTransitions) {
        this.serverState = serverState;
        this.receiver = receiver;
        this.roleTransitions = roleTransitions;
        this.log = serverState.log;
    }

    void receive(Message message) {
        if (message.to() != id()
                || message.from() == id()
                || serverState.hardState().isRolledBack()
                || serverState.hasLostDisk(message.from())
                || isIgnored(message)) {
            return;
        }
        if (message.term() > currentTerm() && hasBegunTerm(message)) {
            adoptTerm(message);
        }
        if (message.term() < currentTerm()) {
            rejectStale(message);
            return;
        }
        String error = errorIn(message);
        if (CONTRADICTION.equals(error) && serverState.isKnownVoter(message.from())) {
            serverState.add(new Effect.Diverged(message.from()));
            return;
        }
        if (error != null) {
            serverState.ignore(message, error);
            return;
        }
        switch (message) {
            case Message.PreVote request -> roleTransitions.handle(request);
            case Message.PreVoteReply reply -> roleTransitions.handle(reply);
            case Message.RequestVote request -> roleTransitions.handle(request);
            case Message.RequestVoteReply reply -> roleTransitions.handle(reply);
            case Message.AppendEntries request -> {
                Follower follower = roleTransitions.follow(request.from(), request.round());
                if (receiver.isRestoring()) {
                    follower.verified(log.commitIndex());
                    follower.acknowledge();
                } else {
                    follower.append(request);
                }
            }
            case Message.InstallSnapshot request ->
                    receiver.install(
                            roleTransitions.follow(request.from(), request.round()), request);
            case Message.AppendEntriesReply reply -> {
                if (role() instanceof Leader leader) {
                    leader.acknowledged(reply);
                }
            }
            case Message.AppendEntriesRejected reply -> {
                if (role() instanceof Leader leader) {
                    leader.rejected(reply);
                }
            }
            case Message.InstallSnapshotReply reply -> {
                if (role() instanceof Leader leader) {
                    leader.snapshotAcknowledged(reply);
                }
            }
            case Message.TimeoutNow _ -> roleTransitions.timeoutNow();
        }
    }

    /**
     * Returns whether to ignore a vote request because there is a leader. Neither a reply is sent
     * nor the term adopted, or a server that was partitioned would depose a working leader (§6;
     * §4.2.3 of the dissertation). A leader counts until it loses its quorum.
     */
    private boolean isIgnored(Message message) {
        boolean wantsVote =
                message instanceof Message.PreVote
                        || (message instanceof Message.RequestVote request && !request.transfer());
        return wantsVote && (role() instanceof Leader || serverState.hasRecentLeaderContact());
    }

    /**
     * Adopts a higher term (§5.1), at most {@link #MAX_TERM_ADVANCE} at a time. A server that is
     * that lags more catches up with the next messages; rejecting such terms would lock it out.
     */
    private void adoptTerm(Message message) {
        boolean isTooFar = message.term() - currentTerm() > MAX_TERM_ADVANCE;
        long term = isTooFar ? currentTerm() + MAX_TERM_ADVANCE : message.term();
        roleTransitions.becomeFollower(term, HardState.NONE);
    }

    /** Returns why no correct server can have sent this message; null if one can. */
    private @Nullable String errorIn(Message message) {
        if (message.term() > currentTerm() && hasBegunTerm(message)) {
            return "its term is too far ahead";
        }
        return switch (message) {
            case Message.AppendEntries request when !roleTransitions.canFollow(request.from()) ->
                    "another server leads in this term";
            case Message.InstallSnapshot request when !roleTransitions.canFollow(request.from()) ->
                    "another server leads in this term";
            case Message.AppendEntries request
                    when !receiver.isRestoring() && log.contradictsCommitted(request) ->
                    CONTRADICTION;
            case Message.InstallSnapshot request
                    when request.snapshot().lastIncludedTerm() > request.term()
                            || request.snapshot().lastIncludedIndex() > MAX_SNAPSHOT_INDEX ->
                    "no log has the last entry of its snapshot";
            case Message.InstallSnapshot request
                    when !receiver.isRestoring()
                            && log.contradictsCommitted(
                                    request.snapshot().lastIncludedIndex(),
                                    request.snapshot().lastIncludedTerm()) ->
                    CONTRADICTION;
            case Message.PreVote _,
                    Message.PreVoteReply _,
                    Message.RequestVote _,
                    Message.RequestVoteReply _,
                    Message.AppendEntries _,
                    Message.AppendEntriesReply _,
                    Message.AppendEntriesRejected _,
                    Message.InstallSnapshot _,
                    Message.InstallSnapshotReply _,
                    Message.TimeoutNow _ ->
                    null;
        };
    }

    /** Returns whether the message's term has begun. The term of a pre-vote may never begin. */
    private static boolean hasBegunTerm(Message message) {
        return !(message instanceof Message.PreVote)
                && !(message instanceof Message.PreVoteReply reply && reply.voteGranted());
    }

    /** Rejects a request of an earlier term; the reply carries the current one (§5.1). */
    private void rejectStale(Message message) {
        int to = message.from();
        long term = currentTerm();
        switch (message) {
            case Message.PreVote _ ->
                    serverState.send(new Message.PreVoteReply(id(), to, term, false));
            case Message.RequestVote _ ->
                    serverState.send(new Message.RequestVoteReply(id(), to, term, false));
            case Message.AppendEntries request ->
                    serverState.send(
                            new Message.AppendEntriesRejected(
                                    id(), to, term, request.prevLogIndex(), 0, 0, 0));
            case Message.InstallSnapshot request ->
                    serverState.send(
                            new Message.InstallSnapshotReply(
                                    id(), to, term, request.snapshot().lastIncludedIndex(), 0, 0));
            case Message.PreVoteReply _,
                    Message.RequestVoteReply _,
                    Message.AppendEntriesReply _,
                    Message.AppendEntriesRejected _,
                    Message.InstallSnapshotReply _,
                    Message.TimeoutNow _ -> {}
        }
    }

    private Role role() {
        return roleTransitions.current();
    }

    private long currentTerm() {
        return serverState.currentTerm();
    }

    private int id() {
        return serverState.id;
    }
}
