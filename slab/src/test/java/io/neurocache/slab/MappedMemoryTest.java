package io.neurocache.slab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MappedMemoryTest {
    private static final long BYTES = (5L << 30) + 4096;

    @TempDir private Path directory;

    /** The file is sparse, so it uses disk space only where the test writes. */
    @Test
    void everyOffsetAboveTwoGibibytesIsAccessible() throws IOException {
        try (FileChannel channel =
                        FileChannel.open(
                                directory.resolve("sparse"),
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE);
                Arena arena = Arena.ofShared()) {
            MappedMemory mappedMemory =
                    new MappedMemory(channel.map(MapMode.READ_WRITE, 0, BYTES, arena));
            for (long gib = 0; gib <= 5; gib++) {
                for (long offset : new long[] {(gib << 30) - 8, gib << 30, (gib << 30) + 8}) {
                    if (offset >= 0) {
                        mappedMemory.putLong(offset, offset);
                        assertEquals(offset, mappedMemory.getLongVolatile(offset));
                        assertEquals(offset, mappedMemory.getLong(offset));
                        assertEquals(true, mappedMemory.casLong(offset, offset, offset + 1));
                        long big = Long.reverseBytes(offset + 1);
                        assertEquals(big, mappedMemory.buffer(offset, 8).getLong());
                    }
                }
            }
            long across = (2L << 30) - 1000;
            assertEquals(
                    MappedMemory.MAX_BUFFER_BYTES,
                    mappedMemory.buffer(across, MappedMemory.MAX_BUFFER_BYTES).capacity());
            assertThrows(
                    IllegalArgumentException.class,
                    () -> mappedMemory.buffer(0, MappedMemory.MAX_BUFFER_BYTES + 1));
            assertThrows(IndexOutOfBoundsException.class, () -> mappedMemory.getLong(BYTES));
        }
    }
}
