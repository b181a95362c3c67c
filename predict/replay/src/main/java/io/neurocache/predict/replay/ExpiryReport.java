package io.neurocache.predict.replay;

import static io.neurocache.predict.replay.Answer.format;

import io.neurocache.predict.trace.Trace;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The part of the replay report that compares the ways of handling expired responses. For each
 * choice, it shows how many waits the choice avoids, what it costs the origin, and how many
 * responses would have been outdated. The cache holds every object, so eviction is not a factor.
 */
final class ExpiryReport {
    private static final long HOUR = 3_600;
    private static final long DAY = 24 * HOUR;

    private static final int LONGER_LIFETIME_FACTOR = 6;

    private static final List<String> HEADER =
            List.of("choice", "waits_%", "requests_%", "bytes_%", "outdated_%", "of_stale_%");

    private final Trace trace;
    private final ReplayOptions options;
    private final Lifetime given;

    ExpiryReport(Trace trace, ReplayOptions options) {
        this.trace = trace;
        this.options = options;
        this.given = options.finiteLifetime();
    }

    /**
     * Replays each choice and prints the results, unless the trace is too short for anything to
     * expire.
     *
     * @throws java.io.UncheckedIOException if the prefetching model cannot be loaded
     */
    void print(PrintStream out, Consumer<String> progress) {
        if (trace.seconds() < given.seconds()) {
            return;
        }
        boolean hasChanges = IntStream.range(0, trace.requests()).anyMatch(trace::isChange);
        List<Lifetime> choices = List.copyOf(choices());
        List<ReplayRow> rows =
                Replays.run(
                        choices.size(), Replays.allCores(), i -> replay(choices.get(i), progress));
        List<List<String>> lines = new ArrayList<>();
        for (int i = 0; i < choices.size(); i++) {
            lines.add(cells(choices.get(i), rows.get(i), rows.getFirst(), hasChanges));
        }
        progress.accept("");
        out.println();
        out.println(
                format(
                        "With a lifetime of %s and room for every object, %,d requests would have"
                                + " waited for the origin.",
                        duration((long) given.seconds()), rows.getFirst().originRequests()));
        out.println(
                "The table shows how each setting would change that number and the load on the"
                        + " origin.");
        out.println();
        ReplayOutput.TABLE.write(HEADER, lines, out);
        out.println();
        out.println(
                hasChanges
                        ? """
                        A response is outdated if the origin had already replaced its content. The last two columns
                        show how many responses were outdated, as a percentage of all responses and of the stale ones.
                        Changes are inferred from response sizes, and purges are not simulated.\
                        """
                        : "The risk of outdated responses is unknown, because no object in the log"
                                + " changed in size.");
        if (!options.lifetime().expires()) {
            out.println("To use another lifetime, or to compare prefetching as well, add --ttl.");
        }
    }

    private ReplayRow replay(Lifetime choice, Consumer<String> progress) throws IOException {
        progress.accept("replaying " + label(choice));
        return SiteReplay.run(trace, options, choice, ReplayPolicy.LRU, new CacheSize.Share(1));
    }

    /** Returns the settings to compare, starting with the baseline of waiting at every expiry. */
    private Set<Lifetime> choices() {
        double seconds = given.seconds();
        return new LinkedHashSet<>(
                List.of(
                        new Lifetime(seconds, 0, 0),
                        new Lifetime(seconds, given.prefetchSeconds(), 0),
                        new Lifetime(LONGER_LIFETIME_FACTOR * seconds, 0, 0),
                        new Lifetime(seconds, 0, HOUR),
                        new Lifetime(seconds, 0, 6 * HOUR),
                        new Lifetime(seconds, 0, DAY),
                        given));
    }

    private List<String> cells(
            Lifetime choice, ReplayRow row, ReplayRow baseline, boolean hasChanges) {
        return List.of(
                label(choice),
                change(1 - row.objectHit(), 1 - baseline.objectHit()),
                change((double) row.originRequests(), (double) baseline.originRequests()),
                trace.sized() ? change(row.originBytes(), baseline.originBytes()) : "",
                hasChanges ? format("%.2f", 100 * row.outdated()) : "",
                hasChanges ? format("%.2f", 100 * row.outdatedOfStale()) : "");
    }

    private static String change(double value, double baseline) {
        return value == baseline ? "0.0" : format("%+.1f", 100 * (value / baseline - 1));
    }

    private String label(Lifetime choice) {
        if (choice.seconds() > given.seconds()) {
            return "min-ttl: " + duration((long) choice.seconds());
        }
        if (choice.staleSeconds() == 0) {
            return choice.prefetches() ? "prefetch" : "wait for the origin";
        }
        String value = duration(choice.staleSeconds());
        return "stale-while-revalidate: " + value + (choice.prefetches() ? ", and prefetch" : "");
    }

    /** Formats a duration as it would be written in a configuration file. */
    private static String duration(long seconds) {
        if (seconds % HOUR == 0) {
            return seconds % DAY == 0 ? seconds / DAY + "d" : seconds / HOUR + "h";
        }
        return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
    }
}
