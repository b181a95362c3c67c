package io.neurocache.neuroctl.predict;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.protocol.ModelNames;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CacheName;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "predict activate",
        header = "Activate a trained model on all nodes, in addition to their online learning.",
        footer = {
            "neuroctl predict activate next.model",
            "neuroctl predict activate next.model --edge 127.0.0.1:8081"
        })
public final class PredictActivateCommand implements Action {
    private static final int MAX_MODEL_BYTES = 64 << 20;
    private static final Map<String, String> FIELDS =
            Map.of("Content-Type", "application/octet-stream", "Cache-Control", "max-age=31536000");

    @Parameters(paramLabel = "FILE", description = "Model file from neurod train.")
    String file = "";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        byte[] model;
        try (InputStream in = io.content("@" + file)) {
            model = in.readNBytes(MAX_MODEL_BYTES + 1);
        }
        if (model.length > MAX_MODEL_BYTES) {
            throw CommandException.failed(
                    "the model is larger than " + (MAX_MODEL_BYTES >> 20) + " MiB",
                    "use a model that neurod train created");
        }
        String name = HexFormat.of().formatHex(Sha256.of(model));
        String path = CacheName.of(ModelNames.cacheKey(name)).path();
        edge.client(io).put(path, FIELDS, new ByteArrayInputStream(model)).require(201, 204);
        // Activate the name last, so that nodes that see it find the object.
        io.client().put(ModelNames.ACTIVE_KEY, ByteString.utf8(name));
        io.result(Map.of("model", name), "activated model " + name);
    }
}
