package io.neurocache.raft;

import io.neurocache.base.Check;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The core's view of a server's log (§5.3): the entries in storage, and in memory the tail that is
 * not persisted yet or was used recently.
 *
 * <pre>
 *   compactedIndex <= lastApplied <= min(commitIndex, persistedIndex)
 *   persistedIndex <= writtenIndex <= lastIndex,  commitIndex <= lastIndex
 * </pre>
 *
 * <p>An entry is applied only when it is committed <em>and</em> on this server's own disk, so a
 * snapshot is never ahead of its log.
 */
final class RaftLog {
    /** A write in progress: the entries up to {@code lastIndex} are on disk when the ticket is. */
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

    /** The last entry that the disk has damaged since the start. */
    private long damagedIndex;

    /**
     * Reads the configurations in the log, which takes a pass over the entries after the snapshot.
     *
     * @param bootstrap the initial members, used while storage has no configuration
     * @param batchBytes how much to read at once
     * @param cacheBytes how many bytes of persisted entries to keep in memory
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

    /** Returns the index of the last entry; that of the snapshot if the log is empty. */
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
     * Returns the index up to which the snapshot should replace the entries.
     *
     * @param keptEntries how many to keep for followers that lag, unless they take too much space
     */
    long replaceableIndex(int keptEntries) {
        long covered = snapshot.lastIncludedIndex();
        return Math.clamp(stable.bulkyIndex(), covered - keptEntries, covered);
    }

    long compactedIndex() {
        return compactedIndex;
    }

    /**
     * Returns the index up to which no follower can get entries, because they were compacted or are
     * damaged. A follower that needs them gets a snapshot.
     */
    long unreadableIndex() {
        return Math.max(compactedIndex, damagedIndex);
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

    /** Returns whether the committed configuration or a later one gives a server a vote. */
    boolean mayVote(int id) {
        return configurations.isVoterFrom(commitIndex, id);
    }

    /**
     * Returns whether the term at this index is known: for all entries in the log and the one
     * before them.
     */
    boolean knows(long index) {
        return index >= compactedIndex && index <= lastIndex();
    }

    /** Returns the term at an index that the log {@link #knows}; 0 at index 0. */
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
     * Returns whether a log with this last entry is at least as up to date as this one (§5.4.1).
     */
    boolean isAtMostAsUpToDateAs(long otherLastIndex, long otherLastTerm) {
        return otherLastTerm > lastTerm
                || (otherLastTerm == lastTerm && otherLastIndex >= lastIndex());
    }

    /** Returns the highest index up to {@code upTo} whose term is {@code term} or lower. */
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
     * Returns the entries from one index to another, both inclusive, or as many as fit; at least
     * one, unless the first one was applied earlier and is now damaged.
     */
    List<Entry> read(long from, long to, long maxBytes) {
        Check.invariant(from > compactedIndex && to <= lastIndex(), "not in the log", from);
        if (from >= logTail.first()) {
            return logTail.slice(from, to, maxBytes);
        }
        List<Entry> entries = stable.read(from, Math.min(to, logTail.first() - 1), maxBytes);
        if (entries.isEmpty()) {
            Check.invariant(
                    from <= lastApplied,
                    "the disk has damaged an entry before it was applied; restart the server to"
                            + " repair it. Entry",
                    from);
            damagedIndex = Math.max(damagedIndex, from);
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
     * Merges entries from the leader, given that the entry before the first one matches. Skips
     * those that exist, truncates the log at the first conflict and appends the rest (figure 2,
     * AppendEntries 3 and 4).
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
     * Returns whether a request differs from this log in a committed entry. Every correct leader
     * has those.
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

    /** Returns whether a log with an entry of this index and term differs in a committed entry. */
    boolean contradictsCommitted(long index, long term) {
        return index <= commitIndex
                && (index < compactedIndex ? term > term(compactedIndex) : term != term(index));
    }

    /**
     * Returns whether the log has this entry. Compacted entries are committed, so every later
     * leader has the same ones.
     */
    private boolean hasEntry(Entry entry) {
        long index = entry.index();
        return index < compactedIndex || (index <= lastIndex() && term(index) == entry.term());
    }

    private void truncateFrom(long index) {
        Check.invariant(index > commitIndex, "a leader contradicts a committed entry", index);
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

    /** Returns the entries that storage does not have yet, to be written under this ticket. */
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
                persistedIndex <= writtenIndex, "persisted entries that were never written");
    }

    /** Commits the entries up to an index. The commit index never decreases. */
    void commitTo(long index) {
        Check.invariant(index >= commitIndex, "the commit index decreases to", index);
        Check.invariant(index <= lastIndex(), "commits beyond the end of the log", index);
        commitIndex = index;
    }

    /** Returns the next committed entries, as many as fit, and counts them as applied. */
    List<Entry> takeCommitted(long maxBytes) {
        long to = Math.min(commitIndex, persistedIndex);
        if (lastApplied >= to) {
            return List.of();
        }
        List<Entry> entries = read(lastApplied + 1, to, maxBytes);
        lastApplied += entries.size();
        logTail.dropThrough(lastApplied, cacheBytes);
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
                matches(index, taken.lastIncludedTerm()), "a snapshot has the wrong term", index);
        Check.invariant(
                configurations.at(index).equals(taken.configuration()),
                "a snapshot has the wrong configuration",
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
