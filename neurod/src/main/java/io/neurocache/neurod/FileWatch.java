package io.neurocache.neurod;

import io.neurocache.base.Crc32c;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Detects when files have changed and are no longer being written. It compares file contents
 * because the kubelet updates a mounted file by swapping a symbolic link to a parent directory.
 * Neither file events nor modification times reveal such a change. To save work, a file is read
 * only occasionally while its inode, size and modification time stay the same. This class is not
 * thread-safe.
 */
final class FileWatch {
    private static final int MAX_BYTES = 16 << 20;

    /**
     * The number of polls after which a file is read again even though its attributes are
     * unchanged, because a program can overwrite a file and then restore its modification time.
     */
    private static final int POLLS_PER_READ = 15;

    /**
     * The most polls for which a change is held back because a file is empty or keeps changing.
     * That file may belong to another site.
     */
    private static final int MAX_CHANGING_POLLS = 15;

    // Sentinel values for files that have no checksum.
    private static final long EMPTY = -1;
    private static final long UNREADABLE = -2;
    private static final long UNKNOWN = -3;
    private static final long FOLDER = -4;

    /** The checksum of each file, taken just before the file was last loaded. */
    private final Map<Path, Long> used = new HashMap<>();

    private Map<Path, Long> polled = Map.of();
    private int changingPolls;

    /** The most recent reading of each file. */
    private final Map<Path, Reading> readings = new HashMap<>();

    /**
     * A file's checksum, and the number of consecutive polls that have seen the same attributes.
     */
    private record Reading(List<?> attributes, long polls, long checksum) {}

    /** The result of polling the watched files. */
    enum State {
        UNCHANGED,
        /**
         * A write to a file may still be in progress, because the file has changed since the last
         * poll or has become empty.
         */
        CHANGING,
        CHANGED
    }

    /**
     * Starts watching files that were read at {@code readAt}. A file that was modified after that
     * time counts as changed.
     */
    FileWatch(Collection<Path> files, Instant readAt) {
        watch(files);
        used.replaceAll((file, sum) ->
                sum != FOLDER && file.toFile().lastModified() > readAt.toEpochMilli()
                        ? UNKNOWN
                        : sum);
    }

    /** Replaces the set of watched files. Call this method before reading any newly added file. */
    void watch(Collection<Path> files) {
        used.keySet().retainAll(files);
        readings.keySet().retainAll(files);
        files.forEach(file -> used.computeIfAbsent(file, FileWatch::checksum));
    }

    /**
     * Takes the current contents as the new baseline. Call this method before reading the files, so
     * that no change is missed.
     */
    void accept() {
        readings.clear();
        changingPolls = 0;
        used.replaceAll((file, _) -> checksum(file));
    }

    /**
     * Checks the files for changes. A change is reported as {@code CHANGED} once two consecutive
     * polls have seen the same contents. A folder changes only by vanishing or appearing.
     */
    State poll() {
        Map<Path, Long> before = polled;
        polled = new HashMap<>(used);
        polled.replaceAll((file, _) -> currentChecksum(file));
        if (polled.equals(used)) {
            changingPolls = 0;
            return State.UNCHANGED;
        }
        boolean isStable =
                polled.equals(before) && used.keySet().stream().noneMatch(this::hasBecomeEmpty);
        return isStable || ++changingPolls > MAX_CHANGING_POLLS ? State.CHANGED : State.CHANGING;
    }

    private boolean hasBecomeEmpty(Path file) {
        return polled.getOrDefault(file, UNKNOWN) == EMPTY
                && used.getOrDefault(file, UNKNOWN) != EMPTY;
    }

    private long currentChecksum(Path file) {
        List<?> attributes = attributes(file);
        Reading last = readings.get(file);
        long polls = last != null && last.attributes.equals(attributes) ? last.polls + 1 : 1;
        // Read a modified file on two consecutive polls, because timestamps are too coarse to
        // reveal a write that closely follows the first read.
        boolean isDue = polls <= 2 || polls % POLLS_PER_READ == 0;
        long sum = isDue || last == null || !isSettled(file, last) ? checksum(file) : last.checksum;
        readings.put(file, new Reading(attributes, polls, sum));
        return sum;
    }

    private boolean isSettled(Path file, Reading reading) {
        return reading.checksum != UNREADABLE
                && reading.checksum == used.getOrDefault(file, UNKNOWN);
    }

    private static List<?> attributes(Path file) {
        try {
            BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
            return List.of(
                    Objects.requireNonNullElse(found.fileKey(), file),
                    found.size(),
                    found.lastModifiedTime());
        } catch (IOException _) {
            return List.of();
        }
    }

    private static long checksum(Path file) {
        if (Files.isDirectory(file) && Files.isReadable(file)) {
            return FOLDER;
        }
        if (!Files.isRegularFile(file)) {
            return UNREADABLE; // Reading from a pipe would block.
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES);
            return content.length == 0
                    ? EMPTY
                    : Integer.toUnsignedLong(Crc32c.of(ByteBuffer.wrap(content)));
        } catch (IOException _) {
            return UNREADABLE; // The reload will report the error.
        }
    }
}
