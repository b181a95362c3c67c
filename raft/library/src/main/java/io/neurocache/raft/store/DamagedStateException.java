package io.neurocache.raft.store;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The disk has damaged a file of a running state machine. The server stops, so that the damage
 * reaches no client and no snapshot. Its next start rebuilds the state from snapshot and log.
 */
public final class DamagedStateException extends RuntimeException {
    /** The cause is the error that the damage led to; null for a wrong checksum. */
    public DamagedStateException(Path file, @Nullable Throwable cause) {
        super("the disk has damaged " + file + "; restart the server to repair it", cause);
    }
}
