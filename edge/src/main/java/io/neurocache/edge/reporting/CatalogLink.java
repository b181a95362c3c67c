package io.neurocache.edge.reporting;

import io.neurocache.edge.coherence.Cluster;
import io.neurocache.edge.coherence.ObjectCatalog;
import io.neurocache.edge.insight.EdgeCounters;

/**
 * What the parts of a {@link CatalogReporter} share.
 *
 * @param cluster its lease shows that this node's copy of the catalog is up to date
 * @param wake makes the reporter run; safe from any thread
 */
record CatalogLink(
        ReportableObjects objects,
        ChangedKeys changed,
        ObjectCatalog catalog,
        Cluster cluster,
        EdgeCounters counters,
        Runnable wake) {}
