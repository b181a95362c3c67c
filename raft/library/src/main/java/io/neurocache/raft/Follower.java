package io.neurocache.raft;

import io.neurocache.base.Check;
import org.jspecify.annotations.Nullable;

/**
 * The follower role: appends the leader's entries and votes (§5.2, §5.3).
 *
 * <p>It acknowledges only persisted entries and sends a vote only after it has been persisted. At
 * most one acknowledgement and one vote are outstanding, whatever messages arrive.
 */
public final class Follower implements Role {
    private final ServerState serverState;
    private int leader;
    private long deadline;
    private Message.@Nullable RequestVoteReply grant;

    /** The index up to which the log is known to equal the leader's. */
    private long verifiedIndex;

    /** The highest heartbeat round received from the leader. */
    private long round;

    private boolean acknowledgementDue;
    private long acknowledgedIndex;
    private long acknowledgedRound = -1;

    Follower(ServerState serverState, int leader) {
        this.serverState = serverState;
        this.leader = leader;
        this.deadline = serverState.drawElectionDeadline();
    }

    /** Returns the leader of the term, or {@link HardState#NONE} if it is unknown. */
    public int leader() {
        return leader;
    }

    long deadline() {
        return deadline;
    }

    /** Drops the leader after an election timeout, for a server that cannot campaign. */
    void dropLeader() {
        leader = HardState.NONE;
        deadline = serverState.drawElectionDeadline();
    }

    /** Records a message from the leader. A term never has two (election safety). */
    void recordLeader(int from, long latestRound) {
        Check.invariant(leader == HardState.NONE || leader == from, "two leaders in a term");
        leader = from;
        round = Math.max(round, latestRound);
        deadline = serverState.drawElectionDeadline();
        serverState.recordLeaderContact();
    }

    /** Appends entries from the leader of the current term (figure 2, AppendEntries 2 to 5). */
    void append(Message.AppendEntries request) {
        RaftLog log = serverState.log;
        long prev = request.prevLogIndex();
        if (prev > log.lastIndex()) {
            reject(prev, 0, log.lastIndex() + 1);
            return;
        }
        // Committed entries are in the log of every later leader, so those before the commit index
        // match.
        if (prev >= log.commitIndex() && log.term(prev) != request.prevLogTerm()) {
            Check.invariant(prev > log.commitIndex(), "a leader lacks a committed entry", prev);
            reject(prev, log.term(prev), log.firstIndexOfTermAt(prev));
            return;
        }
        long last = prev + request.entries().size();
        if (last > log.lastIndex()
                && log.unpersistedBytes() > serverState.config.maxUncommittedBytes()) {
            // Treat the message as lost, so that a stalled disk cannot fill the memory.
            return;
        }
        log.merge(request.entries());
        serverState.adoptConfiguration();
        verified(Math.max(last, log.commitIndex()));
        log.commitTo(Math.max(log.commitIndex(), Math.min(request.leaderCommit(), last)));
        acknowledgementDue |= !request.entries().isEmpty();
        acknowledge();
    }

    /**
     * Records that the log equals the leader's up to an index. What of it is persisted can be
     * acknowledged.
     */
    void verified(long index) {
        verifiedIndex = Math.max(verifiedIndex, index);
    }

    /** Sends an acknowledgement even if it repeats an earlier one. */
    void acknowledgeAgain() {
        acknowledgementDue = true;
        acknowledge();
    }

    /**
     * Acknowledges a new heartbeat round immediately, and entries once they are persisted. Waits
     * until the term is persisted: after a crash, the server could otherwise accept entries of an
     * older leader that replace those it has acknowledged.
     */
    void acknowledge() {
        if (leader == HardState.NONE || !serverState.isHardStatePersisted()) {
            return;
        }
        long match = Math.min(verifiedIndex, serverState.log.persistedIndex());
        boolean isNew = match > acknowledgedIndex || round > acknowledgedRound;
        boolean isWhole = match == verifiedIndex;
        if (!isNew && !(acknowledgementDue && isWhole)) {
            return;
        }
        acknowledgementDue &= !isWhole;
        acknowledgedIndex = match;
        acknowledgedRound = round;
        serverState.send(
                new Message.AppendEntriesReply(
                        serverState.id, leader, serverState.currentTerm(), match, round));
    }

    /** Rejects entries. A rejection promises nothing, so it need not wait for the disk. */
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
            // The leader has been silent for an election timeout. It will send the chunk again.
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

    /** Grants the vote of this term and restarts the election timeout. */
    void grant(int candidate) {
        serverState.become(serverState.currentTerm(), candidate);
        deadline = serverState.drawElectionDeadline();
        grant =
                new Message.RequestVoteReply(
                        serverState.id, candidate, serverState.currentTerm(), true);
        sendGrant();
    }

    /** Sends the vote and the acknowledgement that waited for the disk. */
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
