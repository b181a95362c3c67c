package io.neurocache.raft;

import java.util.List;

/**
 * A message between servers (figures 2 and 13; §9.6 and §3.10 of the dissertation for {@link
 * PreVote} and {@link TimeoutNow}).
 *
 * <p>Requests and replies may be lost, duplicated or delayed, and the protocol does not pair them.
 */
public sealed interface Message {

    int from();

    int to();

    /**
     * Returns the sender's term. {@link PreVote} and {@link PreVoteReply} define it differently.
     */
    long term();

    /**
     * Asks whether the receiver would vote for the sender. It comes before an election, so that a
     * server that was partitioned does not depose a working leader.
     *
     * @param term the term in which the sender would campaign: its own plus one
     */
    record PreVote(int from, int to, long term, long lastLogIndex, long lastLogTerm)
            implements Message {}

    /**
     * The reply to {@link PreVote}.
     *
     * @param term the requested term if the vote is granted, otherwise the voter's own
     */
    record PreVoteReply(int from, int to, long term, boolean voteGranted) implements Message {}

    /**
     * Requests a vote (§5.2).
     *
     * @param transfer whether the leader asked the sender to campaign ({@link TimeoutNow}); then
     *     servers that still hear from that leader reply too
     */
    record RequestVote(
            int from, int to, long term, long lastLogIndex, long lastLogTerm, boolean transfer)
            implements Message {}

    record RequestVoteReply(int from, int to, long term, boolean voteGranted) implements Message {}

    /**
     * Replicates entries; without entries it is a heartbeat (§5.3).
     *
     * @param entries in order; the first has index {@code prevLogIndex + 1}
     * @param round the number of the leader's heartbeat round. The reply repeats it, which proves
     *     that the follower still followed when the round began (ReadIndex, CheckQuorum)
     */
    record AppendEntries(
            int from,
            int to,
            long term,
            long prevLogIndex,
            long prevLogTerm,
            List<Entry> entries,
            long leaderCommit,
            long round)
            implements Message {
        public AppendEntries {
            entries = List.copyOf(entries);
            long index = prevLogIndex;
            long last = prevLogTerm;
            for (Entry entry : entries) {
                index++;
                if (entry.index() != index || entry.term() < last || entry.term() > term) {
                    throw new IllegalArgumentException(
                            "entries are not consecutive at index " + index);
                }
                last = entry.term();
            }
        }
    }

    /**
     * Confirms that the entries up to {@code matchIndex} are on the sender's disk and equal the
     * leader's.
     *
     * @param round the highest round that the sender has received from this leader
     */
    record AppendEntriesReply(int from, int to, long term, long matchIndex, long round)
            implements Message {}

    /**
     * Reports that the sender's log differs from the leader's at {@code prevLogIndex}, and where
     * the leader should continue, so that it can skip a whole term at once (end of §5.3).
     *
     * @param prevLogIndex copied from the rejected request, to recognize a late rejection
     * @param conflictTerm the term of the sender's entry at that index; 0 if its log is shorter
     * @param conflictIndex the first index of that term in the sender's log; one after its last
     *     entry if its log is shorter
     */
    record AppendEntriesRejected(
            int from,
            int to,
            long term,
            long prevLogIndex,
            long conflictTerm,
            long conflictIndex,
            long round)
            implements Message {}

    /**
     * One chunk of a snapshot (figure 13).
     *
     * @param offset the position of the chunk in the snapshot, in bytes
     * @param done whether this is the last chunk
     */
    record InstallSnapshot(
            int from,
            int to,
            long term,
            SnapshotMeta snapshot,
            long offset,
            ByteString data,
            boolean done,
            long round)
            implements Message {}

    /**
     * Reports how much of a snapshot the sender has stored, so that an interrupted transfer can
     * resume. After the snapshot has been installed, an {@link AppendEntriesReply} follows.
     *
     * @param nextOffset the offset of the first missing byte
     */
    record InstallSnapshotReply(
            int from, int to, long term, long lastIncludedIndex, long nextOffset, long round)
            implements Message {}

    /** Asks the receiver to start an election immediately, to transfer leadership (§3.10). */
    record TimeoutNow(int from, int to, long term) implements Message {}
}
