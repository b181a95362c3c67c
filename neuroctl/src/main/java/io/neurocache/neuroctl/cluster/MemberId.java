package io.neurocache.neuroctl.cluster;

import io.neurocache.neuroctl.command.CommandException;
import picocli.CommandLine.Parameters;

/** The argument of commands that change one member. */
final class MemberId {
    static final int MAX = 65_535;

    @Parameters(index = "0", paramLabel = "ID", description = "Member id, from 1.")
    int id;

    int get() throws CommandException {
        CommandException.requireRange("ID", id, MAX);
        return id;
    }
}
