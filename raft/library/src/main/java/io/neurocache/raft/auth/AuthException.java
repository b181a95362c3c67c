package io.neurocache.raft.auth;

import java.io.IOException;

/** Authentication failed while connecting. No request was sent. */
public final class AuthException extends IOException {
    public AuthException(String message) {
        super(message);
    }

    public AuthException(String message, Throwable cause) {
        super(message, cause);
    }
}
