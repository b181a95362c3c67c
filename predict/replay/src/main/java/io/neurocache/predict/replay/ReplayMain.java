package io.neurocache.predict.replay;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The program {@code neurod replay}. Confined to the thread that runs it. */
@Command(
        name = "neurod replay",
        customSynopsis = "neurod replay FILE... [OPTION...]",
        usageHelpWidth = 100,
        sortOptions = false,
        description = {
            "",
            "Finds out which cache is best for a website: reads its access logs and replays the"
                    + " requests.",
            "",
            "Examples:",
            "  neurod replay /var/log/nginx/access.log*",
            "  neurod replay access.log --sizes 8GiB --plot sizes.svg",
            "  neurod replay access.log --ttl 10m --objective time",
            "  neurod replay access.log --price cache=1.5,gb=0.05",
            "  zstdcat logs/*.zst | neurod replay -",
            "",
            "Reads logs of nginx, Apache, Varnish, Caddy, CloudFront, IIS and neurod, also"
                    + " compressed and in",
            "any order, and CSV with the columns time,client,key,size.",
            "",
            "For research:",
            "  neurod replay trace.csv.gz --sizes 1%%,10%% --policies all -o csv",
            "",
        })
public final class ReplayMain {
    private static final int INVALID_USAGE = 2;

    @Parameters(paramLabel = "FILE", description = "Access logs or traces.")
    List<Path> files = List.of();

    @Option(
            names = "--sizes",
            paramLabel = "LIST",
            description =
                    "Cache sizes: 8GiB, or 10%% of all objects together. Default: up to eight that"
                            + " fit the log.")
    String sizes = "";

    @Option(
            names = "--policies",
            paramLabel = "LIST",
            completionCandidates = Policies.class,
            description =
                    "Policies to compare: all, or some of ${COMPLETION-CANDIDATES}. Default:"
                            + " ppo,lru.")
    String policies = "ppo,lru";

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long responses are fresh, such as 10m. Default: forever.")
    String ttl = "";

    @Option(
            names = "--prefetch-budget",
            paramLabel = "SHARE",
            description =
                    "With --ttl: extra requests to origins that keep objects warm. Default: 25%%.")
    String budget = "25%";

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            description =
                    "What values objects for ppo and for prefetching: shipped, a file of neurod"
                            + " train, or the rule rate. Default: shipped.")
    String model = ReplayOptions.SHIPPED;

    @Option(
            names = "--objective",
            paramLabel = "GOAL",
            description =
                    "What to save: hits (requests), bytes (traffic), time (that visitors wait), or"
                            + " money (that origins charge). Default: hits.")
    Goal goal = Goal.HITS;

    @Option(
            names = "--price",
            paramLabel = "LIST",
            description =
                    "Prices in any currency, of a GiB of cache for a month, a GB from origins and a"
                            + " million requests to them. Default:"
                            + " cache=3,gb=0.09,million-requests=0.40.")
    String prices = "";

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description =
                    "Format of the logs, as in log_format of nginx, LogFormat of Apache or"
                            + " varnishncsa -F. Only needed for unusual ones.")
    Optional<String> logFormat = Optional.empty();

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the random number generator. Default: 1.")
    long seed = 1;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "Output format: table, csv or json. Default: table.")
    ReplayOutput output = ReplayOutput.TABLE;

    @Option(
            names = "--plot",
            paramLabel = "FILE.svg",
            description = "Draw the result by cache size.")
    Optional<Path> plot = Optional.empty();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean isHelp;

    static final class Policies implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.of(ReplayPolicy.values()).map(ReplayPolicy::label).iterator();
        }
    }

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
        ReplayMain program = new ReplayMain();
        CommandLine line =
                new CommandLine(program)
                        .setExpandAtFiles(false)
                        .setCaseInsensitiveEnumValuesAllowed(true);
        try {
            if (line.parseArgs(args.toArray(String[]::new)).isUsageHelpRequested()) {
                line.usage(out);
                return Replay.OK;
            }
            return program.replay(out, err);
        } catch (ParameterException e) {
            return invalidUsage(err, reword(e));
        } catch (IllegalArgumentException e) {
            return invalidUsage(err, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return Replay.failed(e, err);
        }
    }

    private int replay(PrintStream out, PrintStream err) throws IOException {
        List<CacheSize> cacheSizes =
                sizes.isEmpty()
                        ? List.of()
                        : Stream.of(sizes.split(",", -1)).map(CacheSize::parse).toList();
        ReplayOptions options =
                new ReplayOptions(
                        files,
                        logFormat,
                        cacheSizes,
                        ReplayPolicy.parse(policies),
                        goal,
                        Lifetime.parse(ttl, budget),
                        model,
                        Prices.parse(prices),
                        seed,
                        output,
                        plot);

        return Replay.run(options, out, err, new ProgressLine(err));
    }

    private static int invalidUsage(PrintStream err, String message) {
        err.println("error: " + message);
        err.println("hint: neurod replay --help lists all options");
        return INVALID_USAGE;
    }

    /** Rewords picocli's messages about invalid values, which name Java types. */
    private static String reword(ParameterException e) {
        if (!(e.getArgSpec() instanceof OptionSpec option)
                || e.getValue() == null
                || !(option.type().isEnum() || option.type() == long.class)) {
            return String.valueOf(e.getMessage());
        }
        String expected =
                option.type().isEnum()
                        ? "one of "
                                + String.join(", ", option.completionCandidates())
                                        .toLowerCase(Locale.ROOT)
                        : "a whole number";
        return "%s must be %s, not \"%s\"".formatted(option.longestName(), expected, e.getValue());
    }
}
