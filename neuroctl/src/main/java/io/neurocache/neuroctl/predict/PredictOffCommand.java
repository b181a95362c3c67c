package io.neurocache.neuroctl.predict;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import picocli.CommandLine.Command;

@Command(
        name = "predict off",
        header = "Stop prefetching on all nodes. They keep learning.",
        footer = "neuroctl predict off")
public final class PredictOffCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        PredictOnCommand.setPrefetching("off", io);
    }
}
