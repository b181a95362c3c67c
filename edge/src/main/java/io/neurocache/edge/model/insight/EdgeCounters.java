package io.neurocache.edge.model.insight;

import io.neurocache.base.Counters;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counters for the node's internal operations, which are exported as metrics. Request outcomes are
 * counted separately by {@link TrafficRecorder}.
 */
public final class EdgeCounters extends Counters {
    /** The results of checking cached responses against the origins. */
    public final AuditLog audit = new AuditLog();

    /** The waits that prefetching and stale responses have avoided. */
    public final MechanismCounts mechanisms = new MechanismCounts();

    public final LongAdder originFetches =
            cache("origin_fetches", "Requests to origins for cacheable objects.");
    public final LongAdder originFailures =
            cache("origin_failures", "Requests to origins that failed.");
    public final LongAdder collapsed =
            cache(
                    "collapsed",
                    "Requests that shared a fetch already in progress for the same object.");
    public final LongAdder revalidated =
            cache("revalidated", "Cached responses that the origin revalidated with a 304 status.");
    public final LongAdder checkRequests =
            cache(
                    "check_requests",
                    "Extra requests that were sent to origins to check cached responses.");

    public final LongAdder passed = cache("passed", "Requests that bypassed the cache.");
    public final LongAdder stored = cache("stored", "Responses stored in the cache.");
    public final LongAdder notStored =
            cache(
                    "not_stored",
                    "Cacheable responses not stored because there was not enough space.");
    public final LongAdder notAdmitted =
            cache("not_admitted", "Responses that the eviction policy did not admit to the cache.");
    public final LongAdder overAllowance =
            cache(
                    "over_allowance",
                    "Requests forwarded without caching because the client had exceeded its"
                            + " allowance for origin traffic.");
    public final LongAdder compressed =
            cache("compressed", "Responses and slices compressed in the background.");
    public final LongAdder prefetches = cache("prefetches", "Objects prefetched.");
    public final LongAdder prefetchesDropped =
            cache(
                    "prefetches_dropped",
                    "Prefetches dropped because a limit was reached or the object had no origin.");

    public final LongAdder diskReads =
            cache("disk_reads", "Disk reads for objects that were not entirely in memory.");
    public final LongAdder diskReadsDelayed =
            cache(
                    "disk_reads_delayed",
                    "Disk reads postponed because the disk's read queue was full.");
    public final LongAdder diskWritesLate =
            cache(
                    "disk_writes_late",
                    "Disk writes that took so long that the request stopped waiting for them.");

    public final LongAdder purgesApplied =
            cache("purges", "Purges applied, including those caused by PUT requests.");
    public final LongAdder purged =
            cache(
                    "purged",
                    "Objects removed by purges, either immediately or by a background scan.");
    public final LongAdder sweeps =
            cache("sweeps", "Background scans of the whole cache to apply purges.");
    public final LongAdder foundPurged =
            cache("purged_found", "Lookups that found an object affected by a hard or soft purge.");
    public final LongAdder superseded =
            cache("superseded", "Responses not stored because of a purge during the fetch.");
    public final LongAdder unleased =
            cache(
                    "unleased",
                    "Lookups that found an object but could not serve it because the node had no"
                            + " lease.");
    public final LongAdder servedUnleased =
            cache(
                    "served_unleased",
                    "Hits served without a lease because the route's stale-when-partitioned setting"
                            + " allowed it.");

    public final LongAdder peerCalls = cache("peer_calls", "Requests sent to peers.");
    public final LongAdder peerFailures = cache("peer_failures", "Requests to peers that failed.");
    public final LongAdder peerFills = cache("peer_fills", "Objects fetched from peers.");
    public final LongAdder peerMismatches =
            cache(
                    "peer_mismatches",
                    "Response bodies from peers that failed checksum verification.");
    public final LongAdder peerRouteMismatches =
            cache(
                    "peer_route_mismatches",
                    "Peer requests that were rejected because the two nodes have different routes"
                            + " for the URL.");
    public final LongAdder peerRequests = cache("peer_requests", "Requests received from peers.");
    public final LongAdder bytesToPeers = cache("bytes_to_peers", "Body bytes sent to peers.");

    public final LongAdder uploadsRepaired =
            cache(
                    "uploads_repaired",
                    "Uploaded objects copied to this node to replace a lost copy.");
    public final LongAdder uploadsLost =
            cache(
                    "uploads_lost",
                    "Uploaded objects whose last copy was lost through a failure of this node.");

    public final LongAdder evictions =
            counter("storage", "evictions", "Objects evicted to free space.");
    public final LongAdder corrupted =
            counter(
                    "storage",
                    "corrupted",
                    "Objects dropped because they failed checksum verification.");

    public EdgeCounters() {}

    private LongAdder cache(String name, String help) {
        return counter("cache", name, help);
    }
}
