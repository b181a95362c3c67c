package io.neurocache.neuroctl.predict;

import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "predict deactivate",
        header = "Return to the shipped models on all nodes.",
        footer = "neuroctl predict deactivate")
public final class PredictDeactivateCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        boolean wasActive = io.client().del(ModelNames.ACTIVE_KEY);
        io.result(
                Map.of("deactivated", wasActive),
                wasActive ? "deactivated the model" : "no model was active");
    }
}
