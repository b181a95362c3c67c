package io.neurocache.neuroctl.predict;

import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "predict on",
        header = "Let all nodes prefetch, also those that have a --prefetch-budget of 0.",
        footer = "neuroctl predict on")
public final class PredictOnCommand implements Action {
    @Override
    public void run(Io io) throws IOException {
        setPrefetching("on", io);
    }

    static void setPrefetching(String state, Io io) throws IOException {
        io.client().put(ModelNames.PREFETCHING_KEY, ByteString.utf8(state));
        io.result(
                Map.of("prefetching", state),
                "prefetching is " + state + "; all nodes follow within seconds");
    }
}
