package io.neurocache.trainer;

import io.neurocache.base.Check;
import io.neurocache.predict.agent.AgentWeights;
import io.neurocache.predict.forecast.Forecaster;
import io.neurocache.predict.forecast.RateForecaster;
import io.neurocache.predict.gpt.GptForecaster;
import io.neurocache.predict.gpt.Weights;
import io.neurocache.predict.model.ModelException;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.replay.Program;
import io.neurocache.predict.replay.ProgressLine;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceReader;
import io.neurocache.trainer.AgentTraining.Part;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The entry point of {@code neurod train}, which trains the prediction models and saves them if
 * they beat the existing models on held-out requests.
 */
@Command(
        name = "neurod train",
        customSynopsis = "neurod train ACCESS_LOG... [OPTION...]",
        usageHelpWidth = 100,
        sortOptions = false,
        description = {
            "",
            "Trains GPT-2 or the eviction agent on access logs, in any format that neurod replay"
                    + " reads.",
            "The most recent fifth of the requests is held out for testing. The new model is saved"
                    + " only if",
            "it beats the bundled model. GPT-2 must also beat the \"rate\" heuristic.",
            "",
            "Example:",
            "  neurod train /var/log/nginx/access.log* --out site.model",
            "",
            "Exit codes: 0 model saved, 1 error, 2 invalid usage, 3 no improvement (nothing"
                    + " saved).",
            "",
        })
public final class TrainerMain {
    static final int NOT_BETTER = 3;

    private static final double TRAINING_SHARE = .8;

    /**
     * The improvement that new models must achieve to be saved, as a fraction of all misses.
     * Results vary by about this much from one random seed to another.
     */
    private static final double MIN_GAIN = .002;

    /**
     * The minimum improvement as an absolute number of misses. On a short log, a smaller
     * improvement could be due to chance.
     */
    private static final int MIN_GAINED_MISSES = 25;

    /** The fraction of the origin cost by which new eviction weights must beat the old ones. */
    private static final double MIN_SAVINGS_GAIN = .002;

    private static final int MAX_STEPS = 1_000_000;

    @Parameters(
            paramLabel = "ACCESS_LOG",
            description = "Access logs or CSV traces to train on. They must include timestamps.")
    List<Path> files = List.of();

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "The model file to write. Default: ${DEFAULT-VALUE}.")
    Path file = Path.of("neurocache.model");

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description =
                    "Log format, in the same syntax as for neurod replay. Detected automatically by"
                            + " default.")
    @Nullable String logFormat;

    @Option(
            names = "--lifetime",
            paramLabel = "SECONDS",
            description =
                    "The freshness lifetime to assume when comparing models. Default:"
                            + " ${DEFAULT-VALUE}.")
    int lifetime = 600;

    @Option(
            names = "--steps",
            paramLabel = "N",
            description = "The number of training steps. Default: ${DEFAULT-VALUE}.")
    int steps = 1_200;

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "The random seed. Default: ${DEFAULT-VALUE}.")
    long seed = 1;

    @Option(
            names = "--judge",
            paramLabel = "LOG",
            description =
                    "Evaluate the models on this log instead of holding out part of the training"
                            + " logs.")
    @Nullable Path judged;

    @Option(
            names = "--from-scratch",
            description =
                    "Start from random weights and skip the comparison with the bundled model.")
    boolean isFromScratch;

    @Option(
            names = "--eviction",
            description =
                    "Train the starting weights of the eviction agent instead of GPT-2. The logs"
                            + " need no timestamps.")
    boolean isEviction;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean isHelp;

    private final PrintStream out;
    private final Consumer<String> progress;

    /**
     * The part of a log that is used to compare models, starting at the request with index {@code
     * from}.
     */
    private record Holdout(Requests log, int from) {}

    private TrainerMain(PrintStream out, Consumer<String> progress) {
        this.out = out;
        this.progress = progress;
    }

    /** Runs the command and exits with one of the codes that are listed in the help text. */
    public static void main(String[] args) {
        System.exit(run(List.of(args), System.out, System.err, new ProgressLine(System.err)));
    }

    /** Runs the program and returns its exit code. */
    static int run(List<String> args, PrintStream out, PrintStream err, Consumer<String> progress) {
        TrainerMain trainer = new TrainerMain(out, progress);
        return new Program(out, err, progress).run(trainer, args, trainer::train);
    }

    private void checkOptions() {
        Check.argument(!files.isEmpty(), "specify at least one access log");
        Check.argument(lifetime > 0, "--lifetime must be at least 1, not " + lifetime);
        Check.argument(
                steps > 0 && steps <= MAX_STEPS,
                "--steps must be between 1 and " + MAX_STEPS + ", not " + steps);
        Path directory = file.toAbsolutePath().getParent();
        Check.argument(
                directory != null && Files.isWritable(directory) && !Files.isDirectory(file),
                "--out must be a file in a writable directory, not " + file);
    }

    private int train() throws IOException {
        checkOptions();
        return isEviction ? trainAgent() : trainForecaster();
    }

    private int trainAgent() throws IOException {
        List<Part> parts = new ArrayList<>();
        List<Part> holdouts = new ArrayList<>();
        for (Trace trace : TraceReader.readAll(files, logFormat, progress)) {
            int count =
                    judged == null ? (int) (trace.requests() * TRAINING_SHARE) : trace.requests();
            parts.add(new Part(trace, 0, count));
            if (count < trace.requests()) {
                holdouts.add(new Part(trace, count, trace.requests()));
            }
        }
        if (judged != null) {
            Trace trace = TraceReader.readAll(List.of(judged), logFormat, progress).getFirst();
            holdouts.add(new Part(trace, 0, trace.requests()));
        }
        var training = new AgentTraining(seed);
        AgentWeights start = isFromScratch ? AgentWeights.untrained(seed) : AgentWeights.shipped();
        AgentWeights trained = training.run(start, parts, steps, Training.bar("PPO", progress));
        double before = training.saved(start, holdouts);
        double after = training.saved(trained, holdouts);
        progress.accept("");
        out.printf(
                Locale.ROOT,
                "Fraction of the origin cost saved: %.3f before training, %.3f after.%n",
                before,
                after);
        if (after - before < MIN_SAVINGS_GAIN) {
            out.println("That is not significantly better, so " + file + " was not written.");
            return NOT_BETTER;
        }
        trained.toFile().write(file);
        out.println(
                "Wrote "
                        + file
                        + ". To use it, copy it to eviction.model in the data directory of a"
                        + " stopped node.");
        return Program.OK;
    }

    private int trainForecaster() throws IOException {
        List<Requests> logs = new ArrayList<>();
        List<Holdout> holdouts = new ArrayList<>();
        for (Requests log : read(files)) {
            int count = judged == null ? (int) (log.size() * TRAINING_SHARE) : log.size();
            logs.add(log.head(count));
            if (count < log.size()) {
                holdouts.add(new Holdout(log, count));
            }
        }
        if (judged != null) {
            holdouts.add(new Holdout(read(List.of(judged)).getFirst(), 0));
        }
        Training training = new Training(seed, progress);
        Weights start =
                isFromScratch
                        ? training.initialWeights()
                        : Weights.of(GptForecaster.shippedFile().weights());
        Weights trained = training.run(start, logs, steps);
        if (!isBetter(trained, start, holdouts)) {
            out.println(
                    "The trained model did not perform significantly better, so "
                            + file
                            + " was not written.");
            return NOT_BETTER;
        }
        long requests = logs.stream().mapToLong(Requests::size).sum();
        String metadata =
                "{\"requests\":%s,\"steps\":%s,\"seed\":%s,\"from_scratch\":%s}"
                        .formatted(requests, steps, seed, isFromScratch);
        new ModelFile(metadata, trained.all()).write(file);
        out.println("Wrote " + file + ". To use it: neuroctl predict activate " + file);
        return Program.OK;
    }

    private List<Requests> read(List<Path> paths) throws IOException {
        List<Requests> logs = new ArrayList<>();
        for (Trace trace : TraceReader.readAll(paths, logFormat, progress)) {
            logs.add(Requests.of(trace));
        }
        return logs;
    }

    private boolean isBetter(Weights trained, Weights start, List<Holdout> holdouts)
            throws ModelException {
        progress.accept("");
        out.printf(Locale.ROOT, "Effect of refreshing, with a lifetime of %d s:%n", lifetime);
        out.printf("  %-14s %14s %14s %9s%n", "", "waits avoided", "extra requests", "net gain");
        double toBeat = report("rate", new RateForecaster(), holdouts).netGain();
        if (!isFromScratch) {
            toBeat = Math.max(toBeat, report("bundled GPT-2", start, holdouts).netGain());
        }
        Evaluation.Result result = report("trained GPT-2", trained, holdouts);
        return result.netGain() - toBeat
                >= Math.max(MIN_GAINED_MISSES, MIN_GAIN * result.baseline());
    }

    private Evaluation.Result report(String name, Weights weights, List<Holdout> holdouts)
            throws ModelException {
        try (GptForecaster forecaster = GptForecaster.load(new ModelFile("", weights.all()))) {
            return report(name, forecaster, holdouts);
        }
    }

    /** Evaluates a forecaster on each holdout and prints one table row with the summed results. */
    private Evaluation.Result report(String name, Forecaster forecaster, List<Holdout> holdouts) {
        progress.accept("replaying with " + name);
        Evaluation.Result total =
                holdouts.stream()
                        .map(each -> Evaluation.of(forecaster, each.log(), each.from(), lifetime))
                        .reduce(Evaluation.Result::plus)
                        .orElseThrow();
        progress.accept("");
        out.printf(
                Locale.ROOT,
                "  %-14s %,14d %,14d %,9.0f%n",
                name,
                total.avoidedWaits(),
                total.extraRequests(),
                total.netGain());
        return total;
    }
}
