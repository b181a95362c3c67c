package io.neurocache.trainer;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The options of {@code neurod train}. Safe from any thread. */
final class TrainerUsage {
    static final String WITH_PARENT = "--with-parent";
    private static final String FROM = "--from";
    private static final String UNTIL = "--until";

    private static final int WIDTH = 100;
    private static final int DEFAULT_MAX_REQUESTS = 1_000_000;

    private static final String[] DESCRIPTION = {
        "",
        "Trains a GPT-2 that predicts the next request, from traces or access logs.",
        "",
        "Examples:",
        "  neurod train --trace access.log --out next.model",
        "  neurod train --trace monday.csv.gz --trace tuesday.csv.gz --out next.model --seconds"
                + " 300",
        "",
        "Prints one line of JSON. Exit codes:",
        "  0  written",
        "  1  failed",
        "  2  invalid usage",
        "  3  the input of --with-parent ended",
        "  4  exceeded twice the training time plus five minutes",
        "",
    };

    /** A training task. */
    record Request(
            Sequences sequences,
            Path out,
            int maxRequests,
            TrainingOptions options,
            Optional<Path> from,
            double until) {}

    private TrainerUsage() {}

    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("neurod train");
        spec.usageMessage()
                .width(WIDTH)
                .customSynopsis(
                        "neurod train --trace FILE... --out FILE [OPTION...]",
                        "neurod train --record DIR --out FILE [OPTION...]")
                .description(DESCRIPTION)
                .sortOptions(false);
        TrainingOptions byDefault = TrainingOptions.DEFAULT;
        spec.addOption(
                OptionSpec.builder("--trace")
                        .paramLabel("FILE")
                        .arity("1..*")
                        .type(List.class)
                        .auxiliaryTypes(String.class)
                        .description(
                                "trace with time,client,key,size or access log; may be gzipped")
                        .build());
        option(spec, "--record", "DIR", "access records of a daemon, instead of traces");
        option(spec, "--out", "FILE", "model file to write; replaced atomically");
        option(spec, FROM, "FILE", "continue training this model, with its dimensions");
        option(spec, UNTIL, "SHARE", "learn from this share of each trace, 0 to 1; default 1");
        option(
                spec,
                "--max-requests",
                "N",
                "use at most the latest N requests; default " + DEFAULT_MAX_REQUESTS);
        option(spec, "--seconds", "N", "training time; default " + byDefault.time().toSeconds());
        option(spec, "--steps", "N", "maximum training steps; default " + byDefault.steps());
        option(spec, "--slots", "N", "keys it can predict; default " + byDefault.slots());
        option(spec, "--dim", "N", "embedding width; default " + byDefault.width());
        option(spec, "--layers", "N", "layers; default " + byDefault.layers());
        option(spec, "--heads", "N", "attention heads; default " + byDefault.heads());
        option(
                spec,
                "--context",
                "N",
                "context length in requests; default " + byDefault.context());
        option(spec, "--rows", "N", "sequences per step; default " + byDefault.rows());
        option(spec, "--rate", "X", "learning rate; default " + byDefault.learningRate());
        option(spec, "--dropout", "X", "dropout rate, 0 to 1; default " + byDefault.dropout());
        option(spec, "--seed", "N", "random seed; default " + byDefault.seed());

        flag(spec, "exit when stdin is closed", WITH_PARENT);
        spec.addOption(
                OptionSpec.builder("-h", "--help")
                        .type(boolean.class)
                        .arity("0")
                        .usageHelp(true)
                        .description("show this help")
                        .build());
        return spec;
    }

    static void option(CommandSpec spec, String name, String label, String help) {
        spec.addOption(
                OptionSpec.builder(name)
                        .paramLabel(label)
                        .type(String.class)
                        .arity("1")
                        .description(help)
                        .build());
    }

    static void flag(CommandSpec spec, String help, String name) {
        spec.addOption(
                OptionSpec.builder(name).type(boolean.class).arity("0").description(help).build());
    }

    /**
     * Returns the task that the options describe.
     *
     * @throws IllegalArgumentException if they are inconsistent or out of range
     */
    static Request request(ParseResult parsed) {
        List<String> traces = parsed.matchedOptionValue("--trace", List.of());
        String out = parsed.matchedOptionValue("--out", "");
        if (out.isEmpty()) {
            throw new IllegalArgumentException("--out is required");
        }
        TrainingOptions byDefault = TrainingOptions.DEFAULT;
        TrainingOptions options =
                new TrainingOptions(
                        number(parsed, "--slots", byDefault.slots()),
                        number(parsed, "--context", byDefault.context()),
                        number(parsed, "--dim", byDefault.width()),
                        number(parsed, "--heads", byDefault.heads()),
                        number(parsed, "--layers", byDefault.layers()),
                        number(parsed, "--steps", byDefault.steps()),
                        Duration.ofSeconds(
                                number(parsed, "--seconds", (int) byDefault.time().toSeconds())),
                        number(parsed, "--rows", byDefault.rows()),
                        real(parsed, "--rate", byDefault.learningRate()),
                        real(parsed, "--dropout", byDefault.dropout()),
                        number(parsed, "--seed", (int) byDefault.seed()));
        return new Request(
                sequences(traces, parsed),
                path(out),
                number(parsed, "--max-requests", DEFAULT_MAX_REQUESTS),
                options,
                parsed.hasMatchedOption(FROM)
                        ? Optional.of(path(parsed.matchedOptionValue(FROM, "")))
                        : Optional.empty(),
                real(parsed, UNTIL, 1));
    }

    private static Sequences sequences(List<String> traces, ParseResult parsed) {
        String record = parsed.matchedOptionValue("--record", "");
        if (record.isEmpty() == traces.isEmpty()) {
            throw new IllegalArgumentException("exactly one of --trace and --record is required");
        }
        if (traces.isEmpty()) {
            return new RecordSequences(path(record), real(parsed, UNTIL, 1));
        }
        List<Path> files = traces.stream().map(TrainerUsage::path).toList();
        return new TraceSequences(files, real(parsed, UNTIL, 1));
    }

    private static Path path(String text) {
        try {
            return Path.of(text).toAbsolutePath();
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("invalid file name: \"" + text + "\"", e);
        }
    }

    static int number(ParseResult parsed, String option, int byDefault) {
        String text = parsed.matchedOptionValue(option, Integer.toString(byDefault));
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    option + " must be a whole number, not \"" + text + "\"", e);
        }
    }

    private static double real(ParseResult parsed, String option, double byDefault) {
        String text = parsed.matchedOptionValue(option, Double.toString(byDefault));
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    option + " must be a number, not \"" + text + "\"", e);
        }
    }
}
