package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import io.neurocache.predict.accesslog.LogFormat;
import io.neurocache.predict.eviction.Objective;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of a replay. Not changed once it is parsed. */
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
final class ReplayOptions {
    static final String SHIPPED = "shipped";

    /** The rule that replaces the models. */
    static final String RATE = "rate";

    @Parameters(paramLabel = "FILE", description = "Access logs or traces.")
    List<Path> files = List.of();

    @Option(
            names = "--sizes",
            paramLabel = "LIST",
            description =
                    "Cache sizes: 8GiB, or 10%% of all objects together. Default: up to eight that"
                            + " fit the log.")
    private String sizes = "";

    @Option(
            names = "--policies",
            paramLabel = "LIST",
            completionCandidates = Policies.class,
            description =
                    "Policies to compare: all, or some of ${COMPLETION-CANDIDATES}. Default:"
                            + " ppo,lru.")
    private String policies = "ppo,lru";

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            description = "How long responses are fresh, such as 10m. Default: forever.")
    private String ttl = "";

    @Option(
            names = "--prefetch-budget",
            paramLabel = "SHARE",
            description =
                    "With --ttl: extra requests to origins that keep objects warm. Default: 25%%.")
    private String budget = "25%";

    @Option(
            names = "--model",
            paramLabel = "MODEL",
            description =
                    "What values objects for ppo and for prefetching: shipped, a file of neurod"
                            + " train, or the rule rate. Default: shipped.")
    String model = SHIPPED;

    @Option(
            names = "--objective",
            paramLabel = "GOAL",
            description =
                    "What to save: hits (requests), bytes (traffic), time (that visitors wait), or"
                            + " money (that origins charge). Default: hits.")
    Objective goal = Objective.HITS;

    @Option(
            names = "--price",
            paramLabel = "LIST",
            description =
                    "Prices in any currency, of a GiB of cache for a month, a GB from origins and a"
                            + " million requests to them. Default:"
                            + " cache=3,gb=0.09,million-requests=0.40.")
    private String prices = "";

    @Option(
            names = "--log-format",
            paramLabel = "FORMAT",
            description =
                    "Format of the logs, as in log_format of nginx, LogFormat of Apache or"
                            + " varnishncsa -F. Only needed for unusual ones.")
    @Nullable String logFormat;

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
    @Nullable Path plot;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    boolean isHelp;

    static final class Policies implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return ReplayPolicy.labels().iterator();
        }
    }

    /** Throws an IllegalArgumentException if an option is invalid, so that no other method does. */
    void check() {
        sizes();
        contenders();
        lifetime();
        prices();
        Check.argument(!files.isEmpty(), "no trace to replay");
        if (logFormat != null) {
            LogFormat.of(logFormat);
        }
    }

    /** Returns the sizes of the caches; none if they depend on the trace. */
    List<CacheSize> sizes() {
        return sizes.isEmpty()
                ? List.of()
                : Stream.of(sizes.split(",", -1)).map(CacheSize::parse).toList();
    }

    /** Returns the policies to compare, the recommended one first. */
    List<ReplayPolicy> contenders() {
        return ReplayPolicy.parse(policies);
    }

    Lifetime lifetime() {
        return Lifetime.parse(ttl, budget);
    }

    Prices prices() {
        return Prices.parse(prices);
    }
}
