package io.neurocache.neurod.monitoring.events;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.neurocache.base.Histogram;
import io.neurocache.edge.Edge;
import io.neurocache.edge.model.config.Units;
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

/**
 * Publishes events about this node's cache: requests four times a second, metrics and the slab map
 * once a second. Reads existing counters, so hits have no extra cost. Confined to the event bus
 * thread.
 */
final class CacheEvents {

    /** Cells of the slab map: enough for a screen, few enough for a snapshot event. */
    private static final int MAX_CELLS = 1_024;

    /**
     * At most this many changed ranges of the map are published per second; the rest follows in the
     * next seconds.
     */
    private static final int MAX_RANGES = 8;

    private static final int MAX_RANGE_CELLS = 64;

    /**
     * A cell is published again when its occupancy has changed by at least this much, a sixteenth.
     */
    private static final int MIN_CHANGE = 16;

    /** The sections of the metrics that change on an idle node, too. */
    private static final Set<String> ALWAYS_CHANGING = Set.of("node", "raft", "process");

    private static final int BUSY_SECONDS = 1;
    private static final int IDLE_SECONDS = 10;
    private static final double P99 = .99;

    private final Edge edge;
    private final Supplier<ObjectNode> metrics;

    private final EvictionManager eviction;
    private final Summary hits = new Summary(EventBody.Hits::new, Outcome.HITS);
    private final Summary misses = new Summary(EventBody.Misses::new, Outcome.MISSES);
    private final Consumer<EventBody> publisher;

    private int seconds = IDLE_SECONDS;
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

    /** Publishes a summary of recent hits and misses; called four times a second. */
    void publishRequests() {
        RouteTraffic total = edge.traffic().total();
        hits.publish(total);
        misses.publish(total);
    }

    private interface SummaryType {
        EventBody create(long count, long bytes, double p99Millis);
    }

    /** Summarizes the requests with some outcomes, and remembers how many were published. */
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

    /** Makes the next {@link #publishState} publish the metrics and the whole map. */
    void repeatState() {
        lastStats = null;
        occupied = new int[0];
    }

    /** Publishes the parts of the state that have changed; called once a second. */
    void publishState() {
        stats();
        map();
        policy();
    }

    /**
     * Metrics that always change, such as the uptime, are published only every {@link
     * #IDLE_SECONDS}.
     */
    private void stats() {
        ObjectNode all = metrics.get();
        ObjectNode relevant = all.objectNode().<ObjectNode>setAll(all).without(ALWAYS_CHANGING);
        seconds++;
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

    /** Returns how many consecutive cells have changed, starting from one. */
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
        String action = guard.map(stats -> Units.label(stats.live())).orElse(eviction.label());
        if (action.equals(lastPolicy)) {
            return;
        }
        lastPolicy = action;
        double reward = guard.map(CacheEvents::reward).orElse(Double.NaN);
        boolean isFallback = guard.filter(stats -> stats.live() != Expert.LEARNED).isPresent();
        publisher.accept(new EventBody.Policy(eviction.label(), action, reward, isFallback));
    }

    /** Returns the hit ratio of the active policy minus that of the better fixed policy. */
    private static double reward(GuardStats guard) {
        return guard.sampledRequests() == 0
                ? Double.NaN
                : guard.liveHitRatio() - Math.max(guard.s3fifoHitRatio(), guard.lruHitRatio());
    }
}
