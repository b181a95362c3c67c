package io.neurocache.edge.handler.write;

import io.neurocache.edge.cache.upstream.UpstreamSelector;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.VariantSet;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.edge.model.exchange.SyntheticResponses;
import io.neurocache.edge.store.Acquired;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.StagedPuts;
import io.neurocache.edge.store.StoredObjects;
import io.neurocache.edge.store.Variants;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a PUT or DELETE may proceed. It orders the writes to each key on this node and
 * evaluates their preconditions against the stored object.
 *
 * <p>Only a node without peers accepts conditional writes. In a cluster, this node may have no copy
 * of the object, and another node could change the object between the check and the write.
 *
 * <p>This class is thread-safe.
 */
final class WriteGate {
    /** The maximum number of writes that may be queued for a single key. */
    private static final int MAX_WAITING_WRITES = 10_000;

    private final Cluster cluster;
    private final SteadyClock clock;
    private final Variants variants;
    private final StagedPuts stagedPuts;
    private final UpstreamSelector upstreams;
    private final SyntheticResponses responses;
    private final KeyLocks keyLocks = new KeyLocks(MAX_WAITING_WRITES);

    WriteGate(
            EdgeContext context,
            StoredObjects objects,
            UpstreamSelector upstreams,
            SyntheticResponses responses) {
        this.cluster = context.cluster();
        this.clock = context.clock();
        this.variants = objects.variants();
        this.stagedPuts = objects.stagedPuts();
        this.upstreams = upstreams;
        this.responses = responses;
    }

    /**
     * Runs a write once it has acquired the lock for its key. If too many writes are already
     * waiting, responds with 503 and returns false.
     */
    boolean lock(Exchange exchange, String key, Runnable write) {
        KeyLocks.Mode mode =
                Conditional.isConditional(exchange.request().fields())
                        ? KeyLocks.Mode.EXCLUSIVE
                        : KeyLocks.Mode.SHARED;
        boolean isAccepted =
                keyLocks.lock(key, mode, exchange::execute, () -> whenLoaded(exchange, key, write));
        if (!isAccepted) {
            responses.unavailable(exchange, "Too many requests are waiting for this object.");
        }
        return isAccepted;
    }

    /** Releases the lock that a write acquired through {@link #lock}. */
    void unlock(String key) {
        keyLocks.unlock(key);
    }

    private void whenLoaded(Exchange exchange, String key, Runnable write) {
        if (isCold(exchange, key)) {
            variants.load(
                    key,
                    VariantSet.ANY_ROUTE,
                    exchange.request().fields(),
                    exchange.eventLoop(),
                    () -> whenLoaded(exchange, key, write));
        } else {
            write.run();
        }
    }

    /**
     * Returns the action that rejects a PUT before its body is read, or null if the body is needed.
     * Other writes may finish in the meantime, so the caller must still call {@link #rejection}.
     */
    @Nullable Runnable earlyRejection(Exchange exchange, String key) {
        return isCold(exchange, key) || stagedPuts.isStaged(key) ? null : rejection(exchange, key);
    }

    /**
     * Checks the preconditions of a write that holds the lock for its key. Returns null if the
     * write may proceed, or else the action that sends the error response.
     */
    @Nullable Runnable rejection(Exchange exchange, String key) {
        // If-Modified-Since applies only to GET and HEAD (RFC 9110 §13.1.3).
        if (!Conditional.isConditional(exchange.request().without("If-Modified-Since").fields())) {
            return null;
        }
        if (upstreams.isInCluster()) {
            return () ->
                    responses.text(
                            exchange,
                            501,
                            "Nothing was changed: If-Match, If-None-Match and If-Unmodified-Since"
                                + " are not supported for writes to a cluster of several nodes.");
        }
        // Ask the client to retry in two cases where the precondition might be checked against an
        // outdated version of the object:
        // 1. This node has no lease (the Raft leader's time-limited permission to serve from the
        //    cache), for example just after a restart. A node gets a lease only once it has caught
        //    up with the Raft log, which records the cluster's nodes. Until then, the check above
        //    can mistake a member of a cluster for a standalone node.
        // 2. An earlier upload to this key is staged (stored, but not yet visible to lookups). That
        //    upload may already have been committed, which would make it the current version.
        if (!cluster.isLeased(cluster.appliedIndex()) || stagedPuts.isStaged(key)) {
            return () ->
                    responses.unavailable(
                            exchange,
                            "Nothing was changed: the precondition cannot be checked yet. Try"
                                    + " again.");
        }
        return meetsPreconditions(exchange, key)
                ? null
                : () -> responses.preconditionFailed(exchange);
    }

    /** Returns whether {@link #meetsPreconditions} would block on a disk read. */
    private boolean isCold(Exchange exchange, String key) {
        Fields fields = exchange.request().fields();
        if (!Conditional.isConditional(fields)) {
            return false;
        }
        Acquired found = variants.tryAcquire(key, VariantSet.ANY_ROUTE, fields);
        if (found instanceof ObjectRef object) {
            object.close();
        }
        return found == Acquired.Nothing.ON_DISK;
    }

    /**
     * Evaluates a write's preconditions (RFC 9110 §13.1) against the object currently stored on
     * this node.
     */
    private boolean meetsPreconditions(Exchange exchange, String key) {
        RequestHead request = exchange.request();
        ResponseHead stored = null;
        try (ObjectRef object = variants.acquire(key, VariantSet.ANY_ROUTE, request.fields())) {
            if (object != null
                    && object.head().verdict(cluster.activePurges(), key) != Verdict.PURGED) {
                stored = object.head().response();
            }
        }
        return Conditional.evaluate(request, stored, Conditional.Role.ORIGIN, clock.wallMillis())
                == Conditional.Outcome.PROCEED;
    }
}
