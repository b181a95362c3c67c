package io.neurocache.edge.client;

import io.neurocache.edge.model.exchange.Standing;
import java.util.Map;

/**
 * A snapshot of the queue for one origin's {@code max-requests}. Background requests are left out.
 *
 * @param kinds the counts for each kind of client, which is empty if the origin has no limit
 * @param crowdingTool the user agent that has the most requests waiting in a crowded group, or an
 *     empty string if there is none. Clients choose this text.
 */
public record QueueReport(Map<Standing.Kind, Counts> kinds, String crowdingTool) {
    /** The report for an origin that has no limit. */
    public static final QueueReport NONE = new QueueReport(Map.of(), "");

    /**
     * The requests of one kind of client. The totals start when the limit is configured.
     *
     * @param waiting the requests that are in the queue now
     * @param admitted the total of the requests that got a slot
     * @param sentBack the total of the requests that were sent back from a crowded group. Such a
     *     request gets a stale response, is asked to prove itself, or is queued again.
     * @param refused the total of the requests that waited too long or found the queue full
     */
    public record Counts(int waiting, long admitted, long sentBack, long refused) {
        /** The counts of a kind that has sent no request. */
        public static final Counts ZERO = new Counts(0, 0, 0, 0);
    }

    public QueueReport {
        kinds = Map.copyOf(kinds);
    }

    /** Returns the counts for one kind of client. */
    public Counts of(Standing.Kind kind) {
        return kinds.getOrDefault(kind, Counts.ZERO);
    }
}
