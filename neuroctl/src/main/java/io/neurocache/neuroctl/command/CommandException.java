package io.neurocache.neuroctl.command;

import java.io.IOException;

/** A failed command, with a message and a hint for the user. */
public final class CommandException extends IOException {
    /** Says how to get a credential. Root does not find the node that another user has started. */
    public static final String CREDENTIAL_HINT =
            "run neuroctl as the user who started neurod (with sudo for a service), set"
                    + " NEURO_DATA_DIR to the node's data directory, or use neuroctl login";

    private final ExitCode exitCode;
    private final String hint;

    public CommandException(ExitCode exitCode, String message, String hint) {
        super(message);
        this.exitCode = exitCode;
        this.hint = hint;
    }

    public static CommandException failed(String message, String hint) {
        return new CommandException(ExitCode.FAILED, message, hint);
    }

    public static CommandException tryLater(String message, String hint) {
        return new CommandException(ExitCode.TRY_LATER, message, hint);
    }

    /** Creates an error for wrong usage, whose hint is the help of the command. */
    public static CommandException usage(String message) {
        return usage(message, "");
    }

    public static CommandException usage(String message, String hint) {
        return new CommandException(ExitCode.USAGE, message, hint);
    }

    public static CommandException notFound(String message, String hint) {
        return new CommandException(ExitCode.NOT_FOUND, "NotFound: " + message, hint);
    }

    /** Ends a command without a message, because its output already shows what is wrong. */
    public static CommandException silent(ExitCode exitCode) {
        return new CommandException(exitCode, "", "");
    }

    /** Rejects an argument that is not between 1 and a maximum. */
    public static void requireRange(String name, int value, int max) throws CommandException {
        if (value < 1 || value > max) {
            throw usage(
                    "%s must be an integer from 1 to %d, not \"%d\"".formatted(name, max, value));
        }
    }

    /** Sets the cause, which {@code --debug} prints. */
    public CommandException causedBy(Throwable cause) {
        initCause(cause);
        return this;
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    public String hint() {
        return hint;
    }
}
