package io.neurocache.neuroctl.context;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Contexts;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "context list",
        header = "List the contexts, one for each login.",
        footer = {"neuroctl context list", "neuroctl context list -o name"})
@Action.Offline
public final class ContextListCommand implements Action {
    private record Context(String name, boolean current, String address) {
        List<String> row() {
            return List.of(current ? "*" : "", name, address);
        }
    }

    @Override
    public void run(Io io) throws IOException {
        Contexts contexts = io.settings().contexts();
        List<Context> all = new ArrayList<>();
        contexts.byName()
                .forEach((name, values) ->
                        all.add(
                                new Context(
                                        name,
                                        name.equals(contexts.current()),
                                        values.getOrDefault(
                                                "url", values.getOrDefault("endpoints", "-")))));
        if (io.format() == Format.NAME) {
            io.out().lines(all.stream().map(Context::name).toList());
        } else {
            io.list("contexts", all, List.of("CURRENT", "NAME", "ADDRESS"), Context::row);
        }
    }
}
