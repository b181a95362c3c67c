package io.neurocache.slab;

import static io.neurocache.slab.TestSlab.body;
import static io.neurocache.slab.TestSlab.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a file keeps its objects if the process crashes while the file is being resized. */
@Tag("long")
class ResizeCrashTest {
    private static final long MIB = 1 << 20;

    @TempDir Path directory;

    private final List<Path> crashes = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"8, 9, 9", "8, 9, 8", "9, 8, 8", "9, 8, 9"})
    void objectsSurviveACrashAtAnyWrite(int oldMib, int newMib, int restartMib) throws IOException {
        try (Slab slab = Slab.open(SlabConfig.of(file(), oldMib * MIB), Reclaimer.NEVER)) {
            assertThat(TestSlab.put(slab, "k", body(1, 100))).isTrue();
        }

        Slab.open(SlabConfig.of(file(), newMib * MIB), Reclaimer.NEVER, CopyingMemory::new).close();

        assertThat(crashes).isNotEmpty();
        for (Path crash : crashes) {
            try (Slab slab = Slab.open(SlabConfig.of(crash, restartMib * MIB), Reclaimer.NEVER)) {
                assertThat(slab.recovery().detail()).isEmpty();
                assertThat(TestSlab.get(slab, bytes("k")).orElseThrow()).isEqualTo(body(1, 100));
                assertThat(crash).hasSize(restartMib * MIB);
                Audit.check(slab);
            }
        }
    }

    private Path file() {
        return directory.resolve("slab");
    }

    /** Copies the file before and after each write, to capture what a crash would leave behind. */
    private final class CopyingMemory extends MappedMemory {
        CopyingMemory(MemorySegment segment) {
            super(segment);
        }

        @Override
        void putLong(long offset, long value) {
            copyFile();
            super.putLong(offset, value);
            copyFile();
        }

        @Override
        void copyIn(ByteBuffer source, long offset, int length) {
            copyFile();
            super.copyIn(source, offset, length);
            copyFile();
        }

        private void copyFile() {
            try {
                if (segment().isMapped()
                        && (crashes.isEmpty() || Files.mismatch(file(), crashes.getLast()) >= 0)) {
                    crashes.add(Files.copy(file(), directory.resolve("crash" + crashes.size())));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
