package io.neurocache.raft;

/**
 * What a server tells another one about both their logs, when they connect and every second.
 *
 * <p>Immutable; safe from any thread.
 *
 * @param term the sender's current term
 * @param lastLogIndex the last entry on its disk
 * @param lastLogTerm the term of that entry
 * @param commitIndex the last of these entries that it knows to be committed
 * @param receiverDirectoryId the receiver's data directory as the sender remembers it; 0 if it does
 *     not
 * @param receiverIndex the receiver once had committed entries up to here in that directory
 */
public record LogReport(
        long term,
        long lastLogIndex,
        long lastLogTerm,
        long commitIndex,
        long receiverDirectoryId,
        long receiverIndex) {}
