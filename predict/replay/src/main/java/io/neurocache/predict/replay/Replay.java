package io.neurocache.predict.replay;

import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Replays traces with every combination of policy, size and trace. */
public final class Replay {
    /** Exit code of a successful replay. */
    public static final int OK = 0;

    /** Exit code if a trace could not be read or a plot could not be written. */
    public static final int FAILED = 1;

    private final ReplayOptions options;
    private final PrintStream out;
    private final PrintStream err;
    private final Consumer<String> progress;

    private Replay(
            ReplayOptions options, PrintStream out, PrintStream err, Consumer<String> progress) {
        this.options = options;
        this.out = out;
        this.err = err;
        this.progress = progress;
    }

    /**
     * Replays traces and reports the results. Takes from a second to many minutes, depending on the
     * traces.
     *
     * @param out receives the report
     * @param err receives errors
     * @param progress receives what is being done, some times a second and from several threads;
     *     empty before other output
     * @return the exit code
     */
    public static int run(
            ReplayOptions options, PrintStream out, PrintStream err, Consumer<String> progress) {
        try {
            new Replay(options, out, err, progress).run();
            return OK;
        } catch (IOException e) {
            progress.accept("");
            return failed(e, err);
        } catch (UncheckedIOException e) {
            progress.accept("");
            return failed(Objects.requireNonNull(e.getCause()), err);
        }
    }

    /** Prints an error and returns the exit code. */
    static int failed(IOException e, PrintStream err) {
        String problem =
                switch (e) {
                    case NoSuchFileException _ -> " does not exist";
                    case AccessDeniedException _ -> " cannot be read by this user";
                    default -> "";
                };
        err.println("replay: " + e.getMessage() + problem);
        return FAILED;
    }

    private void run() throws IOException {
        List<Trace> traces =
                TraceReader.readAll(options.files(), options.logFormat().orElse(null), progress);
        List<ReplayRow> rows = new ArrayList<>();
        for (Trace trace : traces) {
            rows.addAll(rows(trace));
        }
        if (options.output() != ReplayOutput.TABLE) {
            List<List<String>> cells = rows.stream().map(ReplayRow::cells).toList();
            TableWriter.write(options.output(), ReplayRow.HEADER, cells, out);
        }
        Optional<Path> plot = options.plot();
        if (plot.isPresent()) {
            Files.writeString(plot.get(), SizePlot.svg(rows, options.goal()));
        }
    }

    private List<ReplayRow> rows(Trace trace) throws IOException {
        if (options.goal() == Goal.TIME && !trace.timed()) {
            throw new IOException(
                    trace.name()
                            + " has no response times of an origin: log $upstream_response_time"
                            + " (nginx), %D (Apache), %{Varnish:time_firstbyte}x or time-taken"
                            + " (IIS)");
        }
        if (options.lifetime().expires() && trace.seconds() == 0) {
            throw new IOException(trace.name() + " has no times of day, which --ttl needs");
        }
        boolean isAnswer = options.output() == ReplayOutput.TABLE;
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

    /** A combination of size and policy. */
    private record Run(CacheSize size, ReplayPolicy policy) {}

    private ReplayRow row(Trace trace, Run run) {
        try {
            return SiteReplay.run(trace, options, run.policy(), run.size());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
