package io.neurocache.predict.replay;

import io.neurocache.predict.evaluation.GptReport;
import io.neurocache.predict.evaluation.NextKeyReport;
import io.neurocache.predict.evaluation.PrefetchReport;
import io.neurocache.predict.model.ModelFile;
import io.neurocache.predict.model.WeightSchedule;
import io.neurocache.predict.nextkey.RankerConfig;
import io.neurocache.predict.onnx.OrtLibrary;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceReader;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** The program {@code neurod replay}. Confined to the thread that runs it. */
public final class ReplayMain {
    private static final int INVALID_USAGE = 2;
    private static final int WIDTH = 100;

    private static final String SCHEDULE = "--schedule";

    private static final String[] DESCRIPTION = {
        "",
        "Answers which cache is best for a website: reads its access logs and replays the"
                + " requests.",
        "",
        "Examples:",
        "  neurod replay /var/log/nginx/access.log*",
        "  neurod replay access.log --sizes 8GiB --plot sizes.svg",
        "  neurod replay access.log --objective time",
        "  neurod replay access.log --price cache=1.5,gb=0.05",
        "  zstdcat logs/*.zst | neurod replay -",
        "",
        "Reads logs of nginx, Apache, Varnish, Caddy, CloudFront, IIS and neurod, also compressed"
                + " and in",
        "any order, and CSV with the columns time,client,key,size.",
        "",
        "For research:",
        "  neurod replay trace.csv.gz --sizes 1%%,10%% --policies all -o csv",
        "  neurod replay access.log --predict --gpt next.model",
        "",
    };

    private ReplayMain() {}

    /** Runs the program and exits with its exit code. */
    public static void main(String[] args) {
        System.exit(run(List.of(args), System.out, System.err));
    }

    /**
     * Runs the program.
     *
     * @param out receives the report
     * @param err receives progress and errors
     * @return the exit code: 0 success, 1 failure, 2 invalid usage
     */
    static int run(List<String> args, PrintStream out, PrintStream err) {
        CommandLine commandLine = new CommandLine(spec());
        try {
            ParseResult parsed = commandLine.parseArgs(args.toArray(String[]::new));
            if (parsed.isUsageHelpRequested()) {
                commandLine.usage(out);
                return Replay.OK;
            }
            ReplayOptions options = options(parsed);
            if (parsed.hasMatchedOption(SCHEDULE)) {
                return agent(options, path(parsed.matchedOptionValue(SCHEDULE, "")), out, err);
            }
            if (!parsed.hasMatchedOption("--predict")) {
                return Replay.run(options, out, err, new ProgressLine(err));
            }
            List<String> models = parsed.matchedOptionValue("--gpt", List.of());
            return models.isEmpty()
                    ? predict(options, out, err)
                    : gpt(options, models.stream().map(ReplayMain::path).toList(), out, err);
        } catch (ParameterException e) {
            return invalidUsage(err, e);
        } catch (IllegalArgumentException e) {
            return invalidUsage(err, e);
        }
    }

    /** Reports what the eviction agent of a node saves. */
    private static int agent(
            ReplayOptions options, Path schedule, PrintStream out, PrintStream err) {
        if (options.files().size() != 1
                || options.sizes().size() != 1
                || !(options.sizes().getFirst() instanceof CacheSize.Bytes(long slabBytes))) {
            throw new IllegalArgumentException(
                    SCHEDULE + " requires the directory week/ of a node, and its --sizes 8GiB");
        }
        try {
            OutageReplay replay = OutageReplay.read(options.files().getFirst());
            if (replay.requests() == 0) {
                throw new IOException(options.files().getFirst() + " has no requests");
            }
            if (Files.notExists(schedule)) {
                throw new IOException(
                        schedule + " does not exist: the agent was not trained, or does not win");
            }
            WeightSchedule weights = WeightSchedule.parse(Files.readString(schedule));
            err.printf("replaying %,d requests%n", replay.requests());
            TableWriter.write(
                    options.output(),
                    OutageComparison.HEADER,
                    OutageComparison.of(replay, weights, slabBytes).table(),
                    out);
            return Replay.OK;
        } catch (IOException e) {
            err.println("replay: " + Replay.message(e));
            return Replay.FAILED;
        }
    }

    /** Reports how well the next object is predicted, and what prefetching it gains. */
    private static int predict(ReplayOptions options, PrintStream out, PrintStream err) {
        List<List<String>> models = new ArrayList<>();
        List<List<String>> rules = new ArrayList<>();
        try {
            for (Path file : options.files()) {
                Trace trace = TraceReader.read(file);
                err.println(trace.name() + ": " + trace.requests() + " requests");
                models.addAll(NextKeyReport.rows(trace, RankerConfig.DEFAULT));
                rules.addAll(PrefetchReport.rows(trace, RankerConfig.DEFAULT));
            }
        } catch (IOException e) {
            err.println("replay: " + e.getMessage());
            return Replay.FAILED;
        }
        boolean isJson = options.output() == ReplayOutput.JSON;
        out.print(isJson ? "{\"next_keys\":" : "");
        TableWriter.write(options.output(), NextKeyReport.HEADER, models, out);
        out.print(isJson ? ",\"prefetches\":" : System.lineSeparator());
        TableWriter.write(options.output(), PrefetchReport.HEADER, rules, out);
        out.print(isJson ? "}" + System.lineSeparator() : "");
        return Replay.OK;
    }

    /** Reports what GPT-2 models add to the ranker, on requests after their training. */
    private static int gpt(
            ReplayOptions options, List<Path> models, PrintStream out, PrintStream err) {
        if (!OrtLibrary.isInstalled()) {
            err.println("error: GPT-2 is not installed");
            err.println("hint: run neurod add gpt");
            return Replay.FAILED;
        }
        List<List<String>> rows = new ArrayList<>();
        try {
            List<ModelFile> files = new ArrayList<>();
            for (Path model : models) {
                files.add(ModelFile.read(model));
            }
            for (Path file : options.files()) {
                Trace trace = TraceReader.read(file);
                err.println(trace.name() + ": " + trace.requests() + " requests");
                rows.addAll(GptReport.rows(trace, RankerConfig.DEFAULT, files));
            }
        } catch (IOException e) {
            err.println("replay: " + e.getMessage());
            return Replay.FAILED;
        }
        TableWriter.write(options.output(), GptReport.HEADER, rows, out);
        return Replay.OK;
    }

    private static int invalidUsage(PrintStream err, RuntimeException e) {
        err.println("error: " + e.getMessage());
        err.println("hint: neurod replay --help lists all options");
        return INVALID_USAGE;
    }

    private static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("neurod replay");
        spec.usageMessage()
                .width(WIDTH)
                .customSynopsis("neurod replay FILE... [OPTION...]")
                .description(DESCRIPTION)
                .sortOptions(false);
        spec.addPositional(
                PositionalParamSpec.builder()
                        .paramLabel("FILE")
                        .arity("0..*")
                        .type(List.class)
                        .auxiliaryTypes(String.class)
                        .description("Access logs, traces, or record/ directories of nodes.")
                        .build());
        option(
                spec,
                "LIST",
                "Cache sizes: 8GiB, or 10%% of all objects together. Default: up to eight that fit"
                        + " the log.",
                "--sizes");
        option(
                spec,
                "LIST",
                "Policies to compare: all, or some of " + labels() + ". Default: learned,lru.",
                "--policies");
        option(
                spec,
                "GOAL",
                "What to save: hits (requests), bytes (traffic), time (that visitors wait), or"
                        + " money (that origins charge). Default: hits.",
                "--objective");
        option(
                spec,
                "LIST",
                "Prices in any currency, of a GiB of cache for a month, a GB from origins and a"
                        + " million requests to them. Default:"
                        + " cache=3,gb=0.09,million-requests=0.40.",
                "--price");
        option(
                spec,
                "FORMAT",
                "Format of the logs, as in log_format of nginx, LogFormat of Apache or varnishncsa"
                        + " -F. Only needed for unusual ones.",
                "--log-format");
        option(spec, "N", "Seed of the random number generator. Default: 1.", "--seed");
        option(
                spec,
                "FORMAT",
                "Output format: table, csv or json. Default: table.",
                "-o",
                "--output");
        option(spec, "FILE.svg", "Draw the result by cache size.", "--plot");
        option(
                spec,
                "FILE",
                "For the directory week/ of a node with --eviction ppo: what its agent, whose"
                        + " choices are in the file schedule, saves when origins fail.",
                SCHEDULE);
        spec.addOption(
                OptionSpec.builder("--predict")
                        .type(boolean.class)
                        .arity("0")
                        .description(
                                "Evaluate the prediction and prefetching of the next object"
                                        + " instead.")
                        .build());
        spec.addOption(
                OptionSpec.builder("--gpt")
                        .paramLabel("MODEL")
                        .type(List.class)
                        .auxiliaryTypes(String.class)
                        .arity("1")
                        .description(
                                "With --predict: evaluate models of neurod train, each on the"
                                        + " requests after its training. Can be repeated.")
                        .build());
        spec.addOption(
                OptionSpec.builder("-h", "--help")
                        .type(boolean.class)
                        .arity("0")
                        .usageHelp(true)
                        .description("Print this help.")
                        .build());
        return spec;
    }

    private static String labels() {
        return ReplayPolicy.all().stream()
                .map(ReplayPolicy::label)
                .collect(Collectors.joining(", "));
    }

    private static void option(CommandSpec spec, String label, String help, String... names) {
        spec.addOption(
                OptionSpec.builder(names)
                        .paramLabel(label)
                        .type(String.class)
                        .arity("1")
                        .description(help)
                        .build());
    }

    private static ReplayOptions options(ParseResult parsed) {
        List<String> files = parsed.matchedPositionalValue(0, List.of());
        String plot = parsed.matchedOptionValue("--plot", "");
        return new ReplayOptions(
                files.stream().map(ReplayMain::path).toList(),
                Optional.ofNullable(parsed.matchedOptionValue("--log-format", (String) null)),
                sizes(parsed.matchedOptionValue("--sizes", "")),
                ReplayPolicy.parse(parsed.matchedOptionValue("--policies", "learned,lru")),
                one(parsed, "--objective", "hits", Goal.values()),
                Prices.parse(parsed.matchedOptionValue("--price", "")),
                seed(parsed.matchedOptionValue("--seed", "1")),
                one(parsed, "--output", "table", ReplayOutput.values()),
                plot.isEmpty() ? Optional.empty() : Optional.of(path(plot)));
    }

    private static Path path(String text) {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException("\"" + text + "\" is not a valid path", e);
        }
    }

    private static List<CacheSize> sizes(String text) {
        List<CacheSize> sizes = new ArrayList<>();
        for (String size : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            sizes.add(CacheSize.parse(size));
        }
        return sizes;
    }

    private static long seed(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "--seed must be a whole number, not \"" + text + "\"", e);
        }
    }

    private static <E extends Enum<E>> E one(
            ParseResult parsed, String option, String defaultValue, E[] values) {
        String text = parsed.matchedOptionValue(option, defaultValue);
        Function<E, String> word = value -> value.name().toLowerCase(Locale.ROOT);
        for (E value : values) {
            if (word.apply(value).equals(text)) {
                return value;
            }
        }
        throw new IllegalArgumentException(
                option
                        + " must be one of "
                        + Arrays.stream(values).map(word).collect(Collectors.joining(", "))
                        + ", not \""
                        + text
                        + "\"");
    }
}
