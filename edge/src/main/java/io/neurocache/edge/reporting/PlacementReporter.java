package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.ObjectCatalog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Looks up changed keys and reports whether they have an object. It sends one batch at a time, in
 * the order of the lookups, so that the last report is the latest state.
 *
 * <p>A batch that failed is retried with exponential backoff until it succeeds; later changes
 * follow in the next one. Bodies must be read for their digest, at a limited rate. Large bodies
 * have a queue and a rate limit of their own, so that they do not delay small ones.
 */
final class PlacementReporter {
    /** The time to collect keys for a batch. */
    static final long INTERVAL_NANOS = Duration.ofMillis(250).toNanos();

    private static final long MAX_BACK_OFF_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MAX_DOUBLINGS = 6;

    /** For small and for large bodies each. Hashing both takes at most a tenth of a core. */
    private static final long BYTES_PER_SECOND = 32L << 20;

    private static final long BYTES_AT_ONCE = 8L << 20;
    private static final long LARGE_BYTES = 1L << 20;
    private static final int MAX_LARGE = 1024;
    private static final int MAX_LARGE_WITH_LONG_KEYS = 64;
    private static final int SHORT_KEY_CHARS = 512;

    private final CatalogLink link;
    private final Predicate<String> isStaged;
    private final ReportVerifier reportVerifier;
    private final Queue<String> taken = new ArrayDeque<>();
    private final SequencedSet<String> large = new LinkedHashSet<>();
    private final ReadRateLimiter smallLimiter;
    private final ReadRateLimiter largeLimiter;
    private @Nullable BodyHasher bodyHasher;
    private Batch batch = new Batch(0);
    private final PendingReply pendingReply;
    private int refusals;
    private long dueNanos;

    /**
     * Creates a reporter without changes.
     *
     * @param isStaged whether the catalog may list a staged upload of a key
     * @param reportVerifier gets the objects that were reported
     */
    PlacementReporter(
            CatalogLink link,
            Predicate<String> isStaged,
            ReportVerifier reportVerifier,
            long nowNanos) {
        this.link = link;
        this.pendingReply = new PendingReply(link.wake());
        this.isStaged = isStaged;
        this.reportVerifier = reportVerifier;
        this.smallLimiter = new ReadRateLimiter(BYTES_PER_SECOND, BYTES_AT_ONCE, nowNanos);
        this.largeLimiter = new ReadRateLimiter(BYTES_PER_SECOND, BYTES_AT_ONCE, nowNanos);
        this.dueNanos = nowNanos;
    }

    /** Does what is due. Returns the nanoseconds until there is more. */
    long runOnce(long nowNanos) {
        long leftNanos = pendingReply.poll(nowNanos);
        if (leftNanos > 0) {
            return leftNanos;
        }
        if (dueNanos - nowNanos > 0) {
            return dueNanos - nowNanos;
        }
        if (batch.isEmpty()) {
            gather(nowNanos);
        }
        if (batch.isEmpty()) {
            dueNanos = nowNanos + INTERVAL_NANOS;
            return INTERVAL_NANOS;
        }
        link.catalog()
                .place(
                        batch.seenIndex(),
                        batch.placed(),
                        batch.removed(),
                        pendingReply.expect(nowNanos, this::settle));
        // If many keys are waiting, the next batch follows as soon as this one succeeds.
        dueNanos = nowNanos + (isBehind() ? 0 : INTERVAL_NANOS);
        return PendingReply.TIMEOUT_NANOS;
    }

    private boolean isBehind() {
        return smallLimiter.isLeft()
                && taken.size() + link.changed().size() >= ObjectCatalog.MAX_BATCH;
    }

    private void settle(@Nullable Boolean isAccepted, long nowNanos) {
        if (Boolean.TRUE.equals(isAccepted)) {
            List<ObjectCatalog.Held> placed = batch.placed();
            reportVerifier.add(placed, nowNanos);
            link.counters().placementsReported.add(placed.size());
            link.counters().removalsReported.add(batch.removed().size());
            batch = new Batch(0);
            refusals = 0;
        } else {
            link.counters().reportsFailed.increment();
            long backOffNanos = INTERVAL_NANOS << Math.min(refusals, MAX_DOUBLINGS);
            dueNanos = nowNanos + Math.min(backOffNanos, MAX_BACK_OFF_NANOS);
            refusals++;
        }
    }

    private void gather(long nowNanos) {
        // Read before the first lookup, so that the batch is as of this index or later.
        batch = new Batch(link.cluster().appliedIndex());
        smallLimiter.fill(nowNanos);
        largeLimiter.fill(nowNanos);
        if (taken.isEmpty()) {
            link.changed().take(ObjectCatalog.MAX_BATCH, taken);
        }
        while (smallLimiter.isLeft() && !batch.isFull() && !taken.isEmpty()) {
            lookUp(taken.remove());
        }
        while (largeLimiter.isLeft()
                && !batch.isFull()
                && (bodyHasher != null || !large.isEmpty())) {
            hashLarge();
        }
    }

    private void lookUp(String key) {
        try (BodyHasher body = link.objects().hash(key)) {
            if (body == null) {
                reportRemoved(key);
            } else if (body.left() <= LARGE_BYTES) {
                while (body.left() > 0) {
                    smallLimiter.take(body.step());
                }
                body.placeIn(batch);
            } else if (large.size()
                    < (key.length() <= SHORT_KEY_CHARS ? MAX_LARGE : MAX_LARGE_WITH_LONG_KEYS)) {
                large.add(key);
            } else {
                link.changed().note(key);
            }
        }
    }

    private void reportRemoved(String key) {
        // The catalog may list a staged upload correctly, and it may be published at any moment.
        if (isStaged.test(key) || link.objects().size(key) >= 0) {
            link.changed().note(key);
        } else {
            batch.remove(key);
        }
    }

    private void hashLarge() {
        BodyHasher running = bodyHasher;
        if (running == null) {
            String key = large.removeFirst();
            bodyHasher = link.objects().hash(key);
            if (bodyHasher == null) {
                reportRemoved(key);
            }
        } else if (!running.isCurrent()) {
            // Its key has been recorded again for that.
            close();
        } else if (running.left() == 0) {
            running.placeIn(batch);
            close();
        } else {
            largeLimiter.take(running.step());
        }
    }

    /** Releases the object that is being hashed. */
    void close() {
        if (bodyHasher != null) {
            bodyHasher.close();
            bodyHasher = null;
        }
    }
}
