package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.ObjectCatalog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Compares the objects of this edge with the catalog: after the start, after changes were dropped,
 * and periodically in case anything else was lost. Differences are recorded as changed keys and
 * reported like any other change.
 *
 * <p>It first goes through the catalog and looks for each object here, then through the objects
 * here and looks for each in the catalog. An entry with the same size counts as equal. It works in
 * small steps with pauses, and waits while many changes are unreported.
 *
 * <p>It reads this node's copy of the catalog, which must include everything that this edge has
 * reported. So it starts only some time after it was requested, and continues only while a lease
 * shows that the copy is up to date.
 */
final class Reconciliation {
    /** A node that is up to date after this time has applied all earlier reports. */
    static final long SETTLE_NANOS = Cluster.MAX_LAG.toNanos();

    static final long PERIOD_NANOS = Duration.ofMinutes(15).toNanos();
    static final long STEP_NANOS = Duration.ofMillis(50).toNanos();
    private static final int STEP_OBJECTS = 500;

    /** Pauses while there are more unreported changes than this. */
    private static final int MAX_WAITING = 4096;

    /**
     * The maximum number of objects per comparison to report as missing. A full catalog drops the
     * least used objects, which must not be reported again each time. Objects in use are reported
     * by {@link UsageReporter} anyway.
     */
    private static final int MAX_UNKNOWN = 200_000;

    private final CatalogLink link;
    private Stage stage = Stage.IDLE;
    private long stepNanos;
    private String after = "";
    private int position;
    private int unknown;

    private final PendingReply pendingReply;

    private enum Stage {
        /** Waiting for {@code stepNanos}. */
        IDLE,
        /** Going through the catalog. */
        LISTING,
        /** Going through the objects of this edge. */
        WALKING
    }

    /** Creates a comparison that starts soon. */
    Reconciliation(CatalogLink link, long nowNanos) {
        this.link = link;
        this.pendingReply = new PendingReply(link.wake());
        this.stepNanos = nowNanos + SETTLE_NANOS;
    }

    /** Does what is due. Returns the nanoseconds until there is more. */
    long runOnce(long nowNanos) {
        if (link.changed().takeOverflow()) {
            // Restart even if one is in progress: it may have passed the dropped keys already.
            begin(Stage.IDLE, nowNanos + SETTLE_NANOS);
            pendingReply.cancel();
        }
        long leftNanos = pendingReply.poll(nowNanos);
        if (leftNanos > 0) {
            return leftNanos;
        }
        if (stepNanos - nowNanos <= 0) {
            stepNanos = nowNanos + STEP_NANOS;
            if (link.cluster().isUpToDate() && link.changed().size() <= MAX_WAITING) {
                step(nowNanos);
            }
        }
        return stepNanos - nowNanos;
    }

    private void begin(Stage next, long atNanos) {
        stage = next;
        stepNanos = atNanos;
        after = "";
        position = 1;
    }

    private void step(long nowNanos) {
        switch (stage) {
            case IDLE -> {
                unknown = 0;
                begin(Stage.LISTING, nowNanos);
            }
            case LISTING ->
                    link.catalog()
                            .list(
                                    after,
                                    STEP_OBJECTS,
                                    pendingReply.expect(nowNanos, this::compareListed));
            case WALKING -> walk(nowNanos);
        }
    }

    private void compareListed(@Nullable List<ObjectCatalog.Known> known, long nowNanos) {
        if (known == null) {
            return;
        }
        if (known.isEmpty()) {
            begin(Stage.WALKING, nowNanos + STEP_NANOS);
            return;
        }
        for (ObjectCatalog.Known object : known) {
            if (object.isHere() && link.objects().size(object.key()) != object.content().size()) {
                note(object.key());
            }
        }
        after = known.getLast().key();
    }

    private void note(String key) {
        link.counters().reconciled.increment();
        link.changed().note(key);
    }

    private void walk(long nowNanos) {
        Map<String, Long> slice = new HashMap<>();
        int[] chars = {0};
        int next = position;
        // One object at a time, because a key may be long.
        for (int n = 0; n < STEP_OBJECTS && next != 0 && chars[0] < Batch.MAX_CHARS; n++) {
            next =
                    link.objects()
                            .visit(
                                    next,
                                    1,
                                    (key, size) -> {
                                        slice.put(key, size);
                                        chars[0] += key.length();
                                    });
        }
        position = next;
        link.catalog()
                .locate(
                        List.copyOf(slice.keySet()),
                        pendingReply.expect(
                                nowNanos, (known, now) -> compareSeen(slice, known, now)));
    }

    private void compareSeen(
            Map<String, Long> seen, @Nullable List<ObjectCatalog.Known> known, long nowNanos) {
        if (known == null) {
            return;
        }
        Map<String, Long> missing = new HashMap<>(seen);
        for (ObjectCatalog.Known object : known) {
            if (object.isHere()) {
                missing.remove(object.key(), object.content().size());
            }
        }
        for (String key : missing.keySet()) {
            if (unknown < MAX_UNKNOWN) {
                unknown++;
                note(key);
            }
        }
        if (position == 0) {
            link.counters().reconciliations.increment();
            begin(Stage.IDLE, nowNanos + PERIOD_NANOS);
        }
    }
}
