package io.neurocache.neurod.config;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if the daemon cannot start or has to stop. Has a message and a hint, the next step for the
 * operator.
 */
public final class StartException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String hint;

    public StartException(String message, String hint) {
        this(message, hint, null);
    }

    public StartException(String message, String hint, @Nullable Throwable cause) {
        super(message, cause);
        this.hint = hint;
    }

    /** Returns what the operator can do next. */
    public String hint() {
        return hint;
    }
}
