package io.neurocache.raft.store;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a running state machine finds that one of its files is corrupt. The server stops so
 * that the corrupt data cannot reach a client or a snapshot. At the next start, the server rebuilds
 * the state from the snapshot and the log.
 */
public final class CorruptStateException extends RuntimeException {
    /**
     * Creates an exception for a corrupt file.
     *
     * @param cause the error that revealed the corruption, or null for a checksum mismatch
     */
    public CorruptStateException(Path file, @Nullable Throwable cause) {
        super(file + " is corrupt; restart the node to repair it", cause);
    }
}
