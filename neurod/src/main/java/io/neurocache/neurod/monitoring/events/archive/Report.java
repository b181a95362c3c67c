package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.base.Check;
import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import java.util.Comparator;

/**
 * One node's view of something that happened.
 *
 * @param revision rises with each report of that node; a later one replaces an earlier one with the
 *     same id and start
 * @param entry names only that node
 */
public record Report(long revision, Archived entry) {
    /** The oldest first. Equal for the revisions of one report. */
    static final Comparator<Report> ORDER =
            Comparator.comparingLong((Report each) -> each.entry.since())
                    .thenComparing(each -> each.entry.id())
                    .thenComparingInt(Report::node);

    public Report {
        Check.argument(entry.nodes().size() == 1, "a report must be of one node");
    }

    public int node() {
        return entry.nodes().getFirst();
    }
}
