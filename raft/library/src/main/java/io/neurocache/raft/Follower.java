package io.neurocache.raft;

import io.neurocache.base.Check;
import org.jspecify.annotations.Nullable;

/**
 * The follower role, in which a server appends the leader's entries and votes in elections (Raft
 * paper, §5.2 and §5.3).
 *
 * <p>A follower acknowledges entries and sends its vote only after they have been persisted. No
 * matter how many messages arrive, at most one acknowledgment and one vote are waiting for the
 * disk.
 */
public final class Follower implements Role {
    private final ServerState serverState;
    private int leader;
    private long deadline;
    private Message.@Nullable RequestVoteReply grant;

    /** The index up to which this server's log is known to match the leader's log. */
    private long verifiedIndex;

    /** The highest heartbeat round received from the leader. */
    private long round;

    private boolean acknowledgmentDue;
    private long acknowledgedIndex;
    private long acknowledgedRound = -1;

    Follower(ServerState serverState, int leader) {
        this.serverState = serverState;
        this.leader = leader;
        this.deadline = serverState.drawElectionDeadline();
    }

    /**
     * Returns the leader of the current term, or {@link HardState#NONE} if the leader is unknown.
     */
    public int leader() {
        return leader;
    }

    long deadline() {
        return deadline;
    }

    /**
     * Forgets the leader and restarts the election timeout. Called when the timeout expires on a
     * server that cannot campaign.
     */
    void dropLeader() {
        leader = HardState.NONE;
        deadline = serverState.drawElectionDeadline();
    }

    /**
     * Records contact with the leader and restarts the election timeout. Also asserts election
     * safety, which guarantees at most one leader per term.
     */
    void recordLeader(int from, long latestRound) {
        Check.invariant(leader == HardState.NONE || leader == from, "two leaders in a term");
        leader = from;
        round = Math.max(round, latestRound);
        deadline = serverState.drawElectionDeadline();
        serverState.recordLeaderContact();
    }

    /**
     * Appends entries from the current leader, following steps 2 to 5 of AppendEntries in Figure 2
     * of the Raft paper.
     */
    void append(Message.AppendEntries request) {
        RaftLog log = serverState.log;
        long prev = request.prevLogIndex();
        if (prev > log.lastIndex()) {
            reject(prev, 0, log.lastIndex() + 1);
            return;
        }
        // Entries before the commit index need no check, because every later leader has all
        // committed entries.
        if (prev >= log.commitIndex() && log.term(prev) != request.prevLogTerm()) {
            Check.invariant(
                    prev > log.commitIndex(), "the leader's log is missing committed entry", prev);
            reject(prev, log.term(prev), log.firstIndexOfTermAt(prev));
            return;
        }
        long last = prev + request.entries().size();
        if (last > log.lastIndex()
                && log.unpersistedBytes() > serverState.config.maxUncommittedBytes()) {
            // Drop the message as if it had been lost, so that entries do not pile up in memory
            // while the disk is stalled.
            return;
        }
        log.merge(request.entries());
        serverState.adoptConfiguration();
        verified(Math.max(last, log.commitIndex()));
        log.commitTo(Math.max(log.commitIndex(), Math.min(request.leaderCommit(), last)));
        acknowledgmentDue |= !request.entries().isEmpty();
        acknowledge();
    }

    /**
     * Records that the log matches the leader's log up to {@code index}. These entries can be
     * acknowledged as soon as they are persisted.
     */
    void verified(long index) {
        verifiedIndex = Math.max(verifiedIndex, index);
    }

    /** Sends an acknowledgment even if nothing has changed since the previous acknowledgment. */
    void acknowledgeAgain() {
        acknowledgmentDue = true;
        acknowledge();
    }

    /**
     * Acknowledges new heartbeat rounds and newly persisted entries. Nothing is sent until the
     * current term has been persisted. Otherwise, the server could forget the term in a crash and
     * let an older leader overwrite entries that it had acknowledged.
     */
    void acknowledge() {
        if (leader == HardState.NONE || !serverState.isHardStatePersisted()) {
            return;
        }
        long match = Math.min(verifiedIndex, serverState.log.persistedIndex());
        boolean isNew = match > acknowledgedIndex || round > acknowledgedRound;
        boolean isFullyPersisted = match == verifiedIndex;
        if (!isNew && !(acknowledgmentDue && isFullyPersisted)) {
            return;
        }
        acknowledgmentDue &= !isFullyPersisted;
        acknowledgedIndex = match;
        acknowledgedRound = round;
        serverState.send(
                new Message.AppendEntriesReply(
                        serverState.id, leader, serverState.currentTerm(), match, round));
    }

    /**
     * Rejects an AppendEntries request. The reply is sent without waiting for the disk, because a
     * rejection makes no promise about persistent state.
     */
    private void reject(long prevLogIndex, long conflictTerm, long conflictIndex) {
        acknowledgedRound = round;
        serverState.send(
                new Message.AppendEntriesRejected(
                        serverState.id,
                        leader,
                        serverState.currentTerm(),
                        prevLogIndex,
                        conflictTerm,
                        conflictIndex,
                        round));
    }

    /** Reports to the leader how much of its snapshot is stored. */
    void acknowledgeSnapshot(long lastIncludedIndex, long nextOffset) {
        if (leader == HardState.NONE) {
            // The leader has been silent for an election timeout, so skip the reply. The leader
            // will resend the chunk.
            return;
        }
        serverState.send(
                new Message.InstallSnapshotReply(
                        serverState.id,
                        leader,
                        serverState.currentTerm(),
                        lastIncludedIndex,
                        nextOffset,
                        round));
    }

    /** Votes for the candidate in the current term and restarts the election timeout. */
    void grant(int candidate) {
        serverState.become(serverState.currentTerm(), candidate);
        deadline = serverState.drawElectionDeadline();
        grant =
                new Message.RequestVoteReply(
                        serverState.id, candidate, serverState.currentTerm(), true);
        sendGrant();
    }

    /** Sends any vote or acknowledgment that was waiting for a disk write. */
    void persisted() {
        sendGrant();
        acknowledge();
    }

    private void sendGrant() {
        if (grant != null && serverState.isHardStatePersisted()) {
            serverState.send(grant);
            grant = null;
        }
    }
}
