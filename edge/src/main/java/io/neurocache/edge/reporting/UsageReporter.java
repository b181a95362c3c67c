package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.store.UsageBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reports the hits of the most used objects every few seconds. Those that do not fit into a report
 * are in the next one. Hits are lost if there are too many objects or a report fails.
 *
 * <p>If an object is used here but the catalog does not list it here, its key is recorded as
 * changed. So objects in use are listed even if an earlier report was lost.
 */
final class UsageReporter {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final long INTERVAL_NANOS = INTERVAL.toNanos();

    /** Often enough that the buffer loses few hits. */
    private static final long DRAIN_NANOS = Duration.ofMillis(250).toNanos();

    private final UsageBuffer trace;
    private final CatalogLink link;
    private final UsageCounts sums = new UsageCounts();
    private Map<String, Long> reporting = Map.of();
    private @Nullable PendingReply<List<ObjectCatalog.Known>> located;
    private @Nullable PendingReply<Boolean> reported;
    private long reportedHits;
    private long nextNanos;

    UsageReporter(CatalogLink link, UsageBuffer trace, long nowNanos) {
        this.link = link;
        this.trace = trace;
        this.nextNanos = nowNanos + INTERVAL_NANOS;
    }

    /** Does what is due. Returns the nanoseconds until there is more. */
    long runOnce(long nowNanos) {
        trace.drain(sums::add);
        PendingReply<List<ObjectCatalog.Known>> pending = located;
        PendingReply<Boolean> touch = reported;
        if (touch != null) {
            settle(touch, nowNanos);
        } else if (pending != null) {
            settleLocated(pending, nowNanos);
        } else if (nowNanos - nextNanos >= 0 && !sums.isEmpty() && link.cluster().isUpToDate()) {
            nextNanos = nowNanos + INTERVAL_NANOS;
            locate(nowNanos);
        }
        return DRAIN_NANOS;
    }

    private void locate(long nowNanos) {
        Map<String, Long> used = new LinkedHashMap<>();
        int chars = 0;
        for (long taken : sums.takeLargest(ObjectCatalog.MAX_BATCH)) {
            String key = link.objects().keyOf(UsageCounts.id(taken));
            if (key != null && chars + key.length() <= Batch.MAX_CHARS) {
                chars += key.length();
                // An updated object has another ID than before.
                used.merge(key, UsageCounts.times(taken), Long::sum);
            }
        }
        if (used.isEmpty()) {
            return;
        }
        reporting = used;
        PendingReply<List<ObjectCatalog.Known>> pending = link.awaitReply(nowNanos);
        located = pending;
        link.catalog().locate(List.copyOf(used.keySet()), pending);
    }

    private void settleLocated(PendingReply<List<ObjectCatalog.Known>> pending, long nowNanos) {
        List<ObjectCatalog.Known> known = pending.answer();
        if (known != null) {
            located = null;
            report(known, nowNanos);
        } else if (pending.isTimedOut(nowNanos)) {
            located = null;
            reporting = Map.of();
        }
    }

    private void report(List<ObjectCatalog.Known> known, long nowNanos) {
        Map<String, Long> used = new HashMap<>(reporting);
        Set<String> unknown = new HashSet<>(used.keySet());
        List<ObjectCatalog.Use> uses = new ArrayList<>(known.size());
        for (ObjectCatalog.Known object : known) {
            Long times = used.remove(object.key());
            if (times != null) {
                uses.add(new ObjectCatalog.Use(object.key(), times));
                if (object.isHere()) {
                    unknown.remove(object.key());
                }
            }
        }
        unknown.forEach(link.changed()::note);
        reporting = Map.of();
        if (!uses.isEmpty()) {
            PendingReply<Boolean> pending = link.awaitReply(nowNanos);
            reported = pending;
            reportedHits = uses.stream().mapToLong(ObjectCatalog.Use::times).sum();
            link.catalog().touch(uses, pending);
        }
    }

    private void settle(PendingReply<Boolean> pending, long nowNanos) {
        Boolean answer = pending.answer();
        if (answer == null && !pending.isTimedOut(nowNanos)) {
            return;
        }
        reported = null;
        if (answer != null && answer) {
            link.counters().hitsReported.add(reportedHits);
        } else {
            link.counters().reportsFailed.increment();
        }
    }
}
