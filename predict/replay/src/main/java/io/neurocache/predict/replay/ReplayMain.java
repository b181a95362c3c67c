package io.neurocache.predict.replay;

import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** The program {@code neurod replay}: replays traces with each policy and size. */
public final class ReplayMain {
    static final int OK = 0;
    static final int FAILED = 1;
    private static final int INVALID_USAGE = 2;

    private final ReplayOptions options = new ReplayOptions();
    private final PrintStream out;
    private final PrintStream err;
    private final ProgressLine progress;

    private ReplayMain(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
        this.progress = new ProgressLine(err);
    }

    public static void main(String[] args) {
        System.exit(run(List.of(args), System.out, System.err));
    }

    /** Prints the report to one stream, progress and errors to the other. Returns the exit code. */
    static int run(List<String> args, PrintStream out, PrintStream err) {
        ReplayMain program = new ReplayMain(out, err);
        CommandLine line =
                new CommandLine(program.options)
                        .setExpandAtFiles(false)
                        .setCaseInsensitiveEnumValuesAllowed(true);
        try {
            if (line.parseArgs(args.toArray(String[]::new)).isUsageHelpRequested()) {
                line.usage(out);
            } else {
                program.options.check();
                program.replay();
            }
            return OK;
        } catch (ParameterException e) {
            return invalidUsage(err, reword(e));
        } catch (IllegalArgumentException e) {
            return invalidUsage(err, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            return program.failed(e);
        } catch (UncheckedIOException e) {
            return program.failed(Objects.requireNonNull(e.getCause()));
        }
    }

    private void replay() throws IOException {
        List<Trace> traces = TraceReader.readAll(options.files, options.logFormat, progress);
        List<ReplayRow> rows = new ArrayList<>();
        for (Trace trace : traces) {
            rows.addAll(rows(trace));
        }
        if (options.output != ReplayOutput.TABLE) {
            List<List<String>> cells = rows.stream().map(ReplayRow::cells).toList();
            options.output.write(ReplayRow.HEADER, cells, out);
        }
        if (options.plot != null) {
            Files.writeString(options.plot, SizePlot.svg(rows, options.goal));
        }
    }

    private List<ReplayRow> rows(Trace trace) throws IOException {
        if (options.goal == Goal.TIME && !trace.timed()) {
            throw new IOException(
                    trace.name()
                            + " has no response times of an origin: log $upstream_response_time"
                            + " (nginx), %D (Apache), %{Varnish:time_firstbyte}x or time-taken"
                            + " (IIS)");
        }
        if (options.lifetime().expires() && trace.seconds() == 0) {
            throw new IOException(trace.name() + " has no times of day, which --ttl needs");
        }
        boolean isAnswer = options.output == ReplayOutput.TABLE;
        List<CacheSize> sizes =
                options.sizes().isEmpty() ? CacheSize.steps(trace) : options.sizes();
        int runs = sizes.size() * options.contenders().size();
        AtomicInteger done = new AtomicInteger();
        Stream<Run> all =
                sizes.stream()
                        .flatMap(size -> options.contenders().stream().map(p -> new Run(size, p)));
        // Times per request, which only the other reports have, need a core without other work.
        List<ReplayRow> rows =
                (isAnswer ? all.parallel() : all)
                        .map(run -> {
                            ReplayRow row = row(trace, run);
                            progress.accept("replaying " + done.incrementAndGet() + " of " + runs);
                            return row;
                        })
                        .toList();
        progress.accept("");
        if (isAnswer) {
            new Answer(trace, options, rows).print(out);
        } else {
            err.printf(
                    Locale.ROOT,
                    "%s: %,d requests for %,d keys, footprint %,d %s%n",
                    trace.name(),
                    trace.allRequests(),
                    trace.keys(),
                    trace.footprint(),
                    trace.sized() ? "bytes" : "objects");
        }
        return rows;
    }

    private record Run(CacheSize size, ReplayPolicy policy) {}

    private ReplayRow row(Trace trace, Run run) {
        try {
            return SiteReplay.run(trace, options, run.policy(), run.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int failed(IOException e) {
        String problem =
                switch (e) {
                    case NoSuchFileException _ -> " does not exist";
                    case AccessDeniedException _ -> " cannot be read by this user";
                    default -> "";
                };
        progress.accept("");
        err.println("replay: " + e.getMessage() + problem);
        return FAILED;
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
