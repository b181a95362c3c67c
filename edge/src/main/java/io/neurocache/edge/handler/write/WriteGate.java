package io.neurocache.edge.handler.write;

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
import io.neurocache.edge.store.Variants;

/**
 * Decides when a PUT or DELETE may proceed. It orders the writes to each key on this edge and
 * evaluates their preconditions against the stored object.
 *
 * <p>This class is thread-safe.
 */
final class WriteGate {
    /** The maximum number of writes that may be queued for a single key. */
    private static final int MAX_WAITING_WRITES = 10_000;

    private final Cluster cluster;
    private final SteadyClock clock;
    private final Variants variants;
    private final SyntheticResponses responses;
    private final KeyLocks keyLocks = new KeyLocks(MAX_WAITING_WRITES);

    WriteGate(EdgeContext context, Variants variants, SyntheticResponses responses) {
        this.cluster = context.cluster();
        this.clock = context.clock();
        this.variants = variants;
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

    /** Returns whether {@link #meetsPreconditions} would block on a disk read. */
    boolean isCold(Exchange exchange, String key) {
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
     * this edge.
     */
    boolean meetsPreconditions(Exchange exchange, String key) {
        RequestHead request = exchange.request();
        if (!Conditional.isConditional(request.fields())) {
            return true;
        }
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
