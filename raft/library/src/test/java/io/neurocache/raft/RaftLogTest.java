package io.neurocache.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.InvariantViolation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the core's view of the log, and the invariants that it enforces. */
class RaftLogTest {
    private static final Configuration MEMBERS = Configuration.of(List.of(1, 2, 3));
    private static final long NO_LIMIT = Long.MAX_VALUE / 2;

    /** A storage that returns the wrong entries. */
    private record Lossy(MemoryLog log, List<Entry> found) implements StableLog {
        @Override
        public SnapshotMeta snapshot() {
            return log.snapshot();
        }

        @Override
        public long firstIndex() {
            return log.firstIndex();
        }

        @Override
        public long lastIndex() {
            return log.lastIndex();
        }

        @Override
        public long term(long index) {
            return log.term(index);
        }

        @Override
        public List<Entry> read(long from, long to, long maxBytes) {
            return found;
        }
    }

    private static RaftLog log(StableLog stable) {
        return new RaftLog(stable, MEMBERS, 1_000, 0);
    }

    /** Returns a log with a snapshot up to entry 3 and further entries up to 5. */
    private static RaftLog compacted() {
        MemoryLog stable = new MemoryLog();
        stable.restore(new SnapshotMeta(3, 1, MEMBERS));
        stable.write(List.of(entry(1, 4), entry(1, 5)));
        return log(stable);
    }

    private static Entry entry(long term, long index) {
        return new Entry(term, index, MemoryLog.command("e" + index));
    }

    private static void append(RaftLog log, long term, long from, long to) {
        for (long index = from; index <= to; index++) {
            log.append(entry(term, index));
        }
    }

    private static void assertBug(Runnable use) {
        assertThrows(InvariantViolation.class, use::run);
    }

    @Test
    void logMustStartNoLaterThanAfterItsSnapshot() {
        MemoryLog stable = MemoryLog.ofTerms(1, 1, 1);
        stable.compact(2);
        assertThrows(IllegalArgumentException.class, () -> log(stable));
        stable.snapshotTaken(new SnapshotMeta(2, 1, MEMBERS));
        assertEquals(2, log(stable).compactedIndex());
    }

    @Test
    void logMustNotEndBeforeItsSnapshot() {
        MemoryLog stable = MemoryLog.ofTerms(1, 1);
        stable.snapshotTaken(new SnapshotMeta(3, 1, MEMBERS));
        assertThrows(IllegalArgumentException.class, () -> log(stable));
        stable.snapshotTaken(new SnapshotMeta(2, 1, MEMBERS));
        assertEquals(2, log(stable).lastApplied());
    }

    @Test
    void onlyKnownIndexesHaveATerm() {
        RaftLog log = compacted();
        assertEquals(1, log.term(3));
        assertEquals(1, log.term(5));
        assertBug(() -> log.term(2));
        assertBug(() -> log.term(6));
    }

    @Test
    void onlyExistingEntriesAreRead() {
        RaftLog log = compacted();
        assertEquals(2, log.read(4, 5, NO_LIMIT).size());
        assertBug(() -> log.read(3, 5, NO_LIMIT));
        assertBug(() -> log.read(4, 6, NO_LIMIT));
    }

    @Test
    void missingEntryInStorageIsDetected() {
        MemoryLog stable = MemoryLog.ofTerms(1, 1, 1);
        assertBug(() -> log(new Lossy(stable, List.of())));
        assertBug(() -> log(new Lossy(stable, List.of(entry(1, 2), entry(1, 3)))));
    }

    @Test
    void termsNeverDecrease() {
        RaftLog log = log(MemoryLog.ofTerms(1, 2));
        assertBug(() -> log.append(entry(1, 3)));
        log.append(entry(2, 3));
        assertEquals(3, log.lastIndex());
    }

    @Test
    void existingEntriesAreNotWrittenAgain() {
        RaftLog log = log(MemoryLog.ofTerms(1, 1, 2));
        log.merge(List.of(entry(1, 1), entry(1, 2), entry(2, 3)));
        assertFalse(log.hasUnwritten());
        assertEquals(3, log.persistedIndex());
        log.merge(List.of(entry(2, 3), entry(2, 4)));
        assertEquals(List.of(entry(2, 4)), log.takeUnwritten(1));
    }

    @Test
    void conflictingEntriesAreTruncated() {
        RaftLog log = log(MemoryLog.ofTerms(1, 1, 2, 2));
        log.merge(List.of(entry(1, 2), entry(3, 3)));
        assertEquals(3, log.lastIndex());
        assertEquals(3, log.lastTerm());
        assertEquals(2, log.persistedIndex());
        assertTrue(log.matches(2, 1));
    }

    @Test
    void truncationDuringAWriteLimitsWhatItPersists() {
        RaftLog log = log(new MemoryLog());
        append(log, 1, 1, 4);
        assertEquals(4, log.takeUnwritten(1).size());
        log.merge(List.of(entry(2, 2), entry(2, 3)));
        assertEquals(2, log.takeUnwritten(2).size());
        log.persisted(1);
        assertEquals(1, log.persistedIndex());
        log.persisted(2);
        assertEquals(3, log.persistedIndex());
    }

    @Test
    void committedEntriesCannotBeTruncated() {
        RaftLog log = log(MemoryLog.ofTerms(1, 1, 1));
        log.commitTo(2);
        assertBug(() -> log.merge(List.of(entry(2, 1))));
        assertBug(() -> log.merge(List.of(entry(2, 2))));
        log.merge(List.of(entry(2, 3)));
        assertEquals(2, log.lastTerm());
        RaftLog compacted = compacted();
        assertBug(() -> compacted.merge(List.of(entry(2, 3))));
    }

    @Test
    void compactedEntriesCountAsExisting() {
        RaftLog log = compacted();
        log.merge(List.of(entry(1, 1), entry(1, 2), entry(1, 3), entry(1, 4), entry(1, 5)));
        assertEquals(5, log.lastIndex());
        assertFalse(log.hasUnwritten());
    }

    @Test
    void commitIndexNeverDecreasesOrLeavesTheLog() {
        RaftLog log = log(MemoryLog.ofTerms(1, 1, 1));
        log.commitTo(2);
        assertBug(() -> log.commitTo(1));
        assertBug(() -> log.commitTo(4));
        log.commitTo(2);
        log.commitTo(3);
        assertEquals(3, log.commitIndex());
    }

    @Test
    void appliedEntriesAreCachedUpToALimit() {
        assertEquals(1, storageReadsAfterApplying(MEMBERS, 0));
        assertEquals(0, storageReadsAfterApplying(MEMBERS, 1_000));
    }

    @Test
    void appliedEntriesAreCachedOnlyForOtherMembers() {
        Configuration alone = Configuration.of(List.of(1));
        assertEquals(1, storageReadsAfterApplying(alone, 1_000));
        assertEquals(0, storageReadsAfterApplying(alone.withLearner(2), 1_000));
    }

    /** Returns how often storage is read to return three applied entries. */
    private static int storageReadsAfterApplying(Configuration members, long cacheBytes) {
        MemoryLog stable = new MemoryLog();
        RaftLog log = new RaftLog(stable, members, 1_000, cacheBytes);
        append(log, 1, 1, 3);
        stable.write(log.takeUnwritten(1));
        log.persisted(1);
        log.commitTo(3);
        assertEquals(3, log.takeCommitted(NO_LIMIT).size());
        int before = stable.reads;
        assertEquals(3, log.read(1, 3, NO_LIMIT).size());
        return stable.reads - before;
    }

    /** Returns a log with three entries, two of which are applied. */
    private static RaftLog applied() {
        RaftLog log = log(MemoryLog.ofTerms(1, 1, 1));
        log.commitTo(2);
        assertEquals(2, log.takeCommitted(NO_LIMIT).size());
        return log;
    }

    @Test
    void snapshotMustMatchTheAppliedEntries() {
        RaftLog log = applied();
        Configuration others = Configuration.of(List.of(1, 2));
        assertBug(() -> log.snapshotTaken(new SnapshotMeta(3, 1, MEMBERS)));
        assertBug(() -> log.snapshotTaken(new SnapshotMeta(2, 2, MEMBERS)));
        assertBug(() -> log.snapshotTaken(new SnapshotMeta(2, 1, others)));
        assertEquals(SnapshotMeta.NONE, log.snapshot());
        log.snapshotTaken(log.appliedSnapshot());
        assertEquals(new SnapshotMeta(2, 1, MEMBERS), log.snapshot());
    }

    @Test
    void onlyEntriesInASnapshotAreCompactedAndOnlyOnce() {
        RaftLog log = applied();
        log.snapshotTaken(log.appliedSnapshot());
        assertBug(() -> log.compactTo(3));
        log.compactTo(2);
        assertBug(() -> log.compactTo(2));
        assertEquals(2, log.compactedIndex());
    }

    @Test
    void snapshotBeforeTheCommitIndexIsNotInstalled() {
        MemoryLog stable = MemoryLog.ofTerms(1, 1);
        RaftLog log = log(stable);
        log.commitTo(2);
        SnapshotMeta meta = new SnapshotMeta(2, 1, MEMBERS);
        stable.restore(meta);
        assertBug(() -> log.restored(meta));
    }

    @Test
    void installedSnapshotReplacesTheStoredLog() {
        RaftLog log = log(MemoryLog.ofTerms(1, 1));
        assertBug(() -> log.restored(new SnapshotMeta(9, 1, MEMBERS)));
    }

    @Test
    void writeReplacedByASnapshotPersistsNothing() {
        MemoryLog stable = new MemoryLog();
        RaftLog log = log(stable);
        append(log, 1, 1, 5);
        assertEquals(5, log.takeUnwritten(1).size());
        SnapshotMeta meta = new SnapshotMeta(3, 2, MEMBERS);
        stable.restore(meta);
        log.restored(meta);
        log.persisted(1);
        assertEquals(3, log.persistedIndex());
        assertEquals(3, log.lastIndex());
        assertEquals(2, log.lastTerm());
    }
}
