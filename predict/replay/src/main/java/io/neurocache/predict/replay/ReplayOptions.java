package io.neurocache.predict.replay;

import io.neurocache.base.Check;
import io.neurocache.predict.accesslog.LogFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Options of a replay.
 *
 * @param files traces, see {@link io.neurocache.predict.trace.TraceReader}
 * @param logFormat of access logs, in the notation of the server; empty to recognize it
 * @param sizes of the caches; if empty, {@link CacheSize#steps} for each trace
 * @param contenders the policies to compare, the recommended one first
 * @param goal what policies maximize if they have a choice
 * @param lifetime of all objects
 * @param model of the agent: {@code shipped}, {@code rate} or a file
 * @param prices for the recommended size
 * @param seed of all random choices
 * @param output format of the report
 * @param plot file for a picture, as SVG
 */
public record ReplayOptions(
        List<Path> files,
        Optional<String> logFormat,
        List<CacheSize> sizes,
        List<ReplayPolicy> contenders,
        Goal goal,
        Lifetime lifetime,
        String model,
        Prices prices,
        long seed,
        ReplayOutput output,
        Optional<Path> plot) {
    /** The models that come with NeuroCache. */
    public static final String SHIPPED = "shipped";

    /** The rule that replaces the models. */
    public static final String RATE = "rate";

    /** Copies the lists, and checks the log format and that there is something to replay. */
    public ReplayOptions {
        files = List.copyOf(files);
        sizes = List.copyOf(sizes);
        contenders = List.copyOf(contenders);
        Check.argument(!files.isEmpty(), "no trace to replay");
        Check.argument(!contenders.isEmpty(), "no policy");
        logFormat.ifPresent(LogFormat::of);
    }
}
