package io.neurocache.neuroctl.predict;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.MetricsTable;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
        name = "predict status",
        header = "Show what prefetching and learned eviction achieve on each node.",
        footer = {"neuroctl predict status", "neuroctl predict status --json"})
public final class PredictStatusCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        MetricsTable.print("/predict", List.of("NODE", "METRIC", "VALUE"), io);
    }
}
