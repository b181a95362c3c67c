package io.neurocache.neuroctl.context;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Contexts;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "context list",
        header = "List the contexts, which are named connection settings.",
        footer = {"neuroctl context list", "neuroctl context list -o name"})
@Action.Offline
public final class ContextListCommand implements Action {
    private record Context(
            String name, boolean current, @JsonAnyGetter Map<String, String> values) {
        List<String> row() {
            return List.of(current ? "*" : "", name, values.getOrDefault("endpoints", "-"));
        }
    }

    @Override
    public void run(Io io) throws IOException {
        Contexts contexts = io.settings().contexts();
        List<Context> all = new ArrayList<>();
        contexts.byName()
                .forEach((name, values) ->
                        all.add(new Context(name, name.equals(contexts.current()), values)));
        if (io.format() == Format.NAME) {
            io.out().lines(all.stream().map(Context::name).toList());
        } else {
            io.list("contexts", all, List.of("CURRENT", "NAME", "ENDPOINTS"), Context::row);
        }
    }
}
