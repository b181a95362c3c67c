package io.neurocache.predict.replay;

import io.neurocache.predict.eviction.Objective;
import io.neurocache.predict.trace.Trace;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Reports which cache is best for a trace: in a few sentences, with a table of all sizes and what
 * the report assumes.
 */
final class Answer {
    private static final long MINUTE = 60;
    private static final long HOUR = 60 * MINUTE;
    private static final long DAY = 24 * HOUR;
    private static final double MONTH = 30.0 * DAY;

    /** The share of a log from which warming up distorts its result. */
    private static final double LONG_WARM_UP = 0.3;

    /** How much less than the largest cache the recommended one saves if there are no prices. */
    private static final double ENOUGH = 0.01;

    private final Trace trace;
    private final ReplayOptions options;
    private final List<ReplayRow> rows;
    private final ReplayRow best;
    private final List<ReplayRow> ofBestSize;

    /** Creates the report from the results of all sizes, the smallest first. */
    Answer(Trace trace, ReplayOptions options, List<ReplayRow> rows) {
        this.trace = trace;
        this.options = options;
        this.rows = rows;
        this.best = best(rows);
        this.ofBestSize = rows.stream().filter(row -> row.capacity() == best.capacity()).toList();
    }

    /**
     * Returns the result that is the best for the money. If there are no costs, it is that of the
     * first policy with the smallest cache that saves almost as much as the largest.
     */
    static ReplayRow best(List<ReplayRow> rows) {
        List<ReplayRow> sorted =
                rows.stream().sorted(Comparator.comparingLong(ReplayRow::capacity)).toList();
        if (!Double.isNaN(rows.getFirst().monthlyCost())) {
            return cheapest(sorted);
        }
        ReplayPolicy first = rows.getFirst().policy();
        List<ReplayRow> same = sorted.stream().filter(row -> row.policy().equals(first)).toList();
        double most = same.stream().mapToDouble(ReplayRow::saved).max().orElseThrow();
        return same.stream().filter(row -> row.saved() >= most - ENOUGH).findFirst().orElseThrow();
    }

    /** Returns the first of the cheapest results; references count only if there are no others. */
    private static ReplayRow cheapest(List<ReplayRow> rows) {
        Comparator<ReplayRow> byPrice =
                Comparator.comparing((ReplayRow row) -> row.policy().isReference())
                        .thenComparingDouble(ReplayRow::monthlyCost);
        return rows.stream().min(byPrice).orElseThrow();
    }

    /** Returns how often a month has the traffic of a trace; NaN if it is short or has no sizes. */
    static double months(Trace trace) {
        return trace.sized() && trace.seconds() >= HOUR ? MONTH / trace.seconds() : Double.NaN;
    }

    void print(PrintStream out) {
        out.println(source());
        out.println();
        out.println(result());
        if (hasChoice()) {
            out.println(reason());
        }
        out.println();
        table(out);
        out.println();
        notes().forEach(out::println);
    }

    private String source() {
        return format("%s: %,d requests", trace.name(), trace.allRequests())
                + (trace.seconds() == 0 ? "" : " in " + duration(trace.seconds()))
                + format(" for %,d objects", (long) (trace.keys() / trace.sampling()))
                + (trace.sized() ? " of " + size(trace.footprint()) : "")
                + (trace.leftOut().isEmpty() ? "." : ".\nLeft out: " + trace.leftOut() + '.');
    }

    private String result() {
        List<String> shares = new ArrayList<>();
        for (ReplayRow row : ofBestSize) {
            String of = shares.isEmpty() ? ' ' + unit(options.goal) : "";
            String would = shares.isEmpty() ? " would have " + verb(options.goal) : "";
            shares.add(format("%s%s %.1f %%%s", row.policy().label(), would, percent(row), of));
        }
        return "With a cache of " + size(best.capacity()) + ", " + String.join(", ", shares) + '.';
    }

    /** Returns what a cache does with a share of the {@link #unit}. */
    static String verb(Objective goal) {
        return goal.hasCosts() ? "saved" : "served";
    }

    static String unit(Objective goal) {
        return switch (goal) {
            case HITS -> "of the requests";
            case BYTES -> "of the traffic";
            case TIME -> "of the time that visitors waited";
            case MONEY -> "of what origins charge";
        };
    }

    private String reason() {
        if (Double.isNaN(best.monthlyCost())) {
            return "That is enough: the largest cache would save less than 1 % more.";
        }
        double bytes = trace.allBytes();
        StringBuilder others = new StringBuilder();
        for (ReplayRow row : ofBestSize) {
            if (!row.equals(best)) {
                others.append(format(", %.2f with %s", row.monthlyCost(), row.policy().label()));
            }
        }
        return format(
                "This size is the best for your money: %.2f a month for cache and origins with"
                        + " %s%s, %.2f without a cache.",
                best.monthlyCost(),
                best.policy().label(),
                others,
                options.prices().fetches((double) trace.allRequests(), bytes) * months(trace));
    }

    private boolean hasChoice() {
        return rows.stream().anyMatch(row -> row.capacity() != best.capacity());
    }

    private void table(PrintStream out) {
        boolean isPriced = !Double.isNaN(best.monthlyCost());
        List<String> header = new ArrayList<>(List.of("cache"));
        options.contenders().forEach(policy -> header.add(policy.label() + "_%"));
        if (isPriced) {
            header.addAll(List.of("origin_gb/month", "cost/month", "cheapest"));
        }
        header.add("");
        List<List<String>> lines = new ArrayList<>();
        int policies = options.contenders().size();
        for (int at = 0; at < rows.size(); at += policies) {
            List<ReplayRow> same = rows.subList(at, at + policies);
            long capacity = same.getFirst().capacity();
            List<String> line = new ArrayList<>(List.of(size(capacity)));
            same.forEach(row -> line.add(format("%.1f", percent(row))));
            if (isPriced) {
                ReplayRow cheapest = cheapest(same);
                double missed = (1 - cheapest.byteHit()) * trace.allBytes() * months(trace);
                line.add(format("%.1f", missed / 1e9));
                line.add(format("%.2f", cheapest.monthlyCost()));
                line.add(cheapest.policy().label());
            }
            line.add(capacity == best.capacity() && hasChoice() ? "<- best" : "");
            lines.add(line);
        }
        ReplayOutput.TABLE.write(header, lines, out);
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>();
        notes.add(misses());
        if (options.lifetime().budget() > 0) {
            long missed = Math.round((1 - best.objectHit()) * trace.allRequests());
            notes.add(
                    format(
                            "Origins got %,d requests. %,d were prefetches, and each that was used"
                                    + " replaced a miss; compare with --prefetch-budget 0.",
                            best.originRequests(), best.originRequests() - missed));
        }
        notes.add(warmUp());
        if (trace.sampling() < 1) {
            notes.add(
                    format(
                            "The log is large, so this is an estimate from one of %d objects. It is"
                                    + " less exact for small caches.",
                            Math.round(1 / trace.sampling())));
        }
        if (!trace.sized()) {
            notes.add(
                    "The log has no sizes, so all objects count the same. Add $body_bytes_sent"
                            + " (nginx), %b (Apache,\n"
                            + "Varnish) or sc-bytes (IIS) to it, and you get sizes and costs.");
        }
        if (options.goal != Objective.MONEY && !Double.isNaN(best.monthlyCost())) {
            notes.add(
                    "No policy considers prices here. If you pay for traffic, try --objective"
                            + " money.");
        }
        notes.add(
                "Assumed: all these responses may be cached, and none changes."
                        + (options.lifetime().expires()
                                ? ""
                                : " If they expire, add their lifetime: --ttl 10m."));
        if (trace.sized() && Double.isNaN(best.monthlyCost())) {
            notes.add("Costs need a log of at least an hour.");
        } else if (trace.sized()) {
            Prices prices = options.prices();
            notes.add(
                    format(
                            "Assumed prices: --price cache=%s,gb=%s,million-requests=%s, for a GiB"
                                + " of cache and month\n"
                                + "above the first GiB, a GB from origins, and a million requests"
                                + " to them.",
                            prices.cache(), prices.gb(), prices.millionRequests()));
        }
        return notes;
    }

    private String misses() {
        List<String> causes = new ArrayList<>();
        for (Map.Entry<Miss, Double> miss : best.misses().entrySet()) {
            if (miss.getValue() > 0) {
                String of = causes.isEmpty() ? " of the requests were" : "";
                causes.add(
                        format(
                                "%.1f %%%s %s",
                                100 * miss.getValue(), of, miss.getKey().description));
            }
        }
        return "Misses of " + best.policy().label() + ": " + String.join(", ", causes) + '.';
    }

    /** Says how long the recommended cache had to fill, because it starts empty. */
    private String warmUp() {
        boolean[] seen = new boolean[trace.keys()];
        double free = best.capacity() * trace.sampling();
        int request = 0;
        while (request < trace.requests() && free > 0) {
            int key = trace.key(request);
            free -= seen[key] ? 0 : trace.size(key);
            seen[key] = true;
            request++;
        }
        if (free > 0) {
            return "All objects of the log fit into this cache.";
        }
        double share = (double) request / trace.requests();
        return format(
                        "The cache started empty and was full after %s %% of the log.",
                        share < 0.01 ? "less than 1" : Math.round(100 * share))
                + (share > LONG_WARM_UP ? " A longer log would show more hits." : "");
    }

    private static double percent(ReplayRow row) {
        return 100 * row.saved();
    }

    private String size(long size) {
        return size(size, trace.sized());
    }

    /** Formats a size in the units of the daemon's options, or a number of objects. */
    static String size(long size, boolean isBytes) {
        if (!isBytes) {
            return format("%,d objects", size);
        }
        int unit = Math.min(4, (Long.SIZE - 1 - Long.numberOfLeadingZeros(size | 1)) / 10);
        double value = size / Math.pow(1024, unit);
        String number = format(value < 100 && value != Math.rint(value) ? "%.1f" : "%.0f", value);
        return number + " " + List.of("bytes", "KiB", "MiB", "GiB", "TiB").get(unit);
    }

    private static String duration(long seconds) {
        return seconds >= 2 * DAY
                ? seconds / DAY + " days"
                : seconds >= 2 * HOUR
                        ? seconds / HOUR + " hours"
                        : seconds >= 2 * MINUTE ? seconds / MINUTE + " minutes" : seconds + " s";
    }

    // @FormatMethod would be a dependency for one method.
    @SuppressWarnings("AnnotateFormatMethod")
    static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }
}
