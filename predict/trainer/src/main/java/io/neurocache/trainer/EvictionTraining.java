package io.neurocache.trainer;

import ai.djl.engine.Engine;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.neurocache.base.AtomicFiles;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.WeightSchedule;
import io.neurocache.predict.replay.CacheSize;
import io.neurocache.predict.replay.OutageComparison;
import io.neurocache.predict.replay.OutageReplay;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code neurod train --eviction}: trains an {@link EvictionAgent} on the older three quarters of a
 * record and compares it on the rest with the learned policy alone and with fixed policies. Its
 * schedule is written only if it wins; otherwise an earlier one is deleted.
 */
record EvictionTraining(Path record, long slabBytes, Path out, Duration time, long seed) {
    static final String EVICTION = "--eviction";

    /** Shorter records do not show what happens every day. */
    static final int MIN_SLOTS = 3 * WeightSchedule.SLOTS;

    private static final int DEFAULT_SECONDS = 600;
    private static final int MAX_SECONDS = 86_400;
    private static final int WIDTH = 100;
    private static final String RECORD = "--record";
    private static final String SLAB_SIZE = "--slab-size";
    private static final String OUT = "--out";
    private static final String SECONDS = "--seconds";
    private static final String SEED = "--seed";
    private static final String[] DESCRIPTION = {
        "",
        "Trains the agent of --eviction ppo: at which times of day should the objects of which"
                + " sites",
        "stay in the cache, because their origin fails? A node does that every day.",
        "",
        "Example:",
        "  neurod train --eviction --record /var/lib/neurod/week --slab-size 2GiB"
                + " --out /var/lib/neurod/schedule",
        "",
        "Prints one line of JSON. Exit codes as for neurod train; 5: the record is shorter than"
                + " three days",
        "",
    };

    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("neurod train --eviction");
        spec.usageMessage()
                .width(WIDTH)
                .customSynopsis(
                        "neurod train --eviction --record DIR --slab-size SIZE --out FILE"
                                + " [OPTION...]")
                .description(DESCRIPTION)
                .sortOptions(false);
        TrainerUsage.flag(spec, "train the eviction agent", EVICTION);
        TrainerUsage.option(spec, RECORD, "DIR", "the directory week/ in a node's data directory");
        TrainerUsage.option(spec, SLAB_SIZE, "SIZE", "size of the node's cache, such as 2GiB");
        TrainerUsage.option(
                spec,
                OUT,
                "FILE",
                "schedule to write if it wins. One that is there stays if it is better, and is"
                        + " deleted if it does not win");
        TrainerUsage.option(
                spec, SECONDS, "N", "CPU time for the training; default " + DEFAULT_SECONDS);
        TrainerUsage.option(spec, SEED, "N", "random seed; default 1");
        TrainerUsage.flag(spec, "exit when stdin is closed", TrainerUsage.WITH_PARENT);
        spec.addOption(
                OptionSpec.builder("-h", "--help")
                        .type(boolean.class)
                        .arity("0")
                        .usageHelp(true)
                        .description("show this help")
                        .build());
        return spec;
    }

    /**
     * Returns the training that the options describe.
     *
     * @throws IllegalArgumentException if one is missing or invalid
     */
    static EvictionTraining of(ParseResult parsed) {
        if (!(CacheSize.parse(required(parsed, SLAB_SIZE))
                instanceof CacheSize.Bytes(long bytes))) {
            throw new IllegalArgumentException(SLAB_SIZE + " must be a size such as 2GiB");
        }
        int seconds = TrainerUsage.number(parsed, SECONDS, DEFAULT_SECONDS);
        if (seconds < 1 || seconds > MAX_SECONDS) {
            throw new IllegalArgumentException(SECONDS + " must be 1 to " + MAX_SECONDS);
        }
        return new EvictionTraining(
                Path.of(required(parsed, RECORD)).toAbsolutePath(),
                bytes,
                Path.of(required(parsed, OUT)).toAbsolutePath(),
                Duration.ofSeconds(seconds),
                TrainerUsage.number(parsed, SEED, 1));
    }

    private static String required(ParseResult parsed, String option) {
        String text = parsed.matchedOptionValue(option, "");
        if (text.isEmpty()) {
            throw new IllegalArgumentException(option + " is required");
        }
        return text;
    }

    /**
     * Trains and reports.
     *
     * @return the exit code
     * @throws IOException if the record cannot be read, PyTorch not loaded, or the file not written
     */
    int run(PrintStream out, PrintStream err) throws IOException {
        OutageReplay replay = OutageReplay.read(record);
        if (replay.slots() < MIN_SLOTS) {
            err.printf(
                    "train: the record covers %d hours, at least %d needed%n",
                    replay.slots() / 2, MIN_SLOTS / 2);
            return TrainerMain.TOO_FEW_REQUESTS;
        }
        err.printf(
                "train: %d requests in %d hours; origins failed repeatedly for %s%n",
                replay.requests(),
                replay.slots() / 2,
                replay.sites().isEmpty() ? "no site" : String.join(", ", replay.sites()));
        WeightSchedule schedule = WeightSchedule.NONE;
        if (!replay.sites().isEmpty()) {
            Engine engine = Torch.start();
            schedule =
                    new EvictionAgent(
                                    engine,
                                    replay,
                                    slabBytes,
                                    OutageComparison.trainingSlots(replay),
                                    seed)
                            .train(time, text -> err.println("train: " + text));
        }
        OutageComparison comparison = OutageComparison.of(replay, schedule, slabBytes);
        WeightSchedule earlier = earlier(err);
        if (!earlier.sites().isEmpty()) {
            OutageComparison other = OutageComparison.of(replay, earlier, slabBytes);
            if (other.saved() > comparison.saved()) {
                err.println("train: the earlier schedule is better");
                comparison = other;
                schedule = earlier;
            }
        }
        if (comparison.isWinning()) {
            WeightSchedule judged = new WeightSchedule(comparison.saved(), schedule.sites());
            AtomicFiles.writePublic(this.out, judged.toString().getBytes(StandardCharsets.UTF_8));
        } else {
            Files.deleteIfExists(this.out);
        }
        print(comparison, out);
        return TrainerMain.OK;
    }

    /** Returns the schedule in the file, or none. */
    private WeightSchedule earlier(PrintStream err) throws IOException {
        if (Files.notExists(out)) {
            return WeightSchedule.NONE;
        }
        try {
            return WeightSchedule.parse(Files.readString(out));
        } catch (ModelException | CharacterCodingException e) {
            err.println("train: replacing " + out + ": " + e.getMessage());
            return WeightSchedule.NONE;
        }
    }

    private static void print(OutageComparison comparison, PrintStream out) throws IOException {
        try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
            json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
            json.writeStartObject();
            json.writeBooleanField("pays", comparison.isWinning());
            json.writeNumberField("saved", rounded(comparison.saved()));
            json.writeNumberField("saved_worst_seed", rounded(comparison.worstSaved()));
            json.writeArrayFieldStart("policies");
            for (OutageComparison.Row row : comparison.rows()) {
                json.writeStartObject();
                json.writeStringField("name", row.policy());
                json.writeNumberField("failed", row.failures());
                json.writeNumberField("fetched", row.misses());
                json.writeNumberField("cost", rounded(row.cost()));
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        out.println();
        out.flush();
    }

    private static double rounded(double share) {
        return Math.round(share * 1e4) / 1e4;
    }
}
