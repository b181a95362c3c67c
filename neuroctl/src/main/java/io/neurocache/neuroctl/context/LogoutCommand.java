package io.neurocache.neuroctl.context;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
        name = "logout",
        header = "Delete the current context with its token.",
        footer = {"neuroctl logout", "neuroctl logout --context production"})
@Action.Offline
public final class LogoutCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        String name = io.settings().contextName();
        if (!io.settings().contexts().byName().containsKey(name)) {
            throw CommandException.notFound("not logged in", "see neuroctl context list");
        }
        io.settings().contexts().without(name).write();
        io.info("logged out of " + name + "; the token is valid until neuroctl token revoke");
    }
}
