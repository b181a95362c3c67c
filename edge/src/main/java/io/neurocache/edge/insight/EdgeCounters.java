package io.neurocache.edge.insight;

import java.util.concurrent.atomic.LongAdder;

/** Counters of the edge since its start. Safe from any thread; adding takes no lock. */
public final class EdgeCounters {
    /** GET and HEAD requests for cacheable objects. */
    public final LongAdder requests = new LongAdder();

    /** Requests served from the cache without validation. */
    public final LongAdder hits = new LongAdder();

    /** Requests that needed an upstream. */
    public final LongAdder misses = new LongAdder();

    /** Body bytes sent to clients from the cache. */
    public final LongAdder bytesFromCache = new LongAdder();

    /** Body bytes sent to clients while an origin was sending them. */
    public final LongAdder bytesFromOrigin = new LongAdder();

    /** Requests sent to origins for objects that may be stored. */
    public final LongAdder originFetches = new LongAdder();

    /** Prefetches. */
    public final LongAdder prefetches = new LongAdder();

    /** Prefetches dropped because of too many at once, an invalid name or no origin. */
    public final LongAdder prefetchesDropped = new LongAdder();

    /** Requests sent to peers for objects. */
    public final LongAdder peerCalls = new LongAdder();

    /** Requests to peers that failed or timed out, so that another upstream was used. */
    public final LongAdder peerFailures = new LongAdder();

    /** Responses received from peers. */
    public final LongAdder peerFills = new LongAdder();

    /** Bodies from peers that did not match the catalog; each was fetched from elsewhere. */
    public final LongAdder peerMismatches = new LongAdder();

    /** Requests received from peers for objects. */
    public final LongAdder peerRequests = new LongAdder();

    /** Body bytes sent to peers. */
    public final LongAdder bytesToPeers = new LongAdder();

    /** Body bytes sent to clients while a peer was sending them. */
    public final LongAdder bytesFromPeers = new LongAdder();

    /** Requests that waited for a fill that another request had started. */
    public final LongAdder collapsed = new LongAdder();

    /** Stored responses that their origin confirmed (304). */
    public final LongAdder revalidated = new LongAdder();

    /** Stale responses served. */
    public final LongAdder servedStale = new LongAdder();

    /** Requests forwarded without a lookup. */
    public final LongAdder passed = new LongAdder();

    /** Responses stored. */
    public final LongAdder stored = new LongAdder();

    /** Cacheable responses not stored because there was no space. */
    public final LongAdder notStored = new LongAdder();

    /** Responses that got compressed copies. */
    public final LongAdder compressed = new LongAdder();

    /** Responses not compressed because too many were waiting; their next hit tries again. */
    public final LongAdder compressionsDropped = new LongAdder();

    /** Failed requests to origins. */
    public final LongAdder originFailures = new LongAdder();

    /** Objects whose checksum did not match at lookup; each became a miss. */
    public final LongAdder corrupted = new LongAdder();

    /** Objects evicted. */
    public final LongAdder evictions = new LongAdder();

    /**
     * Objects removed by hard purges of their keys. Those of other purges are in {@link #swept}.
     */
    public final LongAdder purged = new LongAdder();

    /** Purges applied here, from any edge. */
    public final LongAdder purgesApplied = new LongAdder();

    /** Lookups that found a purged object. */
    public final LongAdder foundPurged = new LongAdder();

    /** Lookups that found an object that a soft purge had made stale. */
    public final LongAdder foundSoftPurged = new LongAdder();

    /** Requests whose object was fetched again or refused because there was no lease. */
    public final LongAdder unleased = new LongAdder();

    /** Requests served without a lease because their route allows it. */
    public final LongAdder servedUnleased = new LongAdder();

    /** Responses that the eviction policy did not admit. */
    public final LongAdder notAdmitted = new LongAdder();

    /** Responses not stored because a purge covered them during the fetch. */
    public final LongAdder superseded = new LongAdder();

    /** Purged objects freed in the background. */
    public final LongAdder swept = new LongAdder();

    /** Finished visits of all objects, to apply purges. */
    public final LongAdder sweeps = new LongAdder();

    /** Stored objects reported to the catalog. */
    public final LongAdder placementsReported = new LongAdder();

    /** Removed objects reported to the catalog. */
    public final LongAdder removalsReported = new LongAdder();

    /** Hits reported to the catalog. */
    public final LongAdder hitsReported = new LongAdder();

    /** Reports that failed; each retry counts. */
    public final LongAdder reportsFailed = new LongAdder();

    /** Comparisons of all stored objects with the catalog. */
    public final LongAdder reconciliations = new LongAdder();

    /** Objects for which such a comparison found a difference. */
    public final LongAdder reconciled = new LongAdder();

    /** Creates counters at zero. */
    public EdgeCounters() {}
}
