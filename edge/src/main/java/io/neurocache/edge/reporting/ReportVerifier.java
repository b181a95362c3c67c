package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.ObjectCatalog;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Checks some seconds after a report whether the catalog still has it. Another edge may have
 * fetched an older body, reported it later and then removed it. For fetched bodies no one can know
 * which is newer. Objects that are stored here but not in the catalog are reported again.
 *
 * <p>Only the latest reports are checked, up to a limit; {@link Reconciliation} finds the rest.
 */
final class ReportVerifier {
    /** Longer than a PUT takes to reach other edges, and than the lag of a current node. */
    static final Duration WAIT = Duration.ofSeconds(3);

    private static final long WAIT_NANOS = WAIT.toNanos();
    private static final int MAX_KEYS = 8_192;
    private static final int MAX_CHARS = 512 << 10;
    private static final int STEP_KEYS = 500;

    private final CatalogLink link;
    private final Queue<Report> reported = new ArrayDeque<>();
    private int chars;
    private final PendingReply pendingReply;

    private record Report(ObjectCatalog.Held held, long atNanos) {}

    ReportVerifier(CatalogLink link) {
        this.link = link;
        this.pendingReply = new PendingReply(link.wake());
    }

    /** Adds objects that have just been reported. */
    void add(List<ObjectCatalog.Held> placed, long nowNanos) {
        for (ObjectCatalog.Held held : placed) {
            reported.add(new Report(held, nowNanos));
            chars += held.key().length();
            if (reported.size() > MAX_KEYS || chars > MAX_CHARS) {
                remove();
            }
        }
    }

    private ObjectCatalog.Held remove() {
        ObjectCatalog.Held held = reported.remove().held();
        chars -= held.key().length();
        return held;
    }

    /** Does what is due. Returns the nanoseconds until there is more. */
    long runOnce(long nowNanos) {
        long leftNanos = pendingReply.poll(nowNanos);
        if (leftNanos > 0) {
            return leftNanos;
        }
        Report oldest = reported.peek();
        if (oldest == null) {
            return WAIT_NANOS;
        }
        long dueNanos = oldest.atNanos() + WAIT_NANOS - nowNanos;
        if (dueNanos > 0 || !link.cluster().isUpToDate()) {
            return Math.max(dueNanos, PlacementReporter.INTERVAL_NANOS);
        }
        return request(nowNanos);
    }

    private long request(long nowNanos) {
        Map<String, ObjectCatalog.Content> next = new HashMap<>();
        for (Report oldest = reported.peek();
                oldest != null
                        && next.size() < STEP_KEYS
                        && oldest.atNanos() + WAIT_NANOS - nowNanos <= 0;
                oldest = reported.peek()) {
            ObjectCatalog.Held held = remove();
            next.put(held.key(), held.content());
        }
        link.catalog()
                .locate(
                        List.copyOf(next.keySet()),
                        pendingReply.expect(nowNanos, (known, _) -> compare(next, known)));
        return PendingReply.TIMEOUT_NANOS;
    }

    private void compare(
            Map<String, ObjectCatalog.Content> checked, @Nullable List<ObjectCatalog.Known> known) {
        if (known == null) {
            return;
        }
        Map<String, ObjectCatalog.Content> missing = new HashMap<>(checked);
        for (ObjectCatalog.Known object : known) {
            ObjectCatalog.Content content = missing.get(object.key());
            if (content != null
                    && object.isHere()
                    && object.content().digest().equals(content.digest())) {
                missing.remove(object.key());
            }
        }
        for (String key : missing.keySet()) {
            if (link.objects().size(key) >= 0) {
                link.changed().note(key);
            }
        }
    }
}
