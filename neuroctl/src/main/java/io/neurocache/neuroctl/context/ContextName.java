package io.neurocache.neuroctl.context;

import io.neurocache.neuroctl.command.CommandException;
import picocli.CommandLine.Parameters;

/** The argument of commands that change one context. */
final class ContextName {
    static final String HINT = "neuroctl context list lists the contexts";

    @Parameters(paramLabel = "NAME", description = "Name of the context.")
    String name = "";

    String get() throws CommandException {
        if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
            throw CommandException.usage(
                    "a context name is 1 to 64 characters from A-Z a-z 0-9 . _ -", HINT);
        }
        return name;
    }
}
