package io.neurocache.predict.replay;

import io.neurocache.predict.eviction.Objective;
import io.neurocache.predict.trace.Trace;
import io.neurocache.predict.trace.TraceReader;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The program {@code neurod replay}: replays traces with each policy and size. */
public record ReplayMain(
        ReplayOptions options, PrintStream out, PrintStream err, ProgressLine progress) {

    public static void main(String[] args) {
        System.exit(run(List.of(args), System.out, System.err));
    }

    /** Prints the report to one stream, progress and errors to the other. Returns the exit code. */
    static int run(List<String> args, PrintStream out, PrintStream err) {
        ReplayMain replay = new ReplayMain(new ReplayOptions(), out, err, new ProgressLine(err));
        return new Program(out, err, replay.progress).run(replay.options, args, replay::replay);
    }

    private int replay() throws IOException {
        options.check();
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
        return Program.OK;
    }

    private List<ReplayRow> rows(Trace trace) throws IOException {
        if (options.goal == Objective.TIME && !trace.timed()) {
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
        List<ReplayPolicy> policies = options.contenders();
        int runs = sizes.size() * policies.size();
        AtomicInteger done = new AtomicInteger();
        IntFunction<ReplayRow> replay =
                run -> {
                    try {
                        CacheSize size = sizes.get(run / policies.size());
                        return SiteReplay.run(
                                trace, options, policies.get(run % policies.size()), size);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e.getMessage(), e);
                    } finally {
                        progress.accept("replaying " + done.incrementAndGet() + " of " + runs);
                    }
                };
        IntStream all = IntStream.range(0, runs);
        // Times per request, which only the other reports have, need a core without other work.
        List<ReplayRow> rows = (isAnswer ? all.parallel() : all).mapToObj(replay).toList();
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
}
