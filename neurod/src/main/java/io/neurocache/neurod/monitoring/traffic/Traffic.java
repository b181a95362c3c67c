package io.neurocache.neurod.monitoring.traffic;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.groupingBy;

import io.neurocache.neurod.monitoring.traffic.SampledRequest.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * The requests of a recent period, on one node or on several.
 *
 * @param fills some cacheable misses of the last day, which show how slow the origins are
 */
public record Traffic(long seconds, List<Part> parts, List<SampledRequest> fills) {
    /**
     * The requests of one kind for one site.
     *
     * @param requests exact, like the bytes
     * @param sample its weights add up to the requests
     */
    public record Part(
            String site, Kind kind, long requests, long bytes, List<SampledRequest> sample) {}

    public static Traffic sum(Collection<Traffic> nodes) {
        return new Traffic(
                nodes.stream().mapToLong(Traffic::seconds).max().orElse(0),
                nodes.stream().flatMap(each -> each.parts.stream()).toList(),
                nodes.stream().flatMap(each -> each.fills.stream()).toList());
    }

    public List<SampledRequest> requests() {
        return parts.stream().flatMap(part -> part.sample.stream()).toList();
    }

    /** Returns the same with other reasons in the sample, and without fills. */
    public Traffic withReasons(Function<SampledRequest, String> reason) {
        List<Part> changed = new ArrayList<>();
        for (Part part : parts) {
            var sample =
                    part.sample.stream().map(each -> each.with(reason.apply(each), each.weight()));
            changed.add(new Part(part.site, part.kind, part.requests, part.bytes, sample.toList()));
        }
        return new Traffic(seconds, changed, List.of());
    }

    public boolean isEstimated() {
        return parts.stream().anyMatch(part -> part.sample.size() < part.requests);
    }

    /**
     * Estimates how long the origin of a site would have taken for some hits, by its median fill.
     * Popular URLs are filled right after a start, when all is slow, so their own times would
     * exaggerate. Returns 0 if no fill is known.
     */
    public long savedMillis(String site, long hits) {
        long[] micros =
                fills.stream()
                        .filter(fill -> fill.site().equals(site))
                        .mapToLong(SampledRequest::originMicros)
                        .sorted()
                        .toArray();
        return micros.length == 0 ? 0 : hits * micros[(micros.length - 1) / 2] / 1000;
    }

    /**
     * Merges the parts of each site and kind, and shrinks the largest samples until all together
     * have at most {@code maxRequests}, or each has one.
     */
    static List<Part> merge(List<Part> parts, int maxRequests) {
        Collection<List<Part>> groups =
                parts.stream().collect(groupingBy(part -> List.of(part.site, part.kind))).values();
        List<List<SampledRequest>> samples =
                groups.stream().map(group -> new Traffic(0, group, List.of()).requests()).toList();
        int share = maxRequests;
        while (share > 1 && sizeWithin(share, samples) > maxRequests) {
            share = share * 15 / 16;
        }
        List<Part> merged = new ArrayList<>();
        for (List<Part> group : groups) {
            merged.add(
                    new Part(
                            group.getFirst().site,
                            group.getFirst().kind,
                            group.stream().mapToLong(Part::requests).sum(),
                            group.stream().mapToLong(Part::bytes).sum(),
                            shrink(samples.get(merged.size()), share)));
        }
        return merged;
    }

    private static int sizeWithin(int share, List<List<SampledRequest>> samples) {
        return samples.stream().mapToInt(sample -> Math.min(share, sample.size())).sum();
    }

    /**
     * Systematic resampling: lines the weights up, and keeps the requests at equal distances. That
     * preserves the total, and because they are sorted, the weight of each URL to within one step.
     */
    static List<SampledRequest> shrink(List<SampledRequest> sample, int size) {
        if (sample.size() <= size) {
            return sample;
        }
        double total = sample.stream().mapToDouble(SampledRequest::weight).sum();
        double step = total / size;
        // The same sample gives the same result, so lists do not jitter when they are refreshed.
        double position = new SplittableRandom((long) total).nextDouble();
        List<SampledRequest> kept = new ArrayList<>(size);
        var order = comparing(SampledRequest::url).thenComparing(SampledRequest::client);
        for (SampledRequest request : sample.stream().sorted(order).toList()) {
            position += request.weight() / step;
            double steps = Math.floor(position);
            if (steps > 0) {
                kept.add(request.withWeight(steps * step));
                position -= steps;
            }
        }
        return kept;
    }
}
