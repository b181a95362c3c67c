package io.neurocache.neuroctl.command;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import picocli.CommandLine.Command;

/**
 * A neuroctl command. An implementation declares its arguments and options as picocli fields, and
 * provides the rest of its help text in these elements of its {@link Command} annotation:
 *
 * <ul>
 *   <li>{@code name} is the full command name, such as "cache get".
 *   <li>{@code aliases} lists alternative names, such as the names used by etcdctl and redis-cli.
 *   <li>{@code header} summarizes what the command does.
 *   <li>{@code customSynopsis} replaces the generated usage line, for example if some arguments are
 *       mutually exclusive.
 *   <li>{@code description} is printed after the options.
 *   <li>{@code footer} lists examples.
 * </ul>
 */
public interface Action {
    /**
     * Runs the command. Returning normally results in exit code 0.
     *
     * @throws CommandException to exit with a specific message and a nonzero exit code
     * @throws IOException if a request or a local I/O operation fails
     */
    void run(Io io) throws IOException;

    /**
     * A command that sends HTTP requests to a single node, and therefore accepts the {@code --edge}
     * option.
     */
    interface OnEdge extends Action {}

    /** Overrides the default value of {@code --timeout} for a command. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Timeout {
        /** Returns the timeout as a duration such as "30s". */
        String value();
    }

    /**
     * Marks a command that does not use the configured cluster connection, and therefore runs even
     * if the settings are invalid.
     */
    @Retention(RetentionPolicy.RUNTIME)
    @interface Offline {}
}
