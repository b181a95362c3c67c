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
    private final PendingReply pendingReply;
    private long nextNanos;

    UsageReporter(CatalogLink link, UsageBuffer trace, long nowNanos) {
        this.link = link;
        this.pendingReply = new PendingReply(link.wake());
        this.trace = trace;
        this.nextNanos = nowNanos + INTERVAL_NANOS;
    }

    /** Does what is due. Returns the nanoseconds until there is more. */
    long runOnce(long nowNanos) {
        trace.drain(sums::add);
        if (pendingReply.isExpected()) {
            var _ = pendingReply.poll(nowNanos);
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
        if (!used.isEmpty()) {
            link.catalog()
                    .locate(
                            List.copyOf(used.keySet()),
                            pendingReply.expect(
                                    nowNanos, (known, now) -> report(used, known, now)));
        }
    }

    private void report(
            Map<String, Long> reporting, @Nullable List<ObjectCatalog.Known> known, long nowNanos) {
        if (known == null) {
            return;
        }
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
        if (!uses.isEmpty()) {
            long hits = uses.stream().mapToLong(ObjectCatalog.Use::times).sum();
            link.catalog()
                    .touch(
                            uses,
                            pendingReply.expect(
                                    nowNanos, (isAccepted, _) -> count(isAccepted, hits)));
        }
    }

    private void count(@Nullable Boolean isAccepted, long hits) {
        if (Boolean.TRUE.equals(isAccepted)) {
            link.counters().hitsReported.add(hits);
        } else {
            link.counters().reportsFailed.increment();
        }
    }
}
