package io.neurocache.neurod.monitoring.events.archive;

import io.neurocache.base.Check;
import io.neurocache.neurod.monitoring.events.journal.EventBody.Archived;
import io.neurocache.raft.wire.Default;
import java.util.Comparator;
import java.util.List;

/**
 * One node's record of an event or incident, before it is merged with the records of other nodes.
 *
 * @param revision a number that increases with every report from the reporting node. A report
 *     replaces any lower revision that has the same entry ID and start time.
 * @param entry the reported entry, whose node list contains only the reporting node
 * @param series how the counts of an incident grew. It is empty in the reports of earlier releases.
 */
public record Report(long revision, Archived entry, @Default List<CountSeries.Point> series) {
    /** Orders reports oldest first. Different revisions of the same report compare as equal. */
    static final Comparator<Report> ORDER =
            Comparator.comparingLong((Report each) -> each.entry.since())
                    .thenComparing(each -> each.entry.id())
                    .thenComparingInt(Report::node);

    public Report {
        Check.argument(entry.nodes().size() == 1, "a report must name exactly one node");
    }

    public int node() {
        return entry.nodes().getFirst();
    }
}
