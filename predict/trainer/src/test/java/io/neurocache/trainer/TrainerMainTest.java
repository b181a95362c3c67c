package io.neurocache.trainer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.forecast.Histories;
import io.neurocache.predict.forecast.History;
import io.neurocache.predict.gpt.GptForecaster;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.replay.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrainerMainTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final List<String> progress = new ArrayList<>();
    private final Path log;
    private final Path model;

    TrainerMainTest(@TempDir Path folder) {
        log = folder.resolve("site.csv");
        model = folder.resolve("site.model");
    }

    private int run(String... args) {
        PrintStream stream = new PrintStream(output, true, UTF_8);
        return TrainerMain.run(List.of(args), stream, stream, progress::add);
    }

    private void assertExit(int expected, String text, int actual) {
        assertEquals(expected, actual, output.toString(UTF_8));
        assertThat(output.toString(UTF_8)).contains(text);
        output.reset();
    }

    @Test
    void learnsASitesTrafficPattern() throws IOException {
        assumeTrue(Torch.isAvailable(), Torch.absence());
        Files.writeString(log, Logs.pairs());

        int exit = run(log.toString(), "--out", model.toString(), "--steps", "60");

        assertExit(Program.OK, "neuroctl predict activate " + model, exit);
        assertThat(progress).contains("training GPT-2 [###############               ]  50%");
        History history = new Histories().create();
        try (GptForecaster forecaster = GptForecaster.load(ModelFile.read(model))) {
            double afterFirst = 0;
            double afterSecond = 0;
            for (int at = 0; at < 10 * Logs.PERIOD_SECONDS; at += Logs.PERIOD_SECONDS) {
                history.request(at, 1, false);
                afterFirst = forecaster.chance(history, at + 600, 600);
                history.request(at + Logs.FOLLOW_UP_SECONDS, 1, false);
                afterSecond = forecaster.chance(history, at + Logs.FOLLOW_UP_SECONDS + 600, 600);
            }
            assertTrue(afterFirst > .6, "after the first of a pair: " + afterFirst);
            assertTrue(afterSecond < .3, "after the second: " + afterSecond);
        }
    }

    /** Each key is requested three times in quick succession, so a high count is a bad sign. */
    @Test
    void trainsTheEvictionAgent() throws IOException {
        assumeTrue(Torch.isAvailable(), Torch.absence());
        String[] args = {
            log.toString(), "--eviction", "--from-scratch", "--steps=100", "--out=" + model
        };
        Files.writeString(log, "time,key\n" + ",/a\n".repeat(100));
        assertExit(Program.FAILED, "too few evictions", run(args));
        var csv = new StringBuilder("time,key\n");
        for (int i = 0; i < 9_000; i++) {
            csv.append(",/").append(i / 3 + i % 3 * 5).append('\n');
        }
        Files.writeString(log, csv);

        assertExit(Program.OK, "copy it to eviction.model", run(args));

        assertThat(AgentWeights.of(ModelFile.read(model)).values())
                .isNotEqualTo(AgentWeights.untrained(1).values());
    }

    @Test
    void modelsThatAreNotBetterAreNotWritten() throws IOException {
        assumeTrue(Torch.isAvailable(), Torch.absence());
        Files.writeString(log, Logs.random());
        Files.writeString(model, "earlier");

        int exit = run(log.toString(), "--out", model.toString(), "--steps", "1", "--from-scratch");

        assertExit(TrainerMain.NOT_BETTER, "was not written", exit);
        assertEquals("earlier", Files.readString(model));
    }

    @Test
    void rejectsALogUnsuitableForTraining() throws IOException {
        String[] args = {log.toString(), "--out", model.toString()};
        assertExit(Program.FAILED, "does not exist", run(args));
        Files.writeString(log, "time,key\n1700000000,/a\n");
        assertExit(Program.FAILED, "at least 1000 are needed", run(args));
        Files.writeString(log, "time,key\n" + ",/a\n".repeat(1_000));
        assertExit(Program.FAILED, "has no timestamps", run(args));
    }

    @Test
    void invalidOptionsAreRejected() {
        assertExit(Program.INVALID_USAGE, "at least one access log", run());
        assertExit(Program.INVALID_USAGE, "--steps must be", run("a", "--steps", "0"));
        assertExit(Program.INVALID_USAGE, "--lifetime must be", run("a", "--lifetime", "0"));
        assertExit(Program.INVALID_USAGE, "--out must be", run("a", "--out", log + "/a/b"));
        assertExit(Program.INVALID_USAGE, "--unknown", run("a", "--unknown"));
        assertExit(0, "Exit codes", run("--help"));
    }
}
