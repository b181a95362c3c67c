package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The Raft core's view of a server's log (Raft paper, §5.3). It combines the entries in storage
 * with an in-memory tail of recent entries, including any that are not yet persisted. The following
 * invariants always hold:
 *
 * <pre>
 *   compactedIndex <= lastApplied <= min(commitIndex, persistedIndex)
 *   persistedIndex <= writtenIndex <= lastIndex,  commitIndex <= lastIndex
 * </pre>
 *
 * <p>An entry is applied only when it is committed <em>and</em> on this server's own disk, so a
 * snapshot is never ahead of the log.
 */
final class RaftLog {
    /**
     * A pending write. Once storage confirms its sequence number, {@code ticket}, the entries up to
     * {@code lastIndex} are on disk.
     */
    private record Write(long ticket, long lastIndex) {}

    private final StableLog stable;
    private final LogTail logTail;
    private final long cacheBytes;
    private final Deque<Write> writes = new ArrayDeque<>();
    private Configurations configurations;
    private SnapshotMeta snapshot;
    private long lastTerm;
    private long compactedIndex;
    private long writtenIndex;
    private long persistedIndex;
    private long commitIndex;
    private long lastApplied;

    /** The highest index at which a corrupt entry has been found since startup, or 0. */
    private long corruptIndex;

    /**
     * Creates the log and scans the entries after the snapshot for configuration changes.
     *
     * @param bootstrap the initial members, which are used if storage contains no configuration
     * @param batchBytes the number of bytes to read at a time during the scan
     * @param cacheBytes the number of bytes of applied entries to keep in memory for other members
     */
    RaftLog(StableLog stable, Configuration bootstrap, long batchBytes, long cacheBytes) {
        this.stable = stable;
        this.cacheBytes = cacheBytes;
        this.snapshot = stable.snapshot();
        this.compactedIndex = stable.firstIndex() - 1;
        long last = stable.lastIndex();
        long from = snapshot.lastIncludedIndex();
        Check.argument(
                compactedIndex <= from,
                "entries between the snapshot and the log are missing",
                from);
        Check.argument(last >= from, "the log ends before its snapshot", last);
        this.logTail = new LogTail(last + 1);
        this.lastTerm = stable.term(last);
        this.writtenIndex = last;
        this.persistedIndex = last;
        this.commitIndex = from;
        this.lastApplied = from;
        this.configurations =
                from == 0
                        ? new Configurations(0, 0, bootstrap)
                        : new Configurations(
                                snapshot.lastIncludedTerm(), from, snapshot.configuration());
        for (long next = from + 1; next <= last; ) {
            List<Entry> batch = read(next, last, batchBytes);
            batch.forEach(configurations::append);
            next += batch.size();
        }
    }

    /**
     * Returns the index of the last entry, or the snapshot's last included index if the log is
     * empty.
     */
    long lastIndex() {
        return logTail.last();
    }

    long lastTerm() {
        return lastTerm;
    }

    SnapshotMeta snapshot() {
        return snapshot;
    }

    /**
     * Returns the index up to which the log should be compacted, given the current snapshot.
     *
     * @param keptEntries the number of entries to retain for lagging followers, space permitting
     */
    long replaceableIndex(int keptEntries) {
        long covered = snapshot.lastIncludedIndex();
        return Math.clamp(stable.bulkyIndex(), covered - keptEntries, covered);
    }

    long compactedIndex() {
        return compactedIndex;
    }

    /**
     * Returns the highest index whose entry is compacted or corrupt. A follower that needs entries
     * at or before this index must be sent a snapshot.
     */
    long unreadableIndex() {
        return Math.max(compactedIndex, corruptIndex);
    }

    /** Returns the index of the last entry that is on this server's disk. */
    long persistedIndex() {
        return persistedIndex;
    }

    long commitIndex() {
        return commitIndex;
    }

    long lastApplied() {
        return lastApplied;
    }

    /** Returns the latest configuration, committed or not. */
    Configuration configuration() {
        return configurations.latest();
    }

    long configurationIndex() {
        return configurations.latestIndex();
    }

    long configurationTerm() {
        return configurations.latestTerm();
    }

    /**
     * Returns whether a server is a voter in the committed configuration or in any later
     * configuration.
     */
    boolean mayVote(int id) {
        return configurations.isVoterFrom(commitIndex, id);
    }

    /**
     * Returns whether the term at {@code index} is known, which is the case for every entry in the
     * log and for the last compacted entry.
     */
    boolean knows(long index) {
        return index >= compactedIndex && index <= lastIndex();
    }

    /**
     * Returns the term at {@code index}, which must be {@linkplain #knows known}. The term at index
     * 0 is 0.
     */
    long term(long index) {
        Check.invariant(knows(index), "the term is unknown at index", index);
        if (index == lastIndex()) {
            return lastTerm;
        }
        return index >= logTail.first() ? logTail.get(index).term() : stable.term(index);
    }

    /** Returns whether the log has an entry with this index and term. */
    boolean matches(long index, long term) {
        return knows(index) && term(index) == term;
    }

    /**
     * Returns whether a log that ends at the given index and term is at least as up to date as this
     * log (§5.4.1).
     */
    boolean isAtMostAsUpToDateAs(long otherLastIndex, long otherLastTerm) {
        return otherLastTerm > lastTerm
                || (otherLastTerm == lastTerm && otherLastIndex >= lastIndex());
    }

    /**
     * Returns the highest index, no greater than {@code upTo}, whose entry has a term of at most
     * {@code term}.
     */
    long lastIndexWithTermUpTo(long term, long upTo) {
        long low = compactedIndex;
        long high = Math.min(upTo, lastIndex());
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            if (term(middle) <= term) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Returns the first known index with the same term as {@code index}. */
    long firstIndexOfTermAt(long index) {
        return lastIndexWithTermUpTo(term(index) - 1, index) + 1;
    }

    /** Returns the size of the uncommitted entries in bytes, counting only those in memory. */
    long uncommittedBytes() {
        return logTail.bytesBetween(commitIndex, lastIndex());
    }

    /** Returns the size of the entries that are not persisted yet, in bytes. */
    long unpersistedBytes() {
        return logTail.bytesBetween(persistedIndex, lastIndex());
    }

    /**
     * Returns as many entries between {@code from} and {@code to} (both inclusive) as fit in {@code
     * maxBytes}. The result contains at least one entry, unless the first entry was corrupted on
     * disk after it had been applied.
     */
    List<Entry> read(long from, long to, long maxBytes) {
        Check.invariant(
                from > compactedIndex && to <= lastIndex(),
                "the log does not contain the range starting at",
                from);
        if (from >= logTail.first()) {
            return logTail.slice(from, to, maxBytes);
        }
        List<Entry> entries = stable.read(from, Math.min(to, logTail.first() - 1), maxBytes);
        if (entries.isEmpty()) {
            Check.invariant(
                    from <= lastApplied,
                    "the log is corrupt; restart the node to repair it. Cannot apply entry",
                    from);
            corruptIndex = Math.max(corruptIndex, from);
            return entries;
        }
        Check.invariant(
                entries.getFirst().index() == from, "storage returned the wrong entry", from);
        return entries;
    }

    void append(Entry entry) {
        Check.invariant(entry.term() >= lastTerm, "the term decreases at index", entry.index());
        logTail.append(entry);
        lastTerm = entry.term();
        configurations.append(entry);
    }

    /**
     * Merges the leader's entries into the log. The caller must have checked that the preceding
     * entry matches. This method skips entries that are already present, truncates the log at the
     * first conflict, and appends the rest (steps 3 and 4 of AppendEntries in Figure 2).
     */
    void merge(List<Entry> entries) {
        int at = 0;
        while (at < entries.size() && hasEntry(entries.get(at))) {
            at++;
        }
        if (at < entries.size() && entries.get(at).index() <= lastIndex()) {
            truncateFrom(entries.get(at).index());
        }
        for (; at < entries.size(); at++) {
            append(entries.get(at));
        }
    }

    /**
     * Returns whether a request conflicts with a committed entry in this log. A correct leader
     * never sends such a request, because it has every committed entry.
     */
    boolean contradictsCommitted(Message.AppendEntries request) {
        if (contradictsCommitted(request.prevLogIndex(), request.prevLogTerm())) {
            return true;
        }
        for (Entry entry : request.entries()) {
            if (entry.index() > commitIndex) {
                return false;
            }
            if (contradictsCommitted(entry.index(), entry.term())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether an entry with the given index and term would conflict with the committed part
     * of this log.
     */
    boolean contradictsCommitted(long index, long term) {
        return index <= commitIndex
                && (index < compactedIndex ? term > term(compactedIndex) : term != term(index));
    }

    /**
     * Returns whether the log contains the given entry. Compacted entries are assumed to match,
     * because they are committed and therefore identical on every later leader.
     */
    private boolean hasEntry(Entry entry) {
        long index = entry.index();
        return index < compactedIndex || (index <= lastIndex() && term(index) == entry.term());
    }

    /**
     * Discards the commands of a {@link Recovery} that this server began, if a crash kept the
     * recovery's configuration from reaching the disk. Their high term would otherwise let this
     * server win an election in the old cluster without having all committed entries.
     *
     * <p>These commands cannot be mistaken for a leader's entries, because a leader never begins
     * its term with a command. They stay in storage until the next entry replaces them.
     *
     * @param self this server's ID
     */
    void discardTornRecovery(int self) {
        if (commitIndex == lastIndex() || configurationTerm() == lastTerm) {
            return;
        }
        long first = firstIndexOfTermAt(lastIndex());
        if (first > commitIndex
                && Recovery.isPossibleTerm(lastTerm, term(first - 1), self)
                && read(first, first, 1).getFirst().payload() instanceof Payload.Command) {
            truncateFrom(first);
        }
    }

    private void truncateFrom(long index) {
        Check.invariant(
                index > commitIndex, "the leader's log conflicts with committed entry", index);
        logTail.truncateFrom(index);
        writtenIndex = Math.min(writtenIndex, index - 1);
        persistedIndex = Math.min(persistedIndex, index - 1);
        for (int i = writes.size(); i > 0; i--) {
            Write write = writes.removeFirst();
            writes.add(new Write(write.ticket(), Math.min(write.lastIndex(), index - 1)));
        }
        lastTerm =
                index - 1 >= logTail.first()
                        ? logTail.get(index - 1).term()
                        : stable.term(index - 1);
        configurations.truncateFrom(index);
    }

    boolean hasUnwritten() {
        return writtenIndex < lastIndex();
    }

    /**
     * Returns the entries that have not been handed to storage yet, and records them as a pending
     * write with the given ticket.
     */
    List<Entry> takeUnwritten(long ticket) {
        if (!hasUnwritten()) {
            return List.of();
        }
        List<Entry> entries = logTail.slice(writtenIndex + 1, lastIndex(), Long.MAX_VALUE / 2);
        writtenIndex = lastIndex();
        writes.add(new Write(ticket, writtenIndex));
        return entries;
    }

    void persisted(long ticket) {
        while (!writes.isEmpty() && writes.getFirst().ticket() <= ticket) {
            persistedIndex = Math.max(persistedIndex, writes.removeFirst().lastIndex());
        }
        Check.invariant(
                persistedIndex <= writtenIndex,
                "the persisted index is ahead of the written index");
    }

    /** Commits the entries up to an index. The commit index never decreases. */
    void commitTo(long index) {
        Check.invariant(index >= commitIndex, "the commit index must not decrease to", index);
        Check.invariant(
                index <= lastIndex(), "cannot commit beyond the end of the log, at index", index);
        commitIndex = index;
    }

    /**
     * Returns the next batch of committed and persisted entries, limited by {@code maxBytes}, and
     * marks them as applied.
     */
    List<Entry> takeCommitted(long maxBytes) {
        long to = Math.min(commitIndex, persistedIndex);
        if (lastApplied >= to) {
            return List.of();
        }
        List<Entry> entries = read(lastApplied + 1, to, maxBytes);
        lastApplied += entries.size();
        // Only other members read applied entries. Caching them is not free, because every young
        // garbage collection has to copy them.
        boolean isAlone = configuration().isSingleServer();
        logTail.dropThrough(lastApplied, isAlone ? 0 : cacheBytes);
        return entries;
    }

    /** Returns the metadata of a snapshot that includes all applied entries. */
    SnapshotMeta appliedSnapshot() {
        return new SnapshotMeta(lastApplied, term(lastApplied), configurations.at(lastApplied));
    }

    void snapshotTaken(SnapshotMeta taken) {
        long index = taken.lastIncludedIndex();
        Check.invariant(
                index <= lastApplied, "a snapshot includes entries that were not applied", index);
        Check.invariant(
                matches(index, taken.lastIncludedTerm()),
                "the snapshot's term does not match the log at index",
                index);
        Check.invariant(
                configurations.at(index).equals(taken.configuration()),
                "the snapshot's configuration does not match the log at index",
                index);
        snapshot = taken;
        configurations.dropBefore(index);
    }

    void compactTo(long index) {
        Check.invariant(index > compactedIndex, "the entries are already compacted up to", index);
        Check.invariant(index <= snapshot.lastIncludedIndex(), "no snapshot covers", index);
        compactedIndex = index;
        logTail.dropThrough(index, 0);
    }

    /** Resets the log to an installed snapshot, which replaces all entries. */
    void restored(SnapshotMeta meta) {
        long index = meta.lastIncludedIndex();
        Check.invariant(
                index > commitIndex, "an installed snapshot is older than the commit index", index);
        Check.invariant(
                stable.lastIndex() == index, "storage still has entries after the snapshot", index);
        snapshot = meta;
        configurations = new Configurations(meta.lastIncludedTerm(), index, meta.configuration());
        logTail.reset(index + 1);
        writes.clear();
        lastTerm = meta.lastIncludedTerm();
        compactedIndex = index;
        writtenIndex = index;
        persistedIndex = index;
        commitIndex = index;
        lastApplied = index;
    }
}
