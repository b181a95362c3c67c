package io.neurocache.raft.store;

import static io.neurocache.raft.store.TestStorage.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.Crc32c;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.Entry;
import io.neurocache.raft.HardState;
import io.neurocache.raft.SnapshotMeta;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CorruptionTest {
    private static final HardState HARD_STATE = new HardState(3, 2);
    private static final SnapshotMeta SNAPSHOT =
            new SnapshotMeta(5, 1, Configuration.of(List.of(1, 2, 3)));

    @TempDir private Path directory;

    private final MemoryDisk disk = new MemoryDisk();
    private List<Entry> expected = List.of();

    @BeforeEach
    void fill() throws IOException {
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            storage.keep(HARD_STATE);
            storage.append(entries(1, 1, 20, 300));
            storage.append(entries(2, 18, 70, 200));
            storage.append(entries(2, 71, 71, 40));
            RaftStorageTest.writeSnapshot(storage, SNAPSHOT);
            expected = storage.entries(6);
        }
        assertEquals(2, new Segments(disk, directory, TestStorage.config()).generations().size());
    }

    @Test
    @Tag("long")
    void everyCorruptByteOfTheLogIsDetectedOrHarmless() throws IOException {
        int refused = 0;
        for (int generation = 1; generation <= 2; generation++) {
            String name =
                    new Segments(disk, directory, TestStorage.config())
                            .path(generation)
                            .getFileName()
                            .toString();
            int used = usedBytes(name) + 40;
            int position = 0;
            while (position < used) {
                refused += flipAndOpen(name, position, 1 << position % 8) ? 1 : 0;
                position += step(generation, position);
            }
        }
        assertTrue(refused > TestSize.of(200, 1_000), "refused " + refused);
    }

    /**
     * Visits every byte of the header and a sample of the rest. The long version of the test also
     * visits every byte of the newest segment.
     */
    private static int step(int generation, int position) {
        if (position < 60) {
            return 1;
        }
        if (position < SegmentHeader.BYTES) {
            return Math.min(67, SegmentHeader.BYTES - position);
        }
        // The step is odd, so that it eventually hits every byte position within a word.
        return generation == 1 ? TestSize.of(55, 11) : TestSize.of(5, 1);
    }

    @Test
    void everyCorruptByteOfTheHardStateIsRepairedFromItsCopy() throws IOException {
        for (int number = 0; number < HardStateFiles.COUNT; number++) {
            for (int position = 0; position < 148; position++) {
                boolean refused = flipAndOpen("state-" + number, position, 0x10);
                assertTrue(!refused, "byte " + position + " of state-" + number);
            }
        }
    }

    @Test
    void lostHardStateFileIsRestoredFromItsCopy() throws IOException {
        disk.remove("state-1");
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            assertEquals(HARD_STATE, storage.storage().hardState());
        }
        disk.remove("state-0");
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            assertEquals(HARD_STATE, storage.storage().hardState());
        }
    }

    @Test
    void unreadableHardStateIsRejected() {
        disk.flip("state-0", 33, 1);
        disk.flip("state-1", 33, 1);
        refused(StorageException.Kind.CORRUPT, "state-0");
    }

    @Test
    void snapshotHeaderIsVerified() {
        int last = disk.bytes("raft-1.snap").length;
        for (int position = 0; position < 60 && position < last; position++) {
            // Bytes 4 to 9 are gzip's time, flags and operating system, which are ignored.
            if (position < 4 || position > 9) {
                MemoryDisk damaged = disk.copy();
                damaged.flip("raft-1.snap", position, 0x21);
                assertThrows(
                        IOException.class,
                        () -> {
                            try (TestStorage storage = TestStorage.open(damaged, directory)) {
                                storage.storage().snapshots().open().readAllBytes();
                            }
                        },
                        "byte " + position);
            }
        }
    }

    @Test
    void corruptionNamesFileAndOffset() {
        disk.flip("log-0000000001.seg", SegmentHeader.BYTES + 340, 1);
        StorageException e = refused(StorageException.Kind.CORRUPT, "log-0000000001.seg");
        assertThat(String.valueOf(e.getMessage()))
                .as(e.getMessage())
                .contains("at byte " + (SegmentHeader.BYTES + 336));
    }

    @Test
    void corruptionOfAnOpenLogIsDetectedByTheReader() throws IOException {
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            disk.flip("log-0000000001.seg", SegmentHeader.BYTES + 6 * 336 + 40, 1);
            assertEquals(1, storage.log().read(6, 20, Long.MAX_VALUE).size());
            assertEquals(List.of(), storage.log().read(7, 20, Long.MAX_VALUE));
        }
    }

    /** Any part of a log may be lost, but the server must still know where the log ended. */
    @Test
    @Tag("long")
    void repairableLogRestartsAfterTheSnapshot() throws IOException {
        int repaired = 0;
        for (int generation = 1; generation <= 2; generation++) {
            String name =
                    new Segments(disk, directory, TestStorage.config())
                            .path(generation)
                            .getFileName()
                            .toString();
            for (int position = 0; position < usedBytes(name); position += 37) {
                MemoryDisk damaged = disk.copy();
                damaged.flip(name, position, 1);
                repaired += isRepairing(damaged, "byte " + position + " of " + name) ? 1 : 0;
            }
        }
        assertTrue(repaired > 300, "repaired " + repaired);
    }

    @Test
    void corruptMagicNumberOrVersionIsRepairable() throws IOException {
        for (String name : List.of("log-0000000002.seg", "raft-1.snap")) {
            for (int position : List.of(0, name.endsWith("seg") ? 8 : 16)) {
                MemoryDisk damaged = disk.copy();
                damaged.flip(name, position, 1);
                assertTrue(isRepairing(damaged, "byte " + position + " of " + name));
            }
        }
    }

    @Test
    void corruptHeaderIsNotMistakenForAnotherVersion() throws IOException {
        byte[] bytes = disk.bytes("log-0000000002.seg");
        Arrays.fill(bytes, 8, 16, (byte) -1);
        disk.put("log-0000000002.seg", bytes);
        assertTrue(isRepairing(disk, "garbage"));
    }

    @Test
    void truncatedSegmentIsRepairableUnlessItIsTheNewest() throws IOException {
        for (int length : List.of(0, 100, 4_100, 5_001)) {
            MemoryDisk older = disk.copy();
            older.put(
                    "log-0000000001.seg", Arrays.copyOf(disk.bytes("log-0000000001.seg"), length));
            assertTrue(isRepairing(older, length + " bytes"));
            MemoryDisk newest = disk.copy();
            newest.put(
                    "log-0000000002.seg", Arrays.copyOf(disk.bytes("log-0000000002.seg"), length));
            assertThrows(StorageException.class, () -> openRepairable(newest));
        }
    }

    @Test
    void headerOfAnEarlierSegmentIsRepairable() throws IOException {
        byte[] bytes = disk.bytes("log-0000000002.seg");
        System.arraycopy(disk.bytes("log-0000000001.seg"), 0, bytes, 0, SegmentHeader.BYTES);
        disk.put("log-0000000002.seg", bytes);
        assertTrue(isRepairing(disk, "a lost header"));
    }

    /** The last page also has the seal, so the log looks as if its last write was torn. */
    @Test
    void theLossOfTheLastPageIsNoticed() throws IOException {
        String name = "log-0000000002.seg";
        byte[] bytes = disk.bytes(name);
        int end = usedBytes(name);
        for (int from = SegmentHeader.BYTES; from < end - 2 * LogRecord.HEAD_BYTES; from += 50) {
            MemoryDisk damaged = disk.copy();
            byte[] rest = bytes.clone();
            Arrays.fill(rest, from, rest.length, (byte) 0);
            damaged.put(name, rest);
            assertTrue(isRepairing(damaged, "lost from byte " + from));
        }
    }

    /** Power can fail after the log was sealed and before the hard state says so. */
    @Test
    void anInterruptedSealIsRepeated() throws IOException {
        String name = "log-0000000002.seg";
        int end = usedBytes(name);
        MemoryDisk before;
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            storage.append(entries(2, 72, 72, 40));
            before = disk.copy();
        }
        for (int number = 0; number < HardStateFiles.COUNT; number++) {
            disk.put("state-" + number, before.bytes("state-" + number));
        }
        TestStorage.open(disk, directory).close();
        byte[] rest = disk.bytes(name);
        Arrays.fill(rest, end, rest.length, (byte) 0);
        disk.put(name, rest);
        assertTrue(isCorrupt(disk));
    }

    @Test
    void replacedLogTailIsNotMistakenForCorruption() throws IOException {
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            // A leader may replace the log's tail in several batches. The first batch can have an
            // older term than the entries that it replaces.
            storage.keep(new HardState(4, 0));
            storage.append(entries(1, 17, 17, 10));
            MemoryDisk crashed = disk.copy();
            assertFalse(isCorrupt(crashed));
        }
    }

    private boolean isCorrupt(MemoryDisk crashed) throws IOException {
        return !openRepairable(crashed).corruption().isEmpty();
    }

    /** Nothing is lost, so even a single server may start. */
    @Test
    void corruptHeaderOfAnEmptyLogIsReplaced() throws IOException {
        MemoryDisk empty = new MemoryDisk();
        TestStorage.open(empty, directory).close();
        empty.flip(
                new Segments(disk, directory, TestStorage.config())
                        .path(1)
                        .getFileName()
                        .toString(),
                30,
                1);
        // Simulate the remains of a torn first batch.
        empty.flip("log-0000000001.seg", SegmentHeader.BYTES + 600, 1);
        try (TestStorage storage = TestStorage.open(empty, directory)) {
            assertEquals(0, storage.log().lastIndex());
            assertEquals(HardState.INITIAL, storage.storage().hardState());
            storage.append(entries(1, 1, 2, 30));
        }
        try (TestStorage storage = TestStorage.open(empty, directory)) {
            assertEquals(2, storage.log().lastIndex());
        }
    }

    @Test
    void corruptOrMissingSnapshotIsRepairable() throws IOException {
        MemoryDisk damaged = disk.copy();
        damaged.flip("raft-1.snap", 30, 1);
        assertTrue(isRepairing(damaged, "damaged"));
        // The log goes back to its first entry, so it does not need the snapshot.
        damaged = disk.copy();
        damaged.remove("raft-1.snap");
        assertFalse(isRepairing(damaged, "missing"));
    }

    private boolean isRepairing(MemoryDisk damaged, String when) throws IOException {
        StorageOpening.Opened opened = openRepairable(damaged);
        HardState hardState = opened.state().content().hardState();
        assertEquals(!opened.corruption().isEmpty(), hardState.isRepairing(), when);
        if (!hardState.isRepairing()) {
            assertEquals(71, opened.view().lastIndex(), when);
            return false;
        }
        assertEquals(HARD_STATE.repairing(71, 2), hardState, when);
        assertEquals(opened.view().snapshot().lastIncludedIndex(), opened.view().lastIndex(), when);
        StorageOpening.Opened again = openRepairable(damaged);
        assertEquals("", again.corruption(), when);
        assertEquals(hardState, again.state().content().hardState(), when);
        return true;
    }

    private StorageOpening.Opened openRepairable(MemoryDisk damaged) throws IOException {
        return new StorageOpening(new Segments(damaged, directory, TestStorage.config()), _ -> true)
                .open();
    }

    @Test
    void missingSegmentIsRejected() {
        byte[] first = disk.bytes("log-0000000001.seg");
        disk.remove("log-0000000001.seg");
        refused(StorageException.Kind.MISSING_FILE, "log-0000000002.seg");
        disk.put("log-0000000001.seg", first);
        disk.remove("log-0000000002.seg");
        refused(StorageException.Kind.MISSING_FILE, "log-0000000002.seg");
    }

    @Test
    void logWithoutItsSnapshotOrHardStateIsRejected() {
        disk.remove("state-0");
        disk.remove("state-1");
        refused(StorageException.Kind.MISSING_FILE, "state-0");
    }

    @Test
    void foreignFilesAreRejected() throws IOException {
        MemoryDisk other = new MemoryDisk();
        try (TestStorage storage = TestStorage.open(other, directory)) {
            storage.append(entries(1, 1, 3, 10));
        }
        disk.put("log-0000000001.seg", other.bytes("log-0000000001.seg"));
        refused(StorageException.Kind.FOREIGN_FILE, "log-0000000001.seg");
        disk.put("log-0000000001.seg", new byte[TestStorage.SEGMENT_BYTES]);
        refused(StorageException.Kind.CORRUPT, "log-0000000001.seg");
        disk.put("log-0000000001.seg", new byte[0]);
        refused(StorageException.Kind.CORRUPT, "log-0000000001.seg");
    }

    @Test
    void twoErrorsInASegmentHeaderAreNotMistakenForAnotherVersion() {
        disk.flip("log-0000000001.seg", 8, 1);
        disk.flip("log-0000000001.seg", 30, 1);
        refused(StorageException.Kind.CORRUPT, "log-0000000001.seg");
    }

    @Test
    void otherFormatsAndFilesOfAnotherNodeAreRejected() {
        ByteBuffer segment =
                ByteBuffer.wrap(disk.bytes("log-0000000002.seg")).order(ByteOrder.LITTLE_ENDIAN);
        segment.putInt(8, SegmentHeader.FORMAT_VERSION + 1);
        segment.putInt(48, Crc32c.of(segment.slice(0, 48)));
        disk.put("log-0000000002.seg", segment.array());
        refused(StorageException.Kind.OTHER_VERSION, "log-0000000002.seg");
        disk.flip("state-0", 8, 2);
        disk.flip("state-1", 8, 2);
        refused(StorageException.Kind.OTHER_VERSION, "state-0");
    }

    @Test
    void outdatedHardStateIsRejected() throws IOException {
        byte[][] old = {disk.bytes("state-0"), disk.bytes("state-1")};
        try (TestStorage storage = TestStorage.open(disk, directory)) {
            storage.append(entries(4, 72, 300, 200));
        }
        disk.put("state-0", old[0]);
        disk.put("state-1", old[1]);
        refused(StorageException.Kind.MISSING_FILE, "state-0");
    }

    private StorageException refused(StorageException.Kind kind, String file) {
        StorageException e =
                assertThrows(
                        StorageException.class, () -> TestStorage.open(disk, directory).close());
        assertEquals(kind, e.kind());
        assertThat(String.valueOf(e.getMessage())).as(e.getMessage()).contains(file);
        return e;
    }

    private int usedBytes(String name) {
        byte[] bytes = disk.bytes(name);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        return Math.min(used, bytes.length - 100);
    }

    /** Returns whether the damaged copy was rejected. If not, its content must be correct. */
    private boolean flipAndOpen(String name, int position, int bits) throws IOException {
        MemoryDisk damaged = disk.copy();
        damaged.flip(name, position, bits);
        StorageOpening.Opened opened;
        try {
            opened =
                    new StorageOpening(
                                    new Segments(damaged, directory, TestStorage.config()),
                                    _ -> false)
                            .open();
        } catch (StorageException e) {
            return true;
        }
        String when = "byte " + position + " of " + name;
        LogView log = opened.view();
        assertEquals(71, log.lastIndex(), when);
        assertTrue(expected.equals(log.read(6, 71, Long.MAX_VALUE)), when);
        assertEquals(HARD_STATE, opened.state().content().hardState(), when);
        return false;
    }
}
