package io.neurocache.raft.store;

import static io.neurocache.raft.store.TestStorage.entries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests corruption of a log's last entry, which cannot be detected from later records. */
class LastEntryCorruptionTest {
    @TempDir private Path directory;

    @Test
    void misdirectedRecordOfAReplacedEntryIsNotRead() throws IOException {
        MemoryDisk fresh = new MemoryDisk();
        String name = "log-0000000001.seg";
        int size = LogRecord.sizeBytes(40);
        try (TestStorage storage = TestStorage.open(fresh, directory)) {
            storage.append(entries(1, 1, 1, 40));
            byte[] replaced = fresh.bytes(name);
            storage.append(entries(2, 1, 1, 40));
            byte[] bytes = fresh.bytes(name);
            for (int at = SegmentHeader.BYTES; at < SegmentHeader.BYTES + size; at++) {
                fresh.flip(name, at + size, bytes[at + size] ^ replaced[at]);
            }
            assertEquals(List.of(), storage.log().read(1, 1, Long.MAX_VALUE));
        }
    }

    @Test
    void detectsALostLastEntryWithoutRoomForASeal() throws IOException {
        MemoryDisk full = new MemoryDisk();
        try (TestStorage storage = TestStorage.open(full, directory)) {
            storage.append(
                    entries(1, 1, 1, SegmentAppender.maxPayloadBytes(TestStorage.SEGMENT_BYTES)));
        }
        full.flip("log-0000000001.seg", SegmentHeader.BYTES + 100, 1);
        StorageException e =
                assertThrows(
                        StorageException.class, () -> TestStorage.open(full, directory).close());
        assertEquals(StorageException.Kind.CORRUPT, e.kind());
    }
}
