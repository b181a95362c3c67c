package io.neurocache.cluster.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.base.Check;

/**
 * The log's record that a node may serve from its cache. Only such nodes get leases, and only they
 * can delay a purge. Both times include the margin for clock drift.
 *
 * @param index of the entry that registered it
 * @param leaseMillis the length of its leases; 0 once its last one has ended
 * @param staleMillis how long it may serve responses of origins after its last lease
 */
public record LeaseHolder(
        long index,
        int member,
        @JsonProperty("lease_ms") long leaseMillis,
        @JsonProperty("stale_ms") long staleMillis) {
    /** The limit of each time: 30 days. */
    public static final long MAX_MILLIS = 30 * 86_400_000L;

    public LeaseHolder {
        Check.argument(member >= 1, "invalid member id", member);
        Check.argument(leaseMillis >= 0 && leaseMillis <= MAX_MILLIS, "invalid lease", leaseMillis);
        Check.argument(staleMillis >= 0 && staleMillis <= MAX_MILLIS, "invalid time", staleMillis);
    }
}
