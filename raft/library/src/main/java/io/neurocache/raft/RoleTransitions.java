package io.neurocache.raft;

import io.neurocache.base.Check;
import io.neurocache.raft.Effect.StepDownCause;
import io.neurocache.raft.Quorum.Votes;
import io.neurocache.raft.Role.Candidate;
import io.neurocache.raft.Role.PreCandidate;

/**
 * Holds a server's current role, switches between roles, and runs elections (Raft paper, §5.2). See
 * {@link RaftNode} for a table of the transitions.
 */
final class RoleTransitions {
    private final ServerState serverState;
    private final RaftLog log;
    private final SnapshotReceiver receiver;
    private Role role;
    private boolean isStalled;
    private boolean isApplyingStalled;

    /**
     * Whether a candidate with a less up-to-date log has requested a vote since this server last
     * heard from a leader.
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
     * Returns whether this server is the only voter and can campaign without waiting for an
     * election timeout. A sole voter still waits if it has recently heard from a leader, so that
     * the outgoing leader has time to commit and confirm its own removal.
     */
    private boolean isAlone() {
        return serverState.quorum().isOnly(serverState.id)
                && !serverState.hasRecentLeaderContact()
                && canCampaign();
    }

    /**
     * Returns whether this server may start an election.
     *
     * <p>A server that is not a voter in its latest configuration may campaign until that
     * configuration is committed, because it may have entries that the other servers need (Ongaro's
     * dissertation, §4.2.2). It may also campaign after rejecting a candidate with an outdated log,
     * because that candidate may be using a configuration in which it cannot win without this
     * server's vote. In both cases, the server's own vote does not count.
     *
     * <p>A server may not campaign while its log is being repaired, because a leader must have
     * every committed entry. A server with a new disk may not campaign until it has received the
     * entry that adds it back to the cluster, because an older configuration might list it as the
     * only voter.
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

    /** Starts an election immediately at the leader's request (Ongaro's dissertation, §3.10). */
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

    /**
     * Counts the reply to a pre-vote request. A reply that grants the vote carries the proposed
     * term rather than the current term.
     */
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
     * Returns the result of an election so far. A candidate with an empty log needs a unanimous
     * vote.
     *
     * <p>Such a candidate cannot tell whether the cluster is new. It may instead have missed every
     * entry of an existing cluster in which another voter has lost its disk. In an existing
     * cluster, at least one voter still has the committed entries and rejects the candidate. This
     * assumes that only a minority of the voters have lost their disks, and that the initial
     * members include the current voters.
     */
    private Quorum.Outcome outcomeOf(Votes votes) {
        return votes.outcome(serverState.quorum(), log.lastIndex() == 0);
    }

    private void becomeCandidate(Candidate candidate) {
        role = candidate;
        serverState.become(serverState.currentTerm() + 1, serverState.id);
    }

    /**
     * Sends vote requests to the other voters. Called once the candidate's own vote has been
     * persisted.
     */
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
                log.persistedIndex() == log.lastIndex(),
                "cannot become the leader before the log has been persisted");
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
     * Becomes or remains a follower of {@code leader}, which has just sent entries or a snapshot
     * and must be the leader of the current term.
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
     * Replies to a pre-vote request. Pre-votes are not binding, so a server may grant several of
     * them for the same term.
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

    /**
     * Replies to a vote request. In each term, the vote goes to the first candidate whose log is up
     * to date (§5.2, §5.4.1).
     */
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

    /** Resumes any actions that were waiting for a disk write. */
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
     * Steps down because the disk is stalled. Does nothing if the pending write has already
     * completed, because no later event would end the stall.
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
