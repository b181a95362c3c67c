package io.neurocache.edge.cache.fill;

import io.neurocache.base.staleness.ChangeHistory;
import io.neurocache.edge.http.ChangeRecord;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Freshness;
import io.neurocache.edge.store.ObjectRef;
import java.util.Objects;

/**
 * Determines whether an object has changed, by comparing the stored copy with the response that a
 * {@link Fill} receives. Bodies are compared by the checksums that the store computes anyway, so
 * neither body has to be read again. This class is confined to the fill's event loop.
 */
final class Refetch {
    /** The result of comparing two responses. */
    enum Comparison {
        SAME,
        DIFFERENT,
        UNKNOWN
    }

    private final ChangeTracker tracker;
    private final FillRequest request;
    private final ObjectRef old;
    private final long startMillis;

    // The result to report if the new body has the same checksum as the old body.
    private Comparison ifSameChecksum = Comparison.UNKNOWN;
    private Comparison ifOtherChecksum = Comparison.UNKNOWN;

    private Comparison result = Comparison.UNKNOWN;

    /**
     * Starts a comparison.
     *
     * @param old the stored copy. The caller must keep this reference open until {@link #end}.
     */
    Refetch(ChangeTracker tracker, FillRequest request, ObjectRef old, long startMillis) {
        this.tracker = tracker;
        this.request = request;
        this.old = old;
        this.startMillis = startMillis;
    }

    /**
     * Records that a 304 has confirmed the copy, and returns the change record to store with it.
     */
    ChangeRecord confirmed(Freshness renewed) {
        result = Comparison.SAME;
        ChangeHistory history = historyAfter(result, renewed);
        return new ChangeRecord(old.checksum(), history, history);
    }

    /**
     * Records the headers of a response that will replace the copy, and returns the change record
     * to store with that response.
     *
     * @param length the length of the new body in bytes, or -1 if it is unknown
     */
    ChangeRecord replacing(ResponseHead head, long length, Freshness freshness) {
        if (head.status() >= 500 || head.status() == 429) {
            // A failing or overloaded origin reveals nothing about the content.
            return ChangeRecord.NONE;
        }
        int checksum = old.checksum();
        ifSameChecksum = compare(head, length, /* hasSameChecksum= */ true);
        ifOtherChecksum = compare(head, length, /* hasSameChecksum= */ false);
        if (ifSameChecksum == Comparison.DIFFERENT) {
            result = Comparison.DIFFERENT;
        }
        return new ChangeRecord(
                checksum,
                historyAfter(ifSameChecksum, freshness),
                historyAfter(ifOtherChecksum, freshness));
    }

    private Comparison compare(ResponseHead head, long length, boolean hasSameChecksum) {
        if (head.status() != old.head().status()) {
            return Comparison.DIFFERENT;
        }
        Fields before = old.head().fields();
        Fields after = head.fields();
        String coding = before.combined("Content-Encoding");
        // The stored body of a sliced response is empty.
        if (old.head().isSliced() || !Objects.equals(coding, after.combined("Content-Encoding"))) {
            return Comparison.UNKNOWN;
        }
        // Accept a matching ETag for compressed bodies, because on-the-fly compression may produce
        // different bytes each time.
        String tag = before.combined("ETag");
        boolean isSame =
                (hasSameChecksum && (length < 0 || length == old.bodyLength()))
                        || (coding != null && tag != null && tag.equals(after.combined("ETag")));
        return isSame ? Comparison.SAME : Comparison.DIFFERENT;
    }

    /** Records the CRC-32C of the complete new body. */
    void received(int checksum) {
        result = checksum == old.checksum() ? ifSameChecksum : ifOtherChecksum;
    }

    /** Records that the origin has deleted or moved the content, or has made it private. */
    void withdrawn() {
        result = Comparison.DIFFERENT;
    }

    /** Records that the origin has sent other content, which no visitor has confirmed yet. */
    void contradicted() {
        tracker.contradicted(old);
    }

    private ChangeHistory historyAfter(Comparison comparison, Freshness next) {
        if (comparison == Comparison.UNKNOWN) {
            return ChangeHistory.NONE;
        }
        // A response from another cache shows the content as it was when that cache fetched it.
        long now = next.responseTimeMillis();
        long elapsed = old.head().freshness().currentAgeMillis(now) - next.currentAgeMillis(now);
        return old.history().after(elapsed, comparison == Comparison.DIFFERENT);
    }

    /** Reports the result. Call this exactly once, after any new response has been published. */
    void end() {
        tracker.refetched(request, old, startMillis, result);
    }
}
