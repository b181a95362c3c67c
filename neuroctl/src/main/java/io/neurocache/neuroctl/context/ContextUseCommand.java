package io.neurocache.neuroctl.context;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Contexts;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "context use",
        header = "Switch to a context.",
        footer = {"neuroctl context use production", "neuroctl context use local -q"})
@Action.Offline
public final class ContextUseCommand implements Action {
    @Parameters(paramLabel = "NAME", description = "Name of the context.")
    String name = "";

    @Override
    public void run(Io io) throws IOException {

        Contexts contexts = io.settings().contexts();
        if (!contexts.byName().containsKey(name)) {
            throw CommandException.notFound(
                    "unknown context \"" + name + "\"", "neuroctl context list lists the contexts");
        }
        contexts.withCurrent(name).write();
        io.info("switched to context " + name);
    }
}
