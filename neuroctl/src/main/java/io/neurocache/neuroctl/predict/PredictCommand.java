package io.neurocache.neuroctl.predict;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands that change how all nodes predict. Each writes a key that the nodes follow. */
public sealed interface PredictCommand extends Action {
    @Command(
            name = "predict on",
            header = "Let all nodes prefetch, also those that have a --prefetch-budget of 0.",
            footer = "neuroctl predict on")
    final class On implements PredictCommand {
        @Override
        public void run(Io io) throws IOException {
            setPrefetching("on", io);
        }
    }

    @Command(
            name = "predict off",
            header = "Stop prefetching on all nodes. They keep learning.",
            footer = "neuroctl predict off")
    final class Off implements PredictCommand {
        @Override
        public void run(Io io) throws IOException {
            setPrefetching("off", io);
        }
    }

    @Command(
            name = "predict activate",
            header = "Use models from neurod train on all nodes, instead of the shipped ones.",
            footer = "neuroctl predict activate neurocache.model")
    final class Activate implements PredictCommand {

        @Parameters(paramLabel = "FILE", description = "Model file from neurod train.")
        String file = "";

        @Override
        public void run(Io io) throws IOException {
            byte[] model;
            try (InputStream in = io.content("@" + file)) {
                model = in.readNBytes(Limits.MAX_VALUE_BYTES + 1);
            }
            if (model.length > Limits.MAX_VALUE_BYTES) {
                throw CommandException.failed(
                        "the model is larger than " + (Limits.MAX_VALUE_BYTES >> 20) + " MiB",
                        "use a model that neurod train created");
            }
            // The file replaces the cluster's only copy of the models that are active.
            if (!Sha256.endsWithOwnHash(model)) {
                throw CommandException.failed(
                        file + " is damaged, or not a model; nothing was changed",
                        "use a model that neurod train created");
            }
            String name = Sha256.hex(model);
            io.client().put(ModelNames.ACTIVE_KEY, ByteString.wrap(model));
            io.result(
                    Map.of("model", name),
                    "activated model "
                            + name
                            + "; neuroctl predict status shows whether the nodes accept it");
        }
    }

    @Command(
            name = "predict deactivate",
            header = "Return to the shipped models on all nodes.",
            footer = "neuroctl predict deactivate")
    final class Deactivate implements PredictCommand {
        @Override
        public void run(Io io) throws IOException {
            boolean wasActive = io.client().del(ModelNames.ACTIVE_KEY);
            io.result(
                    Map.of("deactivated", wasActive),
                    wasActive ? "deactivated the model" : "no model was active");
        }
    }

    private static void setPrefetching(String state, Io io) throws IOException {
        io.client().put(ModelNames.PREFETCHING_KEY, ByteString.utf8(state));
        io.result(
                Map.of("prefetching", state),
                "prefetching is " + state + "; all nodes follow within seconds");
    }
}
