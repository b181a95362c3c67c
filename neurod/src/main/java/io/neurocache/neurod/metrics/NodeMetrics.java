package io.neurocache.neurod.metrics;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.server.ClusterServer;
import io.neurocache.edge.Edge;
import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.insight.EdgeCounters;
import io.neurocache.edge.server.ServerCounters;
import io.neurocache.neurod.accesslog.AccessLog;
import io.neurocache.neurod.acme.CertificateManager;
import io.neurocache.neurod.events.EventBusStatus;
import io.neurocache.neurod.events.NodeEvents;
import io.neurocache.neurod.eviction.EvictionManager;
import io.neurocache.neurod.health.HealthMonitor;
import io.neurocache.neurod.health.Problem;
import io.neurocache.neurod.prediction.PredictionService;
import io.neurocache.neurod.training.TrainingScheduler;
import io.neurocache.neurod.training.TrainingStatus;
import io.neurocache.raft.HardState;
import io.neurocache.slab.OffHeapTable;
import io.neurocache.slab.SlabStats;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** Collects the metrics for /metrics.json and /metrics. Thread-safe. */
public final class NodeMetrics implements AutoCloseable {
    private static final double NANOS_PER_SECOND = 1e9;

    private final Edge edge;
    private final ClusterServer raft;
    private final Cluster cluster;
    private final PredictionService prediction;
    private final Optional<TrainingScheduler> training;
    private final EvictionManager eviction;
    private final CertificateManager certificateManager;
    private final NodeEvents events;
    private final Optional<AccessLog> accessLog;
    private final HealthMonitor health;
    private final MetricsHistory history;
    private final TrafficMetrics traffic;
    private final long startNanos = System.nanoTime();

    /**
     * Creates the collector. The node's uptime starts here.
     *
     * @param expectsPeers whether nodes.yaml lists other members
     * @param data the data directory, whose disk is checked
     * @param historyFile keeps the metrics of the last days
     */
    public NodeMetrics(
            Edge edge,
            ClusterServer raft,
            Cluster cluster,
            PredictionService prediction,
            Optional<TrainingScheduler> training,
            EvictionManager eviction,
            CertificateManager certificateManager,
            NodeEvents events,
            Optional<AccessLog> accessLog,
            boolean expectsPeers,
            Path data,
            Path historyFile) {
        this.edge = edge;
        this.raft = raft;
        this.cluster = cluster;
        this.prediction = prediction;
        this.training = training;
        this.eviction = eviction;
        this.certificateManager = certificateManager;
        this.events = events;
        this.accessLog = accessLog;
        this.health =
                new HealthMonitor(
                        edge,
                        raft,
                        raft::security,
                        cluster,
                        events,
                        accessLog,
                        expectsPeers,
                        data,
                        Clock.systemUTC());
        this.history = new MetricsHistory(historyFile, raft.status().node(), events.annotations());
        this.traffic = new TrafficMetrics(edge, health);
    }

    /** Returns what finds the problems of the node. */
    public HealthMonitor health() {
        return health;
    }

    /** Returns the metrics of the last days. */
    public MetricsHistory history() {
        return history;
    }

    /** Saves the history. */
    @Override
    public void close() {
        history.save();
    }

    /** Reads all metrics. */
    public List<Metric> collect() {
        List<Metric> all = new ArrayList<>(64);
        SlabStats slab = edge.storage();
        ServerCounters server = edge.serverCounters();
        NodeStatus status = raft.status();
        node(all, status);
        RaftMetrics.add(all, status, raft.statistics());
        lease(all);
        cache(all, edge.counters(), slab, server);
        history.addRecent(all, System.currentTimeMillis());
        traffic.add(all);
        all.add(Metric.rows("problems", health.problems().stream().map(Problem::fields).toList()));
        storage(all, edge.counters(), slab);
        TrainingStatus trained = training.map(TrainingScheduler::status).orElse(TrainingStatus.OFF);
        PredictionMetrics.add(all, prediction.status(), trained, eviction);
        TlsMetrics.add(all, edge.certificates(), raft.security(), certificateManager);
        events(all, events.status());
        long droppedLines = accessLog.map(AccessLog::dropped).orElse(0L);
        ProcessMetrics.add(all, server, edge.memory(), droppedLines);
        return all;
    }

    /**
     * Checks the health of the node, adds to the history and returns the object of /metrics.json.
     * To be called every second, on the event bus thread.
     */
    public byte[] sample() {
        long now = System.nanoTime();
        traffic.advance(now);
        health.check(now);
        history.sample(
                raft.status().node(),
                traffic.columns(),
                traffic.originColumns(),
                events.statsOfOthers(),
                System.currentTimeMillis());
        return MetricsJson.render(collect());
    }

    /** Returns the text of /metrics. */
    public String prometheus() {
        Exposition to = new Exposition();
        NodeStatus status = raft.status();
        to.family("neurocache_build_info", Exposition.Type.GAUGE, "The version of the node.")
                .sample(1, "version", status.version());
        traffic.write(to);
        PrometheusText.write(to, collect());
        gauge(
                to,
                "neurocache_raft_has_leader",
                "1 while the node knows a leader.",
                status.leader() == HardState.NONE ? 0 : 1);
        gauge(
                to,
                "neurocache_raft_is_leader",
                "1 while the node is the leader.",
                status.leader() == status.node() ? 1 : 0);
        SlabStats slab = edge.storage();
        to.family(
                "neurocache_storage_bytes", Exposition.Type.GAUGE, "The space for cached objects.");
        to.sample(slab.usedBytes(), "state", "used");
        to.sample(slab.freeBytes(), "state", "free");
        TlsMetrics.write(to, edge.certificates(), raft.security());
        HealthMonitor.Reload reload = health.reload();
        gauge(
                to,
                "neurocache_config_last_reload_successful",
                "0 if the configuration could not be reloaded and the old one is active.",
                reload.error().isEmpty() ? 1 : 0);
        gauge(
                to,
                "neurocache_config_last_reload_success_timestamp_seconds",
                "When the configuration was last loaded.",
                reload.succeededMillis() / 1e3);
        problems(to);
        ProcessMetrics.write(to);
        return to.toString();
    }

    private static void gauge(Exposition to, String name, String help, double value) {
        to.family(name, Exposition.Type.GAUGE, help).sample(value);
    }

    private void problems(Exposition to) {
        to.family("neurocache_problems", Exposition.Type.GAUGE, "Problems that the node reports.");
        for (Problem.Severity severity : Problem.Severity.values()) {
            String name = severity.name().toLowerCase(Locale.ROOT);
            Map<String, Long> counts =
                    health.problems().stream()
                            .filter(each -> each.severity() == severity)
                            .collect(groupingBy(Problem::kind, TreeMap::new, counting()));
            if (counts.isEmpty()) {
                to.sample(0, "severity", name);
            }
            counts.forEach((kind, count) -> to.sample(count, "severity", name, "kind", kind));
        }
    }

    private void node(List<Metric> all, NodeStatus status) {
        double uptime = (System.nanoTime() - startNanos) / NANOS_PER_SECOND;
        all.add(Metric.gauge("node", "id", "", status.node()));
        all.add(Metric.text("node", "version", status.version()));
        all.add(Metric.real("node", "uptime_s", "", uptime));
    }

    private void lease(List<Metric> all) {
        long lost = cluster.lostForNanos();
        all.add(Metric.gauge("lease", "held", "1 while the edge has a lease.", lost == 0 ? 1 : 0));
        Metric.Value since =
                lost == Long.MAX_VALUE
                        ? new Metric.Unknown()
                        : new Metric.Real(lost / NANOS_PER_SECOND);
        String help = "Seconds since the lease was lost, 0 while it is held.";
        all.add(new Metric("lease", "lost_s", Metric.Kind.GAUGE, help, since));
    }

    private static void events(List<Metric> all, EventBusStatus status) {
        all.add(
                Metric.gauge(
                        "wire",
                        "readers",
                        "Clients that read the event stream.",
                        status.readers()));
        all.add(
                Metric.counter(
                        "wire",
                        "dropped",
                        "Events of this node dropped because the queue or the disk was full.",
                        status.dropped()));
    }

    private void cache(
            List<Metric> all, EdgeCounters counters, SlabStats slab, ServerCounters server) {
        Section cache = new Section(all, "cache");
        long hits = counters.hits.sum();
        long misses = counters.misses.sum();
        long cached = counters.bytesFromCache.sum();
        long fetched = counters.bytesFromOrigin.sum() + counters.bytesFromPeers.sum();
        cache.counter("requests", "", counters.requests);
        cache.counter("hits", "", counters.hits);
        cache.counter("misses", "", counters.misses);
        all.add(Metric.ratio("cache", "hit_ratio", "", hits, hits + misses));
        all.add(Metric.ratio("cache", "byte_hit_ratio", "", cached, cached + fetched));
        all.add(Metric.counter("cache", "bytes_served", "", server.bodyBytesSent()));
        cache.counter(
                "origin_fetches",
                "Requests to origins for cacheable objects.",
                counters.originFetches);
        cache.counter(
                "origin_failures", "Requests to origins that failed.", counters.originFailures);
        cache.counter("collapsed", "Requests collapsed into a running fill.", counters.collapsed);
        cache.counter(
                "revalidated",
                "Stored responses confirmed by their origin with a 304.",
                counters.revalidated);
        cache.counter("served_stale", "Stale responses served.", counters.servedStale);
        cache.counter("passed", "Requests that bypassed the cache.", counters.passed);
        cache.counter("stored", "Responses stored.", counters.stored);
        cache.counter(
                "not_stored",
                "Cacheable responses not stored because no space could be freed.",
                counters.notStored);
        cache.counter(
                "not_admitted",
                "Responses not admitted by the eviction policy.",
                counters.notAdmitted);
        cache.counter("compressed", "Responses compressed in the background.", counters.compressed);
        cache.counter(
                "compressions_dropped",
                "Responses not compressed until their next hit because too many were waiting.",
                counters.compressionsDropped);
        cache.counter(
                "corrupted", "Objects dropped because of a checksum mismatch.", counters.corrupted);
        purges(cache, counters);
        peers(all, cache, counters);
        cache.counter("prefetches", "Objects prefetched.", counters.prefetches);
        cache.counter(
                "prefetches_dropped",
                "Prefetches dropped by a limit or for lack of an origin.",
                counters.prefetchesDropped);
        placements(cache, counters);
        cache.counter("bytes_from_cache", "", counters.bytesFromCache);
        cache.counter("bytes_from_origin", "", counters.bytesFromOrigin);
        traffic.addLatencies(all);
        all.add(Metric.gauge("cache", "objects", "Cached objects.", slab.objects()));
        all.add(Metric.gauge("cache", "fills", "Fills in progress.", edge.activeFills()));
    }

    private static void purges(Section cache, EdgeCounters counters) {
        cache.counter(
                "purges",
                "Purges applied, including those of PUT requests.",
                counters.purgesApplied);
        cache.counter("purged", "Objects removed by purges of their key.", counters.purged);
        cache.counter(
                "purged_swept",
                "Purged objects whose space was freed in the background.",
                counters.swept);
        cache.counter("sweeps", "Visits of all objects to apply purges.", counters.sweeps);
        cache.counter("purged_found", "Requests that found a purged object.", counters.foundPurged);
        cache.counter(
                "purged_soft_found",
                "Requests that found a soft-purged object.",
                counters.foundSoftPurged);

        cache.counter(
                "superseded",
                "Responses not stored because of a purge during the fetch.",
                counters.superseded);
        cache.counter(
                "unleased",
                "Requests that found an object but had to fetch it again for lack of a lease.",
                counters.unleased);
        cache.counter(
                "served_unleased",
                "Hits served without a lease, as their route allows.",
                counters.servedUnleased);
    }

    private void peers(List<Metric> all, Section cache, EdgeCounters counters) {
        all.add(
                Metric.gauge(
                        "cache", "peers", "Peers that this edge fetches from.", edge.peerCount()));
        cache.counter(
                "origin_connects",
                "Connections opened to origins.",
                edge.originCounters().connects);
        all.add(
                Metric.gauge(
                        "cache",
                        "origin_calls",
                        "Requests to origins in progress.",
                        edge.originCounters().holding.sum()));
        cache.counter(
                "peer_connects", "Connections opened to peers.", edge.peerCounters().connects);
        cache.counter(
                "peer_connects_failed",
                "Connections to peers that could not be opened.",
                edge.peerCounters().failedConnects);
        cache.counter(
                "peer_retries",
                "Requests sent again because a peer had not processed them.",
                edge.peerCounters().repeats);
        cache.counter("peer_calls", "Requests sent to peers.", counters.peerCalls);
        cache.counter("peer_failures", "Requests to peers that failed.", counters.peerFailures);
        cache.counter("peer_fills", "Objects fetched from peers.", counters.peerFills);
        cache.counter(
                "peer_mismatches",
                "Responses from peers that did not match the catalog.",
                counters.peerMismatches);
        cache.counter("peer_requests", "Requests received from peers.", counters.peerRequests);
        cache.counter("bytes_from_peers", "", counters.bytesFromPeers);
        cache.counter(
                "bytes_to_peers", "Response body bytes sent to peers.", counters.bytesToPeers);
    }

    private static void placements(Section cache, EdgeCounters counters) {
        cache.counter(
                "placements_reported",
                "Cached objects reported to the cluster.",
                counters.placementsReported);
        cache.counter(
                "removals_reported",
                "Removed objects reported to the cluster.",
                counters.removalsReported);
        cache.counter("hits_reported", "Hits reported to the cluster.", counters.hitsReported);
        cache.counter(
                "placements_refused",
                "Failed attempts to report a batch to the cluster.",
                counters.reportsFailed);
        cache.counter(
                "reconciliations",
                "Comparisons of the slab with the cluster's catalog.",
                counters.reconciliations);
        cache.counter(
                "reconciled",
                "Catalog entries corrected by these comparisons.",
                counters.reconciled);
    }

    private static void storage(List<Metric> all, EdgeCounters counters, SlabStats slab) {
        all.add(Metric.gauge("storage", "slab_bytes", "", slab.slabBytes()));
        all.add(Metric.gauge("storage", "used_bytes", "", slab.usedBytes()));
        all.add(Metric.gauge("storage", "free_bytes", "", slab.freeBytes()));
        all.add(
                Metric.real(
                        "storage",
                        "fragmentation",
                        "Unused share of the pages assigned to a size class.",
                        slab.fragmentation()));
        all.add(
                Metric.gauge(
                        "storage",
                        "eviction_bytes",
                        "Off-heap memory of the eviction policy.",
                        OffHeapTable.totalBytes()));
        new Section(all, "storage")
                .counter("evictions", "Objects evicted to free space.", counters.evictions);
    }

    /** Adds counters to a section. */
    private record Section(List<Metric> all, String name) {
        void counter(String metric, String help, LongAdder value) {
            all.add(Metric.counter(name, metric, help, value.sum()));
        }
    }
}
