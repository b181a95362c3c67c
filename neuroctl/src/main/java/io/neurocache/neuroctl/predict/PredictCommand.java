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

/**
 * The commands that control prediction throughout the cluster. Each command updates a replicated
 * key that all nodes watch.
 */
public sealed interface PredictCommand extends Action {
    /** The {@code predict on} command, which enables prefetching on all nodes. */
    @Command(
            name = "predict on",
            header = "Enable prefetching on all nodes, even if their --prefetch-time is 0.",
            footer = "neuroctl predict on")
    final class On implements PredictCommand {
        @Override
        public void run(Io io) throws IOException {
            setPrefetching("on", io);
        }
    }

    /** The {@code predict off} command, which disables prefetching on all nodes. */
    @Command(
            name = "predict off",
            header = "Disable prefetching on all nodes. The nodes continue to learn from traffic.",
            footer = "neuroctl predict off")
    final class Off implements PredictCommand {
        @Override
        public void run(Io io) throws IOException {
            setPrefetching("off", io);
        }
    }

    /**
     * The {@code predict activate} command, which distributes a trained model file to all nodes.
     */
    @Command(
            name = "predict activate",
            header = "Replace the bundled GPT-2 model on all nodes with one from \"neurod train\".",
            footer = "neuroctl predict activate neurocache.model")
    final class Activate implements PredictCommand {

        @Parameters(paramLabel = "FILE", description = "Model file created by \"neurod train\".")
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
                        "use a model file created by neurod train");
            }
            // Verify the checksum first, because this file overwrites the cluster's only copy of
            // the active model.
            if (!Sha256.endsWithOwnHash(model)) {
                throw CommandException.failed(
                        file + " is corrupt or is not a model; nothing was changed",
                        "use a model file created by neurod train");
            }
            String name = Sha256.hex(model);
            io.client().put(ModelNames.ACTIVE_KEY, ByteString.wrap(model));
            io.result(
                    Map.of("model", name),
                    "activated model "
                            + name
                            + "; run neuroctl predict status to check that the nodes accept it");
        }
    }

    /** The {@code predict deactivate} command, which switches back to the bundled GPT-2 model. */
    @Command(
            name = "predict deactivate",
            header = "Switch back to the bundled GPT-2 model on all nodes.",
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
                "prefetching is "
                        + state
                        + "; connected nodes will apply the change within seconds");
    }
}
