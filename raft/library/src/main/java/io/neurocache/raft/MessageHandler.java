package io.neurocache.raft;

import org.jspecify.annotations.Nullable;

/**
 * Validates incoming Raft messages and dispatches them to the server's current role. This class
 * implements the rules that all roles share (Raft paper, §5.1): it adopts higher terms, rejects
 * requests from earlier terms, and ignores messages that a correctly working server could not have
 * sent.
 */
final class MessageHandler {
    /**
     * The maximum amount by which a single message can increase the term. Real elections never
     * advance the term this quickly. Without the limit, a term close to {@code Long.MAX_VALUE}
     * could leave no room for further elections.
     */
    static final long MAX_TERM_ADVANCE = 1L << 20;

    /**
     * The highest snapshot index that a server accepts. A real log never grows this long, and a
     * higher index might leave no room for new entries.
     */
    static final long MAX_SNAPSHOT_INDEX = Long.MAX_VALUE / 2;

    private static final String CONTRADICTION = "the message conflicts with committed entries";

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
     * Returns whether the message is a vote request that must be ignored because the cluster still
     * has a leader. The server neither replies nor adopts the term, so that a server returning from
     * a partition cannot depose a healthy leader (§6 of the paper, §4.2.3 of Ongaro's
     * dissertation). The leader itself ignores such requests until it loses its quorum.
     */
    private boolean isIgnored(Message message) {
        boolean wantsVote =
                message instanceof Message.PreVote
                        || (message instanceof Message.RequestVote request && !request.transfer());
        return wantsVote && (role() instanceof Leader || serverState.hasRecentLeaderContact());
    }

    /**
     * Adopts a higher term (§5.1), advancing by at most {@link #MAX_TERM_ADVANCE} per message. A
     * server that is further behind catches up over several messages. Rejecting larger jumps
     * outright would lock that server out of the cluster.
     */
    private void adoptTerm(Message message) {
        boolean isTooFar = message.term() - currentTerm() > MAX_TERM_ADVANCE;
        long term = isTooFar ? currentTerm() + MAX_TERM_ADVANCE : message.term();
        roleTransitions.becomeFollower(term, HardState.NONE);
    }

    /**
     * Returns why a correctly working server could not have sent this message, or null if the
     * message is plausible.
     */
    private @Nullable String errorIn(Message message) {
        if (message.term() > currentTerm() && hasBegunTerm(message)) {
            return "the sender's term is too far ahead";
        }
        return switch (message) {
            case Message.AppendEntries request when !roleTransitions.canFollow(request.from()) ->
                    "another server is the leader in this term";
            case Message.InstallSnapshot request when !roleTransitions.canFollow(request.from()) ->
                    "another server is the leader in this term";
            case Message.AppendEntries request
                    when !receiver.isRestoring() && log.contradictsCommitted(request) ->
                    CONTRADICTION;
            case Message.InstallSnapshot request
                    when request.snapshot().lastIncludedTerm() > request.term()
                            || request.snapshot().lastIncludedIndex() > MAX_SNAPSHOT_INDEX ->
                    "the snapshot ends at an impossible index or term";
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

    /**
     * Returns whether the message carries a term that has actually begun. A pre-vote only proposes
     * a term, and the election for that term may never take place.
     */
    private static boolean hasBegunTerm(Message message) {
        return !(message instanceof Message.PreVote)
                && !(message instanceof Message.PreVoteReply reply && reply.voteGranted());
    }

    /** Rejects a request from an earlier term with a reply that carries the current term (§5.1). */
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
