package io.neurocache.edge.write;

import io.neurocache.edge.coherence.ActivePurges.Verdict;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.rules.Conditional;
import io.neurocache.edge.rules.VariantSet;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.slab.Slab;
import org.jspecify.annotations.Nullable;

/**
 * The preconditions of a PUT or DELETE (RFC 9110 §13.1), evaluated against the object that is
 * stored on this edge at that moment. With {@code If-None-Match: *} a client creates but never
 * replaces, with {@code If-Match} it replaces only the version it has seen.
 */
final class WritePreconditions {
    private final ObjectApi api;
    private final Exchange exchange;
    private final String key;

    WritePreconditions(ObjectApi api, Exchange exchange, String key) {
        this.api = api;
        this.exchange = exchange;
        this.key = key;
    }

    /** Returns whether the write needs its key's lock exclusively. */
    KeyLocks.Mode lockMode() {
        return Conditional.isConditional(exchange.request().fields())
                ? KeyLocks.Mode.EXCLUSIVE
                : KeyLocks.Mode.SHARED;
    }

    /** Returns whether the request may change the object now. */
    boolean holds() {
        if (lockMode() == KeyLocks.Mode.SHARED) {
            return true;
        }
        long handle = api.variants.acquire(key, VariantSet.ANY_ROUTE, exchange.request().fields());
        if (handle == Slab.NONE) {
            return holdsFor(null);
        }
        StoredHead head = api.store.head(handle);
        boolean isStored =
                head != null && head.verdict(api.cluster.activePurges(), key) != Verdict.PURGED;
        boolean holds = holdsFor(head == null || !isStored ? null : head.response());
        api.store.slab().release(handle);
        return holds;
    }

    private boolean holdsFor(@Nullable ResponseHead stored) {
        long now = api.clock.millis();
        return Conditional.evaluate(exchange.request(), stored, Conditional.Role.ORIGIN, now)
                == Conditional.Outcome.PROCEED;
    }
}
