package io.neurocache.raft.store;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Storage cannot perform an operation. The message is one sentence with the file and offset, if
 * any; {@link #kind} lets callers decide how to react.
 */
public final class StorageException extends IOException {
    public enum Kind {
        /**
         * Acknowledged data is damaged. It is never repaired by guessing: remove the directory and
         * add the node again as a new member, so that it receives its data from the others.
         */
        CORRUPT,
        MISSING_FILE,
        /** A file belongs to another node or another program. */
        FOREIGN_FILE,
        /** The format of a file is unknown to this version. */
        OTHER_VERSION,
        IN_USE,
        /** The disk is full. Operations succeed again once there is space. */
        DISK_FULL,
        /** A limit on the number of bytes is exceeded. */
        TOO_LARGE,
        /** The disk did not respond within a time limit. */
        STALLED,
        /** Storage was closed in the meantime. */
        CLOSED
    }

    private final Kind kind;

    StorageException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    static StorageException corrupt(Path file, long offset, String what) {
        return new StorageException(
                Kind.CORRUPT, file + " is corrupt at byte " + offset + ": " + what);
    }

    static StorageException missing(String message) {
        return new StorageException(Kind.MISSING_FILE, message);
    }

    /** Returns the error for a file that another build has written. */
    public static StorageException otherVersion(Path file, String what, int found, int supported) {
        return new StorageException(
                Kind.OTHER_VERSION,
                "%s has %s format %s, but only format %s is supported"
                        .formatted(file, what, found, supported));
    }

    /** Returns what a {@link Disk} throws if it is full. */
    public static StorageException diskFull(Path file, long wantedBytes) {
        return new StorageException(
                Kind.DISK_FULL,
                "no space left on the disk for " + wantedBytes + " more bytes of " + file);
    }

    public Kind kind() {
        return kind;
    }
}
