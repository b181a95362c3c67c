package io.neurocache.neurod;

import io.neurocache.base.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Notices when files have changed and are no longer being written. It compares their content, since
 * the kubelet swaps a symbolic link above them, which neither a file's events nor its time reveal.
 * Confined to one thread.
 */
final class FileWatch {
    private static final int MAX_BYTES = 16 << 20;

    // What a file has in place of a checksum.
    private static final long EMPTY = -1;
    private static final long UNREADABLE = -2;
    private static final long UNKNOWN = -3;

    /** The checksums of the files before they were last used. */
    private final Map<Path, Long> used = new HashMap<>();

    private Map<Path, Long> polled = Map.of();

    enum State {
        UNCHANGED,
        /** A file has changed since the last poll, or was truncated and has no content yet. */
        CHANGING,
        CHANGED
    }

    /** Starts to watch files that were read a moment ago, and may have changed since then. */
    FileWatch(Collection<Path> files, Instant readAt) {
        watch(files);
        used.replaceAll((file, sum) ->
                file.toFile().lastModified() > readAt.toEpochMilli() ? UNKNOWN : sum);
    }

    /** Watches these files from now on. Call it before reading those that are new. */
    void watch(Collection<Path> files) {
        used.keySet().retainAll(files);
        files.forEach(file -> used.computeIfAbsent(file, FileWatch::checksum));
    }

    /** Accepts the present content. Call it before reading the files, so that no change is lost. */
    void accept() {
        used.replaceAll((file, _) -> checksum(file));
    }

    /** Reads the files. The time between two calls is how long a change must have been over. */
    State poll() {
        Map<Path, Long> before = polled;
        polled = new HashMap<>(used);
        polled.replaceAll((file, _) -> checksum(file));
        if (polled.equals(used)) {
            return State.UNCHANGED;
        }
        return polled.equals(before) && !polled.containsValue(EMPTY)
                ? State.CHANGED
                : State.CHANGING;
    }

    private static long checksum(Path file) {
        if (!Files.isRegularFile(file)) {
            return UNREADABLE; // A pipe would block.
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES);
            return content.length == 0
                    ? EMPTY
                    : Integer.toUnsignedLong(Crc32c.of(ByteBuffer.wrap(content)));
        } catch (IOException _) {
            return UNREADABLE; // The reload reports why.
        }
    }
}
