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
import java.util.HexFormat;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "predict activate",
        header = "Use models from neurod train on all nodes, instead of the shipped ones.",
        footer = "neuroctl predict activate neurocache.model")
public final class PredictActivateCommand implements Action {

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
        String name = HexFormat.of().formatHex(Sha256.of(model));
        io.client().put(ModelNames.ACTIVE_KEY, ByteString.wrap(model));
        io.result(
                Map.of("model", name),
                "activated model "
                        + name
                        + "; neuroctl predict status shows whether the nodes accept it");
    }
}
