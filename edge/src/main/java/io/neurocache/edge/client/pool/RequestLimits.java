package io.neurocache.edge.client.pool;

import io.neurocache.edge.client.OriginOptions.Pooling;
import io.neurocache.edge.client.QueueReport;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.OriginGroup;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Holds the {@link RequestLimit} of each origin. Addresses that differ only in their paths share a
 * limit, because they lead to the same workers. This class is thread-safe.
 */
final class RequestLimits {
    private final Map<OriginAddress, RequestLimit> byAddress = new ConcurrentHashMap<>();
    private final Pooling pooling;

    RequestLimits(Pooling pooling) {
        this.pooling = pooling;
    }

    RequestLimit of(OriginAddress address) {
        return byAddress.computeIfAbsent(address.withoutPath(), _ -> new RequestLimit(pooling));
    }

    QueueReport report(OriginAddress address) {
        RequestLimit limit = byAddress.get(address.withoutPath());
        return limit == null ? QueueReport.NONE : limit.report();
    }

    /** Applies the limits of a new configuration, and forgets the origins that have none. */
    void configure(List<OriginGroup> groups) {
        Map<OriginAddress, Set<Integer>> configured = new HashMap<>();
        for (OriginGroup group : groups) {
            int max = group.rules().maxRequests();
            for (OriginAddress address : max == 0 ? List.<OriginAddress>of() : group.addresses()) {
                configured.computeIfAbsent(address.withoutPath(), _ -> new HashSet<>()).add(max);
            }
        }
        byAddress.forEach(
                (address, limit) -> limit.configure(configured.getOrDefault(address, Set.of())));
        byAddress.keySet().retainAll(configured.keySet());
    }
}
