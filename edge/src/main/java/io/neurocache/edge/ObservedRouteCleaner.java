package io.neurocache.edge;

import io.neurocache.edge.cache.CacheRequest;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Slice;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.environment.Worker;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.StoredObjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Removes the responses that a route stored before it was switched to observe mode. Observe mode
 * neither checks nor replaces those responses, so they would be served again when the mode is
 * turned off, even if the report had shown that their pages were outdated or personalized.
 *
 * <p>This class is thread-safe. It scans the cache in small batches on a worker.
 */
final class ObservedRouteCleaner {
    private static final int BATCH_OBJECTS = 64;
    private static final long MIN_PAUSE_NANOS = Duration.ofMillis(1).toNanos();

    /** The ratio of pause time to scan time, which leaves the disk and the worker mostly free. */
    private static final int PAUSE_FACTOR = 3;

    private final StoredObjects objects;
    private final Worker worker;

    /** Descriptions of the rules of each site that has an observed route. Guarded by this. */
    private Map<String, List<String>> rulesBySite = Map.of();

    // The routes for the current scan, and the ID of the next object to visit, which is 0 if no
    // scan is running. Both are confined to the worker.
    private Routes routes = Routes.NONE;
    private int cursor;

    ObservedRouteCleaner(StoredObjects objects, Worker worker) {
        this.objects = objects;
        this.worker = worker;
    }

    /**
     * Starts a scan if a site with an observed route has different rules than before. Unobserved
     * rules count too, because deleting or moving one can hand its URLs to an observed route.
     */
    synchronized void routesReplaced(Routes next) {
        Map<String, List<String>> before = rulesBySite;
        rulesBySite = new HashMap<>();
        Set<String> observedSites = new HashSet<>();
        for (Routes.Listed each : next.all()) {
            Route route = each.route();
            rulesBySite
                    .computeIfAbsent(route.site(), _ -> new ArrayList<>())
                    .add(each.hosts() + " " + each.rule() + " " + route.isObserved());
            if (route.isObserved()) {
                observedSites.add(route.site());
            }
        }
        rulesBySite.keySet().retainAll(observedSites);
        if (!before.entrySet().containsAll(rulesBySite.entrySet())) {
            worker.execute(() -> restart(next));
        }
    }

    private void restart(Routes next) {
        boolean isRunning = cursor != 0;
        routes = next;
        cursor = 1;
        if (!isRunning) {
            scanBatch();
        }
    }

    private void scanBatch() {
        long startNanos = objects.clock().nanoTime();
        cursor = objects.removeIf(cursor, BATCH_OBJECTS, this::isLeftOver);
        if (cursor != 0) {
            long pauseNanos = PAUSE_FACTOR * (objects.clock().nanoTime() - startNanos);
            var _ = worker.schedule(this::scanBatch, Math.max(MIN_PAUSE_NANOS, pauseNanos));
        }
    }

    private boolean isLeftOver(String key, StoredHead head) {
        if (!CacheKey.isPage(key) || Slice.isKey(key)) {
            return false;
        }
        Route route = CacheRequest.ofUrl(routes, CacheKey.unconditional(key), Fields.EMPTY).route();
        return route != null && route.isObserved() && route.identity() != head.routeIdentity();
    }
}
