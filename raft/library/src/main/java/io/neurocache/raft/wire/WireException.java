package io.neurocache.raft.wire;

import java.io.IOException;

/**
 * An invalid frame. If possible, the reply is an error that has its code and message.
 *
 * <p>It has no stack trace, because there may be thousands of invalid frames and the message says
 * what is wrong.
 */
public final class WireException extends IOException {
    /** The id of a request whose id could not be read. */
    public static final long NO_ID = -1;

    private final ErrorCode code;
    private final long id;
    private final boolean framingLost;

    private WireException(ErrorCode code, String message, long id, boolean framingLost) {
        super(message);
        this.code = code;
        this.id = id;
        this.framingLost = framingLost;
    }

    /** Creates an exception for an invalid payload; the next frame can still be read. */
    public static WireException rejected(ErrorCode code, String message, long id) {
        return new WireException(code, message, id, false);
    }

    /** Creates an exception for a frame whose end is unknown; the connection must be closed. */
    public static WireException framingLost(ErrorCode code, String message) {
        return new WireException(code, message, NO_ID, true);
    }

    public ErrorCode code() {
        return code;
    }

    /** Returns the request's id, or {@link #NO_ID}. */
    public long id() {
        return id;
    }

    public boolean isFramingLost() {
        return framingLost;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
