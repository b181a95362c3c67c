package io.neurocache.neuroctl.command;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import picocli.CommandLine.Command;

/**
 * A command. Its fields are its arguments and options, and its {@link Command} annotation has the
 * rest of its help:
 *
 * <ul>
 *   <li>{@code name}: all words that select it, such as "cache get"
 *   <li>{@code aliases}: what etcdctl and redis-cli call it
 *   <li>{@code header}: one sentence that says what it does
 *   <li>{@code customSynopsis}: its arguments, if some exclude others
 *   <li>{@code description}: lines that follow the options
 *   <li>{@code footer}: examples
 * </ul>
 */
public interface Action {
    /**
     * Runs the command.
     *
     * @throws CommandException for any exit code but 0
     */
    void run(Io io) throws IOException;

    /** A command that sends HTTP requests to one edge, and so has the option {@code --edge}. */
    interface OnEdge extends Action {}

    /** Replaces the default of {@code --timeout}. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Timeout {
        /** Returns a time such as "30s". */
        String value();
    }

    /** Marks a command that contacts no server, and runs even if the settings are invalid. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Offline {}
}
