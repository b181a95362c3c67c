package io.neurocache.cluster.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a saved lease is resumed only if the node cannot have missed any change. */
class LeaseFileTest {
    private static final LeaseStore.Saved SAVED = new LeaseStore.Saved(-5, 6, 7, 8);

    @TempDir Path folder = Path.of("");

    private Instant wall = Instant.EPOCH;
    private long nanos;

    private LeaseFile file() {
        return new LeaseFile(
                folder.resolve("lease"), folder.resolve("boot"), () -> wall, () -> nanos);
    }

    private Instant changed() throws IOException {
        return ((FileTime) Files.getAttribute(folder.resolve("lease"), "unix:ctime")).toInstant();
    }

    /**
     * Saves repeatedly until the clock matches the file's timestamp. They can differ if this thread
     * is paused.
     */
    @BeforeEach
    void save() throws IOException {
        Files.writeString(folder.resolve("boot"), "first");
        LeaseFile file = file();
        assertNull(file.load());
        do {
            wall = Instant.now();
            file.save(SAVED);
        } while (changed().isAfter(wall.plusMillis(500)));
    }

    @Test
    void leaseSurvivesARestart() {
        wall = wall.plusSeconds(600);
        nanos += 600_000_000_000L;
        assertEquals(SAVED, file().load());
    }

    @Test
    void ignoresTheLeaseAfterAReboot() throws IOException {
        Files.writeString(folder.resolve("boot"), "second");
        assertNull(file().load());
    }

    @Test
    void ignoresTheLeaseIfClocksDisagree() {
        wall = wall.plusSeconds(600);
        assertNull(file().load());
        wall = wall.minusSeconds(1200);
        assertNull(file().load());
    }

    @Test
    void ignoresALeaseFromABackup() {
        LeaseFile file = file();
        assertEquals(SAVED, file.load());
        // Simulate a fresh copy of a file that was written a minute ago.
        wall = wall.minusSeconds(60);
        file.save(SAVED);
        assertNull(file().load());
    }

    @Test
    void ignoresACorruptLease() throws IOException {
        byte[] content = Files.readAllBytes(folder.resolve("lease"));
        content[3]++;
        Files.write(folder.resolve("lease"), content);
        assertNull(file().load());
        Files.write(folder.resolve("lease"), new byte[3]);
        assertNull(file().load());
    }
}
