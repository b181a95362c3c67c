package io.neurocache.neuroctl.context;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "context set",
        header = "Save connection options under a name.",
        customSynopsis = "NAME OPTION...",
        footer = {
            "neuroctl context set local --endpoints 127.0.0.1:7000",
            "neuroctl context set prod --endpoints a.example.com:7000 --secret-file secret"
        })
@Action.Offline
public final class ContextSetCommand implements Action {
    @Mixin final ContextName context = new ContextName();

    @Override
    public void run(Io io) throws IOException {
        String name = context.get();
        Map<String, String> flags = io.settings().flags();
        if (flags.isEmpty()) {
            throw CommandException.usage("context set needs at least one option to save");
        }
        if (String.join("", flags.values())
                .chars()
                .anyMatch(c -> c == '"' || Character.isISOControl(c))) {
            throw CommandException.usage(
                    "values must not contain quotes or control characters",
                    "remove them from the option's value");
        }
        io.settings().contexts().with(name, flags).write();
        io.info("saved in " + io.settings().contexts().file());
    }
}
