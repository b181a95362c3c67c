package io.neurocache.raft.wire;

/** An argument that is reported as {@link ErrorCode#INVALID_KEY} if it came from a client. */
public final class InvalidKeyException extends IllegalArgumentException {
    public InvalidKeyException(String message) {
        super(message);
    }
}
