package io.neurocache.raft;

import io.neurocache.base.Check;
import io.neurocache.raft.Effect.StepDownCause;
import io.neurocache.raft.Quorum.Votes;
import io.neurocache.raft.Role.Candidate;
import io.neurocache.raft.Role.PreCandidate;

/**
 * The current role of a server, its transitions and its elections (§5.2). {@link RaftNode} has the
 * table of transitions.
 */
final class RoleTransitions {
    private final ServerState serverState;
    private final RaftLog log;
    private final SnapshotReceiver receiver;
    private Role role;
    private boolean isStalled;
    private boolean isApplyingStalled;

    /**
     * Whether a server with a shorter log has requested this server's vote since the last contact
     * with a leader.
     */
    private boolean isVoteNeeded;

    RoleTransitions(ServerState serverState, SnapshotReceiver receiver) {
        this.serverState = serverState;
        this.log = serverState.log;
        this.receiver = receiver;
        this.role = new Follower(serverState, HardState.NONE);
    }

    Role current() {
        return role;
    }

    int leader() {
        return switch (role) {
            case Leader _ -> serverState.id;
            case Follower follower -> follower.leader();
            case PreCandidate _, Candidate _ -> HardState.NONE;
        };
    }

    void tick() {
        switch (role) {
            case Follower follower -> {
                if (isOverdue(follower) || isAlone()) {
                    campaign(follower);
                }
            }
            case PreCandidate candidate -> {
                if (serverState.now() >= candidate.deadline) {
                    becomePreCandidate();
                }
            }
            case Candidate candidate -> {
                if (serverState.now() >= candidate.deadline()) {
                    becomePreCandidate();
                }
            }
            case Leader leader -> {
                leader.tick();
                if (leader.hasLostQuorum()) {
                    stepDown(StepDownCause.NO_QUORUM);
                }
            }
        }
    }

    private boolean isOverdue(Follower follower) {
        long late = serverState.now() - follower.deadline();
        return late >= 0
                && (log.mayVote(serverState.id)
                        || isVoteNeeded
                        || late >= serverState.config.learnerGraceTicks());
    }

    /**
     * Returns whether this server is the only member and so has no reason to wait. After a recent
     * change it still waits, so that the leader that was removed can commit the change and confirm
     * it.
     */
    private boolean isAlone() {
        return serverState.quorum().isOnly(serverState.id)
                && !serverState.hasRecentLeaderContact()
                && canCampaign();
    }

    /**
     * Returns whether this server can start an election.
     *
     * <p>A server that has no vote in its latest configuration can campaign until that
     * configuration is committed, because its log may be the one that the others need (§4.2.2 of
     * the dissertation). It can also campaign if another server needs its vote under a
     * configuration that this server does not have, but cannot get it because of a shorter log. In
     * both cases its own vote does not count.
     *
     * <p>A server whose log is being repaired cannot, because a leader must have every committed
     * entry. A server with a new disk cannot until it has the entry that adds it again: an old
     * configuration may say that it needs no other vote.
     */
    private boolean canCampaign() {
        return (log.mayVote(serverState.id) || isVoteNeeded)
                && !serverState.isRepairing()
                && !serverState.hasLostDisk(serverState.id)
                && !isStalled
                && !isApplyingStalled
                && !receiver.isRestoring();
    }

    private void campaign(Follower follower) {
        if (canCampaign()) {
            becomePreCandidate();
        } else {
            follower.dropLeader();
        }
    }

    /** Starts an election immediately, as the leader requested (§3.10 of the dissertation). */
    void timeoutNow() {
        if (role instanceof Follower && canCampaign()) {
            becomeCandidate(new Candidate(true));
        }
    }

    private void becomePreCandidate() {
        PreCandidate candidate = new PreCandidate(serverState.drawElectionDeadline());
        role = candidate;
        long next = serverState.currentTerm() + 1;
        long lastLogIndex = log.lastIndex();
        for (int to : serverState.otherVoters()) {
            serverState.send(
                    new Message.PreVote(serverState.id, to, next, lastLogIndex, log.lastTerm()));
        }
        count(candidate, serverState.id, true);
    }

    /** Counts the reply to a pre-vote. A granted one carries the requested term. */
    void handle(Message.PreVoteReply reply) {
        long requestedTerm = serverState.currentTerm() + (reply.voteGranted() ? 1 : 0);
        if (role instanceof PreCandidate candidate && reply.term() == requestedTerm) {
            count(candidate, reply.from(), reply.voteGranted());
        }
    }

    private void count(PreCandidate candidate, int from, boolean voteGranted) {
        candidate.votes.count(from, voteGranted);
        switch (outcomeOf(candidate.votes)) {
            case WON -> becomeCandidate(new Candidate(false));
            case LOST -> role = new Follower(serverState, HardState.NONE);
            case OPEN -> {}
        }
    }

    /**
     * Returns the result of an election. A server without any entry needs all votes.
     *
     * <p>It cannot know whether the cluster is new, or whether it missed everything and another
     * voter has lost its disk. In the second case a voter with committed entries rejects it,
     * provided that only a minority has lost its disks and that the initial members include the
     * current voters.
     */
    private Quorum.Outcome outcomeOf(Votes votes) {
        return votes.outcome(serverState.quorum(), log.lastIndex() == 0);
    }

    private void becomeCandidate(Candidate candidate) {
        role = candidate;
        serverState.become(serverState.currentTerm() + 1, serverState.id);
    }

    /** Requests votes from the others, now that the vote for itself is persisted. */
    private void requestVotes(Candidate candidate) {
        candidate.votesRequested(serverState.drawElectionDeadline());
        for (int to : serverState.otherVoters()) {
            serverState.send(
                    new Message.RequestVote(
                            serverState.id,
                            to,
                            serverState.currentTerm(),
                            log.lastIndex(),
                            log.lastTerm(),
                            candidate.transfer));
        }
        count(candidate, serverState.id, true);
    }

    void handle(Message.RequestVoteReply reply) {
        if (role instanceof Candidate candidate && candidate.hasRequestedVotes()) {
            count(candidate, reply.from(), reply.voteGranted());
        }
    }

    private void count(Candidate candidate, int from, boolean voteGranted) {
        candidate.votes.count(from, voteGranted);
        switch (outcomeOf(candidate.votes)) {
            case WON -> becomeLeader();
            case LOST -> role = new Follower(serverState, HardState.NONE);
            case OPEN -> {}
        }
    }

    private void becomeLeader() {
        Check.invariant(
                log.persistedIndex() == log.lastIndex(), "a new leader's log is not persisted");
        role = new Leader(serverState);
        serverState.add(new Effect.BecameLeader(serverState.currentTerm()));
    }

    /** Becomes a follower in the current term. */
    void stepDown(StepDownCause cause) {
        becomeFollower(serverState.currentTerm(), HardState.NONE, cause);
    }

    /** Becomes a follower and adopts the term if it is higher (§5.1). */
    void becomeFollower(long term, int leader) {
        becomeFollower(term, leader, StepDownCause.HIGHER_TERM);
    }

    private void becomeFollower(long term, int leader, StepDownCause cause) {
        if (role instanceof Leader old) {
            old.close(leader);
            serverState.add(new Effect.SteppedDown(serverState.currentTerm(), cause));
        }
        if (term > serverState.currentTerm()) {
            serverState.become(term, HardState.NONE);
        }
        role = new Follower(serverState, leader);
    }

    /**
     * Returns whether a peer can be the leader of the current term, as far as this server knows.
     */
    boolean canFollow(int peer) {
        return switch (role) {
            case Leader _ -> false;
            case Follower follower ->
                    follower.leader() == HardState.NONE || follower.leader() == peer;
            case PreCandidate _, Candidate _ -> true;
        };
    }

    /**
     * Follows the sender of entries or a snapshot, which must be the leader of the current term.
     */
    Follower follow(int leader, long round) {
        Check.invariant(
                !(role instanceof Leader), "two leaders in term", serverState.currentTerm());
        Follower follower =
                role instanceof Follower same ? same : new Follower(serverState, leader);
        role = follower;
        isVoteNeeded = false;
        follower.recordLeader(leader, round);
        return follower;
    }

    /**
     * Replies to a pre-vote. This is no promise: a server can grant several pre-votes for one term.
     */
    void handle(Message.PreVote request) {
        boolean hasShorterLog =
                !serverState.isAtMostAsUpToDateAs(request.lastLogIndex(), request.lastLogTerm());
        isVoteNeeded |= hasShorterLog;
        boolean voteGranted = request.term() > serverState.currentTerm() && !hasShorterLog;
        long term = voteGranted ? request.term() : serverState.currentTerm();
        serverState.send(
                new Message.PreVoteReply(serverState.id, request.from(), term, voteGranted));
    }

    /** Votes for the first candidate of a term whose log is up to date (§5.2, §5.4.1). */
    void handle(Message.RequestVote request) {
        boolean hasVote =
                serverState.votedFor() == HardState.NONE
                        || serverState.votedFor() == request.from();
        if (hasVote
                && role instanceof Follower follower
                && serverState.isAtMostAsUpToDateAs(
                        request.lastLogIndex(), request.lastLogTerm())) {
            follower.grant(request.from());
        } else {
            serverState.send(
                    new Message.RequestVoteReply(
                            serverState.id, request.from(), serverState.currentTerm(), false));
        }
    }

    /** Continues what waited for the disk. */
    void persisted() {
        isStalled = false;
        switch (role) {
            case Follower follower -> follower.persisted();
            case Candidate candidate -> {
                if (!candidate.hasRequestedVotes() && serverState.isHardStatePersisted()) {
                    requestVotes(candidate);
                }
            }
            case PreCandidate _, Leader _ -> {}
        }
    }

    /**
     * Steps down because the disk is stalled. Does nothing if the write has completed in the
     * meantime, because no later event would end the stall.
     */
    void stall() {
        if (!serverState.isWriting()) {
            return;
        }
        isStalled = true;
        if (!(role instanceof Follower)) {
            stepDown(StepDownCause.STORAGE_STALLED);
        }
    }

    /** Steps down because this server cannot apply committed entries. */
    void stallApplying() {
        isApplyingStalled = true;
        if (!(role instanceof Follower)) {
            stepDown(StepDownCause.APPLYING_STALLED);
        }
    }

    void resumeApplying() {
        isApplyingStalled = false;
    }
}
