package io.neurocache.raft.store;

import java.io.IOException;

/** A damaged snapshot; the message says what is wrong. Safe from any thread. */
public final class SnapshotException extends IOException {
    private static final long serialVersionUID = 1;

    /** Creates an exception; the message says what is damaged. */
    public SnapshotException(String message, Throwable cause) {
        super(message, cause);
    }
}
