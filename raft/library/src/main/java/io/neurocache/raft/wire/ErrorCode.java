package io.neurocache.raft.wire;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The error codes of replies. */
public enum ErrorCode {
    /** The key or member does not exist. */
    NOT_FOUND("NotFound"),
    /** The key is empty, too long or not valid Unicode, or contains control characters. */
    INVALID_KEY("InvalidKey"),
    /** Invalid JSON, an unknown operation, or a missing, duplicate or invalid field. */
    INVALID_REQUEST("InvalidRequest"),
    /** The frame, the command or the value exceeds its limit. */
    TOO_LARGE("TooLarge"),
    /** Another server is the leader; the error contains its address. */
    NOT_LEADER("NotLeader"),
    /** No leader is known; retry after an election timeout. */
    NO_LEADER("NoLeader"),
    /** The value is not the expected one; the error contains the current value. */
    CAS_FAILED("CasFailed"),
    /** The request timed out. A write may have been applied, or may still be. */
    TIMEOUT("Timeout"),
    /** The server is overloaded; retry later. */
    OVERLOADED("Overloaded"),
    /** The connection is not authorized for this operation. */
    UNAUTHORIZED("Unauthorized"),
    /** Internal error. A write may have been applied. */
    INTERNAL("Internal");

    private final String text;

    ErrorCode(String text) {
        this.text = text;
    }

    /** Returns the code with this text, or null. */
    public static @Nullable ErrorCode of(String text) {
        return Stream.of(values()).filter(code -> code.text.equals(text)).findFirst().orElse(null);
    }

    /** Returns the code as it appears in replies. */
    public String text() {
        return text;
    }

    /**
     * Returns whether a write with this error may have been applied, or may still be. In this case,
     * retry it only if it has a client and a sequence number.
     */
    public boolean mayHaveHappened() {
        return this == TIMEOUT || this == INTERNAL;
    }
}
