package io.neurocache.raft;

/**
 * A leader's view of another member.
 *
 * @param matchIndex the index up to which the member's log is known to be persisted and equal to
 *     the leader's
 * @param nextIndex the index of the next entry to send
 * @param inflightMessages the number of messages with entries that the member has not acknowledged
 */
public record PeerStatus(
        int id, State state, long matchIndex, long nextIndex, int inflightMessages) {

    /** How the leader sends entries to a member. */
    public enum State {
        /** One message at a time, until the logs are known to match. */
        PROBE,
        /** Ahead of the acknowledgements, within a window. */
        REPLICATE,
        /** A snapshot, because the log no longer has the entries that the member lacks. */
        SNAPSHOT
    }
}
