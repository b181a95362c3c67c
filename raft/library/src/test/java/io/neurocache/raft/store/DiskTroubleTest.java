package io.neurocache.raft.store;

import static io.neurocache.raft.store.TestStorage.SEGMENT_BYTES;
import static io.neurocache.raft.store.TestStorage.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.raft.Configuration;
import io.neurocache.raft.Effect;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a disk that is full, fails or stalls. */
class DiskTroubleTest {
    @TempDir private Path directory;

    private final MemoryDisk disk = new MemoryDisk();

    /** Opens storage and waits for its first spare segment. */
    private TestStorage openSettled() throws IOException {
        TestStorage storage = TestStorage.open(disk, directory);
        storage.append(entries(1, 1, 1, 10));
        while (disk.names(directory).stream().noneMatch(this::isWholeSpare)) {
            Thread.onSpinWait();
        }
        return storage;
    }

    private boolean isWholeSpare(String name) {
        return name.startsWith("spare-") && disk.bytes(name).length == SEGMENT_BYTES;
    }

    @Test
    void fullDiskRejectsWritesAndRecoversWithoutLoss() throws IOException {
        try (TestStorage storage = openSettled()) {
            disk.setCapacity(disk.usedBytes());
            // The current segment and the spare are the reserve. There is no space for a third one.
            storage.append(entries(1, 2, 60, 200));
            storage.append(entries(1, 61, 70, 200));
            storage.listener()
                    .await(() -> storage.storage().status() instanceof StorageStatus.DiskFull);
            storage.keep(new HardState(2, 3));
            long ticket = storage.submit(entries(2, 71, 300, 200));
            storage.listener()
                    .await(() ->
                            storage.storage().oldestWaitNanos() > 50_000_000
                                    || storage.log().lastIndex() > 70);
            assertThrows(IllegalArgumentException.class, () -> storage.storage().settle(ticket));
            disk.setCapacity(Long.MAX_VALUE);
            storage.await(ticket);
            storage.listener()
                    .await(() -> storage.listener().statuses().contains(new StorageStatus.Ready()));
            assertInstanceOf(StorageStatus.Ready.class, storage.storage().status());
            assertEquals(300, storage.entries().size());
            assertEquals(2, storage.listener().statuses().size());
        }
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            assertEquals(300, storage.entries().size());
            assertEquals(entries(2, 71, 300, 200), storage.entries(71));
            assertEquals(new HardState(2, 3), storage.storage().hardState());
        }
    }

    @Test
    void compactionFreesSpaceOnAFullDisk() throws IOException {
        try (TestStorage storage = openSettled()) {
            storage.append(entries(1, 2, 60, 200));
            storage.append(entries(1, 61, 62, 200));
            RaftStorageTest.writeSnapshot(
                    storage, new SnapshotMeta(60, 1, Configuration.of(List.of(1))));
            disk.setCapacity(disk.usedBytes());
            long ticket = storage.submit(entries(1, 63, 230, 200));
            storage.listener()
                    .await(() -> storage.storage().status() instanceof StorageStatus.DiskFull);
            storage.storage().compact(60);
            storage.listener()
                    .await(() ->
                            storage.listener().statuses().stream()
                                    .anyMatch(StorageStatus.Ready.class::isInstance));
            disk.setCapacity(Long.MAX_VALUE);
            storage.await(ticket);
            assertEquals(entries(1, 61, 230, 200), storage.entries());
        }
    }

    @Test
    void secondSegmentMayUseTheReserveToFreeTheFirst() throws IOException {
        StorageConfig usual = TestStorage.config();
        var config =
                new StorageConfig(
                        usual.nodeId(),
                        SEGMENT_BYTES,
                        usual.maxBatchBytes(),
                        usual.maxQueuedBytes(),
                        SEGMENT_BYTES,
                        usual.maxSnapshotBytes(),
                        usual.sealAfter(),
                        usual.maxRetryWait());
        disk.setCapacity(3L * SEGMENT_BYTES - 1);
        try (TestStorage storage = TestStorage.open(disk, directory, config)) {
            storage.append(entries(1, 1, 100, 200));
            storage.listener()
                    .await(() -> storage.storage().status() instanceof StorageStatus.DiskFull);
            assertEquals(100, storage.entries().size());
        }
    }

    @Test
    void storageCanBeClosedOnAFullDisk() throws IOException {
        TestStorage storage = openSettled();
        disk.setCapacity(disk.usedBytes());
        storage.submit(entries(1, 2, 500, 200));
        storage.listener()
                .await(() -> storage.storage().status() instanceof StorageStatus.DiskFull);
        storage.close();
        assertInstanceOf(StorageStatus.Closed.class, storage.storage().status());
        disk.setCapacity(Long.MAX_VALUE);
        try (TestStorage again = TestStorage.open(disk, directory)) {
            List<?> found = again.entries();
            assertEquals(found, again.entries().subList(0, found.size()));
            assertTrue(found.size() < 500, "not everything found room");
        }
    }

    @Test
    void failedWriteIsReportedOnceAndIsFinal() throws IOException {
        TestStorage storage = openSettled();
        disk.breakDown();
        long ticket = storage.submit(entries(1, 2, 3, 10));
        storage.listener().await(() -> storage.storage().status() instanceof StorageStatus.Failed);
        storage.submit(entries(1, 4, 4, 10));
        assertThrows(IllegalArgumentException.class, () -> storage.storage().settle(ticket));
        assertEquals(1, storage.log().lastIndex());
        storage.close();
        assertEquals(1, storage.listener().statuses().size());
    }

    @Test
    void stalledDiskShowsInTheAgeOfTheOldestWrite() throws IOException {
        try (TestStorage storage = openSettled()) {
            assertEquals(0, storage.storage().oldestWaitNanos());
            disk.setSilent(true);
            long ticket = storage.submit(entries(1, 2, 3, 10));
            long before = storage.storage().oldestWaitNanos();
            storage.submit(entries(1, 4, 5, 10));
            assertThat(before).isPositive();
            assertTrue(storage.storage().oldestWaitNanos() > before, "the oldest counts");
            assertEquals(entries(1, 1, 1, 10), storage.entries(), "reading still works");
            disk.setSilent(false);
            storage.await(ticket);
            storage.await(ticket + 1);
            assertEquals(0, storage.storage().oldestWaitNanos());
        }
    }

    @Test
    void ignoringAFullQueueIsAnError() throws IOException {
        try (TestStorage storage = openSettled()) {
            disk.setSilent(true);
            int index = 2;
            while (storage.storage().hasRoom()) {
                storage.submit(entries(1, index, index, 8000));
                index++;
            }
            long next = index;
            assertThrows(
                    IllegalStateException.class,
                    () -> {
                        for (long i = next; i < next + 1000; i++) {
                            storage.submit(entries(1, i, i, 8000));
                        }
                    });
            disk.setSilent(false);
        }
    }

    @Test
    void aFullDiskLeavesThePreviousSnapshot() throws IOException {
        SnapshotMeta first = new SnapshotMeta(1, 1, Configuration.of(List.of(1)));
        SnapshotMeta second = new SnapshotMeta(2, 1, Configuration.of(List.of(1)));
        try (TestStorage storage = openSettled()) {
            RaftStorageTest.writeSnapshot(storage, first);
            disk.setCapacity(disk.usedBytes());
            StorageException e =
                    assertThrows(
                            StorageException.class,
                            () -> RaftStorageTest.writeSnapshot(storage, second));
            assertEquals(StorageException.Kind.DISK_FULL, e.kind());
            assertEquals(first, storage.storage().snapshots().current());
            Effect.ReadSnapshot read = new Effect.ReadSnapshot(2, 1, 0, 10);
            assertInstanceOf(
                    io.neurocache.raft.Event.SnapshotRead.class,
                    storage.storage().snapshots().read(read));
            disk.setCapacity(Long.MAX_VALUE);
            RaftStorageTest.writeSnapshot(storage, second);
            assertEquals(second, storage.storage().snapshots().current());
        }
    }
}
