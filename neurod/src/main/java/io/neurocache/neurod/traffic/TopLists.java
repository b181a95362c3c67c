package io.neurocache.neurod.traffic;

import static java.util.stream.Collectors.groupingBy;

import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.neurod.traffic.SampledRequest.Kind;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Ranks the values of a sample. */
public final class TopLists {
    private TopLists() {}

    /** Groups requests by name, and returns the groups with the highest measure, if it is not 0. */
    public static List<TopEntry> top(
            List<SampledRequest> requests,
            Function<SampledRequest, String> name,
            ToLongFunction<TopEntry> measure,
            int limit) {
        return requests.stream().collect(groupingBy(name)).entrySet().stream()
                .map(group -> entry(group.getKey(), group.getValue()))
                .filter(entry -> measure.applyAsLong(entry) > 0)
                .sorted(Comparator.comparingLong(measure).reversed().thenComparing(TopEntry::name))
                .limit(limit)
                .toList();
    }

    private static TopEntry entry(String name, List<SampledRequest> group) {
        return new TopEntry(
                name,
                sum(group, _ -> 1),
                sum(group, each -> each.kind() == Kind.CACHE ? 1 : 0),
                sum(group, each -> each.kind() == Kind.ORIGIN ? 1 : 0),
                sum(group, each -> each.kind() == Kind.ERROR ? 1 : 0),
                sum(group, SampledRequest::bytes),
                sum(group, SampledRequest::originMicros) / 1000);
    }

    private static long sum(List<SampledRequest> group, ToLongFunction<SampledRequest> value) {
        return Math.round(
                group.stream().mapToDouble(each -> each.weight() * value.applyAsLong(each)).sum());
    }
}
