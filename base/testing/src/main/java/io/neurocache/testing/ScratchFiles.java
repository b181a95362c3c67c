package io.neurocache.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the input files of fuzz tests, which replace them thousands of times a second. */
public final class ScratchFiles {
    private ScratchFiles() {}

    /**
     * Replaces a file and returns its path. The old file is deleted first, because ext4 sends a
     * file to the disk at once if it was truncated and written again.
     */
    public static Path replace(Path file, byte[] content) throws IOException {
        Files.deleteIfExists(file);
        return Files.write(file, content);
    }
}
