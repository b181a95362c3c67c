package io.neurocache.neuroctl.status;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "ui",
        header = "Print the address of the dashboard.",
        footer = {"neuroctl ui", "xdg-open \"$(neuroctl ui)\""})
public final class UiCommand implements Action {
    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        io.out().line(edge.client(io).url() + "/ui/");
    }
}
