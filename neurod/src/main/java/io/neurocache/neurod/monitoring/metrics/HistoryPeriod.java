package io.neurocache.neurod.monitoring.metrics;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/**
 * A part of a node's {@link MetricsHistory}, which is the response body of {@code
 * /metrics/history}. A data point is a time in seconds since the epoch, followed by the counts.
 *
 * @param now the node's clock, in milliseconds since the epoch
 * @param step the seconds between data points
 * @param missingNodes the nodes that were asked to fill a gap and did not respond
 */
public record HistoryPeriod(
        long now,
        int step,
        List<String> columns,
        List<String> originColumns,
        List<NodePoints> nodes,
        List<Integer> missingNodes) {
    /** The data points of one node and its origins. */
    public record NodePoints(int node, List<long[]> points, List<OriginPoints> origins) {}

    /** The data points for one node's requests to an origin. */
    public record OriginPoints(String origin, List<long[]> points) {}

    /**
     * Returns whether a node has no data point for some interval of a range of seconds. The last
     * interval does not count, because its sample may still be due.
     */
    public boolean hasGaps(int node, long fromSecond, long toSecond) {
        return times(node).size() < toSecond / step - fromSecond / step;
    }

    private Set<Long> times(int node) {
        return nodes.stream()
                .filter(each -> each.node == node)
                .flatMap(each -> each.points.stream())
                .map(point -> point[0])
                .collect(Collectors.toSet());
    }

    /**
     * Fills the gaps in this node's history with what its peers recorded. Each interval comes from
     * one node, so that no request is counted twice.
     *
     * @param self the node that recorded this period
     * @param peers the same period as each peer recorded it
     * @param missing the peers that did not respond
     */
    public HistoryPeriod filledFrom(
            int self, Map<Integer, HistoryPeriod> peers, List<Integer> missing) {
        Map<Integer, NodePoints> merged = new TreeMap<>();
        Set<Long> own = times(self);
        Set<Long> taken = new HashSet<>();
        peers.forEach((peer, theirs) -> {
            if (theirs.step == step && theirs.columns.equals(columns)) {
                Set<Long> recorded = theirs.times(peer);
                Set<Long> better =
                        recorded.stream()
                                .filter(time -> isBetter(recorded, own, time))
                                .filter(time -> !taken.contains(time))
                                .collect(Collectors.toSet());
                taken.addAll(better);
                theirs.nodes.forEach(each -> add(merged, each, better::contains));
            }
        });
        nodes.forEach(each -> add(merged, each, time -> !taken.contains(time)));
        return new HistoryPeriod(
                now, step, columns, originColumns, List.copyOf(merged.values()), missing);
    }

    /**
     * Returns whether to prefer the peer's interval: this node lacks it, or has only part of it
     * because it borders on a gap.
     */
    private boolean isBetter(Set<Long> theirs, Set<Long> own, long time) {
        return !own.contains(time)
                || (!own.contains(time - step) && theirs.contains(time - step))
                || (!own.contains(time + step) && theirs.contains(time + step));
    }

    private static void add(Map<Integer, NodePoints> all, NodePoints more, LongPredicate isUsed) {
        NodePoints known = all.getOrDefault(more.node, new NodePoints(0, List.of(), List.of()));
        Map<String, OriginPoints> origins = new LinkedHashMap<>();
        known.origins.forEach(each -> origins.put(each.origin, each));
        for (OriginPoints each : more.origins) {
            var before = origins.getOrDefault(each.origin, new OriginPoints("", List.of()));
            origins.put(
                    each.origin,
                    new OriginPoints(each.origin, joined(before.points, each.points, isUsed)));
        }
        all.put(
                more.node,
                new NodePoints(
                        more.node,
                        joined(known.points, more.points, isUsed),
                        List.copyOf(origins.values())));
    }

    private static List<long[]> joined(
            List<long[]> known, List<long[]> more, LongPredicate isUsed) {
        List<long[]> points = new ArrayList<>(known);
        more.stream().filter(point -> isUsed.test(point[0])).forEach(points::add);
        points.sort(Comparator.comparingLong(point -> point[0]));
        return points;
    }
}
