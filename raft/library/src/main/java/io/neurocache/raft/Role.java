package io.neurocache.raft;

import io.neurocache.raft.Quorum.Votes;

/**
 * The role of a server in its current term. Each role holds only its own state.
 *
 * <p>"Learner" is not a role. It follows from the configuration: a learner is a follower that never
 * campaigns.
 */
public sealed interface Role permits Follower, Role.PreCandidate, Role.Candidate, Leader {
    /**
     * The candidate role: requests votes in its term (§5.2).
     *
     * <p>It requests votes, and counts its own, only after that vote has been persisted. The
     * election timeout also starts then: expiring earlier would only make a slow disk write yet
     * another term.
     */
    final class Candidate implements Role {
        final Votes votes = new Votes();

        /** Whether the leader of the last term sent this server a TimeoutNow. */
        final boolean transfer;

        private boolean requestedVotes;
        private long deadline = Long.MAX_VALUE;

        Candidate(boolean transfer) {
            this.transfer = transfer;
        }

        /** Returns whether the vote for itself is persisted and the others have been asked. */
        boolean hasRequestedVotes() {
            return requestedVotes;
        }

        long deadline() {
            return deadline;
        }

        void votesRequested(long newDeadline) {
            requestedVotes = true;
            deadline = newDeadline;
        }
    }

    /**
     * The pre-candidate role: finds out whether it could win an election before it increases the
     * term (§9.6 of the dissertation).
     */
    final class PreCandidate implements Role {
        final Votes votes = new Votes();
        final long deadline;

        PreCandidate(long deadline) {
            this.deadline = deadline;
        }
    }
}
