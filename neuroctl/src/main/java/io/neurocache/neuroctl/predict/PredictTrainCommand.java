package io.neurocache.neuroctl.predict;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.EdgeOption;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "predict train",
        header =
                "Train a model on what a node has recorded, and activate it if it predicts better.",
        footer = "neuroctl predict train")
public final class PredictTrainCommand implements Action {
    private static final String PATH = "/admin/training";

    @Mixin final EdgeOption edge = new EdgeOption();

    @Override
    public void run(Io io) throws IOException {
        EdgeClient client = edge.client(io);
        client.post(PATH, "").require(200).body().close();
        io.info(
                "training on "
                        + client.address()
                        + " takes some minutes; it continues if you interrupt this");
        AdminReply.Training training;
        do { // The node limits the time of a training.
            io.pause(1);
            training = client.json(PATH, AdminReply.Training.class);
        } while (training.result().isEmpty());
        io.data(training, List.of(training.result()));
        if (training.failed()) {
            throw CommandException.silent(ExitCode.FAILED);
        }
    }
}
