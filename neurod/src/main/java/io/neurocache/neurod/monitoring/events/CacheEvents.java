package io.neurocache.neurod.monitoring.events;

import io.neurocache.base.Histogram;
import io.neurocache.edge.Edge;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.insight.RouteTraffic;
import io.neurocache.neurod.monitoring.events.journal.EventBody;
import io.neurocache.neurod.prediction.eviction.EvictionManager;
import io.neurocache.predict.eviction.Expert;
import io.neurocache.predict.eviction.GuardStats;
import io.neurocache.slab.SlabMap;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Publishes periodic events about this node's cache. Request summaries are published four times a
 * second. Metrics and changes to the slab map are published up to once a second. The slab map shows
 * how full each region of the cache file is. The events are built from existing counters, so they
 * add no overhead to cache hits.
 *
 * <p>This class is confined to the event bus thread.
 */
final class CacheEvents {

    /**
     * The maximum number of cells in the slab map. It gives enough detail for a screen while
     * keeping snapshot events small.
     */
    private static final int MAX_CELLS = 1_024;

    /**
     * The maximum number of changed cell ranges to publish per second. Any remaining ranges are
     * published in the following seconds.
     */
    private static final int MAX_RANGES = 8;

    private static final int MAX_RANGE_CELLS = 64;

    /**
     * The minimum change in a cell's occupancy, on a scale from 0 to 255, that causes the cell to
     * be published again.
     */
    private static final int MIN_CHANGE = 16;

    /** The metric sections whose values change even when the node is idle. */
    private static final Set<String> ALWAYS_CHANGING = Set.of("node", "raft", "process");

    private static final int BUSY_SECONDS = 1;
    private static final int IDLE_SECONDS = Activity.IDLE_METRICS_SECONDS;
    private static final double P99 = .99;

    private final Edge edge;
    private final Supplier<ObjectNode> metrics;

    private final EvictionManager eviction;
    private final Summary hits = new Summary(EventBody.Hits::new, Outcome.HITS);
    private final Summary misses = new Summary(EventBody.Misses::new, Outcome.MISSES);
    private final Consumer<EventBody> publisher;

    private long seconds = IDLE_SECONDS;
    private @Nullable ObjectNode lastSample;
    private @Nullable ObjectNode lastStats;

    private String lastPolicy = "";
    private int[] occupied = {};
    private int[] classes = {};
    private int nextCell;

    CacheEvents(
            Edge edge,
            Supplier<ObjectNode> metrics,
            EvictionManager eviction,
            Consumer<EventBody> publisher) {
        this.edge = edge;
        this.metrics = metrics;

        this.eviction = eviction;
        this.publisher = publisher;
    }

    /**
     * Publishes a summary of the hits and misses since the last call. This method is called four
     * times a second.
     */
    void publishRequests() {
        RouteTraffic total = edge.traffic().total();
        hits.publish(total);
        misses.publish(total);
    }

    /** A factory for the event that summarizes either hits or misses. */
    private interface SummaryType {
        EventBody create(long count, long bytes, double p99Millis);
    }

    /**
     * Summarizes the requests that had one of the given outcomes. It remembers the totals from its
     * last event, so that each event reports only new requests.
     */
    private final class Summary {
        private final SummaryType type;
        private final List<Outcome> outcomes;

        private long requests;
        private long bytes;
        private Histogram times = new Histogram();

        Summary(SummaryType type, List<Outcome> outcomes) {
            this.type = type;
            this.outcomes = outcomes;
        }

        void publish(RouteTraffic total) {

            long count = total.requests(outcomes) - requests;
            if (count > 0) {
                Histogram now = edge.traffic().firstBytes(outcomes);
                double p99 = now.since(times).quantileMillis(P99);

                publisher.accept(type.create(count, total.bytes(outcomes) - bytes, p99));
                requests += count;
                bytes = total.bytes(outcomes);
                times = now;
            }
        }
    }

    /**
     * Forces the next call to {@link #publishState} to publish the metrics and the entire slab map.
     */
    void repeatState() {
        lastSample = null;
        lastStats = null;
        occupied = new int[0];
    }

    /**
     * Publishes any changes to the metrics, the slab map and the eviction policy. If no new metrics
     * have been collected, this method only repeats the previous metrics every {@link
     * #IDLE_SECONDS} seconds, because the dashboard cannot calculate rates across a long gap. It is
     * called at most once a second.
     *
     * @param elapsedSeconds the time since the previous call
     */
    @SuppressWarnings("ReferenceEquality") // New metrics are always a new object.
    void publishState(long elapsedSeconds) {
        seconds += elapsedSeconds;
        ObjectNode sample = metrics.get();
        if (sample != lastSample) {
            lastSample = sample;
            stats(sample);
            map();
            policy();
        } else if (seconds >= IDLE_SECONDS) {
            seconds = 0;
            // This sample's uptime is out of date, so publish the next new sample without delay.
            lastStats = null;
            publisher.accept(new EventBody.Stats(sample));
        }
    }

    /**
     * Publishes the metrics if they have changed. If only the {@link #ALWAYS_CHANGING} sections
     * differ, the metrics are published just once every {@link #IDLE_SECONDS} seconds.
     */
    private void stats(ObjectNode all) {
        ObjectNode relevant = all.objectNode().setAll(all).without(ALWAYS_CHANGING);

        if (seconds >= (relevant.equals(lastStats) ? IDLE_SECONDS : BUSY_SECONDS)) {
            seconds = 0;
            lastStats = relevant;
            publisher.accept(new EventBody.Stats(all));
        }
    }

    private void map() {
        SlabMap map = edge.storageMap(MAX_CELLS);
        int cells = map.occupied().length;
        if (occupied.length != cells) {
            occupied = map.occupied();
            classes = map.slotBytes();
            publishCells(0, cells);
            return;
        }
        int ranges = 0;
        for (int checked = 0; checked < cells && ranges < MAX_RANGES; ) {
            int start = nextCell;
            int length = changedFrom(map, start);
            if (length > 0) {
                System.arraycopy(map.occupied(), start, occupied, start, length);
                System.arraycopy(map.slotBytes(), start, classes, start, length);
                publishCells(start, start + length);
                ranges++;
            }
            int step = Math.max(1, length);
            nextCell = (start + step) % cells;
            checked += step;
        }
    }

    /** Returns the number of consecutive changed cells, beginning at {@code start}. */
    private int changedFrom(SlabMap map, int start) {
        int length = 0;
        while (length < MAX_RANGE_CELLS
                && start + length < occupied.length
                && isChanged(map, start + length)) {
            length++;
        }
        return length;
    }

    private boolean isChanged(SlabMap map, int cell) {
        int now = map.occupied()[cell];
        boolean isOther =
                (now == 0) != (occupied[cell] == 0) || map.slotBytes()[cell] != classes[cell];
        return isOther || Math.abs(now - occupied[cell]) >= MIN_CHANGE;
    }

    private void publishCells(int from, int to) {
        int[] occ = Arrays.copyOfRange(occupied, from, to);
        int[] cls = Arrays.copyOfRange(classes, from, to);
        publisher.accept(new EventBody.SlabRange(occupied.length, from, occ, cls));
    }

    private void policy() {
        Optional<GuardStats> guard = eviction.guardStats();
        String action = guard.map(stats -> stats.live().label()).orElse(eviction.label());
        if (action.equals(lastPolicy)) {
            return;
        }
        lastPolicy = action;
        boolean isFallback = guard.filter(stats -> stats.live() != Expert.LEARNED).isPresent();
        publisher.accept(new EventBody.Policy(eviction.label(), action, isFallback));
    }
}
