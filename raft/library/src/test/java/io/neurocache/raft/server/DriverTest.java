package io.neurocache.raft.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.ByteString;
import io.neurocache.raft.store.StorageConfig;
import io.neurocache.raft.store.StorageStatus;
import io.neurocache.raft.wire.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a server does while its disks are full, slow or hanging, and how it recovers. */
@Tag("long")
class DriverTest {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int QUEUE_BYTES = 32 << 10;
    private static final String LONG_VALUE = "x".repeat(8 << 10);

    @TempDir Path directory;

    private Shell shell;

    @BeforeEach
    void start() throws IOException {
        shell = new Shell(directory, limits(SEGMENT_BYTES));
        shell.awaitLeader();
    }

    @AfterEach
    void stop() throws IOException {
        shell.close();
    }

    private static StorageConfig limits(int segmentBytes) {
        return new StorageConfig(
                1,
                segmentBytes,
                8 << 10,
                QUEUE_BYTES,
                0,
                1 << 20,
                Duration.ofSeconds(60),
                Duration.ofMillis(5));
    }

    private void putAndCheck(String value) {
        long id = shell.put(value);
        assertTrue(outcomeOf(id).isSuccess());
    }

    /** Skips the outcomes of earlier requests. */
    private Outcome outcomeOf(long id) {
        Outcome outcome = shell.awaitOutcome();
        while (outcome.id() != id) {
            outcome = shell.awaitOutcome();
        }
        return outcome;
    }

    private void assertValue(String value) {
        assertTrue(outcomeOf(shell.read()).isSuccess());
        assertEquals(ByteString.utf8(value), shell.machine.value());
    }

    @Test
    void replaysALongLogWithoutWaitingForTicks() throws IOException {
        shell.close();
        shell = new Shell(directory, limits(2 << 20));
        shell.awaitLeader();
        for (int i = 0; i < 500; i++) {
            shell.put(LONG_VALUE);
            shell.awaitWithoutTime(shell::hasOutcome);
            assertTrue(shell.outcome().isSuccess());
        }
        long written = shell.machine.appliedIndex();
        shell.close();

        shell = new Shell(directory, limits(2 << 20), shell.disk);
        shell.awaitLeader();
        shell.awaitWithoutTime(() -> shell.machine.appliedIndex() >= written);
    }

    // ---- The log's disk.

    @Test
    void rejectsWritesWhileTheDiskIsSlow() {
        shell.disk.setSilent(true);
        int asked = 0;
        while (shell.hasRoom()) {
            shell.put(LONG_VALUE);
            asked++;
        }
        assertFalse(shell.hasOutcome());
        long rejectedId = shell.put("1");
        Outcome outcome = shell.outcome();
        assertEquals(rejectedId, outcome.id());
        outcome.assertFailed(ErrorCode.OVERLOADED, "waiting for the disk");
        shell.disk.setSilent(false);
        for (int i = 0; i < asked; i++) {
            assertTrue(shell.awaitOutcome().isSuccess());
        }
        putAndCheck("1");
    }

    @Test
    void leaderWithAFullDiskRecovers() {
        putAndCheck("1");
        shell.disk.fill();
        writeUntilTheDiskIsFull();
        assertTrue(shell.isLeader());
        shell.disk.empty();
        shell.await(() -> shell.storageStatus() instanceof StorageStatus.Ready);
        putAndCheck("2");
    }

    @Test
    void snapshotMakesRoomOnAFullDisk() {
        for (int written = 0; written <= SEGMENT_BYTES; written += LONG_VALUE.length()) {
            putAndCheck(LONG_VALUE);
        }
        shell.disk.leave(SEGMENT_BYTES / 2);
        writeUntilTheDiskIsFull();
        shell.await(() -> shell.storageStatus() instanceof StorageStatus.Ready);
        putAndCheck("2");
    }

    @Test
    void largeEntriesDoNotMakeTheLogGrowBeyondItsSegments() {
        for (int written = 0; written < 40 * SEGMENT_BYTES; written += LONG_VALUE.length()) {
            putAndCheck(LONG_VALUE);
            long used = shell.disk.usedBytes();
            assertTrue(used < 12 * SEGMENT_BYTES, "the files have " + used + " bytes");
        }
    }

    @Test
    void fullLogRejectsWritesUntilASnapshotCompletes() {
        shell.setWorkerPaused(true);
        Outcome outcome = outcomeOf(shell.put(LONG_VALUE));
        while (outcome.isSuccess()) {
            assertThat(shell.disk.usedBytes()).isLessThan(18 * SEGMENT_BYTES);
            outcome = outcomeOf(shell.put(LONG_VALUE));
        }
        outcome.assertFailed(ErrorCode.OVERLOADED, "the Raft log has reached its size limit");
        shell.setWorkerPaused(false);
        shell.advance(Shell.TICK.multipliedBy(5));
        putAndCheck("2");
    }

    @Test
    void requestedSnapshotIncludesWritesThatARunningSnapshotLacks() {
        List<Outcome> snapshots = new ArrayList<>();
        long first = outcomeOf(shell.put("1")).index();
        shell.setWorkerPaused(true);
        shell.snapshots().take(0, new Outcome.Request(1, Long.MAX_VALUE, snapshots));
        long second = outcomeOf(shell.put("2")).index();
        shell.snapshots().take(0, new Outcome.Request(2, Long.MAX_VALUE, snapshots));

        shell.setWorkerPaused(false);
        shell.await(() -> snapshots.size() == 2);

        assertEquals(List.of(Outcome.succeeded(1, first), Outcome.succeeded(2, second)), snapshots);
    }

    @Test
    void downloadCanStartBeforeADeferredRequestReplacesTheSnapshot() {
        List<Outcome> snapshots = new ArrayList<>();
        long first = outcomeOf(shell.put("1")).index();
        shell.setWorkerPaused(true);
        shell.snapshots().take(0, new Outcome.Request(1, Long.MAX_VALUE, snapshots));
        putAndCheck("2");
        shell.snapshots().take(0, new Outcome.Request(2, Long.MAX_VALUE, snapshots));
        shell.setWorkerPaused(false);
        shell.awaitWithoutTime(() -> !snapshots.isEmpty());

        List<String> results = new ArrayList<>();
        shell.snapshots()
                .read(first, 0, 1, _ -> results.add("read"), e -> results.add(e.message()));
        shell.await(() -> snapshots.size() == 2);
        shell.snapshots()
                .read(first, 1, 1, _ -> results.add("read"), e -> results.add(e.message()));
        shell.runLoop();

        assertEquals(List.of("read", "read"), results);
    }

    @Test
    void snapshotForACorruptLogIsTakenOnceItFits() {
        putAndCheck("1");
        shell.disk.fill();
        shell.snapshots().logCorrupt(1);
        shell.advance(Shell.TICK);
        assertEquals(0, shell.snapshots().index());
        shell.disk.empty();
        shell.await(() -> shell.snapshots().index() > 0);
    }

    /** Writes long values until one is rejected. */
    private void writeUntilTheDiskIsFull() {
        Outcome outcome = outcomeOf(shell.put(LONG_VALUE));
        for (int i = 0; outcome.isSuccess(); i++) {
            assertTrue(i < 1_000, "the disk did not fill up");
            outcome = outcomeOf(shell.put(LONG_VALUE));
        }
        outcome.assertFailed(ErrorCode.OVERLOADED, "disk is full");
    }

    @Test
    void leaderStepsDownWhileTheDiskHangs() {
        shell.disk.setSilent(true);
        long waiting = shell.put("1");
        shell.await(() -> !shell.isLeader());
        outcomeOf(shell.put("2")).assertFailed(ErrorCode.NO_LEADER, "no leader");
        shell.disk.setSilent(false);
        // The entry is in the log, and the next term commits it.
        assertTrue(outcomeOf(waiting).isSuccess());
        shell.awaitLeader();
        putAndCheck("3");
    }

    @Test
    void writeTimesOutAndMayHaveHappened() {
        shell.disk.setSilent(true);
        long waiting = shell.put("1");
        shell.advance(Shell.TIMEOUT.minus(Shell.TICK));
        assertFalse(shell.hasOutcome());
        shell.advance(Shell.TICK.multipliedBy(2));
        Outcome outcome = shell.outcome();
        assertEquals(waiting, outcome.id());
        outcome.assertFailed(ErrorCode.TIMEOUT, "not confirmed");
        shell.disk.setSilent(false);
        shell.awaitLeader();
        assertValue("1");
    }

    // ---- The disk of the state machine.

    @Test
    void entriesAreAppliedOnceTheyFitAgain() {
        putAndCheck("1");
        shell.machine.setFull(true);
        shell.disk.setSilent(true);
        long waiting = shell.put("2");
        shell.put("3");
        shell.disk.setSilent(false);
        shell.await(() -> !shell.isLeader());
        assertTrue(shell.failures.isEmpty());
        outcomeOf(shell.put("4"))
                .assertFailed(
                        ErrorCode.OVERLOADED, "cannot apply log entries because the disk is full");
        assertEquals(ByteString.utf8("1"), shell.machine.value());

        shell.machine.setFull(false);
        assertTrue(outcomeOf(waiting).isSuccess());
        shell.awaitLeader();
        assertValue("3");
        putAndCheck("5");
    }

    @Test
    void rejectsReadsWhileCommittedEntriesAreMissing() {
        putAndCheck("1");
        shell.machine.setFull(true);
        long write = shell.put("2");
        shell.awaitWithoutTime(shell::isBehind);
        outcomeOf(shell.read())
                .assertFailed(
                        ErrorCode.OVERLOADED, "cannot apply log entries because the disk is full");
        shell.machine.setFull(false);
        assertTrue(outcomeOf(write).isSuccess());
        shell.awaitLeader();
        assertValue("2");
    }
}
