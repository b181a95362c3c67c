package io.neurocache.edge.model.insight;

import io.neurocache.base.Counters;
import java.util.concurrent.atomic.LongAdder;

/** Counts the work of the edge. How requests were served is counted from their records. */
public final class EdgeCounters extends Counters {
    public final LongAdder originFetches =
            cache("origin_fetches", "Requests to origins for cacheable objects.");
    public final LongAdder originFailures =
            cache("origin_failures", "Requests to origins that failed.");
    public final LongAdder collapsed =
            cache("collapsed", "Requests that joined another request's fill.");
    public final LongAdder revalidated =
            cache("revalidated", "Stored responses that their origin confirmed with a 304.");
    public final LongAdder passed = cache("passed", "Requests that bypassed the cache.");
    public final LongAdder stored = cache("stored", "Responses stored.");
    public final LongAdder notStored =
            cache("not_stored", "Cacheable responses not stored for lack of space.");
    public final LongAdder notAdmitted =
            cache("not_admitted", "Responses that the eviction policy did not admit.");
    public final LongAdder overAllowance =
            cache(
                    "over_allowance",
                    "Requests passed on because their client was over its origin allowance.");
    public final LongAdder compressed =
            cache("compressed", "Responses compressed in the background.");
    public final LongAdder compressionsDropped =
            cache(
                    "compressions_dropped",
                    "Compressions put off until the next hit because too many were waiting.");
    public final LongAdder prefetches = cache("prefetches", "Objects prefetched.");
    public final LongAdder prefetchesDropped =
            cache("prefetches_dropped", "Prefetches dropped by a limit or for lack of an origin.");

    public final LongAdder diskReads =
            cache("disk_reads", "Reads of objects, or parts of them, that were not in memory.");
    public final LongAdder diskReadsDelayed =
            cache(
                    "disk_reads_delayed",
                    "Reads put off because too many were waiting for their disk.");
    public final LongAdder diskWritesLate =
            cache(
                    "disk_writes_late",
                    "Writes that took so long that their requests went on without them.");

    public final LongAdder purgesApplied =
            cache("purges", "Purges applied, including those of PUT requests.");
    public final LongAdder purged =
            cache("purged", "Objects removed by hard purges of their keys.");
    public final LongAdder swept = cache("purged_swept", "Purged objects freed in the background.");
    public final LongAdder sweeps = cache("sweeps", "Visits of all objects to apply purges.");
    public final LongAdder foundPurged =
            cache("purged_found", "Lookups that found a purged object.");
    public final LongAdder foundSoftPurged =
            cache("purged_soft_found", "Lookups that found a soft-purged object.");
    public final LongAdder superseded =
            cache("superseded", "Responses not stored because of a purge during the fetch.");
    public final LongAdder unleased =
            cache("unleased", "Lookups whose object could not be served for lack of a lease.");
    public final LongAdder servedUnleased =
            cache("served_unleased", "Hits served without a lease, as their route allows.");

    public final LongAdder peerCalls = cache("peer_calls", "Requests sent to peers.");
    public final LongAdder peerFailures = cache("peer_failures", "Requests to peers that failed.");
    public final LongAdder peerFills = cache("peer_fills", "Objects fetched from peers.");
    public final LongAdder peerMismatches =
            cache("peer_mismatches", "Bodies from peers whose checksum was wrong.");
    public final LongAdder peerRouteMismatches =
            cache(
                    "peer_route_mismatches",
                    "Requests from peers that were refused because the peer has a different route"
                            + " for them.");
    public final LongAdder peerRequests = cache("peer_requests", "Requests received from peers.");
    public final LongAdder bytesToPeers = cache("bytes_to_peers", "Body bytes sent to peers.");

    public final LongAdder uploadsRepaired =
            cache("uploads_repaired", "Uploads copied to this node to replace a lost copy.");
    public final LongAdder uploadsLost =
            cache("uploads_lost", "Uploads whose last copy was evicted or lost on this node.");

    public final LongAdder catalogReports =
            cache("catalog_reports", "Objects and evictions reported to the catalog.");

    public final LongAdder evictions =
            counter("storage", "evictions", "Objects evicted to free space.");
    public final LongAdder corrupted =
            counter("storage", "corrupted", "Objects dropped because their checksum was wrong.");

    public EdgeCounters() {}

    private LongAdder cache(String name, String help) {
        return counter("cache", name, help);
    }
}
