package io.neurocache.neurod.traffic;

import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.groupingBy;

import io.neurocache.edge.model.config.Routes;
import io.neurocache.neurod.traffic.SampledRequest.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A summary of the requests that one or more nodes served during a recent period, consisting of
 * exact totals and a weighted sample.
 *
 * @param fills a sample of the last day's cacheable misses, used to estimate the origins' response
 *     times
 */
public record Traffic(long seconds, List<Part> parts, List<SampledRequest> fills) {
    /**
     * The requests of one kind for one site.
     *
     * @param requests the exact number of requests
     * @param bytes the exact number of response body bytes
     * @param sample the sampled requests, whose weights add up to {@code requests}
     */
    public record Part(
            String site, Kind kind, long requests, long bytes, List<SampledRequest> sample) {}

    /** Combines the traffic of several nodes. The result covers the longest of their periods. */
    public static Traffic sum(Collection<Traffic> nodes) {
        return new Traffic(
                nodes.stream().mapToLong(Traffic::seconds).max().orElse(0),
                nodes.stream().flatMap(each -> each.parts.stream()).toList(),
                nodes.stream().flatMap(each -> each.fills.stream()).toList());
    }

    public List<SampledRequest> requests() {
        return parts.stream().flatMap(part -> part.sample.stream()).toList();
    }

    /**
     * Returns a copy in which each sampled request has the miss reason that the given function
     * computes. The copy's list of fills is empty.
     */
    public Traffic withReasons(Function<SampledRequest, String> reason) {
        return new Traffic(
                seconds,
                mapSamples(each -> each.with(reason.apply(each), each.weight())),
                List.of());
    }

    /**
     * Returns a copy in which only the requests under the given rules count as page views, so that
     * an obstacle is no longer reported once the operator has removed it.
     */
    public Traffic under(Routes routes) {
        return new Traffic(seconds, mapSamples(each -> each.under(routes)), fills);
    }

    /** Returns this traffic as a client without the admin scope may see it. */
    public Traffic withoutPersonalQueries() {
        UnaryOperator<SampledRequest> hide = SampledRequest::withoutPersonalQuery;
        return new Traffic(seconds, mapSamples(hide), fills.stream().map(hide).toList());
    }

    private List<Part> mapSamples(UnaryOperator<SampledRequest> change) {
        List<Part> changed = new ArrayList<>();
        for (Part part : parts) {
            var sample = part.sample.stream().map(change);
            changed.add(new Part(part.site, part.kind, part.requests, part.bytes, sample.toList()));
        }
        return changed;
    }

    public boolean isEstimated() {
        return parts.stream().anyMatch(part -> part.sample.size() < part.requests);
    }

    /**
     * Estimates the waiting time that the given number of hits has saved, based on the median
     * response time of the site's origin. Per-URL times would overstate the savings, because
     * popular URLs are fetched right after startup, when everything is slow. Returns 0 if no misses
     * have been sampled for the site.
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
     * Merges parts that have the same site and kind. The largest samples are then shrunk until the
     * total is at most {@code maxRequests}, but each sample keeps at least one request.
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
                            shrinkByType(samples.get(merged.size()), share)));
        }
        return merged;
    }

    /**
     * Shrinks the page views and the other requests separately. This preserves the number of page
     * views, which crawlers and the many files of each page would otherwise crowd out.
     */
    private static List<SampledRequest> shrinkByType(List<SampledRequest> sample, int size) {
        if (size == 1) {
            return shrink(sample, size);
        }
        var pages = sample.stream().filter(each -> each.pageView().isByPerson()).toList();
        var others = sample.stream().filter(each -> !each.pageView().isByPerson()).toList();
        var kept = new ArrayList<>(shrink(pages, Math.max(size / 2, size - others.size())));
        kept.addAll(shrink(others, size - kept.size()));
        return kept;
    }

    private static int sizeWithin(int share, List<List<SampledRequest>> samples) {
        return samples.stream().mapToInt(sample -> Math.min(share, sample.size())).sum();
    }

    /**
     * Shrinks a sample by systematic resampling, which selects requests at evenly spaced points
     * along their cumulative weight. This preserves the total weight. Because the requests are
     * sorted by URL first, resampling also preserves each URL's weight to within one step.
     */
    static List<SampledRequest> shrink(List<SampledRequest> sample, int size) {
        if (sample.size() <= size) {
            return sample;
        }
        double total = sample.stream().mapToDouble(SampledRequest::weight).sum();
        double step = total / size;
        // Derive the seed from the sample, so that rankings do not fluctuate when the same data is
        // requested again.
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
