package io.neurocache.raft.store;

import java.io.IOException;

/** A damaged snapshot; the message says what is wrong. */
public final class SnapshotException extends IOException {
    public SnapshotException(String message, Throwable cause) {
        super(message, cause);
    }
}
